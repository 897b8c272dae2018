/**
 * The few names that differ outside the code. Stored files have `vantage` for `reporter` and `dialect` for
 * `firewallFormat`. JSON, metrics and stored files have a letter for each kind of merge, such as `P` for `pools`.
 *
 * A "merge" is a finding that two separate gossip pools have joined.
 */
import { MERGE_KINDS, type MergeKind } from "./findingKinds.ts";

/** From a field's name in the code to its public name. */
const PUBLIC_FIELDS = {
  firewallFormat: "dialect",
  reporter: "vantage",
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

export function fromPublicKind(kind: KindLetter): MergeKind;
export function fromPublicKind(kind: string): string;
export function fromPublicKind(kind: string): string {
  return MERGE_KINDS.find((name) => KIND_LETTERS[name] === kind) ?? kind;
}
