/** What to run to learn what a text lacks, or to make a finding certain. */
import { msg, term, type Sentence, type Message } from "../../base/message.ts";
import { CONSUL, NOMAD, raftProductOf, SERF, type PoolKind, type Product } from "../../base/products.ts";
import { utcText } from "../../base/time.ts";
import type { FindingKind, FirstStep, Program } from "../../view/findingKinds.ts";
import type { Member } from "../evidence/member.ts";
import { isRing } from "./pools.ts";

/** Prints Raft's configuration as the asked server has it, with a leader or without. */
export function listPeers(kind: PoolKind): string {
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

export const ASK = {
  consulMembers: { command: CONSUL.commands.membersWithTags, where: EACH_AGENT },
  allMembers: {
    command: "consul members -detailed -token-file=FILE",
    where: msg`with a token that has node_prefix "" { policy = "read" }`,
  },
  serfMembers: { command: SERF.commands.membersWithTags, where: EACH_AGENT },
  nomadMembers: { command: NOMAD.commands.membersWithTags, where: EACH_SERVER },
  ringMembers: {
    command: "curl http://MEMBER/memberlist",
    where: msg`for one member of each side (Alertmanager: /api/v2/status)`,
  },
  alertmanagerPeers: {
    command: "curl http://MEMBER:9093/api/v2/status",
    where: msg`for one peer of each side`,
  },
  consulLog: { command: "journalctl -u consul --no-pager", where: msg`on that host` },
  nomadLog: { command: "journalctl -u nomad --no-pager", where: msg`on that host` },
  swarmLog: { command: "journalctl -u docker --no-pager", where: msg`on a node of each side` },
  metallbLog: { command: "kubectl -n metallb-system logs SPEAKER", where: msg`for one speaker of each side` },
  consulRaft: { command: listPeers("consul"), where: EACH_SERVER },
  nomadRaft: { command: listPeers("nomad"), where: EACH_SERVER },
  /** What the above show of Consul, Nomad and Serf, and what a token hides. */
  collect: { command: "lanekeeper collect | ssh HOST sh -s -- -", where: msg`for a server of each side` },
} as const satisfies Readonly<Record<string, Ask>>;

type Asks = Readonly<Record<"members" | "raft" | "log", Ask>>;

/** The commands that show a program's members, Raft and log. The first stands in for those it lacks. */
export function askFor(program: Program): Asks {
  const here = ({ command }: Ask): Ask => ({ command, where: "" });
  const onServers = ({ command }: Ask): Ask => ({ command, where: msg`on every server` });
  if (program === "consul")
    return { members: here(ASK.consulMembers), raft: onServers(ASK.consulRaft), log: ASK.consulLog };
  if (program === "nomad")
    return { members: here(ASK.nomadMembers), raft: onServers(ASK.nomadRaft), log: ASK.nomadLog };
  const members = {
    serf: ASK.serfMembers,
    serfOrRing: ASK.ringMembers,
    ring: ASK.ringMembers,
    alertmanager: ASK.alertmanagerPeers,
    // No command lists their members, but their logs do, from the start.
    swarm: ASK.swarmLog,
    metallb: ASK.metallbLog,
    unknown: { command: "lanekeeper check-pool HOST:7946", where: "" },
  }[program];
  return { members: here(members), raft: here(members), log: here(members) };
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
  raftBothSides: inWords(ASK.consulRaft),
  nomadRaftBothSides: inWords(ASK.nomadRaft),
  raftEach: inWords({ ...ASK.consulRaft, where: msg`on every server` }),
  nomadRaftEach: inWords({ ...ASK.nomadRaft, where: msg`on every server` }),
  nomadBothSides: inWords(ASK.nomadMembers),
  membersBothSides: inWords(ASK.consulMembers),
  someMembers: msg`run \`consul members -detailed\` (or \`serf members\`) on an agent of each side`,
  serfBothSides: inWords(ASK.serfMembers),
  ringPages: msg`open the page /memberlist of one member of each side (\`curl http://MEMBER/memberlist\`); for Alertmanager, open /api/v2/status`,
  ringLive: msg`run \`lanekeeper observe --ring --once MEMBER:7946\`, which reads the heartbeats in the rings`,
  wanLists: msg`run \`consul members -wan -detailed\` on a server of each datacenter`,
  membersDetailed: msg`run \`consul members -detailed\` and \`consul members -wan -detailed\` on one server`,
  allNames: msg`read the members with a token that has node_prefix "" { policy = "read" }, or compare their number with \`consul info\` (serf_lan: members)`,
  oneList: msg`run \`consul members -detailed\` or \`serf members -format=json\` once, and paste the output with its command line, because rows of several agents may have run together here`,
  lanes: msg`name each pool by a datacenter, an IP range, or names, such as \`lanekeeper diagnose --lane 10.1.0.0/16 --lane 'dev-*' FILE\``,
} as const;

/** One of these, or a check with the names of its case. */
export type Confirmation = keyof typeof RUN | Sentence;

export function checkText(check: Confirmation): Sentence {
  return typeof check === "string" ? RUN[check] : check;
}

/** As JSON and views have them. */
export function checksText(checks: readonly Confirmation[]): Message {
  const [first, ...others] = checks.map(checkText);
  return first === undefined ? "" : others.reduce((before, next) => msg`${before}; and ${next}`, first);
}

/** An agent that has just started wasn't in another pool. Empty if the newcomers weren't seen arriving. */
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
  readRings: "ringPages",
};

/** Detectors name the checks for Consul and Serf. These programs have their own. */
const FOR_NOMAD = new Map<Confirmation, Confirmation>([
  ["raftBothSides", "nomadRaftBothSides"],
  ["raftEach", "nomadRaftEach"],
  ["wanLists", "nomadBothSides"],
  ["membersBothSides", "nomadBothSides"],
  ["someMembers", "nomadBothSides"],
]);
const FOR_RINGS = new Map<Confirmation, Confirmation>([
  ["someMembers", "ringPages"],
  ["serfBothSides", "ringPages"],
  ["oneList", "ringPages"],
]);

export function checkFor(program: Program, kind: FindingKind, check: Confirmation): Confirmation {
  if (program === "nomad") return kind === "one-sided" ? "nomadBothSides" : (FOR_NOMAD.get(check) ?? check);
  if (check === "someMembers" && program === "consul") return "membersBothSides";
  if (!isRing({ program })) return check === "someMembers" && program === "serf" ? "serfBothSides" : check;
  return kind === "one-sided" || kind === "nameConflict" ? "ringPages" : (FOR_RINGS.get(check) ?? check);
}
