/** The runbook that leads on from *Block Traffic*: two Serf pools, with both sides read or only one. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import { runbookMerge } from "../../../../../engine/remediate/runbook/screens/runbookMerge.ts";
import { runbookView } from "../../../../../engine/remediate/runbook/screens/runbookView.ts";
import type { RunbookView } from "../../../../../engine/view/separation/runbookPage.ts";
import { runbookOf } from "../../../../../engine/remediate/runbook/steps/index.ts";
import { caseOfRules, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { NOTHING_SEEN } from "../../../../../engine/remediate/runbook/state/observation.ts";
import type { MemberState } from "../../../../../engine/view/pool/poolView.ts";
import { member, roster } from "../../firewall/rosters.ts";

const NOW = 1_790_000_000_000;
const CACHE = [0, 1, 2];
const QUEUE = [3, 4];
const POOL = roster(
  ["cache-1", "cache-2", "cache-3", "queue-1", "queue-2"].map((name, id) =>
    member({ id, name, ip: `10.1.0.1${id}`, port: 7946 }),
  ),
  { kind: "serf" },
);
const SIDES = membersAgainstRest("queue", QUEUE);
const RULES = [
  { name: "rules.sh", languageId: "shellscript" as const, text: "# the rules that the user took" },
];
const OPTIONS = { firewallFormat: "nftables" as const, findings: [], nowMs: NOW };

/** How each side lists the other. A side that is left out isn't read. */
interface Lists {
  readonly cache: MemberState;
  readonly queue?: MemberState;
  /** A member that its own side lists as failed. */
  readonly lost?: number;
  /** A member that the other side lists as alive in any case. */
  readonly reached?: number;
  /** An agent that gives no list. */
  readonly silent?: number;
}

class Repair {
  private nowMs = NOW;
  private journal: Journal;

  constructor(
    private lists: Lists,
    isEncrypted?: boolean,
  ) {
    const opened = caseOfRules({ ...POOL, isEncrypted }, SIDES, OPTIONS, RULES);
    if (opened === undefined) throw new Error("no runbook");
    this.journal = openJournal(opened, NOW);
    this.wait(5);
  }

  get step(): string | undefined {
    return this.state.status.current?.id;
  }

  get state() {
    return this.driver().state();
  }

  /** Reads the agents every five seconds. */
  wait(seconds: number, lists = this.lists): void {
    this.lists = lists;
    for (let waited = 0; waited < seconds; waited += 5) {
      this.nowMs += 5_000;
      this.use((driver) => driver.advance());
    }
  }

  answer(answer: "done" | "kept" | "unread"): boolean {
    const isTaken = this.use((driver) => driver.answer(this.step ?? "", answer));
    this.wait(5);
    return isTaken;
  }

  /** The text of all commands that the open step gives. */
  commands(): string[] {
    return this.use((driver) => driver.show(() => true)).map((shown) => JSON.stringify(shown));
  }

  get view(): RunbookView {
    const facts = { isAttached: true, through: "", shown: [], canVerify: false, running: undefined };
    return runbookView({ ...this.state, ...facts }, this.nowMs);
  }

  /** Goes on until the undo is offered. */
  cleanBothSides(): void {
    this.block({ cache: "failed", queue: "failed" });
    this.wait(120);
    this.wait(5, { cache: "left", queue: "left" });
    this.answer("done");
    this.answer("done");
    this.wait(60);
  }

  block(lists: Lists): void {
    this.commands();
    this.wait(30, lists);
    this.answer("done");
  }

  private use<Value>(act: (driver: RunbookDriver) => Value): Value {
    const driver = this.driver();
    const value = act(driver);
    this.journal = driver.journal;
    return value;
  }

  private driver(): RunbookDriver {
    const atHome = (id: number): MemberState => (id === this.lists.lost ? "failed" : "alive");
    const listsOf = (own: number[], other: MemberState | undefined) =>
      other === undefined
        ? []
        : own
            .filter((agent) => agent !== this.lists.silent)
            .map((agent) => ({
              agent,
              atMs: this.nowMs,
              stateOf: (id: number) =>
                own.includes(id) ? atHome(id) : id === this.lists.reached ? "alive" : other,
            }));
    const lists = [...listsOf(CACHE, this.lists.cache), ...listsOf(QUEUE, this.lists.queue)];
    return new RunbookDriver(this.journal, this.nowMs, { ...NOTHING_SEEN, lists });
  }
}

it("begins with the rules that the user took, which count as applied only once that is confirmed", () => {
  const repair = new Repair({ cache: "alive", queue: "alive" });
  expect(repair.commands().join()).toContain("the rules that the user took");
  expect(repair.state.journal.verified.isolate).toBeUndefined();

  repair.block({ cache: "failed", queue: "failed" });
  expect(repair.state.journal.verified.isolate).toBeDefined();
});

it("asks for no copy of Raft at its end, when the servers are long apart", () => {
  const servers = roster(POOL.members.map(({ id, name, ip }) => member({ id, name, ip, isServer: true })));
  const instructions = (opened: RunbookCase | undefined): string =>
    JSON.stringify(opened && runbookOf(opened).steps.map(({ instruction }) => instruction));
  const opened = caseOfRules(servers, SIDES, OPTIONS, RULES);
  const { givenRules, ...withoutRules } = opened ?? expect.fail("no runbook");

  expect(givenRules).toBe(RULES);
  expect(instructions(opened)).not.toContain("Copy Raft's folder");
  expect(instructions(withoutRules)).toContain("Copy Raft's folder");
});

it("isn't offered where the servers may share Raft", () => {
  const findings = [{ kind: "raft", certainty: "likely" as const, sentence: "" }];
  expect(caseOfRules(POOL, SIDES, { ...OPTIONS, findings }, RULES)).toBeUndefined();
});

describe("with both sides read", () => {
  it("says that the block has worked only when each side has lost the other", () => {
    const repair = new Repair({ cache: "failed", queue: "alive" });
    expect(textOf(repair.state.status.check.progress)).not.toContain("has worked");

    repair.wait(5, { cache: "failed", queue: "failed" });
    expect(textOf(repair.state.status.check.progress)).toContain("has worked");
  });

  it("suspects a host without rules first, if a member fails while the sides still hear each other", () => {
    const repair = new Repair({ cache: "alive", queue: "alive" });
    repair.block({ cache: "alive", queue: "alive" });
    repair.wait(40, { cache: "alive", queue: "alive", lost: 1 });
    expect(textOf(repair.state.status.alarm)).toContain("Verify the rules on every host");

    repair.wait(10, { cache: "failed", queue: "failed", lost: 1 });
    expect(textOf(repair.state.status.alarm)).toContain("Only if they run, the rules block too much");
  });

  it("names that host first, if the other side reaches only it", () => {
    const repair = new Repair({ cache: "alive", queue: "alive" });
    repair.block({ cache: "alive", queue: "alive" });
    repair.wait(40, { cache: "alive", queue: "failed", lost: 1, reached: 2 });
    expect(repair.state.status.alarm).toMatch(/^cache-3 \(10\.1\.0\.12\) probably lacks the rules/);
  });

  it("suggests stopping an unread agent only once it has had the time to answer", () => {
    const repair = new Repair({ cache: "alive", queue: "alive" });
    const missing = (): string => repair.state.status.check.missing.map((each) => textOf(each)).join();
    repair.block({ cache: "failed", queue: "failed", silent: 1 });
    expect(missing()).toBe("This step still needs a new list from cache-2.");

    repair.wait(60);
    expect(missing()).toContain("Only if you can't: stop it");
  });

  it("tells the report whom a side still lists", () => {
    const repair = new Repair({ cache: "alive", queue: "alive" });
    repair.block({ cache: "left", queue: "failed" });
    expect(runbookMerge(repair.state)?.cure?.stillListed).toEqual(["cache-1", "cache-2", "cache-3"]);
  });

  it("gives a force-leave for each side, and doesn't go on while one side isn't clean", () => {
    const repair = new Repair({ cache: "alive", queue: "alive" });
    repair.block({ cache: "failed", queue: "failed" });
    repair.wait(120);
    expect([repair.step, repair.commands().length]).toEqual(["forceLeave", 2]);
    expect(repair.answer("unread")).toBe(false);

    repair.wait(120, { cache: "left", queue: "failed" });
    expect([repair.step, repair.answer("done")]).toEqual(["forceLeave", false]);

    repair.wait(10, { cache: "left", queue: "left" });
    expect(repair.step).toBe("freeze");
  });

  it("names the undo as the next step only once it is safe", () => {
    const repair = new Repair({ cache: "alive", queue: "alive" });
    const nextStep = (): string => textOf(runbookMerge(repair.state)?.cure?.nextStep ?? "");
    repair.block({ cache: "failed", queue: "failed" });
    repair.wait(120);
    repair.wait(5, { cache: "left", queue: "left" });
    repair.answer("done");
    repair.answer("done");
    expect([repair.step, nextStep()]).toEqual(["lift", "Keep the rules, and wait"]);

    repair.wait(20);
    expect(nextStep()).toBe("Remove the rules");

    // Findings that the block has caused outlast it, and would show as faults without the merge.
    repair.commands();
    repair.answer("done");
    expect(nextStep()).toBe("Check that no member returns");
    repair.wait(30);
    expect([repair.step, runbookMerge(repair.state)?.cure]).toEqual(["watch", undefined]);

    repair.wait(10, { cache: "alive", queue: "alive" });
    expect(nextStep()).toBe("Isolate");
  });
});

describe("what the page says", () => {
  const MERGED = { cache: "alive", queue: "alive" } as const;

  function finished(answer: "done" | "kept", isEncrypted?: boolean): RunbookView {
    const repair = new Repair(MERGED, isEncrypted);
    repair.cleanBothSides();
    repair.commands();
    repair.answer(answer);
    repair.wait(150);
    return repair.view;
  }

  it("has the rules and the hosts' addresses at hand until the block has worked", () => {
    const repair = new Repair(MERGED);
    expect(repair.commands().join()).toContain("cache-1 (10.1.0.10)");
    repair.block({ cache: "failed", queue: "failed", reached: 2 });
    expect(repair.view.now?.rulesAgain.map(({ lines }) => lines.join("; "))).toEqual([
      "# the rules that the user took",
      "sh rules.sh check; sh rules.sh apply",
      "sh rules.sh confirm; sh rules.sh verify",
    ]);

    repair.wait(5, { cache: "failed", queue: "failed" });
    expect(repair.view.now?.rulesAgain).toEqual([]);
  });

  it("calls an early undo a new merge, and names the timer", () => {
    const repair = new Repair(MERGED);
    repair.block({ cache: "failed", queue: "failed" });
    repair.wait(120);
    repair.wait(5, MERGED);
    expect(repair.view.now?.reopenedFor).toMatch(/^The pools have merged again: .*`confirm` wasn't run/);
    expect(textOf(runbookMerge(repair.state)?.cure?.rulesGone ?? "")).toContain("`confirm` wasn't run");
    expect(repair.view.record[0]?.text).toMatch(/^Back to “Isolate”/);
  });

  it("shows no finished wait beside rules that must stay", () => {
    const repair = new Repair(MERGED);
    repair.cleanBothSides();
    repair.wait(10, { cache: "left", queue: "left", silent: 1 });
    expect(repair.view.now).toMatchObject({ progress: "the rules must stay for now", untilMs: 0 });
  });

  it("ends with the rules that were kept, and only with those", () => {
    const kept = finished("kept");
    expect(kept.remaining?.notes[0]).toMatch(/still in place.*reboot/);
    expect(kept.steps.map(({ title }) => title)).toContain("Keep the rules");
    expect(finished("done").remaining?.notes.join()).not.toContain("rules");
  });

  it.each([
    [true, ["serf keys"]],
    [false, ["serf keygen"]],
    [undefined, ["serf keys", "serf keygen"]],
  ])("changes a keyring only if there may be one (encrypted: %s)", (isEncrypted, commands) => {
    const notes = finished("done", isEncrypted).remaining?.notes.join();
    expect(notes?.match(/serf key\w+/g)).toEqual(commands);
  });

  it("has no internal names in its record", () => {
    const record = finished("kept").record.map(({ text }) => text);
    expect(record).toContain("You marked “Remove what rejoins the pools” as done.");
    expect(record.join()).not.toMatch(/\b(freeze|lift|isolate|cut gossip)\b/);
  });
});

describe("with a side that can't be read from here", () => {
  function atForceLeave(): Repair {
    const repair = new Repair({ cache: "alive" });
    repair.block({ cache: "failed" });
    repair.wait(120);
    expect(repair.step).not.toBe("forceLeave");

    expect(repair.answer("unread")).toBe(true);
    repair.wait(120);
    expect(repair.step).toBe("forceLeave");
    return repair;
  }

  it("still gives a force-leave for that side", () => {
    const commands = atForceLeave().commands();
    expect(commands.map((each) => each.startsWith('{"ok":true'))).toEqual([true, true]);
    expect(commands.filter((each) => each.includes("cache-3") && each.includes("force-leave"))).not.toEqual(
      [],
    );
  });

  it("takes the user's word for that side only, and only when the read side is clean", () => {
    const repair = atForceLeave();
    repair.commands();
    expect(repair.answer("done")).toBe(false);

    repair.wait(120, { cache: "left" });
    expect(repair.step).toBe("forceLeave");
    expect(repair.answer("done")).toBe(true);
    expect(repair.step).toBe("freeze");
  });
});
