/** A large share of a datacenter's clients has failed. A few are what autoscaling leaves behind. */
import { listed, msg } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { isWave, NEWS_MS } from "../../view/report/background.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { clusterName, isClient, isPresent, isServer } from "../evidence/member.ts";
import type { HealthMember } from "../evidence/signals.ts";
import type { NamedDetection } from "../model/detector.ts";
import { hasSettled } from "./down.ts";
import { emptyNetworks } from "./failedNetworks.ts";
import { namesInOrder, type Tally } from "../model/tally.ts";
import { replacedClients, wasSeenToGo } from "./replacedClients.ts";

export function clientsDown(tally: Tally): NamedDetection[] {
  if (!hasWanPool(tally.pool.kind) || tally.pool.plane !== "lan") return [];

  return tally.all("states").flatMap(({ members, isComplete }) => {
    const failed = failedClients(members).filter(({ name }) => !tally.explained.has(name));
    if (!isComplete || failed.length === 0) return [];

    const running = members.filter((member) => isClient(member) && isPresent(member)).length;
    const lost = failed.filter((client) => wasSeenToGo(client) && !replacedClients(members).has(client));
    const undated = {
      failed: failed.filter((client) => !wasSeenToGo(client)),
      running: running + lost.length,
    };

    // Gossip may have lost the tags of all that have failed.
    const datacenters = distinctDatacenters(members.filter(isPresent).map(clusterName));
    const groups = [...[undated].filter(isLarge), ...wavesAmong(lost, running)];
    return groups.map((group, at): NamedDetection => {
      const names = namesInOrder(group.failed);
      const all = names.length + group.running;
      return {
        kind: "clientsDown",
        certainty: "likely",
        about: at === 0 ? "" : (group.failed[0]?.name ?? ""),
        members: names,
        ...(datacenters.length === 1 && { subject: { kind: "members", names, datacenters } }),
        sentence:
          datacenters.length === 1
            ? msg`${names.length} of ${all} clients in ${listed(datacenters)} are down.`
            : msg`${names.length} of ${all} clients are down.`,
        evidence: [
          msg`The pool lists ${tally.names(names)} as failed.`,
          group === undated ? msg`It is unknown how long ago they failed.` : "",
        ],
        toBeCertain: msg`Gossip can't tell whether they are down, out of reach, or were all terminated.`,
      };
    });
  });
}

interface Losses {
  readonly failed: readonly HealthMember[];
  /** How many clients ran after these had failed. */
  readonly running: number;
}

/** Clients that have only just failed may be restarting, so at least half of them must have stayed away. */
function isLarge({ failed, running }: Losses): boolean {
  return isWave(failed.length, running) && 2 * failed.filter(hasSettled).length >= failed.length;
}

/** Failures that follow each other closely are one wave, if they are enough. All others together may be a slow one. */
function wavesAmong(lost: readonly HealthMember[], running: number): Losses[] {
  const oldestFirst = lost.toSorted((a, b) => (b.forMs ?? 0) - (a.forMs ?? 0));
  const starts = oldestFirst.flatMap(({ forMs = 0 }, at) =>
    (oldestFirst[at - 1]?.forMs ?? Infinity) - forMs > NEWS_MS ? at : [],
  );
  const bursts = starts.map((start, at): Losses => {
    const end = starts[at + 1] ?? lost.length;
    return { failed: oldestFirst.slice(start, end), running: running + lost.length - end };
  });

  const small = bursts.filter((burst) => !isLarge(burst));
  const slow = { failed: small.flatMap(({ failed }) => failed), running: small.at(-1)?.running ?? running };
  return [...bursts, slow].filter(isLarge);
}

/** Leaves out another datacenter's clients, and groups that were scaled to zero. Gossip may have lost the tags. */
function failedClients(members: readonly HealthMember[]): HealthMember[] {
  const failed = members.filter((member) => member.state === "failed" && !isServer(member));
  if (!isWave(failed.length, 0)) return [];

  const own = new Set(["", ...members.filter(isPresent).map(clusterName)]);
  const scaledDown = new Set(
    emptyNetworks(members).flatMap((each) => (each.reason === "scaledDown" ? each.members : [])),
  );
  return failed.filter((member) => own.has(clusterName(member)) && !scaledDown.has(member));
}
