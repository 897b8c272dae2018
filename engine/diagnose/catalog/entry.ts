/** The explanation of one kind of line. These are data; `families/` has one file for each family of lines. */

/** The program that wrote the line; Raft runs inside Consul and Nomad. */
export type Speaker =
  | "memberlist"
  | "Serf"
  | "Serf agent"
  | "Consul"
  | "Nomad"
  | "Raft"
  | "Docker"
  | "Serf, Consul or Nomad"
  | "Loki, Tempo or Mimir"
  | "MetalLB or Alertmanager";

/**
 *     routine  part of normal work; nothing to do
 *     watch    alone harmless; worth a look when it repeats or comes with others
 *     act      needs a person to find out why
 */
export type Weight = "routine" | "watch" | "act";

export interface CatalogEntry {
  /** Never changes; such as `probe-timeout`. */
  readonly id: string;
  /**
   * Matches the whole message, without time, level and logger. Named groups replace `{name}` in `means` and `todo`; one
   * whose name begins with `url` is an address out of a URL, without the URL's escapes. `{saveRaft}` is the first safe step
   * where two clusters share a Raft, as `diagnose` names it. `{from|A program}` has words for a line without that name.
   */
  readonly line: RegExp;
  /** A message that `line` matches; unknown lines are compared with it. */
  readonly example: string;
  readonly saidBy: Speaker;
  readonly weight: Weight;
  readonly means: string;
  readonly todo: string;
  /** Instead of `todo` where Loki, Tempo, Mimir or Alertmanager said it: they have neither force-leave nor gossip keys. */
  readonly todoInRing?: string;
  /** The upstream file and symbol that writes the line. */
  readonly source: string;
}

/** Nomad's servers began as a copy of Consul's, and say many things in the same words. */
export function speakerOf({ saidBy }: CatalogEntry, logger: string): Speaker {
  return saidBy === "Consul" && /^nomad\b/.test(logger) ? "Nomad" : saidBy;
}

/** A reason inside a line: an error of the network or of the other side. Matches anywhere in the message. */
export interface Cause {
  readonly id: string;
  readonly words: RegExp;
  readonly example: string;
  readonly means: string;
  readonly todo: string;
  readonly todoInRing?: string;
  readonly source: string;
}

/** Something of another product sends gossip to a ring. */
export const FIND_SENDER =
  "Find out what runs at that address. It isn't a member of this ring. Remove this ring's names from its join addresses.";

/** `todo` if nothing needs to be done. */
export const NOTHING = "Nothing.";
