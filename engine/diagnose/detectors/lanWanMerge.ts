/** Kind `lan-wan`: a LAN or WAN pool has a server twice, as `node` and as `node.dc`, or a WAN pool has clients. */
import { listed, msg, type Message } from "../../base/message.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import { firstSeen, type Certainty, type Finding } from "../verdict/finding.ts";
import {
  byDatacenter,
  isLanSelf,
  isWanSelf,
  ownDatacenter,
  type Pool,
  type Pools,
} from "../verdict/pools.ts";
import { namedAll, POOL_TYPES } from "../verdict/words.ts";

/** One server under both its names. */
interface Pair {
  readonly lan: SeenMember;
  readonly wan: SeenMember;
  readonly isSameId: boolean;
}

/** At most one finding for each datacenter of each list. */
export function* mingle({ pools }: Pools): Generator<Finding> {
  for (const pool of pools) {
    if (pool.product !== "consul") continue;
    const pairs = pairsOf(pool);
    const datacenters = new Set(pairs.map(({ wan }) => wan.agent.datacenter));
    for (const datacenter of datacenters) {
      yield pairFinding(
        pool,
        datacenter,
        pairs.filter(({ wan }) => wan.agent.datacenter === datacenter),
      );
    }
    yield* strayNames(pool, datacenters);
  }
}

/** Names `x` and `x.dc` with one address and two ports, unless their node ids show that they are two machines. */
function pairsOf({ members }: Pool): Pair[] {
  const there = members.filter(
    ({ state, known, agent }) =>
      agent.role === "server" && state !== "left" && state !== "reaped" && known !== "nothing",
  );
  const byName = new Map(there.map((member) => [member.name, member]));
  return there.flatMap((wan): Pair[] => {
    const node = nodeOfWanName(wan.name, wan.agent.datacenter);
    const lan = node === undefined ? undefined : byName.get(node);
    if (lan === undefined) return [];
    const ids = [lan.agent.nodeId, wan.agent.nodeId];
    const isSameId = ids[0] !== "" && ids[0] === ids[1];
    const isOther = ids[0] !== "" && ids[1] !== "" && !isSameId;
    return lan.ip !== wan.ip || lan.port === wan.port || isOther ? [] : [{ lan, wan, isSameId }];
  });
}

function pairFinding(pool: Pool, datacenter: string, pairs: readonly Pair[]): Finding {
  const [first] = pairs;
  const isSame = !pool.isLoose && pairs.some(({ isSameId }) => isSameId);
  return lanWanFinding(datacenter, isSame ? "certain" : "likely", {
    sentence: msg`The LAN and WAN pools of ${datacenter} have merged: its servers are in one pool twice, as ${first?.lan.name ?? ""} and as ${first?.wan.name ?? ""}.`,
    evidence: pairs
      .slice(0, 3)
      .map(({ lan, wan, isSameId }) =>
        isSameId
          ? msg`${pool.from}: ${namedAll([lan, wan])}, both with node id ${lan.agent.nodeId}`
          : msg`${pool.from}: ${namedAll([lan, wan])}`,
      ),
    members: pairs.map(({ wan }) => wan),
  });
}

/** WAN names in a LAN pool, or LAN names in a WAN pool, if the server's other name is not in the same list. */
function* strayNames(pool: Pool, told: ReadonlySet<string>): Generator<Finding> {
  const isStray = pool.poolType === "wan" ? isLanSelf : isWanSelf;
  const strays = pool.present.filter(isStray);
  if (strays.length === 0) return;
  const own = ownDatacenter(pool, byDatacenter(pool.present.filter((member) => !isStray(member))));
  for (const [datacenter, members] of byDatacenter(strays)) {
    if (told.has(datacenter) || own === "") continue;
    if (pool.poolType === "wan" && datacenter !== own) yield lanNamesInWan(pool, own, datacenter, members);
    else if (datacenter === own) yield strayFinding(pool, datacenter, members);
    else if (!pool.isLoose) yield wanNamesInLan(pool, own, datacenter, members);
  }
}

function strayFinding(pool: Pool, datacenter: string, members: readonly SeenMember[]): Finding {
  const [found, place] = [POOL_TYPES[pool.poolType === "wan" ? "lan" : "wan"], POOL_TYPES[pool.poolType]];
  return lanWanFinding(datacenter, "likely", {
    sentence: msg`The LAN and WAN pools of ${datacenter} have merged: ${found} names of its servers are in the ${place} pool.`,
    evidence: [msg`${pool.from}: ${namedAll(members)}`],
    members,
  });
}

/** A `join -wan` went to the LAN port of another datacenter: this side lists its members, that side refuses ours. */
function lanNamesInWan(pool: Pool, own: string, datacenter: string, members: readonly SeenMember[]): Finding {
  return {
    id: `mix/H/${[own, datacenter].sort().join("/")}`,
    kind: "one-sided",
    certainty: "likely",
    sentence: msg`LAN names of ${datacenter} are in the WAN pool of ${own}: a WAN join went to ${datacenter}'s LAN port.`,
    evidence: [msg`${pool.from}: ${namedAll(members)}, which are not called node.${datacenter}`],
    checks: [
      msg`run \`consul members\` and \`consul members -wan\` on a server of ${datacenter}: this is a one-sided merge if its LAN pool has no members of ${own}`,
    ],
    step: "correctSetting",
    members,
    sinceMs: firstSeen(members),
  };
}

/** Consul's guard refuses this, so the text may be two lists without a header between them. */
function wanNamesInLan(pool: Pool, own: string, datacenter: string, members: readonly SeenMember[]): Finding {
  const finding = lanWanFinding(datacenter, "possible", {
    sentence: msg`WAN names of ${datacenter} are in the LAN pool of ${own}.`,
    evidence: [msg`${pool.from}: ${namedAll(members)}`],
    members,
  });
  return { ...finding, step: "readWan" };
}

/** Makes a finding of kind `lan-wan`, from lists or from logs. */
function lanWanFinding(
  datacenter: string,
  certainty: Certainty,
  { sentence, evidence, members }: Pick<Finding, "sentence" | "evidence" | "members">,
): Finding {
  return {
    id: `mix/M/${datacenter}`,
    kind: "lan-wan",
    certainty,
    sentence,
    evidence,
    checks: certainty === "certain" ? [] : ["membersDetailed"],
    step: "stopTogether",
    members,
    sinceMs: firstSeen(members),
  };
}

// Kind `lan-wan`, from logs: names of one pool appear in the other. A name without a dot is a LAN name: WAN names have one.

/** A member event in a log: whatever happened, the member was in that pool. */
interface Sighting {
  readonly name: string;
  readonly ip: string;
  readonly line: number;
  readonly atMs: number | undefined;
}

export function* lanWanMergesInLogs({ evidence }: Pools): Generator<Finding> {
  for (const log of evidence.logs) {
    const finding = bareNameInWan(log) ?? wanNameInLan(log);
    if (finding !== undefined) yield finding;
  }
}

/** Finds a LAN name in the WAN pool. If its WAN name has the same address, the datacenter is known too. */
function bareNameInWan(log: AgentLog): Finding | undefined {
  const wan = sightings(log, "wan");
  const lan = sightings(log, "lan");
  const bare = wan.filter(({ name }) => !name.includes("."));
  const [first] = bare;
  if (first === undefined) return undefined;
  const twin = [...wan, ...lan].find(({ name, ip }) =>
    bare.some((b) => b.ip === ip && name.startsWith(`${b.name}.`)),
  );
  const place = msg`${log.from}, line ${first.line}: ${first.name} ${first.ip} in the WAN pool`;
  if (twin === undefined) return onlyBareNames(log, bare, place);
  const datacenter = twin.name.slice(twin.name.lastIndexOf(".") + 1);
  return {
    ...lanWanFinding(datacenter, "certain", {
      sentence: msg`The LAN and WAN pools of ${datacenter} have merged: its servers are in one pool twice, as ${listed(unique(bare))} and as ${twin.name}.`,
      evidence: [place, msg`${log.from}, line ${twin.line}: ${twin.name} ${twin.ip}, the same address`],
      members: [],
    }),
    sinceMs: first.atMs,
  };
}

function onlyBareNames(log: AgentLog, bare: readonly Sighting[], place: Message): Finding {
  return {
    id: `mix/M?/${log.from}`,
    kind: "lan-wan",
    certainty: "possible",
    sentence: msg`LAN names (${listed(unique(bare))}) are in a WAN pool.`,
    evidence: [place],
    checks: [
      msg`run \`consul members -wan -detailed\` there: the LAN and WAN pools have merged if it lists a server twice; this is a one-sided merge if the server's own side does not list this one`,
    ],
    step: "stopTogether",
    members: [],
    sinceMs: bare[0]?.atMs,
  };
}

/** Finds a server called `node.dc` in the LAN pool of `dc`. Certain if the agent finds its own WAN name there. */
function wanNameInLan(log: AgentLog): Finding | undefined {
  const seen = log.facts.flatMap((fact) =>
    fact.kind === "serverSeen" && nodeOfWanName(fact.name, fact.datacenter) !== undefined ? [fact] : [],
  );
  const [first] = seen;
  if (first === undefined) return undefined;
  const meetsItself = log.facts.find(
    (fact) =>
      fact.kind === "refusedHere" &&
      fact.refusal === "conflictingId" &&
      fact.poolType === "lan" &&
      nodeOfWanName(fact.member, first.datacenter) !== undefined,
  );
  const joinedWanPort = log.facts.find(
    (fact) =>
      fact.kind === "joinStarted" &&
      fact.poolType === "lan" &&
      fact.addresses.some((address) => address.endsWith(":8302")),
  );
  return {
    ...lanWanFinding(first.datacenter, meetsItself === undefined ? "likely" : "certain", {
      sentence: msg`The LAN and WAN pools of ${first.datacenter} have merged: WAN names (${listed([...new Set(seen.map(({ name }) => name))])}) are in the LAN pool.`,
      evidence: [
        msg`${log.from}, line ${first.line}: server ${first.name} (${first.ip}) in the LAN pool of ${first.datacenter}`,
        ...(meetsItself === undefined
          ? []
          : [msg`line ${meetsItself.line}: the agent meets its own node id under its WAN name`]),
        ...(joinedWanPort === undefined
          ? []
          : [msg`line ${joinedWanPort.line}: a LAN join went to port 8302`]),
      ],
      members: [],
    }),
    sinceMs: first.atMs,
  };
}

function sightings({ facts }: AgentLog, poolType: "lan" | "wan"): Sighting[] {
  return facts.flatMap((fact) => (fact.poolType === poolType && isSighting(fact) ? [fact] : []));
}

function isSighting(fact: LogFact): fact is Extract<LogFact, { readonly name: string; readonly ip: string }> {
  return ["memberJoined", "memberFailed", "memberLeft", "memberForced", "memberReaped"].includes(fact.kind);
}

function unique(found: readonly Sighting[]): string[] {
  return [...new Set(found.map(({ name }) => name))];
}

// Kind `lan-wan`: a client in a WAN pool. Consul admits only servers there, so LAN and WAN pool are connected somewhere.

export function* clientInWan({ pools }: Pools): Generator<Finding> {
  for (const pool of pools) {
    if (pool.poolType !== "wan" || pool.product !== "consul") continue;
    const clients = pool.present.filter(({ agent }) => agent.role === "client");
    for (const [datacenter, members] of byDatacenter(clients)) {
      yield {
        id: `mix/M/${datacenter}`,
        kind: "lan-wan",
        certainty: "likely",
        sentence: msg`${members.length}{One client|# clients} of ${datacenter} (${namedAll(members)}) ${members.length}{is|are} in a WAN pool, where only servers belong.`,
        evidence: [msg`${pool.from}: type client in a list with WAN names`],
        checks: ["membersDetailed"],
        step: "stopTogether",
        members,
        sinceMs: firstSeen(members),
      };
    }
  }
}
