/** A user at a stored runbook: on the command line, and on the Separate page of the built extension. */
import { mkdtempSync, utimesSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, vi } from "vitest";
import { unmixNext, unmixSay } from "../../../../engine/cli/commands/unmix/runbook.ts";
import { toStoredJournal, type Journal } from "../../../../engine/remediate/runbook/state/journal.ts";
import type { RunbookAnswer, RunbookView } from "../../../../engine/view/separation/runbookPage.ts";
import { Editor } from "../../../support/vscode/editor.ts";

export interface FrontEnd {
  /** The open step with its commands, or what is left to do; on one line. */
  screen(): Promise<string>;
  /** An answer that the step doesn't take changes nothing. */
  answer(answer: RunbookAnswer): Promise<void>;
  /** Returns why the output wasn't used; "" if it was. */
  paste(text: string, agent?: string): Promise<string>;
  restart(): Promise<void>;
  close(): Promise<void>;
}

const oneLine = (text: string): string => text.replace(/\s+/g, " ");

function commandLine(journal: Journal): Promise<FrontEnd> {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-runbook-"));
  writeFileSync(path.join(folder, "journal.json"), JSON.stringify(toStoredJournal(journal)));
  const printed = async (run: () => Promise<number>): Promise<string> => {
    const writes = [process.stdout, process.stderr].map((stream) =>
      vi.spyOn(stream, "write").mockReturnValue(true),
    );
    await run();
    const text = writes.flatMap(({ mock }) => mock.calls.map(([chunk]) => String(chunk))).join("");
    vi.restoreAllMocks();
    return oneLine(text);
  };
  const next = (...from: string[]) => printed(() => unmixNext(folder, { from, readFor: "1" }));
  return Promise.resolve({
    screen: () => next(),
    answer: async (answer) => {
      await printed(() => unmixSay(folder, answer, {}));
    },
    paste: async (text, agent) => {
      const file = path.join(folder, "output.txt");
      writeFileSync(file, text);
      // A file's time comes from a coarser clock than the journal's.
      utimesSync(file, new Date(), new Date(Date.now() + 1));
      return (
        /was not used: (.*)/.exec(await next(agent === undefined ? file : `${agent}=${file}`))?.[1] ?? ""
      );
    },
    restart: () => Promise.resolve(),
    close: () => rm(folder, { recursive: true }),
  });
}

const STATE_KEY = "lanekeeper.runbooks";

async function editor(journal: Journal): Promise<FrontEnd> {
  const runbook = journal.case.id;
  const start = async (stored: unknown): Promise<Editor> => {
    const started = new Editor(path.resolve("extension/demo"), { workspace: { [STATE_KEY]: stored } });
    await started.run("lanekeeper.unmix.openRunbook", { runbookId: runbook });
    return started;
  };
  let window = await start([{ poolId: "lan/pool", journal: toStoredJournal(journal) }]);
  const view = async (): Promise<RunbookView> => {
    window.pushed.length = 0;
    await window.ask("snapshot");
    const pushed = () =>
      window.pushed.flatMap((push) => (push.kind === "remediation" ? push.remediation.runbooks : []));
    await expect.poll(pushed, { timeout: 10_000 }).not.toEqual([]);
    return pushed().at(-1) as RunbookView;
  };
  return {
    screen: async () => {
      for (const { key } of (await view()).now?.actions ?? [])
        await window.ask("runbookCommands", { runbook, action: key });
      return oneLine(pageText(await view()));
    },
    answer: async (what) => {
      await window.ask("sayOfStep", { runbook, step: (await view()).now?.step, what });
    },
    paste: (text, name) => {
      const agent = journal.case.members.findIndex((member) => member.name === name);
      return window.ask("addOutput", { runbook, text, ...(agent >= 0 && { agent }) });
    },
    restart: async () => {
      await window.close();
      window = await start(window.workspaceState.get(STATE_KEY));
    },
    close: () => window.close(),
  };
}

function pageText({ steps, now, remaining, alarm, data }: RunbookView): string {
  const at = steps.findIndex(({ state }) => state === "current");
  if (now === undefined) return [...(remaining?.notes ?? []), ...(remaining?.lines ?? [])].join(" ");
  return [
    `Step ${at + 1} of ${steps.length}`,
    alarm === "" ? "" : `ALARM ${alarm}`,
    ...[steps[at]?.outage, steps[at]?.instruction, data, now.progress, ...now.missing],
    ...now.commands.flatMap(({ lines, afterwards }) => [
      ...lines,
      afterwards?.check,
      ...(afterwards?.lines ?? []),
    ]),
    now.confirm,
  ].join(" ");
}

export const FRONT_ENDS = [
  { name: "the command line", open: commandLine },
  { name: "the editor", open: editor },
];
