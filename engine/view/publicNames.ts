/**
 * The names that JSON output, metrics, settings and stored files use where the code uses others. They are
 * released and never change. Whatever writes or reads such data translates with the functions here.
 */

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
