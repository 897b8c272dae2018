/** A thread ends once, and nothing that was asked of it waits for longer. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { buildSync } from "esbuild";
import { afterAll, expect, it } from "vitest";
import { Thread } from "../../extension/thread.ts";

const WORKER = `import { listen, openParentPort } from "./engine/workers/parentPort.ts";
const port = openParentPort();
let commands = 0;
listen(port, {
  onCommand({ kind }) {
    commands += 1;
    if (kind === "detach") setTimeout(() => process.exit(0), 50);
  },
  questions: {
    commandsSoFar: async () => commands,
    fail: () => Promise.reject(new Error("broken")),
    hang: () => new Promise(() => {}),
  },
  onFailure: (error) => port.postMessage({ kind: error.message }),
});`;

const folder = mkdtempSync(path.join(tmpdir(), "lk-worker-"));
const script = path.join(folder, "worker.cjs");
buildSync({ stdin: { contents: WORKER, resolveDir: "." }, bundle: true, platform: "node", outfile: script });

afterAll(() => rmSync(folder, { recursive: true, force: true }));

type Questions = Record<"commandsSoFar" | "fail" | "hang", () => Promise<number | undefined>>;
type Message = { readonly kind: string };

function started(replies: Message[] = []): Thread<Message, Message, Questions> {
  return new Thread(
    script,
    (reply) => replies.push(reply),
    () => undefined,
  );
}

it("resolves every call of end when the thread has ended", async () => {
  const ends: (string | undefined)[] = [];
  const worker = new Thread(
    script,
    () => undefined,
    (reason) => ends.push(reason),
  );
  void worker.endAfter({ kind: "detach" }, 60_000);
  await worker.endAfter({ kind: "detach" }, 60_000);
  expect(ends).toEqual([undefined]);
  await worker.endAfter({ kind: "detach" }, 60_000);
  expect(ends).toEqual([undefined]);
});

it("keeps commands and questions in the order in which they were sent", async () => {
  const thread = started();
  const before = thread.ask.commandsSoFar();
  thread.send({ kind: "one" });
  const between = thread.ask.commandsSoFar();
  thread.send({ kind: "two" });
  expect(await Promise.all([before, between])).toEqual([0, 1]);
  await thread.kill();
});

it("reports a question that failed, and gives it no answer", async () => {
  const replies: Message[] = [];
  const thread = started(replies);
  expect(await thread.ask.fail()).toBeUndefined();
  expect(replies).toEqual([{ kind: "broken" }]);
  await thread.kill();
});

it("gives no answer to questions that are open at the end, or asked after it", async () => {
  const thread = started();
  const open = thread.ask.hang();
  await thread.endAfter({ kind: "detach" }, 60_000);
  expect(await Promise.all([open, thread.ask.commandsSoFar()])).toEqual([undefined, undefined]);
});
