/** A LAN and a WAN pool merged: one pool has a server as `node` and `node.dc`, or a WAN pool has clients. */
import { msg } from "../../base/message.ts";
import { CONSUL, hasWanPool } from "../../base/products.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { isClient, isLanSelf, isServer, isWanSelf, type Member } from "../evidence/member.ts";
import { factsOf, lastLabel } from "../evidence/memberEvents.ts";
import { aboutSidesIn } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { byDatacenter, grouped, ownDatacenter, type Pool } from "../model/pools.ts";
import { namedAll, namesOf, PLANES } from "../model/words.ts";

export const lanWanMerge: Detector = {
  *inPool(pool) {
    if (!hasWanPool(pool.product)) return;
    const pairs = grouped(serversListedTwice(pool), ({ wan }) => wan.agent.datacenter);
    for (const [datacenter, own] of pairs) yield listedTwice(pool, datacenter, own);
    yield* namesOfOtherPlane(pool, new Set(pairs.keys()));
    if (pool.plane === "wan") yield* clientsInWan(pool);
  },
  *inLog(log) {
    yield* [lanNameInWanLog, wanNameInLanLog].flatMap((find) => find(log) ?? []);
    for (const { member, pool, line, atMs } of factsOf(log, "nonServer"))
      if (pool === "consul")
        yield {
          ...likelyMerge(log.from),
          sentence: msg`${member} isn't a server, but is in a WAN pool, where only servers belong.`,
          evidence: [msg`${log.from}, line ${line}: the agent warns of it`],
          otherExplanation: "oneAgent",
          sinceMs: atMs,
        };
  },
};

function likelyMerge(datacenter: string): Omit<Detection, "sentence" | "evidence"> {
  return {
    ...merge("lan-wan", datacenter),
    subject: aboutSidesIn(datacenter),
    certainty: "likely",
    checks: ["membersDetailed"],
  };
}

/** One server under both its names. */
interface Pair {
  readonly lan: Member;
  readonly wan: Member;
  readonly isSameId: boolean;
}

/** `x` and `x.dc` with one address and two ports, unless their node IDs differ. */
function serversListedTwice({ members }: Pool): Pair[] {
  const servers = members.filter((one) => isServer(one) && !hasLeft(one.state));
  const byName = new Map(servers.map((server) => [server.name, server]));
  return servers.flatMap((wan) => {
    const lan = byName.get(nodeOfWanName(wan.name, wan.agent.datacenter) ?? "");
    if (lan?.ip !== wan.ip || lan.port === wan.port) return [];
    const hasIds = lan.agent.nodeId !== "" && wan.agent.nodeId !== "";
    return hasIds && lan.agent.nodeId !== wan.agent.nodeId ? [] : [{ lan, wan, isSameId: hasIds }];
  });
}

function listedTwice({ from }: Pool, datacenter: string, pairs: readonly Pair[]): Detection {
  return {
    ...likelyMerge(datacenter),
    certainty: pairs.some(({ isSameId }) => isSameId) ? "certain" : "likely",
    sentence: msg`The LAN and WAN pools of ${datacenter} have merged: its servers are in one pool twice, as ${pairs[0]?.lan.name ?? ""} and as ${pairs[0]?.wan.name ?? ""}.`,
    evidence: pairs
      .slice(0, 3)
      .map(({ lan, wan, isSameId }) =>
        isSameId
          ? msg`${from}: ${namedAll([lan, wan])}, both with node id ${lan.agent.nodeId}`
          : msg`${from}: ${namedAll([lan, wan])}`,
      ),
    members: pairs.map(({ wan }) => wan),
  };
}

/** WAN names in a LAN pool, or LAN names in a WAN pool, in datacenters that have no server listed twice. */
function* namesOfOtherPlane(pool: Pool, reported: ReadonlySet<string>): Generator<Detection> {
  const { from, plane, present } = pool;
  const isMisplaced = plane === "wan" ? isLanSelf : isWanSelf;
  for (const [datacenter, members] of byDatacenter(present.filter(isMisplaced))) {
    const own = ownDatacenter(pool, byDatacenter(present.filter((member) => !isMisplaced(member))));
    if (reported.has(datacenter) || own === "") continue;

    const found = { ...likelyMerge(datacenter), evidence: [msg`${from}: ${namedAll(members)}`], members };
    if (datacenter === own)
      yield {
        ...found,
        sentence: msg`The LAN and WAN pools of ${datacenter} have merged: ${PLANES[plane === "wan" ? "lan" : "wan"]} names of its servers are in the ${PLANES[plane]} pool.`,
      };
    else if (plane === "wan")
      yield {
        ...found,
        ...merge("one-sided", own, datacenter),
        subject: aboutSidesIn(own, datacenter),
        sentence: msg`LAN names of ${datacenter} are in the WAN pool of ${own}: a WAN join went to ${datacenter}'s LAN port.`,
        evidence: [msg`${from}: ${namedAll(members)}, which are not called node.${datacenter}`],
        checks: [
          msg`run \`consul members\` and \`consul members -wan\` on a server of ${datacenter}: this is a one-sided merge if its LAN pool has no members of ${own}`,
        ],
      };
    // Consul refuses such members, so the text may be two lists without a header between them.
    else if (!pool.isLoose)
      yield {
        ...found,
        certainty: "possible",
        sentence: msg`WAN names of ${datacenter} are in the LAN pool of ${own}.`,
        otherExplanation: "oneAgent",
      };
  }
}

function* clientsInWan({ from, present }: Pool): Generator<Detection> {
  for (const [datacenter, members] of byDatacenter(present.filter(isClient)))
    yield {
      ...likelyMerge(datacenter),
      sentence: msg`${members.length}{One client|# clients} of ${datacenter} (${namedAll(members)}) ${members.length}{is|are} in a WAN pool, where only servers belong.`,
      evidence: [msg`${from}: type client in a list with WAN names`],
      members,
    };
}

/** WAN names have a dot. If a name without one shares its address with its WAN name, the merge is certain. */
function lanNameInWanLog(log: AgentLog): Detection | undefined {
  const events = factsOf(log, "memberJoined", "memberFailed", "memberLeft", "memberForced", "memberReaped");
  const lanNames = events.filter(({ name, plane }) => plane === "wan" && !name.includes("."));
  const [first] = lanNames;
  if (first === undefined) return undefined;

  const wanName = events.find(({ name, ip }) =>
    lanNames.some((lan) => lan.ip === ip && name.startsWith(`${lan.name}.`)),
  );
  const place = msg`${log.from}, line ${first.line}: ${first.name} ${first.ip} in the WAN pool`;
  if (wanName === undefined)
    return {
      ...likelyMerge(""),
      id: `mix/M?/${log.from}`,
      certainty: "possible",
      sentence: msg`LAN names (${namesOf(lanNames)}) are in a WAN pool.`,
      evidence: [place],
      checks: [
        msg`run \`consul members -wan -detailed\` there: the LAN and WAN pools have merged if it lists a server twice; this is a one-sided merge if the server's own side does not list this one`,
      ],
      sinceMs: first.atMs,
    };

  const datacenter = lastLabel(wanName.name);
  return {
    ...likelyMerge(datacenter),
    certainty: "certain",
    sentence: msg`The LAN and WAN pools of ${datacenter} have merged: its servers are in one pool twice, as ${namesOf(lanNames)} and as ${wanName.name}.`,
    evidence: [
      place,
      msg`${log.from}, line ${wanName.line}: ${wanName.name} ${wanName.ip}, the same address`,
    ],
    sinceMs: first.atMs,
  };
}

/** A server called `node.dc` in the LAN pool of `dc`. Certain if the agent finds its own WAN name there. */
function wanNameInLanLog(log: AgentLog): Detection | undefined {
  const servers = factsOf(log, "serverSeen").filter(
    ({ name, datacenter }) => nodeOfWanName(name, datacenter) !== undefined,
  );
  const [first] = servers;
  if (first === undefined) return undefined;

  const self = factsOf(log, "refusedHere").find(
    ({ refusal, plane, member }) =>
      refusal === "conflictingId" && plane === "lan" && nodeOfWanName(member, first.datacenter) !== undefined,
  );
  const join = factsOf(log, "joinStarted").find(
    ({ plane, addresses }) =>
      plane === "lan" && addresses.some((address) => address.endsWith(`:${CONSUL.wanPort}`)),
  );

  return {
    ...likelyMerge(first.datacenter),
    certainty: self === undefined ? "likely" : "certain",
    sentence: msg`The LAN and WAN pools of ${first.datacenter} have merged: WAN names (${namesOf(servers)}) are in the LAN pool.`,
    evidence: [
      msg`${log.from}, line ${first.line}: server ${first.name} (${first.ip}) in the LAN pool of ${first.datacenter}`,
      self === undefined ? "" : msg`line ${self.line}: the agent meets its own node id under its WAN name`,
      join === undefined ? "" : msg`line ${join.line}: a LAN join went to port 8302`,
    ],
    sinceMs: first.atMs,
  };
}
