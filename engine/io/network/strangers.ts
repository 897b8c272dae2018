/**
 * Finds the strangers at a named cluster's addresses. Only the addresses before the first one that proves the cluster are
 * asked. A single check passes over just those, so it reports the same strangers as a watcher.
 */
import { isServer, type Member } from "../../diagnose/evidence/member.ts";
import { knownIdentity } from "../../observe/client/connection/identity.ts";
import { misfitAt } from "../../observe/client/connection/identityProblems.ts";
import { isMisfit } from "../../observe/client/connection/problems.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { AttachRequest, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import { attachPool, type AttachedPool } from "./attach.ts";
import { addressText, doubtAbout, isSaved, usableAddresses } from "./fallbackAddresses.ts";

/** `problemAt` says why an address isn't read. `isRead` is set if the cluster is read, though perhaps at none of them. */
export async function strangersAmong(
  request: AttachRequest,
  problemAt: (address: ReachableAgent) => Promise<PoolProblem | undefined>,
  isRead: boolean,
): Promise<PoolProblem[]> {
  const { identity } = request;
  // A pool that is read along with the given one would repeat its strangers.
  if (identity === undefined || request.watch === "listOnly") return [];

  const misfits: { address: string; problem: PoolProblem }[] = [];
  const asStrangers = () => misfits.map(({ address, problem }) => misfitAt(address, identity, problem));
  for (const address of usableAddresses(request).filter((each) => isSaved(identity, each))) {
    const problem = await problemAt(address);
    if (problem === undefined) return asStrangers();
    if (isMisfit(problem)) misfits.push({ address: addressText(address), problem });
  }

  // If all addresses refuse our key or certificate, that is probably outdated.
  return isRead
    ? asStrangers()
    : misfits.flatMap(({ problem }) => (problem.kind === "stranger" && !problem.cause ? problem : []));
}

/** Has `reader`, which reads the address `read`, look for strangers from time to time. */
export function watchStrangers(
  reader: AttachedPool,
  request: AttachRequest,
  read: ReachableAgent = request,
): void {
  if (request.identity === undefined) return;

  reader.watchStrangers((reporters, listed) => {
    const answering = reporters.filter(({ problem }) => problem === undefined).map(({ address }) => address);
    const isAnswering = (address: ReachableAgent): boolean =>
      address.api === undefined
        ? answering.includes(addressText(address))
        : answering.length > 0 && addressText(address) === addressText(read);

    const problemAt = async (address: ReachableAgent) =>
      isAnswering(address) ? undefined : whyUnread({ ...request, ...address }, listed);
    return strangersAmong(request, problemAt, answering.length > 0);
  });
}

/** Why this very address doesn't give the cluster's members. `listed` are those that a running reader has. */
export async function whyUnread(
  given: AttachRequest,
  listed: readonly Member[] = [],
): Promise<PoolProblem | undefined> {
  const { identity, memory } = given;
  const peerIps = [...(memory?.peerIps ?? []), ...listed.filter(isServer).map(({ ip }) => ip)];
  const known = identity && knownIdentity(identity, given, listed);
  const request: AttachRequest = {
    ...given,
    identity: identity && known && { ...identity, members: known.members, datacenter: known.datacenter },
    // A guest would go on with a remembered member.
    memory: { ...memory, members: [], peerIps },
    confirmedCidrs: [],
    asksServers: false,
    watch: undefined,
  };

  const attached = await attachPool(request);
  if (!attached.ok) return attached.error;
  const doubt = doubtAbout(request, attached.value.snapshot());
  await attached.value.detach();
  return doubt;
}
