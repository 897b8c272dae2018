/**
 * Loads a bundle of `dist/`. Most of a short command's time, and of the extension's activation, is compiling, so what V8 has
 * compiled is kept in `dist/compiled/` for the next start. Whoever can write there can change the code too, so it opens
 * no new way in. If the folder can't be written, each start compiles.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { Script } from "node:vm";

/** Node's modules that take milliseconds to load, and that most commands import without using them. */
const SLOW = /^node:(?:child_process|crypto|dgram|(?:dns|fs)\/promises|https?|net|worker_threads|zlib)$/;
/** By then, a process that goes on has compiled what it starts with. */
const SETTLED_MS = 5_000;
/** The build ends each bundle with so many digits of its hash. */
const HASH_LENGTH = 12;

const loaded = new Map<string, unknown>();

/**
 * The exports of `dist/NAME.cjs`. Each `use` of it runs other functions, and has compiled code of its own. Until
 * then, that of `--help` serves, which the build makes: most of the work is the same.
 */
export function loadBundle(name: string, use = "start"): unknown {
  if (loaded.has(name)) return loaded.get(name);
  const filename = `${__dirname}/${name}.cjs`;
  // The bundle is ASCII, and this encoding is the fastest.
  const source = readFileSync(filename, "latin1");
  const version = `${source.slice(-HASH_LENGTH)}-${process.arch}-${process.versions.v8}`;
  const compiledFor = (which: string): string => `${__dirname}/compiled/${name}-${which}-${version}`;
  const own = bytesOf(compiledFor(use));
  const script = new Script(`(function (module, exports, require, __filename) {${source}\n})`, {
    filename,
    cachedData: own ?? bytesOf(compiledFor("help")),
  });
  if (own === undefined || script.cachedDataRejected === true) keepLater(script, compiledFor(use));
  const bundle = { exports: {} };
  (script.runInThisContext() as (...scope: unknown[]) => void)(bundle, bundle.exports, required, filename);
  loaded.set(name, bundle.exports);
  return bundle.exports;
}

function required(name: string): unknown {
  if (name.startsWith("./") && name.endsWith(".cjs")) return loadBundle(name.slice(2, -4));
  let exports: Record<PropertyKey, unknown> | undefined;
  const load = () => (exports ??= module.require(name) as Record<PropertyKey, unknown>);
  return SLOW.test(name)
    ? new Proxy({}, { get: (_, key) => load()[key], ownKeys: () => Object.keys(load()) })
    : load();
}

function bytesOf(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}

function keepLater(script: Script, file: string): void {
  const keep = (): void => {
    clearTimeout(timer);
    process.off("exit", keep);
    // After wrong use, little has run.
    if (process.exitCode === 2) return;
    const part = `${file}.${Math.random()}`;
    try {
      mkdirSync(`${__dirname}/compiled`, { recursive: true });
      // Before the work of making it: the folder may be another user's.
      writeFileSync(part, "", { flag: "wx", mode: 0o644 });
      writeFileSync(part, script.createCachedData(), { flush: true });
      renameSync(part, file);
    } catch {
      if (existsSync(part)) rmSync(part);
    }
  };
  const timer = setTimeout(keep, SETTLED_MS).unref();
  process.on("exit", keep);
}
