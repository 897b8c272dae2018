/** Logged failures above the network layer, lowest layer first: the join, the election or ring, requests. */
import { msg } from "../../base/message.ts";
import { CONSUL } from "../../base/products.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import { failedWith, roleOf, type Failure } from "../evidence/failure.ts";
import { aboutFailures, quoted, type Detection, type Detector } from "../verdict/finding.ts";
import { mainProgram, type Pools } from "../verdict/pools.ts";

/** An error, its kind of finding, and its sentence. Of two rows with one kind, the first gives the sentence. */
const STATES = [
  ["noPeers", "noLeader", msg`This server has no Raft peers, so it elects no leader.`],
  ["noLeader", "noLeader", msg`The servers have no leader, so nothing can be written.`],
  ["emptyRing", "ringUnusable", msg`This member sees no instances in the ring.`],
  [
    "tooFewInstances",
    "ringUnusable",
    msg`The ring has fewer healthy instances than its replication factor needs.`,
  ],
] as const;

/** A line that names a lasting cause says more than the connections that fail because of it. */
export const namedCause: Detector = {
  inAll: ({ evidence: { warnings } }) => warnings.filter(isNamedCause).slice(0, 1).map(logged),
};

function isNamedCause({ severity, shows }: LoggedWarning): boolean {
  return severity === "error" && shows === "cause";
}

export const failedWork: Detector = {
  inAll(all) {
    const { failures } = all.evidence;
    const failed = (...kinds: Failure["error"][]): Failure[] => failedWith(failures, ...kinds);
    const isOfApi = (failure: Failure): boolean => roleOf(failure) === "api" && failure.purpose !== "rpc";
    const cut = failed("cut").filter((one) => !isOfApi(one));
    // A refused certificate explains a cut connection, and an unreachable address a failed join.
    const hasTlsError = failed("expired", "wrongName", "untrusted", "noTls").length > 0;
    const isUnreachable = failed("noName", "noResolver", "refused", "noAnswer").length > 0;
    return [
      hasTlsError
        ? undefined
        : aboutFailures(
            "connectionCut",
            cut,
            (_, hosts) => msg`Connections to ${hosts} are accepted, and then cut.`,
          ),
      aboutApi(failed("refused", "noAnswer", "cut").filter(isOfApi), all),
      isUnreachable
        ? undefined
        : aboutFailures("joinFailed", failed("notJoined"), () => msg`This agent hasn't joined its cluster.`),
      ...STATES.map(([error, kind, sentence]) =>
        aboutFailures(kind, failed(error), () => sentence, error === "emptyRing" ? "notJoined" : undefined),
      ),
      aboutFailures(
        "noPath",
        failed("noPath"),
        ({ to }) =>
          msg`A client asks for ${to || msg`a datacenter or region`}, of which these servers know no live server.`,
      ),
      otherError(all),
    ].filter((found) => found !== undefined);
  },
};

/** The first logged error that isn't just the effect of a failure, unless a line names the cause. */
function otherError({ evidence: { failures, warnings } }: Pools): Detection | undefined {
  if (warnings.some(isNamedCause)) return undefined;
  const errors = warnings.filter(({ severity }) => severity === "error");
  const effects = new Set(warnings.flatMap(({ id, shows }) => (shows === "effect" ? [id] : [])));
  const other = errors.find(({ id }) => failures.length === 0 || !effects.has(id));
  return other && logged(other);
}

/** The port shows whose API was called: Nomad asks Consul for its servers. */
function aboutApi(calls: readonly Failure[], all: Pools): Detection | undefined {
  const isOfConsul = mainProgram(all) === "nomad" && calls.every(({ port }) => port in CONSUL.services);
  const mayBe = isOfConsul ? "noConsul" : undefined;
  if (isOfConsul && calls.some(({ purpose }) => purpose === "discovery"))
    return aboutFailures(
      "joinFailed",
      calls,
      () => msg`Nomad finds no servers, because Consul doesn't answer.`,
      mayBe,
    );
  return aboutFailures(
    "apiUnreachable",
    calls,
    ({ to, port }) => msg`No agent answers on port ${port} of ${to}, so this says nothing about the pool.`,
    mayBe,
  );
}

function logged({ id, first, count, means, todo }: LoggedWarning): Detection {
  return {
    id: `log/${id}`,
    kind: "loggedError",
    certainty: "likely",
    sentence: means,
    evidence: [quoted(first, count)],
    todo,
  };
}
