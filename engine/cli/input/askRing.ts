/** Finds the dead instances of a ring for `force-leave`. As in a check, an address that doesn't answer is the proof. */
import { NO_EVIDENCE } from "../../diagnose/evidence/evidence.ts";
import { deadInstances } from "../../diagnose/evidence/rings.ts";
import { CHECKED_MAX } from "../../observe/check/plan.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { contactable } from "../../observe/client/connection/ranges.ts";
import { isRingView } from "../../view/members/ringRoles.ts";
import type { DeadInstance, PoolView } from "../../view/pool/poolView.ts";
import { areOtherProducts } from "../../view/pool/ringCopy.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { askAddress, type AddressAnswer } from "./askOnce.ts";

/** The first view of a ring, with the instances that all answers leave dead. Undefined if no ring has answered. */
export async function withDeadInstances(named: readonly AddressAnswer[]): Promise<PoolView | undefined> {
  const { view } = named.find((each) => each.view !== undefined && isRingView(each.view)) ?? {};
  if (view === undefined) return undefined;

  const lost = await Promise.all(requestsToLost(named).map(askAddress));
  // One that refuses us may be the other cluster's after a separation, unless the user has named it.
  const telling = lost.filter(({ problem }) => problem === undefined || isTransient(problem));
  return { ...view, deadInstances: deadIn([...named, ...telling]) };
}

function deadIn(answers: readonly AddressAnswer[]): DeadInstance[] {
  const copies = answers.flatMap(({ view }) => view?.ringCopy ?? []);
  return deadInstances({
    ...NO_EVIDENCE,
    ringCopies: copies.map((copy) =>
      areOtherProducts(copies[0] ?? copy, copy) ? { ...copy, isOfOtherCluster: true } : copy,
    ),
    unanswered: answers.flatMap(({ request, problem }) =>
      problem === undefined ? [] : { host: request.seed.host, runs: !isTransient(problem) },
    ),
  });
}

/** By gossip, a dead instance is asked at its own address, if the user's ranges have that. */
function requestsToLost(named: readonly AddressAnswer[]): AttachRequest[] {
  const { request } = named.find((each) => each.view !== undefined && each.request.api === undefined) ?? {};
  if (request === undefined) return [];

  const ips = new Set(deadIn(named).flatMap(({ ip, isUnasked }) => (isUnasked && ip !== "" ? ip : [])));
  return [...ips]
    .map((ip) => ({ ip, port: request.seed.port }))
    .filter(contactable(request.seed.host, request.confirmedCidrs))
    .slice(0, CHECKED_MAX)
    .map(({ ip, port }) => ({
      ...request,
      poolId: `${request.poolId}/${ip}`,
      seed: { host: ip, port },
      seedMember: undefined,
      fallbacks: undefined,
      confirmedCidrs: [],
    }));
}
