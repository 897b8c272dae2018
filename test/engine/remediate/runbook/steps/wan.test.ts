import { describe, expect, it } from "vitest";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { withKind, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import {
  openJournal,
  toStoredJournal,
  type Journal,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { ruleSetOf } from "../../../../../engine/remediate/runbook/commands/ruleSet.ts";
import { runbookOf } from "../../../../../engine/remediate/runbook/steps/index.ts";
import { doneText, stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { caseOfList, membersTable, NOW, peersTable } from "../shortCure/outputs.ts";

const MEMBERS = membersTable(["a1", "a9", "b1", "b9"]);
const poolsCase = (list = MEMBERS): RunbookCase => withKind(caseOfList(list), "pools");

function atStep(id: string, runbookCase = poolsCase()): Journal {
  const ids = runbookOf(runbookCase).steps.map((step): string => step.id);
  const verified = Object.fromEntries(ids.slice(0, ids.indexOf(id)).map((done) => [done, NOW]));
  return { ...openJournal(runbookCase, NOW), verified };
}

/** Opens the stored journal, gives it each agent's output, and shows its step. */
function read(journal: Journal, outputs: Readonly<Record<string, string>>, seconds = 1) {
  const stored = parseJournal(JSON.stringify(toStoredJournal(journal)));
  if (!stored.ok) throw new Error(stored.error);

  const atMs = NOW + seconds * 1_000;
  const driver = new RunbookDriver(stored.value, atMs);
  for (const [agent, text] of Object.entries(outputs)) driver.paste({ text, name: "list", agent, atMs });
  driver.advance();

  const { status } = driver.state();
  const lines = driver.show(() => true).flatMap((shown) => (shown.ok ? shown.value.lines : []));
  return { driver, step: status.current?.id, lines, text: stepText(driver, status).replace(/\s+/g, " ") };
}

/** Each server's WAN list, with the other side in `state`. */
function wanLists(state: string, ...others: string[]) {
  return {
    a1: membersTable(["a1", `b1=${state}`, ...others], "wan"),
    b1: membersTable(["b1", `a1=${state}`, ...others], "wan"),
  };
}

function blocked(runbookCase: RunbookCase): string[] {
  const rules = ruleSetOf(runbookCase, "gossip");
  return rules.ok ? rules.value.policy.a.ports.map(({ purpose }) => purpose) : [];
}

describe("the rules", () => {
  it("block the WAN port between servers of one datacenter name", () => {
    expect(blocked(poolsCase())).toEqual(["LAN gossip", "WAN gossip"]);
  });

  it("leave it open between two datacenters, whose federation may be meant", () => {
    expect(blocked(poolsCase(MEMBERS.replace(/^(b.*)dc1/gm, "$1dc2")))).toEqual(["LAN gossip"]);
  });

  it("stay as they are in a stored runbook, which keeps its steps and ends without a claim about the WAN pool", () => {
    const { coversWan: _, ...stored } = poolsCase();

    expect(blocked(stored)).toEqual(["LAN gossip"]);
    expect(runbookOf(stored).steps).toHaveLength(10);
    expect(doneText(openJournal(stored, NOW))).toContain("the WAN pool wasn't checked");
  });
});

it("stops before the rules for a third datacenter, once Raft is known to be apart", () => {
  const { a1, b1 } = wanLists("alive", "a20");
  const alone = (leader: string): string => peersTable({ peers: [leader], leader });

  const unread = read(atStep("evidence"), { a1: MEMBERS + a1, a9: MEMBERS, b1: MEMBERS + b1, b9: MEMBERS });
  expect(unread.text).not.toContain("--kind federation");

  const stopped = read(unread.driver.journal, { a1: alone("a1"), b1: alone("b1") }, 2);
  expect(stopped).toMatchObject({ step: "evidence", text: expect.stringContaining("--kind federation") });

  const afterwards = { ...wanLists("left", "a20"), b1: wanLists("left").b1 };
  expect(read(stopped.driver.journal, afterwards, 3).step).toBe("isolate");
});

describe("the step for the WAN pool", () => {
  it.each([
    ["1.21.4", "consul force-leave -wan b1.dc1", "consul force-leave -wan a1.dc1"],
    ["1.8.7", "consul force-leave b1", "consul force-leave a1"],
  ])("force-leaves failed servers of Consul %s", (version, onA, onB) => {
    const journal = atStep("leaveWan", poolsCase(MEMBERS.replaceAll("1.8.7", version)));

    expect(read(journal, wanLists("failed")).lines).toEqual(["# on a1", onA, "# on b1", onB]);
  });

  it("force-leaves nothing while a server is unread, or still reaches the other side", () => {
    const { b1 } = wanLists("failed");

    for (const outputs of [{ b1 }, { ...wanLists("alive"), b1 }])
      expect(read(atStep("leaveWan"), outputs)).toMatchObject({ step: "leaveWan", lines: [] });
  });

  it("leaves it to the user whose a third datacenter is", () => {
    const { text, lines } = read(atStep("leaveWan"), wanLists("alive", "a20"));

    expect(text).toMatch(/STOP .*a20\.dc2.*--kind federation --a a1\.dc1 --b b1\.dc1/);
    expect(lines).toEqual([]);
  });

  it("is done by every server's WAN list, and not by a LAN list", () => {
    const { a1, b1 } = wanLists("left");
    const first = read(atStep("leaveWan"), { a1, b1: membersTable(["b1", "b9"]) });
    const second = read(first.driver.journal, { b1 }, 2);

    expect([first.step, second.step]).toEqual(["leaveWan", "cause"]);
    expect(second.lines.join()).toContain("remote.snapshot");
    expect(doneText(second.driver.journal)).toContain("the two pools are separate");
  });

  it("can be skipped, and then the last screen says so", () => {
    const { driver } = read(atStep("leaveWan"), {});
    driver.answer("leaveWan", "done");
    driver.advance();

    expect(driver.state().status.current?.id).toBe("cause");
    expect(doneText(driver.journal)).toContain("the WAN pool wasn't checked");
  });
});

describe("the last step", () => {
  const journal = { ...atStep("watch"), isWanApart: true, liftedAtMs: NOW };
  const [ofA, ofB] = [membersTable(["a1", "a9"]), membersTable(["b1", "b9"])];
  const withWan = ({ a1 = "", b1 = "" }) => ({ a1: ofA + a1, a9: ofA, b1: ofB + b1, b9: ofB });

  it("needs the WAN lists too", () => {
    expect(read(journal, withWan({}), 121).step).toBe("watch");
    expect(read(journal, withWan(wanLists("left")), 121).step).toBeUndefined();
  });

  it("goes back if the WAN pool has merged again", () => {
    expect(read(journal, withWan(wanLists("alive")), 121).step).toBe("isolate");
  });
});
