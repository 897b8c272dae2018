/**
 * Finds sides that are parts of one cluster: clients and their servers, or a server and the rest of its set. In a
 * ring, the ingesters count as the servers.
 */
import { systemOfName } from "../../view/members/ringRoles.ts";
import { clusterName, isServer, type Member } from "../evidence/member.ts";
import { NO_POD } from "../evidence/pods.ts";
import { isWhole } from "./census.ts";
import { findClusters } from "./clusters.ts";
import { environmentOf, isIngester, stemWords } from "./names.ts";

type Members = readonly Member[];

/** The members that one side takes from a cluster of the other. */
export interface Torn {
  readonly kind: "clients" | "server" | "release";
  readonly members: readonly Member[];
}

interface Side {
  readonly members: Members;
  readonly servers: Members;
  readonly clients: Members;
}

/**
 * The members that these sides would cut off from their own cluster; undefined if each side can be a cluster, or one
 * has only stray members. `isGuess`: we propose the sides ourselves, so a member in doubt counts as cut off.
 */
export function tornBy([one, other]: readonly [Members, Members], isGuess = false): Torn | undefined {
  const isCore = [...one, ...other].filter(hasNotLeft).some(isServer) ? isServer : isIngester;
  const toSide = (members: Members): Side => ({
    members,
    servers: members.filter(isCore),
    clients: members.filter((member) => !isCore(member)),
  });

  const a = toSide(one.filter(hasNotLeft));
  const b = toSide(other.filter(hasNotLeft));
  return tornRelease(a.members, b.members) ?? takenBy(a, b, isGuess) ?? takenBy(b, a, isGuess);
}

function hasNotLeft({ state }: Member): boolean {
  return state !== "left";
}

/** What `side` takes from the cluster of `rest`. With two servers or more, it may be a cluster itself. */
function takenBy(side: Side, rest: Side, isGuess: boolean): Torn | undefined {
  const [server, second] = side.servers;
  if (second !== undefined || rest.servers.length === 0) return undefined;
  if (server !== undefined)
    return isTakenServer(server, side, rest, isGuess) ? { kind: "server", members: [server] } : undefined;

  const members = takenClients(side, rest, isGuess);
  return members.length > 0 ? { kind: "clients", members } : undefined;
}

function isTakenServer(server: Member, side: Side, rest: Side, isGuess: boolean): boolean {
  // test-1 | prod-1 prod-2 were never one set.
  if (!ownedBy(rest.servers)(server)) return false;

  // db-1 | db-2 db-3 splits one set of three. laptop | db-1 db-2 db-3 doesn't.
  const all = [...side.members, ...rest.members];
  const splitsOneSet = isWhole(all, all) && !isWhole(side.members, all) && !isWhole(rest.members, all);
  if (!splitsOneSet) return false;

  // The user may know that it is a cluster of one server, unless it is alone and named like the rest.
  const isNamedAlike = rest.servers.every((each) => stemOf(each) === stemOf(server));
  return isGuess || (side.clients.length === 0 && isNamedAlike);
}

function takenClients(side: Side, rest: Side, isGuess: boolean): Members {
  const mayBeOwn = ownedBy(rest.servers);
  const clients = side.clients.filter(mayBeOwn);

  // web-1 web-2 | db-1 db-2 db-3 leaves the servers without any client.
  if (clients.length === 0 || isGuess || !rest.clients.some(mayBeOwn)) return clients;

  // In web-1 | web-2 db-1 db-2 db-3, web-1 may be a stray, unless the pool has two clusters and it is in one.
  const groups = findClusters([...side.members, ...rest.members])?.clusters ?? [];
  const clusters = groups.filter(({ members }) => rest.servers.some((server) => members.includes(server)));
  const placed = new Set(clusters.flatMap(({ members }) => members));
  return clusters.length < 2 ? [] : clients.filter((client) => placed.has(client));
}

/** If pods show several installations and one of them spans both sides, returns the smaller of its two parts. */
function tornRelease(a: Members, b: Members): Torn | undefined {
  const releases = new Set(
    [...a, ...b].map(({ release = "" }) => release).filter((each) => !["", NO_POD].includes(each)),
  );
  if (releases.size < 2) return undefined;
  for (const release of releases) {
    const inA = a.filter((member) => member.release === release);
    const inB = b.filter((member) => member.release === release);
    const members = inA.length <= inB.length ? inA : inB;
    if (members.length > 0) return { kind: "release", members };
  }
  return undefined;
}

/** Tests whether a member may belong to these servers: it has the cluster name of one, and no mark that differs. */
function ownedBy(servers: Members): (member: Member) => boolean {
  const owners = servers.map((server) => ({ cluster: clusterName(server), marks: marksOf(server) }));
  return (member) => {
    const own = marksOf(member);
    return owners.some(
      ({ cluster, marks }) =>
        cluster === clusterName(member) &&
        marks.every((mark, at) => mark === "" || own[at] === "" || mark === own[at]),
    );
  };
}

function marksOf({ name, release = "" }: Member): string[] {
  return [environmentOf(name), systemOfName(name), release === NO_POD ? "" : release];
}

function stemOf({ name }: Member): string {
  return stemWords(name).join();
}
