/**
 * Reports on Consul's cluster peerings, which connect two clusters over gRPC, without gossip. Their states come from
 * Consul's API, and arrive here in the `Survey`, the summary of what was read.
 *
 * A peering that is failing or still connecting becomes a `Reason`, which is a problem for the health report: "The peering
 * of fra with oslo is failing." The others get a clause in the report's status line "WAN": "peered with oslo".
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import type { Peering } from "../../view/pool/raft.ts";
import type { Reason } from "../reason.ts";

export function peeringProblems(survey: Survey): Reason[] {
  return [...peeringsByDatacenter(survey)].flatMap(([datacenter, peerings]) =>
    peerings
      .filter(({ state }) => state === "failing" || state === "connecting")
      .map((peering) => notConnected(datacenter, peering)),
  );
}

/**
 * The clauses for the active, pending and ended peerings: "peered with oslo; the peering with riga is pending". "" if
 * there are none, or none were read.
 */
export function peeringFacts(survey: Survey): Message {
  const all = peeringsIn(survey);
  const clause = (wanted: Peering["state"], words: (names: Message, count: number) => Message): Message => {
    const names = all.filter(({ state }) => state === wanted).map(({ name }) => name);
    return names.length === 0 ? "" : words(listed(names), names.length);
  };

  return joinMessages(
    [
      clause("active", (names) => msg`peered with ${names}`),
      clause(
        "pending",
        (names, count) => msg`the ${count}{peering|peerings} with ${names} ${count}{is|are} pending`,
      ),
      clause("ended", (names) => msg`no longer peered with ${names}`),
    ],
    "; ",
  );
}

export function peeringsIn(survey: Survey): Peering[] {
  return [...peeringsByDatacenter(survey).values()].flat();
}

export function arePeeringsRead(survey: Survey): boolean {
  return peeringsByDatacenter(survey).size > 0;
}

/** The peerings of each datacenter (`cluster`). If one was read through several addresses, the last answer counts. */
function peeringsByDatacenter({ servers }: Survey): Map<string, readonly Peering[]> {
  return new Map(servers.flatMap(({ cluster, peerings }) => (peerings ? [[cluster, peerings]] : [])));
}

function notConnected(datacenter: string, { name, state }: Peering): Reason {
  const isFailing = state === "failing";
  return {
    kind: isFailing ? "peeringFails" : "peeringConnects",
    subject: { kind: "link", between: [datacenter, name] },
    sentence: isFailing
      ? msg`The peering of ${datacenter} with ${name} is failing.`
      : msg`The peering of ${datacenter} with ${name} isn't connected yet.`,
    label: isFailing ? msg`peering with ${name} failing` : msg`peering with ${name} not connected`,
    step: [
      {
        text: msg`Check that ${name} has a leader, then the gRPC port or mesh gateways between the clusters. The leaders' logs say why. For details:`,
        commands: [`consul peering read -name ${name}`],
      },
    ],
  };
}
