/** A server is replaced after the side that leaves has gone. */
import { beforeEach, expect, it } from "vitest";
import { nextCommandText } from "../../../../../engine/cli/commands/unmix/nextCommand.ts";
import { PIPE } from "../../../../../engine/base/terminal.ts";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import { stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { openJournal, toStoredJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { A_ALONE, B_CURED, caseOf, checkOutput, NOW, OVERWRITTEN, saveOutputs, WINNER } from "./outputs.ts";
import type { Checked } from "./outputs.ts";

const runbookCase = caseOf();
let journal = openJournal(runbookCase, NOW);

/** One command, with the journal stored afterwards. Returns the screen. */
function use(act: (driver: RunbookDriver) => unknown): string {
  const driver = new RunbookDriver(journal, (journal.log.at(-1)?.atMs ?? NOW) + 1_000);
  act(driver);
  driver.advance();
  const stored = parseJournal(JSON.stringify(toStoredJournal(driver.journal)));
  if (!stored.ok) throw new Error(stored.error);
  journal = stored.value;

  const commands = driver.show(() => true).flatMap((shown) => (shown.ok ? shown.value : []));
  const state = driver.state();
  const next = nextCommandText(
    "unmix",
    { ...state, commands },
    { live: undefined, why: false, terminal: PIPE },
  );
  const lines = commands.flatMap((each) => each.lines);
  return [stepText(driver, state.status), ...lines, next].join(" ").replace(/\s+/g, " ");
}

const paste = (text: string) =>
  use((driver) => driver.paste({ text, name: "", agent: "", atMs: driver.nowMs }));
const check = (reports: Record<string, Checked>) =>
  paste(
    Object.entries(reports)
      .map(([name, checked]) => checkOutput(journal.case, name, checked))
      .join(""),
  );
const confirm = () => use((driver) => driver.answer(driver.state().status.current?.id ?? "", "done"));
const markStopped = (name: string) =>
  use((driver) => driver.markStopped(journal.case.members.findIndex((member) => member.name === name)));

function untilRestore(): void {
  journal = openJournal(runbookCase, NOW);
  confirm();
  paste(saveOutputs(runbookCase, WINNER, OVERWRITTEN));
  confirm();
  confirm();
  check({ a1: A_ALONE });
  confirm();
}

beforeEach(() => {
  untilRestore();
  confirm();
});

const WITH_A4 = { peers: ["a1", "a2", "a4"], members: ["a1", "a2", "a3=left", "a4", "a9"] };

it("asks for the side of the new server, and ends once the old one is recorded as stopped", () => {
  expect(check({ a1: WITH_A4, b1: B_CURED })).toMatch(
    /Step 8.*Which side does a4 \(10\.93\.1\.4\) belong to\?.*unmix say \S+ a --member a4/,
  );
  use((driver) => driver.place("a4", "a"));
  expect(check({ a1: WITH_A4, b1: B_CURED })).toMatch(/Not back in a\*: a3\..*down --member AGENT/);
  expect(markStopped("a3")).toMatch(/^Done.*a\* has 3 of 4 servers\. a3 stays stopped\./);
});

it("doesn't end while the new server belongs to the other side", () => {
  check({ a1: WITH_A4, b1: B_CURED });
  use((driver) => driver.place("a4", "b"));
  markStopped("a3");
  expect(check({ a1: WITH_A4, b1: B_CURED })).toContain("STOP The Raft of a1 still has a4.");
});

it("takes the user's word for the restore if the server that did it is gone", () => {
  const withB4 = { peers: ["b2", "b3", "b4"], members: ["b2", "b3", "b4", "b9"], facts: ["new gossip key"] };
  markStopped("b1");
  check({ a1: A_ALONE, b2: withB4 });
  use((driver) => driver.place("b4", "b"));
  expect(check({ a1: A_ALONE, b2: withB4 })).toMatch(/Step 8.*Confirm that b\* has its own data/);
  expect(confirm()).toMatch(/^Done/);
});

it("restores another server's snapshot if the one with the newest is lost before the restore", () => {
  untilRestore();
  expect(markStopped("b1")).toMatch(
    /Step 7.*b1 stays stopped, and has the snapshot.*on b2 sh cure\.sh restore b \S+ --backup/,
  );
  markStopped("b2");
  expect(markStopped("b3")).toContain("No other server is known to have one");
});
