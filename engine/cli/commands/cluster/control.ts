/**
 * Lets a second command line talk to a running cluster: one line of JSON each way over a local socket, in a folder that
 * only this user may enter. Nothing listens on a network.
 */
import { chmodSync, mkdirSync, rmSync } from "node:fs";
import { createConnection, createServer, type Server, type Socket } from "node:net";
import { tmpdir, userInfo } from "node:os";
import path from "node:path";
import { createInterface, type Interface } from "node:readline";
import { newerFormat } from "../../../base/newerFormat.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { listen } from "../../../io/network/listen.ts";
import type { ClusterAnswer, ClusterCommand } from "../../../view/cluster.ts";

/** The format version of answers. An answer without one has version 1. */
const VERSION = 1;
const ANSWER_MS_MAX = 15_000;

/** Where the cluster with this name listens; on Windows a named pipe. */
export function controlSocketPath(name: string): string {
  if (process.platform === "win32") return `\\\\.\\pipe\\lanekeeper-${userInfo().username}-${name}`;
  return path.join(tmpdir(), `lanekeeper-${process.getuid?.()}`, `${name}.sock`);
}

/** Starts to listen. The error says that a cluster with this name already runs. */
export async function listenForControl(
  name: string,
  execute: (command: ClusterCommand) => Promise<ClusterAnswer>,
): Promise<Result<Server, string>> {
  const socketPath = controlSocketPath(name);
  const isFile = process.platform !== "win32";
  if (isFile) {
    mkdirSync(path.dirname(socketPath), { recursive: true, mode: 0o700 });
    chmodSync(path.dirname(socketPath), 0o700);
  }

  const running = await sendToCluster(name, { kind: "status" });
  if (running.ok)
    return fail(`a cluster named ${name} is already running; stop it, or give this one another --name`);

  // A socket outlives a cluster that was killed; a pipe doesn't.
  if (isFile) rmSync(socketPath, { force: true });
  const server = createServer((socket) => serve(socket, execute));
  const bound = await listen(server, { path: socketPath });
  return bound.ok ? ok(server) : fail(`cannot listen at ${socketPath}: ${bound.error.message}`);
}

/** Sends a command to the cluster with this name. The error says that there is none. */
export function sendToCluster(name: string, command: ClusterCommand): Promise<Result<ClusterAnswer, string>> {
  return new Promise((resolve) => {
    const socket = createConnection(controlSocketPath(name));
    const none = `no cluster named ${name} is running on this machine; start one with: lanekeeper cluster start`;
    socket.once("error", () => resolve(fail(none)));
    socket.setTimeout(ANSWER_MS_MAX, () => {
      // Return an answer, not an error: an error would mean that the cluster's name is free.
      const text = `the cluster ${name} doesn't answer. If you suspended it with Ctrl-Z, run \`fg\` there`;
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

function readAnswer(line: string, name: string): Result<ClusterAnswer, string> {
  try {
    const answer = JSON.parse(line) as ClusterAnswer & { readonly version?: number };
    const newer = newerFormat(answer.version, VERSION);
    return newer === undefined ? ok(answer) : fail(`the answer of ${name} cannot be read: ${newer}`);
  } catch {
    return fail(`the answer of ${name} is incomplete; check whether that cluster still runs`);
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
