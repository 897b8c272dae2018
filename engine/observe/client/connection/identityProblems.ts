/** What the user is told of an address that doesn't prove to be of its named cluster. `identity.ts` decides that. */
import { joinMessages, listed, msg, type Message } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { ClusterId } from "../../../view/pool/clusterIds.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { ClusterIdentity } from "../../../view/requests/poolProtocol.ts";
import { withChangedId } from "./apiProblems.ts";
import type { StrangerSign } from "./identity.ts";
import { problem } from "./problems.ts";

const SIGNS: Readonly<Record<StrangerSign, Message>> = {
  otherDatacenter: msg`it is in another datacenter or region`,
  otherId: msg`it has another cluster's ID`,
  otherPeers: msg`its Raft peers are other servers`,
  otherMembers: msg`it lists none of the known members`,
};

export function strangerAt(address: string, identity: ClusterIdentity, sign: StrangerSign): PoolProblem {
  return stranger(address, identity, msg`${address} doesn't belong to ${identity.name}: ${SIGNS[sign]}.`);
}

/** For an address that refuses our key or our CA, or is another program, while a later one proves the cluster. */
export function misfitAt(address: string, identity: ClusterIdentity, why: PoolProblem): PoolProblem {
  const message = msg`${address} doesn't answer as ${identity.name} does. ${why.message}`;
  return stranger(address, identity, why.kind === "stranger" ? why.message : message);
}

function stranger(address: string, { words }: ClusterIdentity, message: Message): PoolProblem {
  const advice = msg`To drop ${address} from the saved addresses, run \`lanekeeper connect ${words}\`.`;
  return { ...problem("stranger", message, advice), address };
}

/** For a named cluster of which no address is read. `own` is the problem of the first, and `others` those of the rest. */
export function noAddressProves(
  identity: ClusterIdentity,
  own: PoolProblem,
  others: readonly PoolProblem[],
): PoolProblem {
  const strangers = others.filter(({ kind }) => kind === "stranger");
  const none = others.length > 0 ? msg`No fallback address answers and proves to be of this cluster.` : "";
  const message = joinMessages([own.message, ...strangers.map((each) => each.message), none]);
  const advice = msg`Check whether the agents of ${identity.name} run. ${ifRebuilt(identity)}`;
  return { ...own, message, ...(own.kind === "stranger" && { advice }) };
}

/** For an entry that knows no member, if its addresses lead to different pools. */
export function differentPools(identity: ClusterIdentity, addresses: readonly string[]): PoolProblem {
  return problem(
    "stranger",
    msg`${listed(addresses)} are in different pools, and nothing that is saved shows which is ${identity.name}.`,
    msg`Run \`lanekeeper connect ${identity.words} ADDRESS\` with the right one, and its options.`,
  );
}

/** For a URL that shows neither an ID nor a known peer. */
export function unprovedAt(
  url: string,
  { name, urlOptions }: ClusterIdentity,
  hasToken: boolean,
): PoolProblem {
  const command = `lanekeeper check-pool ${quoteIfNeeded(url)} ${urlOptions}`;
  return hasToken
    ? problem(
        "unproved",
        msg`${url} was sent no token, because it can't show now that it belongs to ${name}.`,
        msg`If you know that it does, run \`${command}\`.`,
      )
    : problem("unproved", msg`${url} can't show now that it belongs to ${name}.`, "");
}

/** For a URL at which the cluster's own servers have another ID. */
export function changedIdAt(
  url: string,
  identity: ClusterIdentity,
  [known, shown]: readonly (ClusterId | undefined)[],
): PoolProblem {
  const changed = withChangedId(problem("forbidden", msg`${url} was sent no token.`, ""), known, shown);
  return { ...changed, advice: joinMessages([changed.advice, ifRebuilt(identity)]), cause: "tokenRefused" };
}

function ifRebuilt({ name, words }: ClusterIdentity): Message {
  return msg`If ${name} was rebuilt, run \`lanekeeper connect ${words} ADDRESS\` with its options.`;
}
