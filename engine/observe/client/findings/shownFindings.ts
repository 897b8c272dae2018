/** The findings of an observed pool over time: which are shown, and the events when one begins or ends. */
import { msg } from "../../../base/message.ts";
import { areElsewhere, isWanCut, toPlain, type Finding } from "../../../diagnose/model/finding.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import { isAboutHealth, isMerge, isOnlyInformation, kindRow } from "../../../view/kinds/findingKinds.ts";
import type { FindingRow } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

/** A finding about health outlasts its signals by this long, ms, so that it doesn't come and go. */
const LINGER_MS = 30_000;
/** Any other finding is announced again only if it was gone for this long, ms. */
const UNDONE_MS = 60_000;

interface Known {
  readonly finding: Finding;
  readonly sinceMs: number;
  readonly announced: "no" | "asUncertain" | "asCertain";
  /** When it is forgotten; undefined while it is found. */
  readonly endsAtMs?: number;
}

export class ShownFindings {
  private known = new Map<string, Known>();

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** Whether a finding ends now, even if nothing has changed. */
  isDue(nowMs: number): boolean {
    return this.known.values().some(({ endsAtMs = Infinity }) => endsAtMs <= nowMs);
  }

  /** Takes the current findings and returns the rows to show. The previous findings were valid until `heldAtMs`. */
  update(nowMs: number, found: readonly Finding[], heldAtMs: number): FindingRow[] {
    const missing = [...this.known.values()]
      .filter(({ finding }) => !found.some(({ id }) => id === finding.id))
      .map((known) => ({ ...known, endsAtMs: known.endsAtMs ?? endOf(known.finding, heldAtMs, nowMs) }));
    for (const { finding, endsAtMs } of missing) {
      if (nowMs < endsAtMs || !isAboutHealth(finding) || isReplaced(finding, found)) continue;
      const detail = msg`No longer seen: ${toPlain(finding).sentence}`;
      this.notify(nowMs, finding, { kind: "healthEnded", detail, finding: finding.id });
    }
    const lingering = missing.filter((known) => this.lingers(nowMs, known, found));
    const current = found.map((finding) => this.announce(nowMs, this.steadied(finding)));
    this.known = new Map([...current, ...lingering].map((known) => [known.finding.id, known]));
    const shown = [...current, ...lingering.filter(({ finding }) => isAboutHealth(finding))];
    return shown.map(({ finding, sinceMs }) => ({
      ...toPlain(finding),
      members: finding.members.flatMap(({ name }) => this.viewBuilder.table.find(name) ?? []),
      sinceMs,
    }));
  }

  /** The lists of two sides are read in turn, so a cut that was established can look partial again. */
  private steadied(finding: Finding): Finding {
    if (!isWanCut(finding) || finding.certainty !== "possible") return finding;
    const earlier = this.known.get(finding.id)?.finding;
    return earlier?.certainty === "likely" && earlier.subject.kind === finding.subject.kind
      ? earlier
      : finding;
  }

  /** False once the finding has ended, or another cause has taken its place. */
  private lingers(nowMs: number, { finding, endsAtMs }: Required<Known>, found: readonly Finding[]): boolean {
    return nowMs < endsAtMs && !isReplaced(finding, found);
  }

  /** Emits an event for a new finding, and again when a merge becomes certain. Returns the finding's record. */
  private announce(nowMs: number, finding: Finding): Known {
    const earlier = this.known.get(finding.id);
    const wasUndone = !isAboutHealth(finding) && nowMs >= (earlier?.endsAtMs ?? Infinity);
    const known = wasUndone ? undefined : earlier;
    const announced = known?.announced ?? "no";
    const firstFoundMs = known?.sinceMs ?? nowMs;
    // A merge began when its members arrived. Those of another fault were there long before it.
    const sinceMs = isMerge(finding) ? (finding.sinceMs ?? firstFoundMs) : firstFoundMs;
    const isCertain = finding.certainty === "certain";
    const isNews = announced === "no" || (announced === "asUncertain" && isCertain && isMerge(finding));
    if (!isNews || !isWorthAnEvent(finding)) return { finding, sinceMs, announced };
    const kind = isMerge(finding) ? "mixFound" : "healthFound";
    this.notify(nowMs, finding, { kind, detail: toPlain(finding).sentence, finding: finding.id });
    return { finding, sinceMs, announced: isCertain ? "asCertain" : "asUncertain" };
  }

  private notify(
    atMs: number,
    { members }: Finding,
    event: Pick<PoolEvent, "kind" | "detail" | "finding">,
  ): void {
    this.viewBuilder.notify({ atMs, member: members[0]?.name ?? "", by: "", incarnation: 0, ...event });
  }
}

/** Whether a finding about health has given way to another one about any of its members. */
function isReplaced(finding: Finding, found: readonly Finding[]): boolean {
  if (!isAboutHealth(finding)) return false;
  if (isWanCut(finding) && found.some((other) => isWanCut(other) && !areElsewhere(finding, other)))
    return true;

  const names = new Set(finding.members.map(({ name }) => name));
  return found.filter(isAboutHealth).some(({ members }) => members.some(({ name }) => names.has(name)));
}

function endOf(finding: Finding, heldAtMs: number, goneAtMs: number): number {
  // Servers that run again need no advice to start them.
  if (kindRow(finding.kind)?.endsAtOnce || finding.step === "startUnlessRecovered") return goneAtMs;
  return isAboutHealth(finding) ? heldAtMs + LINGER_MS : goneAtMs + UNDONE_MS;
}

/** Filters out noise, such as a possible mismatch of endpoints and pods, which every restart causes briefly. */
function isWorthAnEvent(finding: Finding): boolean {
  if (finding.certainty !== "possible" && !isOnlyInformation(finding)) return true;
  return finding.kind === "reusedAddress" || isMerge(finding) || isAboutHealth(finding);
}
