import fs, {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { FolderStore } from "../../../../engine/io/files/stateFolder.ts";
import { WriterLock } from "../../../../engine/io/files/writerLock.ts";
import { itOnUnix } from "../../../support/system.ts";

function newFolder() {
  const root = mkdtempSync(path.join(tmpdir(), "lanekeeper-state-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = path.join(root, "prod");
  const warnings: string[] = [];
  const open = (mayWrite = () => true) =>
    new FolderStore<Record<"names" | "answers", string[]>>(folder, {
      mayWrite,
      warn: (text) => warnings.push(text),
      shared: ["answers"],
    });
  return { folder, file: path.join(folder, "names.json"), warnings, open };
}

itOnUnix("is for its user alone", () => {
  const { folder, file, open } = newFolder();
  open().write("names", ["web-1"]);
  expect([folder, file].map((each) => statSync(each).mode & 0o777)).toEqual([0o700, 0o600]);
  expect(open().read("names")).toEqual(["web-1"]);
});

it("sees what another process has written into a shared part", () => {
  const { open } = newFolder();
  const watcher = open();
  expect(watcher.read("answers")).toBeUndefined();
  open().write("answers", ["web-2"]);
  expect(watcher.read("answers")).toEqual(["web-2"]);
});

it("tries a file again that couldn't be read, and keeps what it didn't use", () => {
  const { folder, file, warnings, open } = newFolder();
  open().write("names", ["web-1"]);
  const stored = readFileSync(file, "utf8");
  rmSync(file);
  mkdirSync(file);
  const [reader, writer] = [open(), open()];
  expect([reader.read("names"), reader.read("names")]).toEqual([undefined, undefined]);
  expect(warnings).toHaveLength(1);
  writer.write("names", ["web-2"]);
  expect(writer.failure).toBeDefined();

  rmSync(file, { recursive: true });
  writeFileSync(file, stored);
  expect(reader.read("names")).toEqual(["web-1"]);
  writer.flush();
  expect([writer.failure, open().read("names")]).toEqual([undefined, ["web-2"]]);
  const aside = readdirSync(folder).filter((name) => name.includes("unread"));
  expect(aside.map((name) => readFileSync(path.join(folder, name), "utf8"))).toEqual([stored]);
});

it.each([
  ["cut off", (text: string) => text.slice(0, 30)],
  ["changed", (text: string) => text.replace("web-1", "web-9")],
  ["empty", () => ""],
])("moves a file aside that is %s", (_, damage) => {
  const { folder, file, warnings, open } = newFolder();
  open().write("names", ["web-1"]);
  const damaged = damage(readFileSync(file, "utf8"));
  writeFileSync(file, damaged);

  const store = open();
  expect([store.read("names"), warnings]).toEqual([undefined, [expect.stringContaining("is damaged")]]);
  store.write("names", ["web-2"]);

  const aside = readdirSync(folder).filter((name) => name.includes("damaged"));
  expect(aside.map((name) => readFileSync(path.join(folder, name), "utf8"))).toEqual([damaged]);
  expect(open().read("names")).toEqual(["web-2"]);
});

it("leaves a newer release's file alone, and still writes the others", () => {
  const { file, open } = newFolder();
  open().write("names", []);
  writeFileSync(file, '{"version":2}');

  const store = open();
  store.write("names", ["web-1"]);
  store.write("answers", ["web-2"]);
  expect([readFileSync(file, "utf8"), store.read("names")]).toEqual(['{"version":2}', ["web-1"]]);
  expect(open().read("answers")).toEqual(["web-2"]);
});

it("keeps in RAM what it can't write, and writes it later", () => {
  const { folder, open } = newFolder();
  writeFileSync(folder, "a file is in the way");
  const store = open();
  store.write("names", ["web-1"]);
  expect([store.read("names"), store.failure]).toEqual([["web-1"], expect.any(String)]);

  rmSync(folder);
  store.flush();
  expect([open().read("names"), store.failure]).toEqual([["web-1"], undefined]);
});

it.each<[string, Record<number, string | number>, number, boolean]>([
  ["a running process", { 1: process.ppid }, 0, false],
  ["a process on another host", { 0: "elsewhere" }, 0, false],
  ["one that has stopped renewing it", { 0: "elsewhere" }, 31_000, true],
  ["a process that was killed", { 1: 99_999_999 }, 0, true],
  ["a container with our host name and process number", { 2: "another-namespace" }, 0, false],
  ["a container whose process we can't see", { 1: 99_999_999, 2: "another-namespace" }, 0, false],
])("whether the lock of %s is taken over", (_, differences, ageMs, isTaken) => {
  const { folder } = newFolder();
  const file = path.join(folder, "writer");
  new WriterLock(folder).hold();
  const own = readFileSync(file, "utf8").split(" ");
  writeFileSync(file, Object.assign(own, differences, { 3: "another-token" }).join(" "));
  utimesSync(file, new Date(), new Date(Date.now() - ageMs));
  expect(new WriterLock(folder).hold()).toBe(isTaken);
});

it("a lock that can't be written is held", () => {
  const { folder } = newFolder();
  writeFileSync(folder, "a file is in the way");
  expect(new WriterLock(folder).hold()).toBe(true);
});

describe("in the background", () => {
  /** A disk that syncs or renames a file only when the test lets it. */
  function onSlowDisk() {
    const { folder, open } = newFolder();
    const waiting: fs.NoParamCallback[] = [];
    vi.spyOn(fs, "fsync").mockImplementation((_descriptor, done) => void waiting.push(done));
    vi.spyOn(fs, "rename").mockImplementation((from, to, done) => {
      waiting.push(() => {
        try {
          fs.renameSync(from, to);
          done(null);
        } catch (error) {
          done(error as Error);
        }
      });
    });
    onTestFinished(() => void vi.restoreAllMocks());
    const options = { mayWrite: () => true, warn: () => undefined, isInBackground: true };
    const step = async (error: Error | null = null): Promise<void> => {
      waiting.shift()?.(error);
      await new Promise(setImmediate);
    };
    const sync = async (error?: Error): Promise<void> => {
      while (waiting.length > 0) await step(error);
    };
    const store = new FolderStore<Record<"names" | "answers", string[]>>(folder, options);
    return { store, open, step, sync };
  }

  it("doesn't wait for the disk, and ends with the latest value of each part", async () => {
    const { store, open, sync } = onSlowDisk();
    store.write("names", ["web-1"]);
    store.write("answers", ["web-9"]);
    store.write("names", ["web-2"]);
    expect([store.read("names"), open().read("names")]).toEqual([["web-2"], undefined]);

    await sync();
    expect([open().read("names"), open().read("answers")]).toEqual([["web-2"], ["web-9"]]);
  });

  it("has written everything when it is finished, and an older write can't undo that", async () => {
    const { store, open, sync } = onSlowDisk();
    store.write("names", ["web-1"]);
    store.write("names", ["web-2"]);
    store.finish();
    expect(open().read("names")).toEqual(["web-2"]);

    await sync();
    expect([open().read("names"), store.failure]).toEqual([["web-2"], undefined]);
  });

  it("can't be undone by a rename that was already on its way either", async () => {
    const { store, open, step, sync } = onSlowDisk();
    store.write("names", ["web-1"]);
    await step();
    expect(open().read("names")).toBeUndefined();
    store.write("names", ["web-2"]);
    store.finish();

    await sync();
    expect([open().read("names"), store.failure]).toEqual([["web-2"], undefined]);
  });

  it("says why a write has failed, and tries it again", async () => {
    const { store, open, sync } = onSlowDisk();
    store.write("names", ["web-1"]);
    await sync(Object.assign(new Error("no space"), { code: "ENOSPC" }));
    expect([open().read("names"), store.failure]).toEqual([undefined, expect.any(String)]);

    store.flush();
    await sync();
    expect([open().read("names"), store.failure]).toEqual([["web-1"], undefined]);
  });
});
