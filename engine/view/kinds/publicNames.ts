/**
 * Maps names in the code to the public names in JSON output, metrics, settings and stored files. Public names are
 * released and never change. All code that reads or writes such data must translate with these functions.
 */
import type { Mark } from "../../base/document.ts";
import { MERGE_KINDS, type Certainty, type MergeKind } from "./findingKinds.ts";
import { isDoubt, isProblemKind, PROBLEMS, type ProblemKind } from "./problemKinds.ts";
import type { ReleasedKind } from "./reportParts.ts";
import type { Subject } from "./subject.ts";

/** Public field names, by the code's. */
const PUBLIC_FIELDS = {
  poolType: "plane",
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

/** A copy with the public names of its own fields, in the same order. Nested objects are not changed. */
export function toPublicFields<Value extends object>(value: Value): WithPublicFields<Value> {
  return renameFields(value, TO_PUBLIC) as WithPublicFields<Value>;
}

export function fromPublicFields<Value extends object>(value: Value): Renamed<Value, CodeFields> {
  return renameFields(value, FROM_PUBLIC) as Renamed<Value, CodeFields>;
}

function renameFields(value: object, names: ReadonlyMap<string, string>): object {
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [names.get(key) ?? key, field]));
}

/** The kinds of merge as finding ids, JSON, metrics and stored files have them. */
export const KIND_LETTERS = {
  pools: "P",
  raft: "R",
  federation: "W",
  "lan-wan": "M",
  "one-sided": "H",
  bridge: "B",
} as const satisfies Record<MergeKind, string>;

export type KindLetter = (typeof KIND_LETTERS)[MergeKind];

/** The letter of a kind of merge. Other kinds of finding have only one name. */
export function toPublicKind(kind: string): string {
  return Object.hasOwn(KIND_LETTERS, kind) ? KIND_LETTERS[kind as MergeKind] : kind;
}

/** Two pools that the user named, and that turn out to be one: the start of that finding's id, and its public kind. */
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

/** The `kind` of a reason in JSON. */
export function releasedKind(problem: Named): ReleasedKind {
  const { nature, released } = PROBLEMS[problem.kind];
  if (released !== undefined) return released;
  if (nature === "merge") return "merge";
  return isDoubt(problem) ? "doubt" : "problem";
}

/** Its name among the `reasons` of an assessment. */
export function releasedName(problem: Named): string {
  return toPublicKind(problem.finding?.kind ?? releasedKind(problem));
}

/** What an incident calls the kind of a symptom. It is stored so, and alerts carry it from one release to the next. */
export type StoredKind = ProblemKind | ReleasedKind | "peering";

export function storedKind(problem: Named): StoredKind {
  const { stored } = PROBLEMS[problem.kind];
  const found = problem.finding?.kind ?? "";
  return stored ?? (isProblemKind(found) ? found : releasedKind(problem));
}

/** A later release may have stored a kind that this one lacks. It is only compared, and stored again as it is. */
export function fromStoredKind(text: string): StoredKind {
  return text as StoredKind;
}

/** The nearest kind of problem. Several may have been stored under one name. */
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

/** The kind of finding that an alarm has for a problem without one. */
export function alarmKind(problem: Named & { readonly status: Mark }): string {
  return problem.status === "unchecked" ? "silent" : (PROBLEMS[problem.kind].alarm ?? releasedName(problem));
}
