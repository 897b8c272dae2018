/** What one run of `lanekeeper lint` works on: the files, how to filter their findings, and the baseline. */
import path from "node:path";
import type { Readable } from "node:stream";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { readBaseline, type BaselineEntry } from "../../../lint/config/baseline.ts";
import { DEFAULT_CONFIG, readConfig, type LintConfig } from "../../../lint/config/config.ts";
import { compileIgnore, createRefiner, type Refine } from "../../../lint/config/filterFindings.ts";
import type { Severity } from "../../../lint/finding.ts";
import { resolvableNames } from "../../../lint/model/fleet.ts";
import { SourceText } from "../../../lint/model/source.ts";
import { parseYaml } from "../../../lint/parse/yaml.ts";
import { RULES } from "../../../lint/rules/index.ts";
import { createSession, type SessionOptions } from "../../../lint/session.ts";
import {
  discover,
  globPathOf,
  nearestConfig,
  readConfigText,
  rootOf,
  type Workspace,
} from "../../../io/files/workspaceFiles.ts";
import { isPiped, withPipedInput } from "./pipedInput.ts";
import type { Format } from "./render.ts";
import { RULE_NAMES } from "../../../io/files/rulePages.ts";

export interface LintArguments {
  /** Folders and files; `-` is standard input. */
  readonly places: readonly string[];
  readonly format: Format;
  readonly failOn: "error" | "warning";
  /** Less severe findings are not shown. */
  readonly show: Severity;
  readonly baseline?: string | undefined;
  readonly writeBaseline?: string | undefined;
  readonly fix: boolean;
  /** With `fix`: print the differences, and write nothing. */
  readonly dryRun?: boolean | undefined;
  readonly config?: string | undefined;
  /** The commit that changes are compared with; by default `HEAD`, if there is one. */
  readonly since?: string | undefined;
  /** The path that standard input stands for. Without one, its content shows the format. */
  readonly stdinFilename?: string | undefined;
  /** Gossip address of a member of a live pool to compare with, and how to read it. */
  readonly against?: readonly string[] | undefined;
  readonly plane?: "lan" | "wan" | undefined;
  readonly keyFile?: string | undefined;
  readonly label?: string | undefined;
  readonly clustersFile?: string;
  readonly via?: string | undefined;
  /** Ask DNS for the names in join lists. */
  readonly resolve: boolean;
}

export interface LintRun {
  readonly workspace: Workspace;
  readonly options: SessionOptions;
  /** What `lanekeeper.yaml` leaves out, by path relative to the workspace's root. */
  readonly isIgnored: (name: string) => boolean;
  readonly refine: Refine;
  readonly baseline: readonly BaselineEntry[];
}

/** Reads the places as the linter does, for commands that need the fleet and no findings. */
export function prepareReading(places: readonly string[], config?: string): Promise<Result<LintRun, string>> {
  const quiet = { format: "stylish", failOn: "error", show: "error", fix: false } as const;
  return prepareRun({ places, config, ...quiet, resolve: false }, process);
}

/** Reads everything; the error says what could not be used, and why. */
export async function prepareRun(
  args: LintArguments,
  streams: { readonly stdin: Readable },
): Promise<Result<LintRun, string>> {
  const piped = args.places.filter(isPiped);
  const places = args.places.filter((place) => !piped.includes(place));
  if (piped.length > 0 && args.fix)
    return fail("--fix has no file to write to when it reads standard input or a pipe");
  if (args.dryRun === true && !args.fix) return fail("--dry-run shows what --fix would do; give both");

  const root = rootOf(places);
  const config = loadConfig(args.config, root);
  if (!config.ok) return config;
  const baseline = loadBaseline(args.baseline);
  if (!baseline.ok) return baseline;

  const globPath = globPathOf(config.value.folder, root);
  const ignoresPath = compileIgnore(config.value.config);
  const isIgnored = (name: string): boolean => ignoresPath(globPath(name));
  const found = discover(places, isIgnored);
  const workspace = await withPipedInput(found, piped, streams.stdin, args.stdinFilename);

  const { texts } = workspace;
  const options = {
    rules: RULES,
    settings: config.value.config.settings,
    named: found.named,
    rootName: path.basename(root),
  };
  return ok({
    workspace,
    isIgnored,
    options: args.resolve
      ? { ...options, settings: { ...options.settings, resolved: await resolveNames(texts, options) } }
      : options,
    refine: createRefiner(config.value.config, RULE_NAMES, globPath),
    baseline: baseline.value,
  });
}

/** One line for each file or folder that was not read. */
export function unreadPathsText({ skipped, unreadable }: Workspace): string {
  return [
    ...skipped.map(({ path, reason }) => `skipped ${path}: ${reason}`),
    ...unreadable.map(({ path, reason }) => `cannot read ${path}: ${reason}`),
  ]
    .map((line) => `${escapeControlChars(line)}\n`)
    .join("");
}

function loadBaseline(file: string | undefined): Result<readonly BaselineEntry[], string> {
  if (file === undefined) return ok([]);
  const text = readConfigText(file);
  if (!text.ok) return fail(`cannot read the baseline ${file}: ${text.error}`);
  const entries = readBaseline(text.value);
  return entries.ok ? entries : fail(`${file}: ${entries.error}`);
}

interface ConfigFile {
  readonly config: LintConfig;
  /** The folder that globs are relative to: the file's own, or the workspace if there is no file. */
  readonly folder: string;
}

/** The named file, else the nearest one from the workspace upwards; problems are lines of `file:line:column: what`. */
function loadConfig(named: string | undefined, root: string): Result<ConfigFile, string> {
  const file = named ?? nearestConfig(root);
  if (file === undefined) return ok({ config: DEFAULT_CONFIG, folder: root });
  const text = readConfigText(file);
  if (!text.ok) return fail(`cannot read ${file}: ${text.error}`);
  const source = new SourceText(file, text.value);
  const { config, problems } = readConfig(parseYaml(source.text), RULE_NAMES);
  const lines = problems.map(({ message, span }) => {
    const { line, column } = source.position(span.start);
    return `${file}:${line}:${column}: ${message}`;
  });
  return lines.length === 0
    ? ok({ config, folder: path.dirname(path.resolve(file)) })
    : fail(lines.join("\n"));
}

/** How many DNS lookups run at once; more would only fill the resolver's queue. */
const NAMES_AT_ONCE = 8;

/**
 * Resolves the host names that no config file describes. Each gets all its addresses, IPv4 first, or none.
 */
async function resolveNames(
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const { resolveHost } = await import("../../../io/network/transport/addresses.ts");
  const names = [...resolvableNames(createSession(texts, { ...options, rules: [] }).fleet)];
  const answers = new Map<string, readonly string[]>();
  const ask = async (): Promise<void> => {
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      const found = await resolveHost(name);
      answers.set(name, found.ok ? found.value : []);
    }
  };
  await Promise.all(Array.from({ length: NAMES_AT_ONCE }, ask));
  return answers;
}
