/**
 * Connects our member, once we have joined a pool, with the observer that builds the view. It adds the gossip that a
 * guest hears only by chance: every suspicion with its accusers, and user events. Member lists still come from the
 * guest alone, because our own table is only as good as our network.
 */
import { msg } from "../../base/message.ts";
import type { SerfEvent } from "../../protocol/serf/events.ts";
import type { SerfNode } from "../../protocol/serf/node.ts";
import type { SwimEvent } from "../../protocol/swim/events.ts";
import type { SwimMember } from "../../protocol/swim/members.ts";
import type { ReceivedAlive } from "../../protocol/wire/messages.ts";
import type { Observer } from "./observer.ts";

/** Passes an event of `node`, our member, to its observer. `nowMs` is ms since 1970. */
export function handleMemberEvent(observer: Observer, nowMs: number, node: SerfNode, event: SerfEvent): void {
  // What arrives just after a time away may be old. The guest's next list shows what has happened.
  const { contact, viewBuilder } = observer;
  if (
    viewBuilder.table.count === 0 ||
    contact.knownUntilMs(nowMs) < nowMs ||
    node.swim.hasJustResumed(node.now)
  )
    return;

  switch (event.kind) {
    case "swim":
      return handleSwimEvent(observer, nowMs, node, event.event);
    case "memberJoined":
    case "memberUpdated":
      return handleAlive(observer, nowMs, node, event.name);
    case "memberLeft":
    case "memberReaped":
      if (!event.isForced) return;
      return observer.handleLeave(nowMs, node.name, {
        node: event.name,
        prune: event.kind === "memberReaped",
      });
    case "coordinateHeard":
      return observer.handlePong(nowMs, event.name, event.rttMs, event.coordinate);
    case "userEvent": {
      // The payload belongs to the applications.
      const detail = msg`${event.name}, ${event.payload.length} bytes, Lamport time ${event.time}`;
      return viewBuilder.notify({
        atMs: nowMs,
        kind: "userEvent",
        member: "",
        by: "",
        incarnation: 0,
        detail,
      });
    }
    default:
      return;
  }
}

function handleSwimEvent(observer: Observer, nowMs: number, node: SerfNode, event: SwimEvent): void {
  switch (event.kind) {
    case "memberRefuted":
      return handleAlive(observer, nowMs, node, event.name);
    case "memberSuspected":
    case "suspicionConfirmed":
      return handleSuspicion(observer, nowMs, node, event);
    case "memberDead":
      return handleDeath(observer, nowMs, node, event.member, event.from);
    default:
      return;
  }
}

function handleAlive(observer: Observer, nowMs: number, node: SerfNode, name: string): void {
  const member = node.swim.member(name);
  if (member === undefined) return;

  const { address, incarnation, meta, versions } = member;
  const alive: ReceivedAlive = { kind: "alive", node: name, ...address, incarnation, meta, versions };
  observer.handleGossip(nowMs, node.name, alive);
}

function handleSuspicion(
  observer: Observer,
  nowMs: number,
  node: SerfNode,
  { kind, name, from }: Extract<SwimEvent, { kind: "memberSuspected" | "suspicionConfirmed" }>,
): void {
  // It comes from a push/pull, which names no accuser.
  if (from === node.name || observer.viewBuilder.table.find(name) === undefined) return;

  const incarnation = node.swim.member(name)?.incarnation ?? 0;
  observer.handleGossip(nowMs, node.name, { kind: "suspect", node: name, from, incarnation });
  if (kind === "memberSuspected") return;

  observer.viewBuilder.notify({
    atMs: nowMs,
    kind: "memberSuspected",
    member: name,
    by: from,
    isAccusation: true,
    incarnation,
    detail: "confirms",
    sequel: "confirms",
  });
}

function handleDeath(
  observer: Observer,
  nowMs: number,
  node: SerfNode,
  { name, incarnation }: SwimMember,
  from: string,
): void {
  // Our own timer only ends a suspicion that the members have raised.
  const id = observer.viewBuilder.table.find(name);
  const isSuspect = id !== undefined && observer.viewBuilder.isBelieved(id, "suspect", incarnation);
  if (from !== node.name || isSuspect)
    observer.handleGossip(nowMs, node.name, { kind: "dead", node: name, from, incarnation });
}
