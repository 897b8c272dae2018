/** One member's answer, by push/pull or from its API, and the state that it gives each member. */
import { parseHostPort } from "../../../base/address.ts";
import { unreachable } from "../../../base/assert.ts";
import type { SerfState } from "../../../protocol/serf/pushPullMessage.ts";
import {
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolProblem,
} from "../../../view/pool/poolView.ts";
import type { RingCopy, UnreadRing } from "../../../view/pool/ringCopy.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { NodeDifference, SeenStore } from "../../../diagnose/evidence/evidence.ts";
import type { PodList } from "../../../diagnose/evidence/pods.ts";
import type { RaftReport } from "../raft/raftAnswers.ts";
import type { RingSummary } from "../rings/ringSummary.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import type { VivaldiCoordinate } from "../../../protocol/serf/coordinate.ts";
import type { ListedMember } from "../../../protocol/serf/tags.ts";

export class ListedStates {
  private readonly states: Uint8Array;
  private readonly incarnations: Uint32Array;

  /** `capacity` must exceed the highest member id. */
  constructor(capacity: number) {
    this.states = new Uint8Array(capacity);
    this.incarnations = new Uint32Array(capacity);
  }

  set(id: MemberId, state: MemberState, incarnation: number): void {
    this.states[id] = stateCode(state);
    this.incarnations[id] = incarnation;
  }

  names(id: MemberId): boolean {
    return (this.states[id] ?? 0) !== 0;
  }

  state(id: MemberId): MemberState {
    return stateOf(this.states[id]);
  }

  incarnation(id: MemberId): number {
    return this.incarnations[id] ?? 0;
  }

  /** A copy that is trimmed to a table of `count` members. */
  trimmed(count: number): { readonly states: Uint8Array; readonly incarnations: Uint32Array } {
    return { states: this.states.slice(0, count), incarnations: this.incarnations.slice(0, count) };
  }
}

/** The member at the reporter's address. If the answer lists several there, an alive one is preferred. */
export function memberAt(
  viewBuilder: ViewBuilder,
  reporter: string,
  states: Uint8Array,
): MemberId | undefined {
  const address = parseHostPort(reporter, 0);
  if (!address.ok) return undefined;
  const { host: ip, port } = address.value;
  let found: MemberId | undefined;
  for (let id = 0; id < states.length; id += 1) {
    if (states[id] === 0 || !viewBuilder.isAt(id, { ip, port })) continue;
    if (states[id] === stateCode("alive")) return id;
    found ??= id;
  }
  return found;
}

/**
 * The state in one row. Serf's list of members that left decides between failed and left, as in `serf
 * members`.
 */
export function stateOfRow(
  rows: PushPullColumns,
  row: number,
  name: string,
  serf: SerfState | undefined,
): MemberState {
  const state = rows.state(row);
  switch (state) {
    case "alive":
    case "suspect":
      return state;
    case "dead":
      return serf?.left.has(name) === true ? "left" : "failed";
    case "left":
      // Consul 1.8 keeps the row of a member that has left, also after Serf has pruned or reaped it.
      return serf?.known.has(name) === true && !serf.left.has(name) ? "failed" : "left";
    default:
      return unreachable(state);
  }
}

/** The state that an answer gives one member; `unknown` if the member isn't listed. */
export function stateIn(
  { table }: ViewBuilder,
  id: MemberId,
  rows: PushPullColumns,
  serf: SerfState | undefined,
): MemberState {
  const name = table.name(id);
  const row = rows.names.indexOf(name);
  if (row >= 0) return stateOfRow(rows, row, name, serf);
  if (serf?.left.has(name) === true) return "left";
  return serf?.known.has(name) === true ? "failed" : "unknown";
}

/** The states that an answer gives the members that are already in the view. */
export function answerOfKnown(
  viewBuilder: ViewBuilder,
  rows: PushPullColumns,
  serf: SerfState | undefined,
): ListedStates {
  const answer = new ListedStates(viewBuilder.table.count);
  for (let row = 0; row < rows.count; row += 1) {
    const name = rows.names[row] ?? "";
    const id = viewBuilder.table.find(name);
    if (id !== undefined) answer.set(id, stateOfRow(rows, row, name, serf), rows.incarnations[row] ?? 0);
  }
  for (const name of serf?.known.keys() ?? []) {
    const id = viewBuilder.table.find(name);
    if (id !== undefined && !answer.names(id))
      answer.set(id, serf?.left.has(name) === true ? "left" : "failed", viewBuilder.incarnation(id));
  }
  return answer;
}

/** The result of one round of requests to an agent's API, in the same form for all products. */
export interface AgentReading extends RaftReport {
  /** Undefined if the answer had the same bytes as the one before. */
  readonly members: readonly ListedMember[] | undefined;
  /** Set if there is no member list. The reading then has only what servers say about Raft. */
  readonly whyNoList?: PoolProblem;
  /** The servers that are listed as left, and are known not to have crashed. Absent if the list shows that by itself. */
  readonly leftGracefully?: readonly string[];
  /** Whether the agent hasn't restarted since its previous list. If absent, it counts as so unless a request has failed. */
  readonly hasAgentRun?: boolean | undefined;
  /** The datacenters in the asked agent's own list. `otherReports` may have more, which only other servers know. */
  readonly agentDatacenters?: readonly string[] | undefined;
  readonly catalog?: CatalogReading | undefined;
  readonly nodeDifferences?: readonly NodeDifference[] | undefined;
  /** A request has failed or a follower is late, and another round will show whether that lasts. */
  readonly isUndecided?: boolean;
  /** What other servers say about Raft, those of other datacenters too. */
  readonly otherReports?: readonly RaftReport[];
  /** Why members may be missing from the list; undefined if it is complete. */
  readonly partial: PoolProblem | undefined;
  /** The pool's Lamport clock; absent if the agent doesn't report it, or if the list may be incomplete. */
  readonly clock?: number | undefined;
  /** Undefined if the agent does not say. */
  readonly isEncrypted: boolean | undefined;
  readonly hasMeshGateways?: boolean;
  /** Problems with the other requests of the round. */
  readonly problems: readonly PoolProblem[];
  readonly coordinates: readonly (readonly [name: string, coordinate: VivaldiCoordinate])[];
  /** What the page of a ring shows besides its members. */
  readonly rings?: RingSummary;
  readonly ringCopy?: RingCopy;
  readonly unreadRings?: readonly UnreadRing[];
  readonly stores?: readonly SeenStore[];
  /** In Kubernetes: the pods of the pool's namespace, and others that have a member's address. */
  readonly pods?: PodList;
  /** If several agents were asked in this round: what each says. `members` then has the members of all. */
  readonly views?: readonly AgentView[];
}

/** What Consul's catalog adds to an agent's list. */
export interface CatalogReading {
  readonly failed: readonly string[];
  /** Whether one leader has been in office for so long that it has dropped all that it doesn't know of. */
  readonly hasLeaderRun: boolean;
}

export interface AgentView extends RaftReport, Pick<AgentReading, "partial"> {
  readonly members: readonly ListedMember[];
}
