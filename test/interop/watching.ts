/** Watching real agents in a test: attach, compare what we show with what they list, kill and listen. */
import { constants, getPriority, setPriority } from "node:os";
import { beforeAll, expect } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { attachGuest } from "../../engine/io/network/attach.ts";
import type { GuestPool } from "../../engine/io/network/gossip/guestPool.ts";
import type { PoolEvent } from "../../engine/view/pool/event.ts";
import { memberRow, type MemberRow, type Plane } from "../../engine/view/pool/poolView.ts";
import type { AttachRequest } from "../../engine/view/requests/poolProtocol.ts";
import { eventually } from "../support/agents/agents.ts";
import type { ListedMember } from "../support/agents/products/product.ts";
import type { RunningAgent } from "../support/agents/start.ts";

/**
 * For tests that count on every probe being answered within half a second: this process and the agents that it
 * starts get the processor before other work. Only root may ask for that.
 */
export function runAheadOfOtherWork(): void {
  beforeAll(() => {
    const usual = getPriority();
    try {
      setPriority(constants.priority.PRIORITY_HIGH);
    } catch {
      return undefined;
    }
    return () => setPriority(usual);
  });
}

export interface Place {
  readonly host: string;
  readonly port: number;
  readonly plane: Plane;
  readonly key: Uint8Array | undefined;
  /** Ranges whose members may be asked. */
  readonly cidrs: readonly string[];
}

export function attachRequest({ host, port, plane, key, cidrs }: Place): AttachRequest {
  return {
    poolId: "test",
    poolName: "test",
    kind: "serf",
    plane,
    environment: "development",
    seed: { host, port },
    label: "",
    keys: key === undefined ? [] : [key],
    confirmedCidrs: cidrs,
    intervalMs: 5_000,
  };
}

/** Attaches as a guest, or throws with the reason why that is not possible. */
export async function attach(place: Place): Promise<GuestPool> {
  const attached = await attachGuest(attachRequest(place));
  if (!attached.ok) throw new Error(textOf(attached.error.message));
  return attached.value;
}

export function shown(pool: GuestPool): MemberRow[] {
  const view = pool.snapshot();
  return Array.from({ length: view.count }, (_, id) => memberRow(view, id)).sort(nameOrder);
}

/** Our table in the format of the agents' own lists. */
export function shownAsListed(pool: GuestPool): ListedMember[] {
  return shown(pool).map(({ name, address, state, tags }) => ({
    name,
    address,
    status: state,
    tags: { ...tags },
  }));
}

export function byName(listed: readonly ListedMember[]): ListedMember[] {
  return listed
    .toSorted(nameOrder)
    .map(({ name, address, status, tags }) => ({ name, address, status, tags }));
}

function nameOrder(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}

/** Waits until every agent lists `count` members as alive. */
export async function everySees(
  members: readonly RunningAgent[],
  count: number,
  wan = false,
  timeoutMs = 120_000,
): Promise<void> {
  const alive = (list: readonly ListedMember[]): number =>
    list.filter(({ status }) => status === "alive").length;
  await eventually(
    `all to see ${count} members`,
    async () => {
      const lists = await Promise.all(members.map((member) => member.members(wan)));
      return lists.every((list) => alive(list) === count);
    },
    timeoutMs,
  );
}

/** Collects what happens in a pool from now on. */
export function listen(pool: GuestPool): PoolEvent[] {
  const heard: PoolEvent[] = [];
  pool.onChange(() => {
    pool.takeDelta();
    heard.push(...pool.takeEvents());
  });
  return heard;
}

const SUSPICION_KINDS: readonly PoolEvent["kind"][] = ["memberSuspected", "memberRefuted", "memberFailed"];

/**
 * Kills `victims` in pairs, the next pair after we have events about the last one. Waits until all have failed in our view,
 * and expects that each was shown as suspected before. On a busy machine, healthy agents are suspected too, so the logs of
 * all `agents` decide which other suspicions may be shown.
 */
export async function killAndExpectSuspicion(
  heard: readonly PoolEvent[],
  agents: readonly RunningAgent[],
  victims: readonly { readonly agent: RunningAgent; readonly name: string }[],
  timeoutMs = 120_000,
): Promise<void> {
  const kindsOf = (name: string): string[] =>
    heard
      .filter(({ member, kind }) => member === name && SUSPICION_KINDS.includes(kind))
      .map(({ kind }) => kind);
  for (let pair = 0; pair < victims.length; pair += 2) {
    const two = victims.slice(pair, pair + 2);
    for (const { agent } of two) agent.signal("SIGKILL");
    const isHeardOf = (): boolean => two.every(({ name }) => kindsOf(name).length > 0);
    const names = two.map(({ name }) => name).join();
    await eventually(`a word about ${names}`, () => Promise.resolve(isHeardOf()), timeoutMs);
  }
  const isOver = (): boolean => victims.every(({ name }) => kindsOf(name).includes("memberFailed"));
  await eventually("all to fail", () => Promise.resolve(isOver()), timeoutMs);
  const logs = agents.map((agent) => agent.log()).join("\n");
  const accused = [...logs.matchAll(/Suspect (\S+) has failed/g)].map(([, name]) => name);
  for (const { name } of victims) {
    expect(accused).toContain(name);
    expect(kindsOf(name).join(), name).toContain("memberSuspected,memberFailed");
  }
  const shownSuspect = heard.filter(({ kind }) => kind === "memberSuspected").map(({ member }) => member);
  expect(shownSuspect.filter((name) => !accused.includes(name))).toEqual([]);
}

/** Warnings and errors of an agent's gossip layer, without those that killed agents cause. */
export function complaints(agent: RunningAgent): string[] {
  return agent
    .log()
    .split("\n")
    .filter((line) => /\[(WARN|ERR|ERROR)\].*(memberlist|serf)/.test(line) && !isAboutTheKilled(line));
}

/**
 * Agents complain when they send to the closed port of an agent that was killed; on a busy machine they also suspect each
 * other now and then.
 */
function isAboutTheKilled(line: string): boolean {
  return /connection refused|Failed (UDP |TCP |fallback )?ping|Push\/Pull with|reconnect|Refuting a suspect message \(from: 127/.test(
    line,
  );
}
