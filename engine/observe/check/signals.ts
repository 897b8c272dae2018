/** Turns the results of a check into signals for the table of causes. */
import { isPresent, placedByName } from "../../diagnose/evidence/member.ts";
import { THIS_MACHINE, type PoolSignals, type Signal } from "../../diagnose/health/signals.ts";
import { isActive, type MemberList } from "./memberList.ts";
import type { Exchange } from "./requests.ts";
import type { Results } from "./results.ts";

export function signalsOf(results: Results): PoolSignals {
  const { kind, target, lists, exchanges } = results;
  const members = [...results.members, ...results.left].map((member) =>
    placedByName(member, kind, target.poolType),
  );
  return {
    kind,
    poolType: target.poolType,
    members,
    signals: [
      ...(target.seeds.length > 1 ? [{ kind: "onePool" as const }] : []),
      { kind: "states", members, isComplete: true, raft: [] },
      ...lists.map(listSignal),
      ...members
        .filter((member) => !isPresent(member) && lists.some((list) => list.reporter === member.name))
        .map(({ name }) => ({ kind: "excluded" as const, member: name })),
      ...exchanges.flatMap((exchange) => exchangeSignals(results, exchange)),
    ],
  };
}

function listSignal({ reporter, members }: MemberList): Signal {
  const all = [...members.values()];
  return {
    kind: "list",
    reporter,
    alive: all.filter(isActive).map(({ name }) => name),
    failed: all.filter(({ state }) => state === "failed").map(({ name }) => name),
  };
}

function exchangeSignals(results: Results, exchange: Exchange): Signal[] {
  const { request, result, list, key, rttMs } = exchange;
  const outcome = results.outcomeOf(exchange);
  if (request.kind === "indirect") {
    const [from, to] = [request.to.name, request.target.name];
    return result === "silent" ? [] : [{ kind: "probe", from, to, over: "udp", outcome }];
  }
  const member = request.to.name || (list?.reporter ?? "");
  if (member === "" || (list !== undefined && list.reporter !== member)) return [];
  const over = request.kind === "list" ? "tcp" : request.kind;
  return [
    { kind: "probe", from: THIS_MACHINE, to: member, over, outcome, rttMs },
    ...(key === undefined ? [] : [{ kind: "primaryKey" as const, member, key }]),
  ];
}
