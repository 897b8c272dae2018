/**
 * Lets other commands find a running test cluster, and talk to it. Each cluster has a file with its addresses, and a
 * local socket for one line of JSON each way. Both are in a folder that only this user may enter.
 */
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { createConnection, createServer, type Server, type Socket } from "node:net";
import { tmpdir, userInfo } from "node:os";
import path from "node:path";
import { createInterface, type Interface } from "node:readline";
import { newerFormat } from "../base/newerFormat.ts";
import { fail, ok, type Result } from "../base/result.ts";
import { listen } from "./network/transport/listen.ts";
import type { ClusterAnswer, ClusterCommand, ClusterStatus } from "../view/testCluster/testCluster.ts";
import type { TestClusterInfo } from "../view/pool/testClusterInfo.ts";
import { writePrivateFile } from "./files/writeFiles.ts";
import { t } from "../base/message.ts";
import { CLI } from "../view/text/commandWords.ts";

/** The format version of answers. An answer without one has version 1. */
const VERSION = 1;
const ANSWER_MS_MAX = 15_000;
/** These commands wait for real agents to leave or start. */
const SLOW_COMMANDS: readonly ClusterCommand["kind"][] = ["fault", "undo", "clearFaults", "start", "restart"];
const SLOW_ANSWER_MS_MAX = 100_000;

function controlFolder(): string {
  return path.join(tmpdir(), `lanekeeper-${process.getuid?.() ?? "clusters"}`);
}

/** Where the cluster with this name listens; on Windows a named pipe. */
export function controlSocketPath(name: string): string {
  if (process.platform === "win32") return `\\\\.\\pipe\\lanekeeper-${userInfo().username}-${name}`;
  return path.join(controlFolder(), `${name}.sock`);
}

/** Starts to listen. The error says that a cluster with this name already runs. */
export async function listenForControl(
  name: string,
  execute: (command: ClusterCommand) => Promise<ClusterAnswer>,
): Promise<Result<Server, string>> {
  const socketPath = controlSocketPath(name);
  mkdirSync(controlFolder(), { recursive: true, mode: 0o700 });
  chmodSync(controlFolder(), 0o700);

  if (await isClusterRunning(name))
    return fail(
      t`a cluster named ${name} is already running; stop it, or give this one another name${CLI.name}`,
    );

  // A socket outlives a cluster that was killed; a pipe doesn't.
  if (process.platform !== "win32") rmSync(socketPath, { force: true });
  const server = createServer((socket) => serve(socket, execute));
  const bound = await listen(server, { path: socketPath });
  return bound.ok ? ok(server) : fail(t`cannot listen at ${socketPath}: ${bound.error.message}`);
}

/** Sends a command to the cluster with this name. The error says that there is none. */
export function sendToCluster(name: string, command: ClusterCommand): Promise<Result<ClusterAnswer, string>> {
  return new Promise((resolve) => {
    const socket = createConnection(controlSocketPath(name));
    const none = t`no cluster named ${name} is running on this machine; start one with: lanekeeper cluster start`;
    socket.once("error", () => resolve(fail(none)));
    socket.setTimeout(SLOW_COMMANDS.includes(command.kind) ? SLOW_ANSWER_MS_MAX : ANSWER_MS_MAX, () => {
      // Return an answer, not an error: an error would mean that the cluster's name is free.
      const text = t`the cluster ${name} doesn't answer. It may still be starting. If you suspended it with Ctrl-Z, run \`fg\` there`;
      resolve(ok({ isDone: false, text }));
      socket.destroy();
    });
    socket.once("close", () => resolve(fail(none)));
    readLines(socket).once("line", (line) => {
      socket.end();
      resolve(readAnswer(line, name));
    });
    socket.write(`${JSON.stringify(command)}\n`);
  });
}

export async function statusOfCluster(name: string): Promise<Result<ClusterStatus, string>> {
  const answer = await sendToCluster(name, { kind: "status" });
  if (!answer.ok) return answer;
  return answer.value.isDone ? ok(answer.value.status) : fail(answer.value.text);
}

/** Also true while the cluster is starting, busy, or suspended. */
export function isClusterRunning(name: string): Promise<boolean> {
  const socket = createConnection(controlSocketPath(name));
  return new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
  }).finally(() => socket.destroy());
}

interface Announcement {
  readonly version: number;
  readonly cluster: TestClusterInfo;
  readonly addresses: readonly string[];
}

/** Makes `testClusterAt` find a cluster that listens for control. Returns a function that withdraws it. */
export function announceCluster(cluster: TestClusterInfo, addresses: readonly string[]): () => void {
  const file = path.join(controlFolder(), `${cluster.name}.json`);
  writePrivateFile(file, JSON.stringify({ version: VERSION, cluster, addresses } satisfies Announcement));
  return () => rmSync(file, { force: true });
}

/** This user's running test cluster that listens at `ip:port`. Nothing is sent to that address. */
export async function testClusterAt(address: string): Promise<TestClusterInfo | undefined> {
  if (!address.startsWith("127.")) return undefined;

  // A cluster that was killed leaves its file behind.
  for (const { cluster, addresses } of announcements())
    if (addresses.includes(address) && (await isClusterRunning(cluster.name))) return cluster;
  return undefined;
}

function announcements(): Announcement[] {
  const folder = controlFolder();
  const files = unlessFailing(() => {
    const isOwn = statSync(folder).uid === (process.getuid?.() ?? 0);
    return isOwn ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
  });
  const read = (name: string) => JSON.parse(readFileSync(path.join(folder, name), "utf8")) as Announcement;
  return files.flatMap((name) =>
    unlessFailing(() => [read(name)].filter(({ version }) => version === VERSION)),
  );
}

/** Files come and go while clusters start and stop. */
function unlessFailing<Item>(read: () => Item[]): Item[] {
  try {
    return read();
  } catch {
    return [];
  }
}

function readAnswer(line: string, name: string): Result<ClusterAnswer, string> {
  try {
    const answer = JSON.parse(line) as ClusterAnswer & { readonly version?: number };
    const newer = newerFormat(answer.version, VERSION);
    return newer === undefined ? ok(answer) : fail(t`the answer of ${name} cannot be read: ${newer}`);
  } catch {
    return fail(t`the answer of ${name} is incomplete; check whether that cluster still runs`);
  }
}

function serve(socket: Socket, execute: (command: ClusterCommand) => Promise<ClusterAnswer>): void {
  socket.on("error", () => undefined);
  // An answer that never comes must not keep the process of an ended cluster alive.
  socket.unref();
  readLines(socket).on("line", (line) => {
    void answer(line, execute).then((reply) =>
      socket.write(`${JSON.stringify({ version: VERSION, ...reply })}\n`),
    );
  });
}

/** Ignores the reader's errors, because they are the socket's, which are handled there. */
function readLines(socket: Socket): Interface {
  return createInterface({ input: socket }).on("error", () => undefined);
}

/** The other end is normally our own command line, run by the same user; any other line gets an error as its answer. */
async function answer(
  line: string,
  execute: (command: ClusterCommand) => Promise<ClusterAnswer>,
): Promise<ClusterAnswer> {
  try {
    return await execute(JSON.parse(line) as ClusterCommand);
  } catch (error) {
    return { isDone: false, text: error instanceof Error ? error.message : String(error) };
  }
}
