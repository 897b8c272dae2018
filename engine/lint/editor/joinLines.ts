/** Finds the join entries that lead from one side of a merged pool to a member of another. */
import { addTo } from "../../base/collections.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import type { JoinLines, MergedPool, MergedSide } from "../../view/separation/mergedPool.ts";
import { removeJoin } from "../fixes/edits.ts";
import { changesAsDeclared, readForEdits } from "../fixes/checkEdits.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { known, type SourceOf } from "../model/source.ts";
import type { EditorJoinLine } from "./lintProtocol.ts";

const LINES_MAX = 10;

type Member = MergedSide["members"][number] & { readonly side: MergedSide };
/** By address and by name. */
type Members = ReadonlyMap<string, readonly Member[]>;

interface Crossing {
  readonly join: Join;
  readonly from: MergedSide;
  readonly to: Member;
}

export function joinLines(
  fleet: Fleet,
  { kind, sides }: MergedPool,
  sourceOf: SourceOf,
): JoinLines<EditorJoinLine> {
  const members = membersOf(sides);
  const datacenters = sides.map(
    (side) => new Set(side.members.map(({ datacenter }) => datacenter.toLowerCase())),
  );

  // Keyed by location, because many agents may read one file.
  const crossings = new Map<string, Crossing>();
  const unchecked = new Set<string>();
  const unseen = new Set(sides);
  for (const agent of fleet.agents) {
    const cluster = agent.cluster.kind === "unknown" ? undefined : agent.cluster.name.toLowerCase();
    const sidesByName = sides.filter(
      (_, at) => cluster !== undefined && datacenters[at]?.has(cluster) === true,
    );
    const sideByMember = only(matchingMembers(agent, members).map(({ side }) => side));
    const from = sideByMember ?? only(sidesByName);

    // A side may be a Serf cluster, whatever the pool's product is.
    const isOfKind =
      agent.product === (kind === "ring" ? "memberlist" : kind) ||
      (agent.product === "serf" && sideByMember !== undefined);
    if (from !== undefined && isOfKind) unseen.delete(from);

    for (const join of agent.joins) {
      const location = `${join.at.path}:${join.at.span.start}`;
      const reached = reachedBy(join, agent, members);
      const to = reached?.find(({ side }) => side !== from);
      if (from !== undefined && to !== undefined) crossings.set(location, { join, from, to });
      else if (to !== undefined || (reached === undefined && isOfKind)) unchecked.add(location);
    }
  }

  return {
    lines: [...crossings.values()].slice(0, LINES_MAX).flatMap((each) => lineOf(each, fleet, sourceOf) ?? []),
    count: crossings.size,
    uncheckedCount: unchecked.size,
    unseenSides: [...unseen].map(({ name }) => escapeControlChars(name)),
  };
}

function membersOf(sides: readonly MergedSide[]): Members {
  const found = new Map<string, Member[]>();
  for (const side of sides)
    for (const member of side.members)
      for (const key of [member.ip, member.name.toLowerCase()]) addTo(found, key, { ...member, side });
  return found;
}

/**
 * The members that this config may belong to. Addresses match before names, because other clusters reuse
 * names.
 */
function matchingMembers(
  { addresses, nodeName, ports, cluster }: Agent,
  members: Members,
): readonly Member[] {
  const ips = addresses.flatMap(({ host, isName }) => (isName ? [] : [host]));
  const keys = ips.length > 0 ? ips : [known(nodeName)?.toLowerCase() ?? []].flat();
  const isOfCluster = (datacenter: string): boolean =>
    cluster.kind !== "named" || datacenter === "" || datacenter.toLowerCase() === cluster.name.toLowerCase();
  return keys
    .flatMap((key) => members.get(key) ?? [])
    .filter(
      ({ port, datacenter }) => [ports.lan ?? port, ports.wan].includes(port) && isOfCluster(datacenter),
    );
}

/**
 * The members that the join reaches; undefined if that depends on DNS, a cloud provider or template values. A
 * join without a port uses the agent's own.
 */
function reachedBy(
  { target, list }: Join,
  { ports }: Agent,
  members: Members,
): readonly Member[] | undefined {
  if (list === "rpc") return [];
  if (target.kind !== "host") return undefined;
  const there = members.get(target.host) ?? (target.isName ? undefined : []);
  return there?.filter(({ port }) => port === (target.port ?? ports[list] ?? port));
}

function only(sides: readonly MergedSide[]): MergedSide | undefined {
  return new Set(sides).size === 1 ? sides[0] : undefined;
}

function lineOf({ join, from, to }: Crossing, fleet: Fleet, sourceOf: SourceOf): EditorJoinLine | undefined {
  const { path, span } = join.at;
  const source = sourceOf(path);
  if (source === undefined) return undefined;
  const edit = removeJoin(join, fleet);
  const isProven = edit.path === path && changesAsDeclared(readForEdits(source), [edit]);
  const removal = isProven ? source.locate(edit.span) : undefined;
  const address = escapeControlChars(hideSecrets(join.text));
  const sentence = escapeControlChars(
    t`${join.written} of ${from.name} has ${address}, which is ${to.name} of ${to.side.name}.`,
  );
  return { ...source.locate(span), address, sentence, removal, isRemovable: removal !== undefined };
}
