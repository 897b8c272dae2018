/** A shared Raft that was cut gets a way on. */
import { expect, it } from "vitest";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { cureCommands } from "../../../../../engine/remediate/runbook/shortCure/commands.ts";
import { stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { captured } from "./captured.ts";
import { A, B, caseOf, NOW, saveOutput, saveOutputs, SERVERS, WINNER, type Saved } from "./outputs.ts";

const CUT = { raft: { peers: SERVERS, leader: "" } };

function after(before: Journal, text: string) {
  const driver = new RunbookDriver(before, NOW + 1);
  driver.paste({ text, name: "output", agent: "", atMs: NOW + 1 });
  driver.advance();
  const { journal, status, answers } = driver.state();
  return { journal, answers, screen: stepText(driver, status) };
}

function screenFor(a: Saved, b: Saved, runbookCase = caseOf()): string {
  return after({ ...openJournal(runbookCase, NOW), verified: { copy: NOW } }, saveOutputs(runbookCase, a, b))
    .screen;
}

it("asks about the RPC port, offers no firewall, and goes on once there is a leader", () => {
  const { atStep2, output } = captured("cut");
  const { journal, answers, screen } = after(atStep2, output("step-2"));

  expect(screen).toMatch(/6 of 6 voters run.*port 8300 blocked between prod and stage\? Then open it again/);
  expect(answers).toEqual([]);
  expect(after(journal, captured("frozen").output("step-2")).screen).toContain("Step 3 of 8");
});

it("warns before the port is opened on a side without a snapshot", () => {
  expect(screenFor({ holds: "a", ...CUT }, CUT)).toMatch(/no snapshot has the mark of b.*before you open it/);
});

it("has Raft copied first on servers that gossip has lost too", () => {
  const runbookCase = caseOf([...A, ...B.map((name) => `${name}=failed`)]);
  expect(screenFor({ holds: "a", ...CUT }, {}, runbookCase)).toMatch(
    /votes of b1, b2 and b3\. Copy Raft there/,
  );
});

it("stops no side that the leader doesn't reach", () => {
  expect(screenFor(WINNER, { holds: "b", ...CUT })).toMatch(/STOP.*doesn't reach b1, b2 and b3.*port 8300/);
});

it("takes servers that report for running, although gossip had lost them", () => {
  const runbookCase = caseOf([...A, ...[...B, "b9"].map((name) => `${name}=failed`)]);
  const reports = SERVERS.map((name) => saveOutput(runbookCase, name, { holds: name.charAt(0) })).join("");
  const { journal } = after({ ...openJournal(runbookCase, NOW), verified: { copy: NOW } }, reports);

  expect(cureCommands(journal, "stop").lines.join(" ")).toMatch(
    /on b9 systemctl stop.*on b1, b2 and b3 sh cure\.sh leave/,
  );
});
