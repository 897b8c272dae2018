/** A guest's watch of two Serf pools without tags, on a clock of its own. A test changes what each side lists. */
import assert from "node:assert";
import { textOf } from "../../../../engine/base/message.ts";
import { endedByUser, withRunbooks, type RunbookMerge } from "../../../../engine/incidents/merges.ts";
import { continueJournal, startJournal, type ClusterJournal } from "../../../../engine/incidents/journal.ts";
import { backgroundOf } from "../../../../engine/incidents/track.ts";
import { incidentSentence } from "../../../../engine/incidents/words.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";
import { memberName } from "../../../../engine/view/pool/poolView.ts";
import { memberMarks } from "../../../../engine/view/report/memberMarks.ts";
import type { KnownMerge } from "../../../../engine/view/separation/knownMerge.ts";
import { wholeOf } from "../../view/judged.ts";

export const CACHE = ["cache-1", "cache-2", "cache-3"];
export const QUEUE = ["queue-1", "queue-2"];

type State = "alive" | "failed" | "left";
type Side = "cache" | "queue";

const ROUND_MS = 5_000;

export class MergedWatch {
  report = makeReport({});
  nowMs = Date.UTC(2026, 0, 1);
  runbooks: RunbookMerge[] = [];
  /** The agents that are asked. */
  asked = ["cache-1"];
  private readonly lists = { cache: new Map<string, State>(), queue: new Map<string, State>() };
  private readonly incarnations = new Map<string, number>();
  private observer = newObserver();
  private journal: ClusterJournal = startJournal("watch");

  /** Watches cache alone for a minute, and then lets queue join. */
  constructor() {
    this.set("cache", "alive", CACHE).set("queue", "alive", QUEUE).watch(60);
    this.set("cache", "alive", QUEUE).set("queue", "alive", CACHE);
  }

  get headline(): string {
    return textOf(this.report.headline);
  }

  get incidents(): ClusterJournal["tracking"]["open"] {
    return this.journal.tracking.open;
  }

  /** As `kind: names`, the most urgent first. */
  get problems(): string[] {
    return this.report.problems.map(({ kind, names }) => `${kind}: ${names.join(" ")}`);
  }

  /** As `name: word`. */
  get marks(): string[] {
    const { whole } = this.report;
    assert(whole !== undefined);
    return [...memberMarks(whole, this.report).members].map(
      ([row, { word }]) => `${memberName(whole.view, row)}: ${word}`,
    );
  }

  get merge(): KnownMerge | undefined {
    return this.journal.tracking.merges?.[0];
  }

  /** As if the merge had been remembered although it was only possible, because Raft's data may be at risk. */
  doubt(): void {
    const { tracking } = this.journal;
    const merges = (tracking.merges ?? []).map((merge): KnownMerge => ({
      ...merge,
      finding: merge.finding && { ...merge.finding, certainty: "possible" },
    }));
    this.journal = { ...this.journal, tracking: { ...tracking, merges } };
  }

  /** A member that comes back has refuted its failure. */
  set(on: Side, state: State, names: readonly string[]): this {
    for (const name of names) {
      const isBack = state === "alive" && (this.lists[on].get(name) ?? "alive") !== "alive";
      if (isBack) this.incarnations.set(name, (this.incarnations.get(name) ?? 1) + 1);
      this.lists[on].set(name, state);
    }
    return this;
  }

  unlist(on: Side, names: readonly string[]): this {
    for (const name of names) this.lists[on].delete(name);
    return this;
  }

  block(): this {
    return this.set("cache", "failed", QUEUE).set("queue", "failed", CACHE);
  }

  /** The guest hears from queue that this member is force-left. */
  hearForceLeave(node: string): this {
    this.observer.handleLeave(this.nowMs, `${ipOf("queue-1")}:7946`, { node, prune: false });
    return this;
  }

  /** This agent gives no list. */
  timeOut(agent: string): this {
    const address = `${ipOf(agent)}:7946`;
    const problem = { kind: "timeout", address, message: "no answer", advice: "" } as const;
    this.observer.reporterFailed(this.nowMs, address, problem);
    return this;
  }

  /** As when VS Code is reloaded: a new guest, and the journal as it was stored. */
  reload(): this {
    this.observer = newObserver();
    this.journal = startJournal("watch", [JSON.parse(JSON.stringify(this.journal)) as ClusterJournal]);
    this.asked = ["cache-1"];
    return this;
  }

  /** As when queue was observed too, and its source turns out to be of this pool. Its incident names cache's members. */
  takeOverFromQueue(): this {
    const { tracking } = this.journal;
    const open = tracking.open.map((incident) => ({
      ...incident,
      id: "queue",
      symptoms: incident.symptoms.map((symptom) => ({ ...symptom, names: CACHE })),
    }));
    this.journal = startJournal("watch", [
      this.journal,
      { ...startJournal("queue"), tracking: { ...tracking, open } },
    ]);
    return this;
  }

  /** Clicks *I Checked: Both Sides Are Clean*, or *They Belong Here*. */
  say(answer: "clean" | "one"): this {
    const { tracking } = this.journal;
    const { merges = [] } = tracking;
    this.journal = {
      ...this.journal,
      tracking: {
        ...tracking,
        merges: endedByUser(merges, [{ sinceMs: merges[0]?.sinceMs ?? 0, isClean: answer === "clean" }]),
      },
    };
    return this;
  }

  /** Returns the events of the incidents, as `kind: sentence`. */
  watch(seconds: number): string[] {
    return Array.from({ length: (seconds * 1_000) / ROUND_MS }).flatMap(() => this.round());
  }

  private round(): string[] {
    this.nowMs += ROUND_MS;
    for (const agent of this.asked) this.answer(agent);

    const background = backgroundOf(this.journal.tracking);
    const merges = withRunbooks(background.merges ?? [], this.runbooks);
    const cluster = wholeOf(this.observer.viewBuilder.snapshot(this.nowMs));
    this.report = makeReport({ cluster, background: { ...background, merges } });

    const { journal, events } = continueJournal(this.journal, this.report, this.nowMs);
    this.journal = journal;
    return events.map((event) => `${event.kind}: ${textOf(incidentSentence(event, this.report))}`);
  }

  private answer(agent: string): void {
    const list = [...this.lists[agent.startsWith("cache") ? "cache" : "queue"]];
    const nodes = list.map(([name, state]): PushPullNode => ({
      name,
      ip: ipOf(name),
      port: 7946,
      meta: new Uint8Array(0),
      incarnation: this.incarnations.get(name) ?? 1,
      state: state === "alive" ? "alive" : "dead",
      versions: [1, 5, 2, 2, 5, 4],
    }));
    const rows = decodePushPullColumns(
      encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) }),
    );
    assert(rows.ok);

    // Each pool has counted its own joins, which is what gives the merge away.
    const known = new Map(list.map(([name]) => [name, Number(name.slice(-1))]));
    const left = new Set(list.flatMap(([name, state]) => (state === "left" ? name : [])));
    this.observer.handleState(this.nowMs, `${ipOf(agent)}:7946`, rows.value, { time: 4, known, left });
  }
}

function ipOf(name: string): string {
  return `10.64.${name.startsWith("cache") ? 4 : 5}.${name.slice(-1)}`;
}

function newObserver(): Observer {
  const info = { id: "p", name: "p", environment: "unknown", encrypted: false } as const;
  const observer = new Observer({ ...info, kind: "serf", plane: "lan", attach: "shadow" });
  observer.contact.intervalMs = ROUND_MS;
  return observer;
}
