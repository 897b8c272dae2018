/** The addresses of a named cluster: which of them prove to be of it, and which lead to strangers. */
import { withPort } from "../../base/hostPort.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import { judgeList, knownIdentity, type ListedAgent } from "../../observe/client/connection/identity.ts";
import { strangerAt } from "../../observe/client/connection/identityProblems.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { AttachRequest, ClusterIdentity, ReachableAgent } from "../../view/requests/poolProtocol.ts";

export interface ListsToJudge {
  /** What an address has just listed. */
  readonly members: readonly ListedAgent[];
  /** The members that its reader had before. */
  readonly listed: readonly ListedAgent[];
}

/** As a user would type it. */
export function addressText({ seed, api }: ReachableAgent): string {
  if (api !== undefined && "url" in api) return api.url;
  return `${api === undefined ? "" : "rpc://"}${withPort(seed.host, seed.port)}`;
}

/** Any other address was found through the cluster. It may be of another of its pools, or be cut off from it. */
export function isSaved({ addresses }: ClusterIdentity, { seed: { host, port } }: ReachableAgent): boolean {
  return addresses.some(({ seed }) => seed.host === host && seed.port === port);
}

/** Says why the list that `asked` has given is a stranger's. */
export function strangerByList(
  request: AttachRequest,
  asked: ReachableAgent,
  readLists: () => ListsToJudge,
): PoolProblem | undefined {
  const { identity } = request;
  if (identity === undefined || !isSaved(identity, asked)) return undefined;

  const { members, listed } = readLists();
  const verdict = judgeList(knownIdentity(identity, request, listed), members, asked.seed);
  return verdict === "otherDatacenter" || verdict === "otherMembers"
    ? strangerAt(addressText(asked), identity, verdict)
    : undefined;
}

/** Why another address of the entry would be better than the one that has given this view. */
export function doubtAbout(request: AttachRequest, view: PoolView): PoolProblem | undefined {
  const { identity, api, seed } = request;
  const problem = view.problems.find(({ kind }) => kind === "unproved") ?? view.reporters[0]?.problem;
  const isByProof = api?.kind === "consulHttp" && view.info.kind !== "ring";
  if (problem !== undefined || identity === undefined || isByProof || !isSaved(identity, request))
    return problem;

  const { members } = new ViewReader().list(view);
  return judgeList(knownIdentity(identity, request), members, seed) === "unchallenged"
    ? { ...strangerAt(addressText(request), identity, "otherMembers"), cause: "unchallenged" }
    : undefined;
}

/** In the order of the entry. Serf's RPC shows nothing without its key, so only the first address gets one. */
export function usableAddresses(request: AttachRequest): ReachableAgent[] {
  const { seed, seedMember, api, fallbacks } = request;
  const all = fallbacks?.addresses ?? [{ seed, seedMember, ...(api && { api }) }];
  return all.filter((each, at) => at === 0 || each.api?.kind !== "serfRpc" || each.api.authKey === undefined);
}
