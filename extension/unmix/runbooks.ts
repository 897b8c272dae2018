/**
 * The runbooks of this workspace. Each journal is kept in the workspace's state and resumed after a restart. It advances
 * by what the attached pool shows; while the pool is detached, nothing is proved, so nothing advances.
 */
import * as vscode from "vscode";
import type {
  ShownCommands,
  RunbookStatus,
  IsolationRow,
  Journal,
  StoredJournal,
  Observation,
  PoolsRead,
  RunbookCase,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { Sessions } from "../pools/sessions.ts";
import { newerText } from "../storedState.ts";
import { loadTools, type Tools } from "../tools.ts";

const STATE_KEY = "lanekeeper.runbooks";
const RUNBOOKS_MAX = 20;
/** How often runbooks are checked, ms. Needed even without news of a pool, because some steps only wait. */
const LOOK_MS = 3_000;

interface Kept {
  readonly poolId: string;
  /** Set if the pool is one of a test cluster. */
  readonly testCluster?: string;
  readonly journal: Journal;
}

type Stored = Omit<Kept, "journal"> & { readonly journal: StoredJournal };

/** One runbook, as it was at the last check. */
export interface OpenRunbook extends Kept {
  readonly isAttached: boolean;
  readonly seen: Observation;
  /** The pools that were read, in a sentence. */
  readonly through: string;
  readonly board: RunbookStatus;
  /** What the user can confirm about the current step now. */
  readonly words: readonly ("done" | "kept")[];
  /** True if it waits for a person, not for the pool. */
  readonly needsPerson: boolean;
  /** Whether the user can verify the cut now. */
  readonly canVerify: boolean;
  /** The commands that were shown for the current step in this window. */
  readonly commands: readonly ShownCommands[];
  /** The results so far of a verification that is running. */
  readonly running: readonly IsolationRow[] | undefined;
}

export class Runbooks implements vscode.Disposable {
  private kept: readonly Kept[] = [];
  private opened: readonly OpenRunbook[] = [];
  /** Stored journals that this version cannot read. They stay stored: they are the record of an incident. */
  private unread: readonly Stored[] = [];
  private readonly shown = new Map<string, { readonly step: string; readonly commands: ShownCommands[] }>();
  private readonly running = new Map<string, readonly IsolationRow[]>();
  private readonly changes = new vscode.EventEmitter<void>();
  readonly onChange = this.changes.event;
  private timer: NodeJS.Timeout | undefined;
  /**
   * Resolves when the stored runbooks are loaded, and never rejects. Without any, this does not load the engine's
   * tools.
   */
  readonly resumed: Promise<void>;

  constructor(
    private readonly memento: vscode.Memento,
    private readonly sessions: Sessions,
  ) {
    const before = memento.get<readonly Stored[]>(STATE_KEY, []);
    this.resumed = before.length === 0 ? Promise.resolve() : this.resume(before).catch(() => undefined);
  }

  list(): readonly OpenRunbook[] {
    return this.opened;
  }

  get(id: string): OpenRunbook | undefined {
    return this.opened.find(({ journal }) => journal.case.id === id);
  }

  /** The runbook as its pools show it now; the others return it as it was at the last check. */
  async fresh(id: string): Promise<OpenRunbook | undefined> {
    await this.resumed;
    const machine = await loadTools();
    const kept = this.kept.find(({ journal }) => journal.case.id === id);
    return kept === undefined ? undefined : this.stateOf(machine, kept);
  }

  /** Adds a new runbook as the first one; beyond `RUNBOOKS_MAX`, the oldest is dropped. */
  async open(poolId: string, runbookCase: RunbookCase): Promise<void> {
    const { openJournal, testClusterOf } = await loadTools();
    await this.resumed;
    const journal = openJournal(runbookCase, Date.now());
    const view = this.sessions.get(poolId)?.view;
    const testCluster = view && testClusterOf(view);
    const opened = { poolId, journal, ...(testCluster === undefined ? {} : { testCluster }) };
    await this.store([opened, ...this.kept].slice(0, RUNBOOKS_MAX));
    await this.look();
  }

  /** Replaces the journal by what `change` returns, then checks all runbooks. */
  async change(id: string, change: (journal: Journal, seen: Observation) => Journal): Promise<void> {
    const machine = await loadTools();
    await this.store(
      this.kept.map((each) => {
        if (each.journal.case.id !== id) return each;
        const seen = this.seenBy(machine, each).seen ?? machine.NOTHING_SEEN;
        return { ...each, journal: change(machine.inTime(each.journal, Date.now()), seen) };
      }),
    );
    await this.look();
  }

  async show(id: string, commands: ShownCommands): Promise<void> {
    const step = this.get(id)?.board.current?.id ?? "";
    const before = this.shown.get(id);
    const others = before?.step === step ? before.commands.filter((each) => each.id !== commands.id) : [];
    this.shown.set(id, { step, commands: [...others, commands] });
    this.renew(await loadTools());
  }

  /** Shows the results so far of a verification; undefined when it has ended. */
  async setRunning(id: string, rows: readonly IsolationRow[] | undefined): Promise<void> {
    if (rows === undefined) this.running.delete(id);
    else this.running.set(id, rows);
    this.renew(await loadTools());
  }

  async remove(id: string): Promise<void> {
    this.shown.delete(id);
    await this.store(this.kept.filter(({ journal }) => journal.case.id !== id));
    this.renew(await loadTools());
  }

  dispose(): void {
    clearInterval(this.timer);
    this.changes.dispose();
  }

  private async resume(before: readonly Stored[]): Promise<void> {
    // Until they are read, so that nothing is lost if that fails.
    this.unread = before;
    const machine = await loadTools();
    const now = Date.now();
    const unread: Stored[] = [];
    this.kept = before.flatMap((stored) => {
      try {
        const journal = machine.fromStoredJournal(stored.journal);
        if (journal.version === machine.JOURNAL_VERSION) {
          const resumed = { ...stored, journal: machine.resume(machine.inTime(journal, now), now) };
          // Throws for a damaged journal, which would stop all others at every check.
          this.stateOf(machine, resumed);
          return [resumed];
        }
      } catch {
        // Damaged: left as it is.
      }
      unread.push(stored);
      return [];
    });
    this.unread = unread;
    const newer = unread.filter((stored) => (stored?.journal?.version ?? 0) > machine.JOURNAL_VERSION);
    const names = newer.map(({ journal }) => journal.case?.pool ?? "");
    if (newer.length > 0)
      void vscode.window.showWarningMessage(newerText(t`runbooks of ${names.join(", ")}`));
    this.keepLooking();
    await this.look();
  }

  private async look(): Promise<void> {
    const machine = await loadTools();
    const now = Date.now();
    const looked = this.kept.map((each) => {
      const seen = this.seenBy(machine, each).seen;
      const journal = machine.inTime(each.journal, now);
      return { ...each, journal: seen === undefined ? journal : machine.observe(journal, seen, now) };
    });
    const isTold = looked.some(({ journal }, index) => journal.log !== this.kept[index]?.journal.log);
    this.kept = looked;
    this.renew(machine);
    if (isTold) await this.store(looked);
  }

  /** Computes all states once for all listeners, because each state needs all members of its pools. */
  private renew(machine: Tools): void {
    this.opened = this.kept.map((each) => this.stateOf(machine, each));
    this.changes.fire();
  }

  private stateOf(machine: Tools, each: Kept): OpenRunbook {
    const { poolId, journal } = each;
    const now = Date.now();
    const { seen: read, through } = this.seenBy(machine, each);
    const seen = read ?? machine.NOTHING_SEEN;
    const board = machine.runbookStatus(journal, seen, now);
    const shown = this.shown.get(journal.case.id);
    return {
      poolId,
      journal,
      isAttached: read !== undefined,
      seen,
      through,
      board,
      words: machine.wordsThatCount(journal, seen, now),
      needsPerson: machine.needsPerson(journal, board, seen, now),
      canVerify: read !== undefined && machine.isCutStep(board),
      commands: shown !== undefined && shown.step === board.current?.id ? shown.commands : [],
      running: this.running.get(journal.case.id),
    };
  }

  private seenBy({ observePools }: Tools, { poolId: id, testCluster, journal }: Kept): PoolsRead {
    // A pool whose thread has failed still has its last view, which proves nothing.
    const watched = this.sessions
      .list()
      .flatMap(({ view, aheadMs, hasEnded }) => (hasEnded || view === undefined ? [] : [{ view, aheadMs }]));
    const own = { id, ...(testCluster === undefined ? {} : { testCluster }) };
    return observePools(watched, own, journal.case, Date.now());
  }

  private async store(kept: readonly Kept[]): Promise<void> {
    this.kept = kept;
    this.keepLooking();
    const { toStoredJournal } = await loadTools();
    const stored = kept.map((each) => ({ ...each, journal: toStoredJournal(each.journal) }));
    await this.memento.update(STATE_KEY, [...stored, ...this.unread]);
  }

  /** Runs the timer only while there are runbooks. */
  private keepLooking(): void {
    if (this.kept.length === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    } else this.timer ??= setInterval(() => void this.look(), LOOK_MS);
  }
}
