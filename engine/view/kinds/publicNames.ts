/**
 * Maps names in the code to the public names in JSON output, metrics, settings and stored files. For example, the field
 * `reporter` is written as `vantage`, and the kind of merge `pools` as `P`.
 *
 * Public names have been released and never change. All code that reads or writes such data must translate with these
 * functions.
 *
 * A "finding" is a conclusion of the diagnosis, such as "Quorum lost". A "problem" is anything that the health report
 * lists, whether or not a finding is behind it. A "merge" is a finding that two separate gossip pools have joined.
 */
import type { Mark } from "../../base/document.ts";
import { MERGE_KINDS, type Certainty, type MergeKind } from "./findingKinds.ts";
import { isDoubt, isProblemKind, PROBLEMS, type ProblemKind } from "./problemKinds.ts";
import type { ReleasedKind } from "./reportParts.ts";
import type { Subject } from "./subject.ts";

/** From a field's name in the code to its public name. */
const PUBLIC_FIELDS = {
  firewallFormat: "dialect",
  reporter: "vantage",
  reporters: "vantages",
} as const;

type PublicFields = typeof PUBLIC_FIELDS;
type CodeFields = { [Field in keyof PublicFields as PublicFields[Field]]: Field };
type Renamed<Value, Names extends Record<string, string>> = {
  [Key in keyof Value as Key extends keyof Names ? Names[Key] : Key]: Value[Key];
};

export type WithPublicFields<Value> = Renamed<Value, PublicFields>;

const TO_PUBLIC = new Map<string, string>(Object.entries(PUBLIC_FIELDS));
const FROM_PUBLIC = new Map([...TO_PUBLIC].map(([field, publicField]) => [publicField, field]));

/** A copy of the object with public field names, in the same order. Nested objects are not changed. */
export function toPublicFields<Value extends object>(value: Value): WithPublicFields<Value> {
  return renameFields(value, TO_PUBLIC) as WithPublicFields<Value>;
}

export function fromPublicFields<Value extends object>(value: Value): Renamed<Value, CodeFields> {
  return renameFields(value, FROM_PUBLIC) as Renamed<Value, CodeFields>;
}

export function renameFields(value: object, names: ReadonlyMap<string, string>): object {
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [names.get(key) ?? key, field]));
}

/** The letter for each kind of merge in finding ids, JSON, metrics and stored files. */
export const KIND_LETTERS = {
  pools: "P",
  raft: "R",
  federation: "W",
  "lan-wan": "M",
  "one-sided": "H",
  bridge: "B",
} as const satisfies Record<MergeKind, string>;

export type KindLetter = (typeof KIND_LETTERS)[MergeKind];

/** The public name of a kind of finding: the letter for a merge, and the unchanged name for any other kind. */
export function toPublicKind(kind: string): string {
  return Object.hasOwn(KIND_LETTERS, kind) ? KIND_LETTERS[kind as MergeKind] : kind;
}

/**
 * The public kind, and the id's prefix, of the finding that two pools which the user named separately are really one
 * pool. In the code, that finding has the kind `pools`.
 */
export const ONE_POOL = "onePool";

export function publicKindOf({ id, kind }: { readonly id: string; readonly kind: string }): string {
  return id.startsWith(`${ONE_POOL}/`) ? ONE_POOL : toPublicKind(kind);
}

export function fromPublicKind(kind: KindLetter): MergeKind;
export function fromPublicKind(kind: string): string;
export function fromPublicKind(kind: string): string {
  if (kind === ONE_POOL) return "pools";
  return MERGE_KINDS.find((name) => KIND_LETTERS[name] === kind) ?? kind;
}

/** What a problem's public names depend on. */
interface Named {
  readonly kind: ProblemKind;
  readonly finding?: { readonly kind: string; readonly certainty: Certainty };
}

/** The problem's `kind` in JSON. Most findings have no name of their own there, and become `merge`, `doubt` or `problem`. */
export function releasedKind(problem: Named): ReleasedKind {
  const { nature, released } = PROBLEMS[problem.kind];
  if (released !== undefined) return released;
  if (nature === "merge") return "merge";
  return isDoubt(problem) ? "doubt" : "problem";
}

/**
 * The problem's name in the JSON list `reasons`: its finding's public kind, such as `quorumLost`, or else its
 * `releasedKind`.
 */
export function releasedName(problem: Named): string {
  return toPublicKind(problem.finding?.kind ?? releasedKind(problem));
}

/** A problem's kind as stored incidents and alerts have it. Those outlive an upgrade, so these names must not change. */
export type StoredKind = ProblemKind | ReleasedKind | "peering";

export function storedKind(problem: Named): StoredKind {
  const { stored } = PROBLEMS[problem.kind];
  const found = problem.finding?.kind ?? "";
  return stored ?? (isProblemKind(found) ? found : releasedKind(problem));
}

/**
 * Accepts any text, since a later release may have stored an unknown kind. Such a kind is only compared and stored
 * again.
 */
export function fromStoredKind(text: string): StoredKind {
  return text as StoredKind;
}

/**
 * The approximate reverse of `storedKind`. It can't be exact, because several kinds are stored under one name.
 * `subject` says what the problem is about: some members, a datacenter, or a link.
 */
export function problemKindOf({
  kind,
  subject,
}: {
  readonly kind: StoredKind;
  readonly subject: Subject;
}): ProblemKind {
  if (kind === "wanUnreachable" && subject.kind !== "members") return "datacenterCut";
  return isProblemKind(kind) ? kind : "unknownFinding";
}

/**
 * The kind that an alarm states, which is always a kind of finding. For a problem without a finding, this chooses one:
 * `election` gives `noLeader`.
 */
export function alarmKind(problem: Named & { readonly status: Mark }): string {
  const { alarm } = PROBLEMS[problem.kind];
  if (problem.status === "unchecked") return "silent";
  return alarm === undefined ? releasedName(problem) : toPublicKind(alarm);
}
