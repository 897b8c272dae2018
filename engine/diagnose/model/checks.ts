/** What to run to learn what a text lacks, or to make a finding certain. */
import { msg, term, type Sentence, type Message } from "../../base/message.ts";
import { hasRaft, PRODUCTS, raftProductOf, type Product, type ProductId } from "../../base/products.ts";
import { utcText } from "../../base/time.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { FindingKind, FirstStep } from "../../view/kinds/findingKinds.ts";
import type { Member } from "../evidence/member.ts";
import { isRing } from "./pools.ts";

/** Prints Raft's configuration as the asked server has it, with a leader or without. */
export function listPeers(kind: ProductId): string {
  return `${raftProductOf(kind).raft.listPeers} -stale`;
}

/** What to type to learn what a text lacks. */
export interface Ask {
  readonly command: string;
  /** Such as `on a server of each side`; "" for here. */
  readonly where: Message;
}

const EACH_AGENT = msg`on an agent of each side`;
const EACH_SERVER = msg`on a server of each side`;
const EVERY_SERVER = msg`on every server`;

export const ASK = {
  allMembers: {
    command: "consul members -detailed -token-file=FILE",
    where: msg`with a token that has node_prefix "" { policy = "read" }`,
  },
  /** The members, Raft and logs of Consul, Nomad and Serf, and what a token hides. */
  collect: { command: "lanekeeper collect | ssh HOST sh -s -- -", where: msg`for a server of each side` },
} as const satisfies Readonly<Record<string, Ask>>;

export function askMembers(program: ProductId): Ask {
  const { commands, showMembers, onlyServersGossip } = PRODUCTS[program];
  if (commands !== undefined)
    return { command: commands.membersWithTags, where: onlyServersGossip ? EACH_SERVER : EACH_AGENT };
  if (showMembers !== undefined) return { command: showMembers, where: msg`for one member of each side` };
  return { command: "lanekeeper check-pool HOST:7946", where: "" };
}

/** The commands that show a program's members, Raft and log. Without Raft, all three show the members. */
export function askFor(program: ProductId): Readonly<Record<"members" | "raft" | "log", Ask>> {
  const members = { ...askMembers(program), where: "" };
  if (!hasRaft(program)) return { members, raft: members, log: members };
  return {
    members,
    raft: { command: listPeers(program), where: EVERY_SERVER },
    log: { command: `journalctl -u ${program} --no-pager`, where: msg`on that host` },
  };
}

/** Whether `lanekeeper collect` runs this command. */
export function isCollected({ command }: Ask): boolean {
  return (
    /^(?:consul|nomad|serf|journalctl -u (?:consul|nomad)) /.test(command) && !command.includes("-token")
  );
}

export function inWords({ command, where }: Ask): Sentence {
  return where === "" ? msg`run \`${command}\`` : msg`run \`${command}\` ${where}`;
}

/** What answers questions that are still open, in words. */
export const RUN = {
  members: (program: ProductId) => inWords(askMembers(program)),
  raftBothSides: (program: ProductId) => inWords({ command: listPeers(program), where: EACH_SERVER }),
  raftEach: (program: ProductId) => inWords({ command: listPeers(program), where: EVERY_SERVER }),
  ringLive: msg`run ${CLI.observeRing}, which reads the heartbeats in the rings`,
  wanLists: msg`run \`consul members -wan -detailed\` on a server of each datacenter`,
  membersDetailed: msg`run \`consul members -detailed\` and \`consul members -wan -detailed\` on one server`,
  allNames: msg`read the members with a token that has node_prefix "" { policy = "read" }, or compare their number with \`consul info\` (serf_lan: members)`,
  oneList: (program: ProductId) =>
    msg`run \`${askMembers(program).command}\` once, and paste the output with its command line, because rows of several agents may have run together here`,
  lanes: msg`name each pool by a datacenter, an IP range, or names, such as ${CLI.laneExample}`,
} as const;

/** A key of `RUN`, or a sentence that was written for one finding. */
export type Confirmation = keyof typeof RUN | Sentence;

export function checkText(check: Confirmation, program: ProductId): Sentence {
  const words = typeof check === "string" ? RUN[check] : check;
  return typeof words === "function" ? words(program) : words;
}

/** Joins the checks into one message, for JSON and views. */
export function checksText(checks: readonly Confirmation[], program: ProductId): Message {
  const [first, ...others] = checks.map((check) => checkText(check, program));
  return first === undefined ? "" : others.reduce((before, next) => msg`${before}; and ${next}`, first);
}

/** Asks when the first newcomer started: a new agent wasn't in another pool. Empty if its arrival wasn't seen. */
export function askStartTime(product: Product, [first]: readonly Member[]): Confirmation[] {
  if (first?.firstSeenMs === undefined) return [];
  return [
    msg`run \`ps -o lstart= -C ${term(product)}\` on ${first.name}: if that agent started long before ${utcText(first.firstSeenMs)}, another pool came with it`,
  ];
}

/** First steps that are a check themselves. */
export const CHECKED_BY: Readonly<Partial<Record<FirstStep, Confirmation>>> = {
  readRaft: "raftBothSides",
  readWan: "membersDetailed",
  readRings: "members",
};

/** Replaces a check that doesn't apply to Nomad or to rings with a look at the member list. */
export function checkFor(program: ProductId, kind: FindingKind, check: Confirmation): Confirmation {
  const isReplaced = isRing({ program })
    ? kind === "one-sided" || kind === "nameConflict" || check === "oneList"
    : program === "nomad" && (kind === "one-sided" || check === "wanLists");
  return isReplaced ? "members" : check;
}
