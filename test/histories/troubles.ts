/** What each source can show, and in what time. The figures are the manual's, added to the time that Consul itself needs. */
import type { Trouble as SceneTrouble } from "../scenes/rules.ts";
import type { Source } from "./draw.ts";

/** A single check by a client's or a server's URL, or a watcher with one of the reaches. */
export type Viewer = "clientCheck" | "serverCheck" | Source["reach"];

interface Row {
  /** Its row in the tables of real scenes, which say what names it, and which rows of a report it rules out. */
  readonly like?: SceneTrouble;
  readonly shownBy: readonly Viewer[];
  /** Until Consul's API shows it. */
  readonly noticedS: number;
  /** How long a watcher may wait after that. Absent if it is a warning, which must not page. */
  readonly waitS?: number;
}

/** A watch reports what is down only after this long, so that restarts raise no alarm (alerts.md). */
export const RESTART_S = 20;
/** An error pages up to 25 s after it is found (alerts.md). */
const USUAL_S = RESTART_S + 25;
/** For one server that was seen to leave (rolling-restart.md). */
export const LEAVE_S = 300;
/** Just after an outage, some errors wait this much longer (alerts.md). */
export const AFTER_OUTAGE_S = 90;
/** An incident ends after 30 s of good readings, and a merge after 60 s (alerts.md). A silent agent is asked each minute. */
export const ENDS_WITHIN_S = 120;
/** This many elections in a row may page, however short each is (alerts.md). */
export const ELECTIONS_IN_A_ROW = 4;
/** An accepted absence lapses when its subject has been back for this long (known-conditions.md). */
export const LAPSES_AFTER_S = 600;
/** Servers that are gone count as retired when the rest has been a full set for this long (alerts.md). */
export const RETIRED_AFTER_S = 600;

const ALL = ["clientCheck", "serverCheck", "url", "federation", "cidr"] as const;

const ROWS = {
  /** The asked agent is stopped, frozen, or cut off from most servers. */
  sourceLost: { shownBy: ALL, noticedS: 30, waitS: USUAL_S },
  merged: { like: "merged", shownBy: ALL, noticedS: 5, waitS: USUAL_S },
  /** Members of another cluster with the same name are in the pool. A question about that counts as an answer. */
  twinMerged: { like: "merged", shownBy: ALL, noticedS: 5, waitS: USUAL_S },
  /** Most voters are down. That may page at once. */
  quorumLost: { like: "quorumLost", shownBy: ALL, noticedS: 20, waitS: USUAL_S },
  noLeader: { like: "noLeader", shownBy: ALL, noticedS: 20, waitS: USUAL_S },
  /** The leader's RPC port is closed. */
  leaderUnreachable: { like: "leaderUnreachable", shownBy: ALL, noticedS: 20, waitS: USUAL_S },
  /** The same, if the asked agent is that leader. Only another server can show it. */
  askedLeaderUnreachable: { like: "leaderUnreachable", shownBy: ["cidr"], noticedS: 20, waitS: USUAL_S },
  serverDown: { like: "serverDown", shownBy: ALL, noticedS: 20, waitS: USUAL_S },
  /** It has left gracefully, in the last five minutes and under the watcher's eyes, and nothing else is wrong. */
  serverRestarts: { like: "serverDown", shownBy: ALL, noticedS: 20 },
  /** It has left gracefully, but the watcher may have missed how. */
  serverLeft: { like: "serverDown", shownBy: ALL, noticedS: 20, waitS: LEAVE_S + USUAL_S },
  /** It gossips, but gets no entries. */
  notFollowing: { like: "notFollowing", shownBy: ALL, noticedS: 30, waitS: USUAL_S },
  /** A third of the clients are down, at least five, and aren't replaced. */
  wave: { like: "memberDown", shownBy: ALL, noticedS: 20, waitS: USUAL_S },
  /** More clients are down than are accepted. */
  clientsDown: { like: "memberDown", shownBy: ALL, noticedS: 20 },
  /** No write from the asked datacenter gets to this other one. */
  datacenterUnreachable: { like: "datacenterUnreachable", shownBy: ALL, noticedS: 60, waitS: USUAL_S },
  /** It is still unreachable, but a server that may be asked has restarted and forgotten it. Another server knows it. */
  datacenterForgotten: { shownBy: ["clientCheck", "serverCheck"], noticedS: 5 },
  /** No list has it, but Raft keeps it on record for an hour. One reading can't tell that from a forgotten one. */
  datacenterPruned: { shownBy: [], noticedS: 5 },
  farServerDown: { like: "serverDown", shownBy: ["serverCheck", "federation"], noticedS: 60, waitS: USUAL_S },
} as const satisfies Record<string, Row>;

export type TroubleKind = keyof typeof ROWS;
export const TROUBLES: Readonly<Record<TroubleKind, Row>> = ROWS;

/** While one of these lasts, the asked agent can show nothing else. */
export const OUTAGES: readonly TroubleKind[] = ["sourceLost", "quorumLost", "noLeader", "leaderUnreachable"];
