/** Turns the results of a check into evidence. */
import { ALL_READ, NO_EVIDENCE, type Evidence } from "../../diagnose/evidence/evidence.ts";
import { isPresent, placedByName } from "../../diagnose/evidence/member.ts";
import { configurationsOf } from "../../diagnose/evidence/raft.ts";
import { THIS_MACHINE, type PoolSignals, type Signal } from "../../diagnose/evidence/signals.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { type LiveMemberList } from "../client/members/memberList.ts";
import { storeOf } from "../client/rings/ringSummary.ts";
import { missingSignals, refusalSignals } from "./namedSeeds.ts";
import { ringsRead } from "./ringSides.ts";
import type { SentRequest } from "./sentRequest.ts";
import type { Results } from "./results.ts";

export function evidenceOf(results: Results): Evidence {
  const { kind, unsettledLists } = results;
  // In a healthy pool all lists agree, and one stands for them.
  const distinct = [...Map.groupBy(results.lists, contentOf).values()].flatMap(
    (alike) => alike.find(({ isSettled }) => isSettled) ?? alike.slice(0, 1),
  );

  return {
    ...NO_EVIDENCE,
    signals: [signalsOf(results)],
    raft: configurationsOf({ raftAnswers: results.raft }),
    lists: distinct.map(({ from, reporter, members, rings }) => ({
      from,
      reporter: distinct.length > 1 ? reporter : "",
      plane: results.plane,
      isPartial: unsettledLists.some((list) => list.from === from),
      isLoose: false,
      ...(kind === "ring" || rings !== undefined ? { ring: "members" } : {}),
      isOfSerf: kind === "serf",
      beganAs: "",
      members: [...members.values(), ...results.newcomers],
      coverage: ALL_READ,
    })),
    stores: distinct.flatMap(({ from, rings }) => (rings === undefined ? [] : storeOf(from, rings))),
    ...ringsRead(results.exchanges),
  };
}

function contentOf({ members }: LiveMemberList): string {
  const present = [...members.values()].filter(isPresent);
  return String(present.map(({ name, ip }) => `${name} ${ip}`).sort());
}

function signalsOf(results: Results): PoolSignals {
  const { kind, target, lists, exchanges } = results;
  const members = [...results.members, ...results.left].map((member) =>
    placedByName(member, kind, results.plane),
  );

  return {
    kind,
    plane: results.plane,
    members,
    signals: [
      ...(target.seeds.length > 1 ? [{ kind: "onePool" as const }] : []),
      {
        kind: "states",
        members,
        isComplete: true,
        raft: results.raft,
        expectedServers: target.expectedServers,
      },
      ...lists.map(listSignal),
      ...missingSignals(results),
      ...refusalSignals(results),
      ...results.trials,
      ...members
        .filter((member) => !isPresent(member) && stillAnswers(results, member.name))
        .map(({ name }) => ({ kind: "excluded" as const, member: name })),
      ...exchanges.flatMap((exchange) => exchangeSignals(results, exchange)),
    ],
  };
}

/**
 * Whether the member gave its list, and also answered our last connection. Whenever the others' lists are read again,
 * so is its own. A member that was switched off during the check has missed that request.
 */
function stillAnswers({ lists, exchanges }: Results, name: string): boolean {
  const own = lists.find(({ reporter }) => reporter === name);
  if (own === undefined) return false;

  const connections = exchanges.filter(
    ({ request: { kind, to } }) => to.endpoint.text === own.from && (kind === "list" || kind === "tcp"),
  );
  return connections.at(-1)?.result === "answered";
}

function listSignal({ reporter, members }: LiveMemberList): Signal {
  const all = [...members.values()];
  return {
    kind: "list",
    reporter,
    alive: all.filter(({ state }) => isActive(state)).map(({ name }) => name),
    failed: all.filter(({ state }) => state === "failed").map(({ name }) => name),
  };
}

function exchangeSignals(results: Results, exchange: SentRequest): Signal[] {
  const { request, result, list, key, rttMs } = exchange;
  const outcome = results.outcomeOf(exchange);
  if ("isOfInstance" in request) return [];
  if (request.kind === "indirect") {
    const from = request.to.name;
    const to = request.target.name;
    return result === "silent" || from === to ? [] : [{ kind: "probe", from, to, over: "udp", outcome }];
  }

  // The user didn't name this pool, and a machine often has no route to the other datacenters.
  if (result === "silent" && results.target.onlyLinks !== undefined) return [];

  const member = request.to.name || (list?.reporter ?? "");
  if (member === "" || (list !== undefined && list.reporter !== member)) return [];
  const over = request.kind === "list" ? "tcp" : request.kind;
  return [
    { kind: "probe", from: THIS_MACHINE, to: member, over, outcome, rttMs },
    ...(key === undefined ? [] : [{ kind: "primaryKey" as const, member, key }]),
  ];
}
