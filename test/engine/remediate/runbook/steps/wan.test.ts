import { describe, expect, it } from "vitest";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { withKind, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import {
  openJournal,
  toStoredJournal,
  type Journal,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { portsOf } from "../../../../../engine/remediate/firewall/ports.ts";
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

describe("a third datacenter", () => {
  const { a1, b1 } = wanLists("alive", "a20");
  const alone = (leader: string): string => peersTable({ peers: [leader], leader });
  const lists = { a1: MEMBERS + a1, a9: MEMBERS, b1: MEMBERS + b1, b9: MEMBERS };
  const asked = (runbookCase = poolsCase()) => {
    const unread = read(atStep("evidence", runbookCase), lists);
    expect(unread.text).not.toContain("dc2");
    return read(unread.driver.journal, { a1: alone("a1"), b1: alone("b1") }, 2);
  };
  const placedAt = (step: string, version = "1.21.4"): Journal => {
    const { driver } = asked(poolsCase(MEMBERS.replaceAll("1.8.7", version)));
    driver.place("dc2", "a");
    return atStep(step, driver.journal.case);
  };
  const behindRules = (state: string) => ({
    a1: membersTable(["a1", "a20", `b1=${state}`], "wan"),
    "a20.dc2": membersTable(["a1", "a20", `b1=${state}`], "wan"),
    b1: membersTable(["b1", `a1=${state}`, "a20=failed"], "wan"),
  });

  it("gets its side from the user before there are rules, which then cover it", () => {
    const { driver, step, lines } = asked();
    expect({ step, lines }).toEqual({ step: "lanes", lines: [] });
    expect(driver.answer("lanes", "done")).toBe(false);
    expect(driver.place("dc3", "a")).toBe(false);

    expect([driver.place("dc2", "b"), driver.place("a20.dc2", "a")]).toEqual([true, true]);
    driver.advance();
    const placed = read(driver.journal, lists, 3);
    const rules = ruleSetOf(placed.driver.journal.case, "gossip");

    expect(placed.step).toBe("isolate");
    expect(rules.ok && rules.value.policy.a.ips).toContain("10.93.1.20");
    expect(rules.ok && rules.value.policy.a.ports.map(({ traffic }) => portsOf(traffic))).toEqual([
      [8301],
      [8302],
      [8300],
    ]);
  });

  it("keeps its side once the rules are confirmed", () => {
    expect(new RunbookDriver(placedAt("waitFailed"), NOW).place("dc2", "b")).toBe(false);
  });

  it("is part of the one wait", () => {
    const ofA = membersTable(["a1", "a9", "b1=failed", "b9=failed"]);
    const ofB = membersTable(["b1", "b9", "a1=failed", "a9=failed"]);
    const outputs = (wan: ReturnType<typeof behindRules>) => ({
      ...wan,
      a1: ofA + wan.a1,
      a9: ofA,
      b1: ofB + wan.b1,
      b9: ofB,
    });
    const after = (wan: ReturnType<typeof behindRules>, seconds: number) =>
      read(read(placedAt("waitFailed"), outputs(wan)).driver.journal, outputs(wan), seconds);

    const withoutRules = after({ ...behindRules("failed"), "a20.dc2": a1 }, 62);
    expect(withoutRules.text).toMatch(/Wait until failed.*b1\.dc1 is alive on a20\.dc2/);
    expect([32, 62].map((seconds) => after(behindRules("failed"), seconds).step)).toEqual([
      "waitFailed",
      "forceLeave",
    ]);
  });

  it("is force-left only on the other side", () => {
    expect(read(placedAt("leaveWan"), behindRules("left")).lines).toEqual([
      "# on b1",
      "consul force-leave -wan a20.dc2",
    ]);
  });

  it("is forgotten in a restart by a server that can't force-leave it", () => {
    const { lines, text } = read(placedAt("leaveWan", "1.8.7"), behindRules("left"));

    expect(lines.slice(0, 2)).toEqual(["# one at a time: on b1", "systemctl stop consul"]);
    expect(text).toContain("OUTAGE");
  });

  it("is no question once a runbook of its own has separated the WAN pool", () => {
    const apart = { a1: MEMBERS + wanLists("left", "a20").a1, b1: MEMBERS + wanLists("left").b1 };
    const outputs = { ...lists, a1: apart.a1 + alone("a1"), b1: apart.b1 + alone("b1") };

    expect(read(atStep("evidence"), outputs).step).toBe("isolate");
  });
});

it("stops before the rules if the servers have other addresses in the WAN pool", () => {
  const wan = membersTable(["a1", "b1"], "wan").replace("10.93.1.1:", "10.94.1.1:");
  const peers = (leader: string): string => peersTable({ peers: [leader], leader });
  const { a1 } = wanLists("alive");
  const outputs = {
    a1: MEMBERS + a1 + peers("a1"),
    a9: MEMBERS,
    b1: MEMBERS + wan + peers("b1"),
    b9: MEMBERS,
  };

  expect(read(atStep("evidence"), outputs).text).toMatch(/STOP .*a1\.dc1.*--kind federation/);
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

  it("goes back to ask for a third datacenter that no earlier list has shown", () => {
    const { text, lines } = read(atStep("leaveWan"), wanLists("alive", "a20"));

    expect(text).toMatch(/Give every member a side WENT BACK .*a20\.dc2.*Keep any rules/);
    expect(lines).toEqual([]);
  });

  it("is done by every server's WAN list, and not by a LAN list", () => {
    const { a1, b1 } = wanLists("left");
    const first = read(atStep("leaveWan"), { a1, b1: membersTable(["b1", "b9"]) });
    const second = read(first.driver.journal, { b1 }, 2);

    expect([first.step, second.step]).toEqual(["leaveWan", "cause"]);
    expect(second.lines.join()).toContain("sh check-wan-snapshot-a.sh");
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
