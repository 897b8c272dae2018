/** A problem before it is rated: what a finding, a member's state or a gap says, and about what. */
import { listed, msg, type Message } from "../base/message.ts";
import { shownDatacenter } from "../view/datacenters.ts";
import { kindRow } from "../view/findingKinds.ts";
import { compareNames } from "../view/nameOrder.ts";
import type { Gap, PlainFinding } from "../view/report/inputs.ts";
import type { ProblemKind } from "../view/report/parts.ts";
import type { Problem } from "../view/report/report.ts";
import type { DownMember, Seen } from "../view/seen.ts";
import { datacentersIn, distinctDatacenters } from "../view/subject.ts";
import { shownName, type MemberId, type PoolView } from "../view/view.ts";

export interface Reason extends Gap, Partial<Pick<Problem, "names" | "finding" | "live" | "tone" | "cause">> {
  /** The watched pool that it comes from, unless it comes from the combined member list. */
  readonly pool?: PoolView;
}

/** All that a report is made from. */
export interface Gathered {
  readonly reasons: readonly Reason[];
  readonly seen: Seen;
}

/** `isPast`: it is a merge whose other side is gone. */
export function ofFinding(finding: PlainFinding, isPast = false): Reason {
  const { sentence, subject, brief, members, firstStep } = finding;
  const kind = weigh(finding);
  return {
    kind: kind === "merge" && isPast ? "pastMerge" : kind,
    sentence,
    ...(subject && { subject }),
    finding,
    names: brief?.names ?? members,
    step: brief?.step ?? [{ text: firstStep }],
  };
}

function weigh({ kind, certainty }: PlainFinding): ProblemKind {
  const { severity = "trouble", severityIfPossible = severity } = kindRow(kind) ?? {};
  if (certainty === "possible") return severityIfPossible === "merge" ? "merge" : "doubt";
  return ({ merge: "merge", trouble: "problem", information: "doubt" } as const)[severity];
}

/** A member as a sentence names it. `cluster` is its datacenter. */
export type Named = Pick<DownMember, "name" | "cluster">;

export function namedAt(view: PoolView, id: MemberId): Named {
  return { name: shownName(view, id), cluster: shownDatacenter(view, id) };
}

const STATES = {
  failed: (who, count) => msg`${who} ${count}{has|have} failed.`,
  suspect: (who, count) => msg`${who} ${count}{is|are} suspected.`,
  offWan: (who, count) => msg`${who} ${count}{runs, but is|run, but are} out of reach over the WAN.`,
  serverCrashed: (who, count) =>
    msg`${count}{Server|Servers} ${who} failed, and ${count}{is|are} now listed as left.`,
  serverLeft: (who, count) => msg`${count}{Server|Servers} ${who} ${count}{has|have} just left.`,
  returned: (who, count) => msg`${who} failed, and ${count}{has|have} just come back.`,
  unsteady: (who, count) => msg`${who} ${count}{runs, but was|run, but were} suspected.`,
} satisfies Partial<Record<ProblemKind, (who: Message, count: number) => Message>>;

/** A list with one reason about these members; empty if there are none. */
export function ofMembers(kind: keyof typeof STATES, members: readonly Named[]): Reason[] {
  if (members.length === 0) return [];

  const names = members.map(({ name }) => name).sort(compareNames);
  const datacenters = distinctDatacenters(members.map(({ cluster }) => cluster));
  const sentence = STATES[kind](listed(names), names.length);
  return [{ kind, sentence, names, subject: { kind: "members", names, datacenters } }];
}

export function ofDown({ down }: Seen): Reason[] {
  return (["failed", "suspect"] as const).flatMap((kind) =>
    ofMembers(
      kind,
      down.filter(({ state }) => state === kind),
    ),
  );
}

export function isAbout({ subject }: Pick<Reason, "subject">, datacenter: string): boolean {
  return subject !== undefined && (datacenter === "" || datacentersIn(subject).includes(datacenter));
}
