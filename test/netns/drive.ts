/**
 * Runs a whole runbook on real agents. It observes only what the agents print, and runs the commands exactly as they are
 * printed, on the hosts that the text names. It says that a step is done only after the step's commands ended with 0.
 */
import { setTimeout as pause } from "node:timers/promises";
import { textOf, type Message } from "../../engine/base/message.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import type { Roster } from "../../engine/remediate/firewall/roster.ts";
import type { SidesRule } from "../../engine/diagnose/census/sides.ts";
import { openCase, type CaseOptions } from "../../engine/remediate/runbook/state/case.ts";
import { commandsOf } from "../../engine/remediate/runbook/commands/commands.ts";
import {
  openJournal,
  type Journal,
  type UserStatement,
  type StepId,
} from "../../engine/remediate/runbook/state/journal.ts";
import {
  observeEvidence,
  type Observation,
  type ReportedEvidence,
} from "../../engine/remediate/runbook/state/observation.ts";
import {
  runbookStatus,
  observe,
  offer,
  recordStatement,
  type RunbookStatus,
} from "../../engine/remediate/runbook/runbook.ts";
import { actionKey, type Action, type ActionCommands } from "../../engine/remediate/runbook/state/step.ts";
import { commandBlocks } from "../../engine/view/separation/runbookPage.ts";
import { complaints } from "./generated.ts";
import type { Lab } from "./lab.ts";
import { worded } from "../support/worded.ts";

/** Pools on which `Drive` can run a runbook. */
export interface Driven {
  readonly lab: Lab;
  readonly hosts: readonly string[];
  /** What the agent of a host prints, one text per command; nothing if it is stopped. */
  readonly print: (host: string) => Promise<readonly string[]>;
  /** Name of the host's agent in the pool of the case. In a WAN pool, it is not the host's name. */
  readonly member: (host: string) => string;
  readonly env: (host: string) => Readonly<Record<string, string>>;
  /** Whether the user restores the clean snapshot, where a newer, mixed one is offered too. */
  readonly choosesClean?: boolean;
}

export interface DriveOptions extends Omit<CaseOptions, "nowMs"> {
  /** Actions to leave out. All others are run as soon as they are offered. */
  readonly isLeftOut?: (action: Action) => boolean;
  /** Errors for which the action's own text says what to run next. */
  readonly isForeseen?: (action: Action, stderr: string) => boolean;
}

const NOTHING: Observation = { atMs: 0, lists: [], raft: [], unknownMembers: [], returns: [] };

export class Drive {
  journal: Journal;
  seen: Observation = NOTHING;
  /** Actions that were run, in order, each as `step: key`. */
  readonly ran: string[] = [];
  /** Keys of the actions that were run since the step was opened. */
  private inStep = new Set<string>();

  constructor(
    private readonly driven: Driven,
    roster: Roster,
    sides: SidesRule,
    private readonly options: DriveOptions,
  ) {
    const opened = openCase(roster, sides, { ...options, nowMs: Date.now() });
    if (!opened.ok) throw new Error(opened.error);
    // shortCure.ts tests the runbook without a firewall.
    const firewall = opened.value.kind === "raft" && { firewallReason: "This is a test." };
    this.journal = openJournal({ ...opened.value, ...firewall }, Date.now());
  }

  get board(): RunbookStatus {
    return runbookStatus(this.journal, this.seen, Date.now());
  }

  /** Reads every agent that answers. All readings get the time of the first question. */
  async look(): Promise<RunbookStatus> {
    const { hosts, print, member } = this.driven;
    const atMs = Date.now();
    const told = await Promise.all(
      hosts.map(async (host): Promise<ReportedEvidence[]> => {
        const texts = await print(host);
        return texts.map((text) => ({ evidence: readPaste(text, host).evidence, reporter: member(host) }));
      }),
    );
    this.seen = observeEvidence(told.flat(), this.journal.case, atMs);
    const before = this.board.current?.id;
    this.journal = observe(this.journal, this.seen, Date.now());
    if (this.board.current?.id !== before) this.inStep = new Set();
    return this.board;
  }

  say(what: UserStatement["what"], member?: string): void {
    const step = this.board.current?.id;
    if (step === undefined) throw new Error("all steps are done");
    const found = this.journal.case.members.find(({ name }) => name === member);
    const who = found === undefined ? {} : { member: found.id };
    this.journal = recordStatement(this.journal, { step, what, ...who }, Date.now());
  }

  /** Does what the board asks for until the step `until` is open, or all steps are done. Throws on an alarm. */
  async run(until: StepId | "end", timeoutMs = 240_000): Promise<void> {
    const end = Date.now() + timeoutMs;
    for (;;) {
      const { steps, current, alarm } = await this.look();
      if (alarm !== "") throw new Error(`alarm: ${alarm}\n${this.record()}`);
      // One reading may close several steps, and `until` with them.
      if (current === undefined || steps.some(({ step, state }) => step.id === until && state !== "ahead"))
        return;
      await this.performAll();
      // Says only what cannot be observed, and only after it was done.
      if (this.board.current === current && this.board.check.confirm !== undefined) this.say("done");
      if (Date.now() > end) throw new Error(`still ${current.id}:\n${this.record()}`);
      await pause(300);
    }
  }

  /** Offers and runs what is allowed now: each action once per step, a force-leave as often as the board allows it. */
  async performAll(): Promise<void> {
    for (const action of this.board.actions) {
      const key = actionKey(action);
      const isRepeatable = action.kind === "forceLeave";
      if ((!isRepeatable && this.inStep.has(key)) || this.options.isLeftOut?.(action) === true) continue;
      if (!this.board.actions.some((each) => actionKey(each) === key)) continue;
      if (action.kind !== "readSnapshots") await this.perform(action);
    }
  }

  async perform(action: Action): Promise<void> {
    const key = actionKey(action);
    const commands = commandsOf({ journal: this.journal, seen: this.seen, nowMs: Date.now() }, action);
    if (!commands.ok) throw new Error(commands.error);
    this.journal = offer(this.journal, this.seen, action, Date.now());
    this.inStep.add(key);
    this.ran.push(`${this.board.current?.id ?? ""}: ${key}`);
    const said = await this.runPrinted(action, commands.value);
    if (said.length > 0) throw new Error(`${key}: ${said.join("\n")}\n${this.record()}`);
  }

  /** How a step says that it can be undone. */
  wayBack(id: StepId): Message {
    return this.board.steps.find(({ step }) => step.id === id)?.step.goBack ?? "";
  }

  /** The record of the journal, for a person who looks why a test failed. */
  record(): string {
    const { current, check } = this.board;
    const lines = this.journal.log.map(({ atMs, text }) => `${new Date(atMs).toISOString()} ${text}`);
    return worded([
      ...lines,
      `open: ${current?.id ?? "-"}: ${textOf(check.progress)}`,
      ...check.missing,
    ]).join("\n");
  }

  /** A block of lines is done on all its hosts before the next begins. Returns the errors of the first that fails. */
  private async runPrinted(
    action: Action,
    { where, files, lines, afterwards }: ActionCommands,
  ): Promise<string[]> {
    const { lab, env } = this.driven;
    for (const block of [lines, afterwards?.lines ?? []].flatMap((part) =>
      blocksOf(part, where, this.driven),
    )) {
      const results = await Promise.all(
        block.hosts.map((host) => {
          for (const { name, text } of files) lab.write(host, name, text);
          return lab.exec(host, "sh", ["-e", "-c", block.lines.join("\n")], env(host));
        }),
      );
      const said = complaints(results).filter((stderr) => this.options.isForeseen?.(action, stderr) !== true);
      if (said.length > 0) return said;
    }
    return [];
  }
}

export interface PrintedBlock {
  /** The hosts that run the lines at the same time. */
  readonly hosts: readonly string[];
  readonly lines: readonly string[];
}

/** A line such as `# first the clients: on a2 and b2` names the hosts for the next lines; without one, `where` does. */
export function blocksOf(
  printed: readonly string[],
  where: string,
  { hosts: all, member, choosesClean = false }: Driven,
): PrintedBlock[] {
  const hostOf = (name: string): string[] => all.filter((host) => member(host) === name);
  const one = /^On ONE agent of .+?, (\S+)(?: \(\S+\))?\. /.exec(where)?.[1];
  if (one === undefined && where.startsWith("On ONE agent")) throw new Error(where);
  return commandBlocks(printed).flatMap(({ hosts, lines }) => {
    const [, when = "", names] = /^(?:(.*): )?on (.+)$/.exec(hosts) ?? [];
    if (names === undefined) return [{ hosts: one === undefined ? all : hostOf(one), lines }];
    const named = names.split(/, | and /).flatMap(hostOf);
    if (when.startsWith(choosesClean ? "either " : "or ")) return [];
    if (when.startsWith("only if ")) return [];
    if (when.includes("one at a time")) return named.map((host) => ({ hosts: [host], lines }));
    return [{ hosts: /\bone of them\b/.test(when) ? named.slice(0, 1) : named, lines }];
  });
}
