/** The steps of a check that try the links between the datacenters of a WAN pool. */
import {
  fails,
  isCut,
  passes,
  untried,
  type LinkTrial,
  type TrialPing,
} from "../../diagnose/evidence/linkTrial.ts";
import { isWanSelf } from "../../diagnose/evidence/member.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { LinkPlan, toTrialPing, type LinkPing } from "../client/guest/linkPlan.ts";
import type { KnownMember } from "../client/members/memberList.ts";
import type { Request } from "./sentRequest.ts";
import type { Results, Steps } from "./results.ts";

/** `trials` gets one for each link, as soon as it is known, so that a check that is stopped has them too. */
export function* tryLinks(listed: Results, trials: LinkTrial[]): Steps<Results> {
  const [own] = listed.lists;
  const links = planOf(listed).links(own?.members.get(own.reporter)?.agent.datacenter ?? "");
  if (links.length === 0) return listed;
  trials.push(...links.map(untried));

  const peers = serversIn(listed).flatMap((server) => listed.peerOf(server) ?? []);
  let results = yield peers.flatMap((to): Request[] => [
    ...(listed.sentTo(to).some(({ request }) => request.kind === "list")
      ? []
      : [{ kind: "list", to } as const]),
    { kind: "udp", to },
    { kind: "udp", to },
  ]);

  const plan = planOf(results);
  const steps: readonly ((trial: LinkTrial) => LinkPing[])[] = [
    ({ ends }) => [plan.first(ends, 0) ?? []].flat(),
    (trial) => (passes(trial) ? [] : plan.confirmation(trial.ends, 0, "thorough")),
    // A control ping may have been lost, or a server may be down besides.
    (trial) => (fails(trial) && !isCut(trial) ? plan.confirmation(trial.ends, 1, "quick") : []),
  ];
  for (const pingsFor of steps) {
    const asked = trials.map((trial) => pingsFor(trial).map((ping) => ({ ping, request: toRequest(ping) })));
    results = yield asked.flat().map(({ request }) => request);

    for (const [at, trial] of trials.entries()) {
      const ended = (asked[at] ?? []).map(({ ping, request }) =>
        toTrialPing(ping, resultOf(results, request)),
      );
      trials[at] = { ...trial, pings: [...trial.pings, ...ended] };
    }
  }
  return results;
}

function serversIn({ members }: Results): KnownMember[] {
  return members.filter((member) => isActive(member.state) && isWanSelf(member));
}

function planOf(results: Results): LinkPlan {
  const servers = serversIn(results).map((server) => {
    const peer = results.peerOf(server);
    const answers = peer !== undefined && results.answersUdp(peer);
    return { name: server.name, datacenter: server.agent.datacenter, endpoint: peer?.endpoint, answers };
  });
  return new LinkPlan(
    servers,
    (helper, target) => results.listOf(helper) !== undefined && results.mayPing(helper, target),
  );
}

function toRequest({ helper, target }: LinkPing): Request {
  return helper === undefined ? { kind: "udp", to: target } : { kind: "indirect", to: helper, target };
}

function resultOf(results: Results, request: Request): TrialPing["result"] {
  const { result } = results.sentTo(request.to).find((exchange) => exchange.request === request) ?? {};
  return result === "answered" || result === "notReached" ? result : "silent";
}
