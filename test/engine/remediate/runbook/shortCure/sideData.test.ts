/** Each side's data is judged once, and every later screen says the same. */
import { afterEach, describe, expect, it } from "vitest";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { readReports } from "../../../../../engine/remediate/runbook/state/serverReport.ts";
import { judgeData } from "../../../../../engine/remediate/runbook/shortCure/sideData.ts";
import { runbookOf } from "../../../../../engine/remediate/runbook/steps/index.ts";
import { stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { FRONT_ENDS, type FrontEnd } from "../frontEnds.ts";
import { captured } from "./captured.ts";
import { A, B, caseOf, NOW, OVERWRITTEN, saveOutputs, SERVERS, WINNER, type Saved } from "./outputs.ts";

const runbookCase = caseOf();
const ownRaft = (peers: string[]) => ({ raft: { peers, leader: peers[0] ?? "" } });

function after(journal: Journal, ...outputs: string[]): RunbookDriver {
  const driver = new RunbookDriver(journal, NOW + 1);
  for (const text of outputs) {
    driver.paste({ text, name: "output", agent: "", atMs: NOW + 1 });
    driver.advance();
  }
  return driver;
}

/** The screen of each step that is left, and the last screen. */
function laterScreens(journal: Journal): { steps: string[]; done: string } {
  const ids = runbookOf(journal.case).steps.map(({ id }) => id);
  const screenAt = (count: number): string => {
    const verified = Object.fromEntries(ids.slice(0, count).map((id) => [id, NOW]));
    const driver = new RunbookDriver({ ...journal, verified }, NOW + 1);
    return stepText(driver, driver.state().status).replace(/\s+/g, " ");
  };
  const steps = ids.flatMap((id, at) => (journal.verified[id] === undefined ? screenAt(at) : []));
  return { steps, done: screenAt(ids.length) };
}

it.each<[string, string, Saved, Saved, Record<string, Saved>?]>([
  ["has only the other mark", "own replaced", WINNER, { holds: "a" }],
  ["refuses its token beside a foreign snapshot", "own replaced", WINNER, OVERWRITTEN],
  ["only refuses its token", "own unknown", WINNER, { isRefused: true, files: ["b/b"] }],
  ["has both marks", "own mixed", WINNER, { holds: "ab" }],
  ["applies the other's log", "own mixed", WINNER, { holds: "b" }],
  ["was saved a little later", "own mixed", WINNER, { holds: "b", at: "3-950" }],
  ["was saved before an election", "own mixed", WINNER, { holds: "b", at: "2-890" }],
  ["is ahead in an earlier term", "own frozen", WINNER, { holds: "b", at: "2-5000" }],
  ["is ahead of its own log", "unknown frozen", {}, { holds: "b", at: "2-5000", logEnd: "3-900" }],
  [
    "is frozen where it isn't replaced",
    "own frozen",
    WINNER,
    OVERWRITTEN,
    { b2: { holds: "b", at: "2-5000" } },
  ],
  [
    "is ahead, and gives the leader no vote",
    "own frozen",
    WINNER,
    { holds: "b", at: "3-5000", raft: { peers: SERVERS, leader: "a1", nonVoters: A } },
  ],
  [
    "is ahead, and doesn't list the leader that lists it",
    "own frozen",
    WINNER,
    { holds: "b", at: "3-5000", raft: { peers: B, leader: "" } },
  ],
  [
    "is between two leaders of its own, in a later term",
    "own own",
    WINNER,
    { holds: "b", at: "4-5000", raft: { peers: B, leader: "" } },
  ],
  [
    "is ahead in its own Raft",
    "own own",
    { holds: "a", ...ownRaft(A) },
    { holds: "b", at: "2-5000", ...ownRaft(B) },
  ],
  ["has no mark", "own unknown", WINNER, { holds: "" }],
  ["has swapped marks", "unknown unknown", { holds: "b" }, { holds: "a" }],
  ["has both marks, like the other", "unknown unknown", { holds: "ab" }, { holds: "ab" }],
])("if side B %s, the sides are: %s", (_, states, a, b, others = {}) => {
  const reports = readReports(saveOutputs(runbookCase, a, b, others), runbookCase);
  const data = judgeData(runbookCase, reports.ok ? reports.value : expect.fail(reports.error));
  expect(`${data.a.state} ${data.b.state}`).toBe(states);
});

describe("a frozen side", () => {
  const { atStep2, output } = captured("frozen");

  it("is named on every screen, and the last says where its writes are", () => {
    const { steps, done } = laterScreens(after(atStep2, output("step-2")).journal);

    expect(steps).toHaveLength(6);
    for (const screen of steps)
      expect(screen).toContain(
        "prod: frozen at the merge; stage: has its mark; writes since the merge weren't compared",
      );
    expect(done).toMatch(/only in stage.*Copy them back.*# on stage-s1 sh cure\.sh review 16747/);
  });

  it("keeps its snapshot if a later one has skipped writes", () => {
    const thawed = output("step-3").replaceAll("now 3-19105", "now 8-19200");
    expect(after(atStep2, output("step-2"), thawed).journal.decision?.file.index).toBe(19_105);
  });

  it("doesn't stay although it has the leader", () => {
    const raft = { peers: SERVERS, leader: "b1" };
    const reports = saveOutputs(runbookCase, { holds: "a", raft }, { holds: "b", at: "2-5000", raft });
    const driver = after({ ...openJournal(runbookCase, NOW), verified: { copy: NOW } }, reports);

    expect(driver.journal.decision).toBeUndefined();
    expect(stepText(driver, driver.state().status)).toContain("b1 leads, but applies no writes");
  });
});

describe("two Rafts that once were one", () => {
  const { atStep2, output } = captured("onceOne");

  it.each([
    ["ab", "mixed", "gave stage data of prod, and may have overwritten or dropped its own writes"],
    ["a", "replaced", "replaced all data of stage"],
  ])("end with the damage, the clean snapshot, and the secrets (marks=%s)", (marks, state, damage) => {
    const outputs = ["first", "second"].map((name) => output(name).replaceAll("marks=ab", `marks=${marks}`));
    const { steps, done } = laterScreens(after(atStep2, ...outputs).journal);

    expect(steps).toHaveLength(11);
    for (const screen of steps) expect(screen).toContain(`prod: has its mark; stage: ${state}`);
    expect(done).toContain(damage);
    expect(done).toMatch(/2-16747-\d+\.snap` on stage-s2.*other's secrets.*same gossip key.*kv get/);
  });

  it("aren't called undamaged if the marks miss it", () => {
    const outputs = ["first", "second"].map((name) => output(name).replaceAll("marks=ab", "marks=b"));
    expect(laterScreens(after(atStep2, ...outputs).journal).done).toMatch(
      /ever had one leader.*may lack writes/,
    );
  });
});

it("is quoted by the runbook with a firewall", () => {
  const journal = { ...openJournal(runbookCase, NOW), verified: { copy: NOW } };
  const driver = after(journal, saveOutputs(runbookCase, WINNER, { holds: "a" }));
  driver.answer("survivor", "firewall");
  const { steps, done } = laterScreens(driver.journal);

  expect(steps).toHaveLength(18);
  for (const screen of steps) expect(screen).toMatch(/: has its mark; \S+: replaced/);
  expect(done).toMatch(/replaced all data of.*look for a backup/);
});

describe.each(FRONT_ENDS)("on $name", ({ open }) => {
  let user: FrontEnd;
  afterEach(() => user.close());

  it("a frozen snapshot is dated by its data, and isn't saved again", async () => {
    const { atStep2, output } = captured("frozen");
    user = await open(atStep2);
    await user.paste(output("step-2"));
    await user.restart();
    expect(await user.screen()).toMatch(/^(?!.*cure\.sh save)Step 3 of 8.*prod: frozen/);

    await user.paste(output("step-3"));
    await user.answer("done");
    expect(await user.screen()).toMatch(
      /froze at the merge, before \S+ 10:37:44Z.*all writes from the merge on/,
    );
  });

  it("the first reading of two Rafts shows mixed data, and promises nothing", async () => {
    const { atStep2, output } = captured("onceOne");
    user = await open(atStep2);
    await user.paste(output("first"));
    expect(await user.screen()).toMatch(/^(?!.*no data is lost).*stage: mixed/);

    await user.paste(output("second"));
    expect(await user.screen()).toMatch(/^(?!.*WENT BACK)Step 1 of 11.*stage: mixed/);
  });
});
