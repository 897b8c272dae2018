/** A schema silently drops the optional fields that it lacks. With these types, the compiler names them. */
import type { Sentence } from "./message.ts";

/** `Read`, if it has every field of `Written` except the `Unneeded` ones. Use it with `satisfies`. */
export type WithAllFields<Read, Written, Unneeded = never> = Read &
  Record<Exclude<Dropped<Written, Read>, Unneeded>, never>;

/** The names of the fields, at any depth, that `Written` has and `Read` lacks. */
type Dropped<Written, Read> = Written extends Sentence
  ? never
  : Written extends readonly (infer Item)[]
    ? Dropped<Item, Read extends readonly (infer ReadItem)[] ? ReadItem : never>
    : Written extends object
      ? {
          [Key in keyof Written]-?: [FieldOf<Read, Key>] extends [never]
            ? Key
            : Dropped<Written[Key], NonNullable<FieldOf<Read, Key>>>;
        }[keyof Written]
      : never;

type FieldOf<Variant, Key> = Variant extends unknown
  ? Key extends keyof Variant
    ? Variant[Key]
    : never
  : never;
