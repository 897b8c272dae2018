/** What release 0.5.0 has stored in VS Code becomes the monitor's memory. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { ClusterJournal } from "../../../engine/incidents/journal.ts";
import { Memory } from "../../../engine/observe/monitor/memory.ts";
import { WorkspaceStore } from "../../../extension/pools/workspaceStore.ts";

type State = Record<string, unknown>;

function sample(name: string): State {
  return JSON.parse(readFileSync(`test/fixtures/stored/v1/${name}.json`, "utf8")) as State;
}

function open(state: State): Memory {
  return new Memory(
    new WorkspaceStore({
      get: (key: string, otherwise?: unknown) => state[key] ?? otherwise,
      update: (key, value) =>
        Promise.resolve(void (state[key] = JSON.parse(JSON.stringify(value)) as unknown)),
    }),
  );
}

it.each(["vscode-federation", "vscode-merge", "vscode-outage", "vscode-watch"])(
  "%s is written back whole",
  (name) => {
    const state = sample(name);
    open(state).journals.save([], () => true, 0);
    expect(state).toMatchObject(sample(name));
  },
);

it("gathers the earlier answers in one list, once", () => {
  const state = sample("vscode-merge");
  const [[pool, journal]] = Object.entries(state["lanekeeper.stories"] as State) as [
    [string, ClusterJournal],
  ];
  const condition = { kind: "name", name: "web-7" };
  const meant = { finding: "P/east/west", sides: ["east", "west"] };
  const merges = journal.tracking.merges?.map((merge) => ({ ...merge, isSaidClean: true }));
  state["lanekeeper.stories"] = {
    [pool]: { ...journal, tracking: { ...journal.tracking, accepted: [{ condition }], merges } },
  };
  state["lanekeeper.meantPools"] = { [pool]: [meant] };

  expect(open(state).decisions.active(0)).toMatchObject([
    { pool, kind: "condition", condition },
    { pool, kind: "merge", sinceMs: merges?.[0]?.sinceMs, isClean: true },
    { pool, kind: "meant", meant },
  ]);

  open(state).decisions.remove(() => true);
  expect(open(state).decisions.active(0)).toEqual([]);
});
