/** Lists of members for tests, as an agent would give them. */
import { examine, toExamined, type Examination } from "../../../../engine/diagnose/examine/examine.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { agentFacts } from "../../../../engine/protocol/products/agentFacts.ts";
import {
  ALL_READ,
  NO_EVIDENCE,
  type Evidence,
  type MemberList,
  type RaftConfiguration,
} from "../../../../engine/diagnose/evidence/evidence.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { parseLane, type Lane } from "../../../../engine/diagnose/census/sides.ts";

export interface MemberOptions {
  readonly port?: number;
  readonly state?: Member["state"];
  readonly seenMs?: number;
  readonly tags?: Readonly<Record<string, string>>;
}

/** A Consul server as it is in the LAN pool, or in the WAN pool if its name ends with the datacenter. */
export function server(name: string, ip: string, dc: string, options: MemberOptions = {}): Member {
  const isWan = name.endsWith(`.${dc}`);
  const tags = {
    role: "consul",
    dc,
    id: `id-${ip}`,
    port: "8300",
    vsn: "2",
    build: "1.8.7:",
    expect: "3",
    ...(isWan ? {} : { wan_join_port: "8302" }),
    ...options.tags,
  };
  return member(name, ip, { port: isWan ? 8302 : 8301, ...options, tags });
}

export function client(name: string, ip: string, dc: string, options: MemberOptions = {}): Member {
  return member(name, ip, {
    port: 8301,
    ...options,
    tags: { role: "node", dc, id: `id-${ip}`, build: "1.8.7:", ...options.tags },
  });
}

/** A plain Serf agent. */
export function member(name: string, ip: string, options: MemberOptions = {}): Member {
  return {
    name,
    ip,
    port: options.port ?? 7946,
    state: options.state ?? "alive",
    agent: agentFacts(options.tags ?? {}),
    known: "tags",
    firstSeenMs: options.seenMs,
    id: undefined,
  };
}

export function list(members: readonly Member[], rest: Partial<MemberList> = {}): MemberList {
  return {
    from: "the list",
    reporter: "",
    plane: undefined,
    isPartial: false,
    isLoose: false,
    beganAs: "",
    members,
    coverage: ALL_READ,
    ...rest,
  };
}

export function evidence(
  lists: readonly (MemberList | readonly Member[])[],
  rest: Partial<Evidence> = {},
): Evidence {
  const whole = lists.map((one) => ("members" in one ? one : list(one)));
  return { ...NO_EVIDENCE, lists: whole, ...rest };
}

/** A Raft configuration of these servers, the first being its leader. */
export function raftOf(members: readonly Member[]): RaftConfiguration {
  const peers = members.map(({ name, ip, agent }, index) => ({
    id: agent.nodeId,
    node: name,
    address: `${ip}:8300`,
    voter: true,
    leader: index === 0,
  }));
  return { from: `raft of ${members[0]?.name ?? ""}`, peers, coverage: ALL_READ };
}

/** The lanes that `--lane` makes of these selectors. */
export function lanesOf(...selectors: string[]): Lane[] {
  return selectors.map((selector) => {
    const lane = parseLane(selector);
    if (!lane.ok) throw new Error(lane.error);
    return lane.value;
  });
}

/** As `diagnose` lists them: without those that the report has as effects of others. */
export function findingsIn(...given: Parameters<typeof examine>): Examination["findings"] {
  const examination = examine(...given);
  const { explained } = makeReport({ examined: toExamined(examination) });
  return examination.findings.filter(({ id }) => !explained.some(({ finding }) => finding?.id === id));
}
