/** Log lines that name their cause. One such line is enough for a finding, and for its fix. */
import { subnetOf } from "../../base/address.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import type { Failure } from "../evidence/failure.ts";
import type { Detector } from "../model/detector.ts";
import {
  failuresByCase,
  surroundingsOf,
  type FailureCase,
  type Surroundings,
} from "../model/failureCases.ts";
import { aboutFailure, aboutWarning, quoted, QUOTES_MAX, type Detection } from "../model/finding.ts";

interface Cause extends Pick<Detection, "kind"> {
  readonly of: FailureCase;
  /** Gets the most frequent failure of the case, and the `hosts` of all. */
  readonly says: (facts: Failure & Surroundings & { readonly hosts: Message }) => Message;
}

/** The lowest layer comes first: name, address, TLS, API. `FailureCase` has example lines. */
const CAUSES: readonly Cause[] = [
  {
    of: "noResolver",
    kind: "resolverDown",
    says: () => msg`The DNS server doesn't answer, so no name to join resolves.`,
  },
  {
    of: "noName",
    kind: "unresolvedName",
    says: ({ to }) =>
      to === ""
        ? msg`A name to join has no address.`
        : msg`${to} has no address, so this agent can't join it.`,
  },

  {
    of: "fromLoopback",
    kind: "boundToLoopback",
    says: ({ from, to }) => msg`This agent sends from ${from}, which can't reach ${to}.`,
  },
  {
    of: "badAddress",
    kind: "sharedAddress",
    says: ({ to }) => msg`A member advertises "${to}", where the others can't reach it.`,
  },
  {
    of: "wrongPort",
    kind: "wrongPort",
    says: ({ purpose, port, hosts }) =>
      purpose === "rpc"
        ? msg`This agent sends RPC requests to port ${port} of ${hosts}, which isn't for RPC.`
        : msg`This agent joins port ${port} of ${hosts}, which isn't for gossip.`,
  },
  {
    of: "otherNetwork",
    kind: "otherNetwork",
    says: ({ to, seeds, serversElsewhere }) =>
      msg`This agent joined at ${listed(seeds)}, but ${serversElsewhere.get(to) ?? ""} advertises ${to} and doesn't answer there.`,
  },
  {
    of: "publicSeed",
    kind: "nothingListens",
    says: ({ port, hosts, memberIps }) =>
      msg`The joins go to ${hosts}, outside the agents' network ${listed([...new Set(memberIps.map(subnetOf))])}, and nothing listens there on port ${port}.`,
  },

  // The end that refuses logs the reason. The other sees only "bad certificate", so that comes last.
  tls("expired", (peer) => msg`The certificate of ${peer} has expired, or a clock is wrong.`),
  tls("wrongName", (peer) => msg`The certificate of ${peer} lacks the name or address that was asked for.`),
  tls("noTls", (peer) => msg`Either this agent or ${peer} uses TLS, but not both.`),
  tls("untrusted", (peer) => msg`A certificate is missing or not trusted on the connection with ${peer}.`),

  {
    of: "noConsul",
    kind: "joinFailed",
    says: () => msg`Nomad finds no servers, because Consul doesn't answer.`,
  },
  {
    of: "noApi",
    kind: "apiUnreachable",
    says: ({ to, port }) =>
      msg`No agent answers on port ${port} of ${to}, so this says nothing about the pool.`,
  },
  {
    of: "apiCut",
    kind: "apiUnreachable",
    says: ({ to, port }) => msg`The API on port ${port} of ${to} accepted a connection, and then closed it.`,
  },
];

function tls(of: FailureCase, says: (peer: Message) => Message): Cause {
  return {
    of,
    kind: "certificate",
    says: ({ to }) => says(to || msg`the other end`),
  };
}

export const failedConnections: Detector = {
  *inAll(all) {
    for (const { of, kind, says } of CAUSES) {
      const failures = failuresByCase(all).get(of) ?? [];
      const [first] = failures;
      if (first === undefined) continue;

      const hosts = listed([...new Set(failures.map(({ to }) => to))]);
      const found = {
        ...aboutFailure(kind, first),
        sentence: says({ ...first, ...surroundingsOf(all), hosts }),
        evidence: failures.slice(0, QUOTES_MAX).map(quoted),
      };

      // "certificate has expired", and then "Caught: signal=hangup". No agent logs a handshake that works.
      const sentence = msg`${found.sentence} The agent has reloaded since, so this may be over.`;
      yield failures.every(({ isBeforeReload }) => isBeforeReload)
        ? { ...found, certainty: "possible", sentence }
        : found;
    }
  },
};

/** All other causes have their words and their fix in the catalog: "bind: address already in use". */
export const loggedCauses: Detector = {
  *inAll({ evidence }) {
    // The finding of a failed start has its cause, however many lines repeat that.
    const ofStarts = evidence.warnings.filter(({ key }) =>
      evidence.failedStarts.some((start) => start.key === key),
    );
    for (const warning of evidence.warnings.filter(
      ({ topic }) => !ofStarts.some((each) => each.topic === topic),
    ))
      if (warning.severity === "error" && warning.shows === "cause" && !warning.isFailure)
        yield aboutWarning(warning);
  },
};
