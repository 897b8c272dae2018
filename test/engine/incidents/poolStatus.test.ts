import { expect, it } from "vitest";
import { stateCode, type FindingRow, type PoolView } from "../../../engine/view/pool/poolView.ts";
import { byToneAndName, statusText, type PoolStatus } from "../../../engine/incidents/poolStatus.ts";
import { SAMPLE_MS, samplePool } from "../../webview/samplePool.ts";
import { statusAt } from "../view/judged.ts";

const sample = samplePool(500);
const view = {
  ...sample,
  columns: { ...sample.columns, state: sample.columns.state.map(() => stateCode("alive")) },
};
const quiet: PoolView = { ...view, findings: [], edges: [] };
const problem = { kind: "noListener", message: "", advice: "" } as const;
const dead: PoolView = { ...quiet, reporters: view.reporters.map((each) => ({ ...each, problem })) };

function statusOf(
  of: PoolView | undefined,
  nowMs = SAMPLE_MS,
  name = "dc1 LAN",
  isFailing = false,
): PoolStatus {
  return statusAt({ id: name, name, address: "", environment: "unknown" }, of, isFailing, nowMs);
}
function found(change: Partial<FindingRow>): PoolView {
  return { ...view, findings: view.findings.map((finding) => ({ ...finding, ...change })) };
}

it("says with which datacenter a pool is merged, and how certain that is", () => {
  const text = (of: PoolView): string => statusText(statusOf(of));
  expect(text(found({ certainty: "certain" }))).toBe("merged with dc2");
  expect(text(view)).toBe("likely merged with dc2");
  expect(text(found({ certainty: "possible" }))).toBe("possibly merged with dc2");
  expect(text({ ...view, edges: [] })).toBe("likely merged");
  expect(text(quiet)).toBe("");
});

it("takes a federation that began while it was watched for no merge, since it may be wanted", () => {
  const federated = statusOf(found({ kind: "federation", certainty: "possible" }));
  expect(federated).toMatchObject({ tone: "doubt", problems: [{ kind: "newFederation" }] });
});

it("says that a merge is over when only failed members of the other side are left", () => {
  const state = view.columns.state.slice();
  const [finding] = view.findings;
  for (const id of finding?.members ?? []) state[id] = stateCode("failed");
  const cut = { ...view, columns: { ...view.columns, state } };
  expect(statusText(statusOf(cut))).toBe("was merged with dc2");
  // One Raft stays merged, whatever gossip lists.
  const oneRaft = { ...cut, findings: view.findings.map((each) => ({ ...each, kind: "raft" })) };
  expect(statusOf(oneRaft).tone).toBe("merge");
});

it("says for how long no member has answered, as soon as the pool is silent", () => {
  expect(statusOf(dead, SAMPLE_MS + 5_000).tone).toBe("silent");
  expect(statusText(statusOf(dead, SAMPLE_MS + 360_000))).toBe("no answer for 6 min");
  expect(statusText(statusOf(undefined, SAMPLE_MS, "a", true))).toBe("no answer");
  expect(statusText(statusOf(undefined))).toBe("no answer yet");
  // A test cluster reports changes, and a quiet one has none.
  const cluster = { ...dead, info: { ...dead.info, attach: "cluster" } } as const;
  expect(statusOf(cluster, SAMPLE_MS + 360_000).tone).toBe("well");
});

it("says that a pool is split if two members answer and hold each other failed, not if one of them died", () => {
  const reporter = (member: number, failed: number, answeredAtMs: number) => ({
    member,
    address: `10.1.0.${member}:8301`,
    answeredAtMs,
    problem: undefined,
    states: Uint8Array.from([0, 1], (id) => stateCode(id === failed ? "failed" : "alive")),
    incarnations: new Uint32Array(2),
  });
  const columns = {
    ...view.columns,
    stateSinceMs: view.columns.stateSinceMs.slice().fill(SAMPLE_MS - 9_000),
  };
  const text = (...reporters: PoolView["reporters"]): string =>
    statusText(statusOf({ ...quiet, columns, reporters }));
  const home = reporter(0, 1, SAMPLE_MS);
  expect(text(home, reporter(1, 0, SAMPLE_MS))).toBe("split in two");
  expect(text(home, reporter(1, -1, SAMPLE_MS))).toBe("");
  expect(text(home, reporter(1, 0, SAMPLE_MS - 20_000))).toBe("");
  expect(text(home, { ...reporter(1, 0, SAMPLE_MS), problem })).toBe("");
});

it("puts the worst pool first, test clusters last, and counts in names as people do", () => {
  const cluster = { ...found({ certainty: "certain" }), info: { ...view.info, attach: "cluster" } } as const;
  const pools = [
    statusOf(cluster, SAMPLE_MS, "test"),
    statusOf(quiet, SAMPLE_MS, "dc10"),
    statusOf(quiet, SAMPLE_MS, "dc2"),
    statusOf(dead, SAMPLE_MS + 360_000, "silent"),
    statusOf(view, SAMPLE_MS, "likely"),
    statusOf(found({ certainty: "certain" }), SAMPLE_MS, "proved"),
  ];
  expect(pools.sort(byToneAndName).map(({ name }) => name)).toEqual([
    "proved",
    "likely",
    "silent",
    "dc2",
    "dc10",
    "test",
  ]);
});
