/**
 * The interface for deciding who may be in a pool, before any member is merged. The rules are in
 * `products/mergeGuards.ts`. Source: serf merge_delegate.go.
 */
import type { ReceivedAlive, PushPullNode, Versions } from "../wire/messages.ts";
import { decodeTags, type Tags } from "./tags.ts";

/** A member as the other side describes it. */
export interface IncomingMember {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly tags: Tags;
  /** Whether it has left: guards are less strict about such a member. */
  readonly isLeft: boolean;
  readonly versions: Versions | undefined;
}

/**
 * Why a pool must not be merged: the member that offends, and the reason, in upstream's words where it has
 * some.
 */
export interface MergeRefusal {
  readonly member: string;
  readonly reason: string;
}

/** Checks all members that would come in at once; undefined lets them in. */
export type MergeGuard = (candidates: readonly IncomingMember[]) => MergeRefusal | undefined;

export function candidateOf(node: PushPullNode | ReceivedAlive): IncomingMember {
  const tags = decodeTags(node.meta);
  const { ip, port, versions } = node;
  const name = "kind" in node ? node.node : node.name;
  const isLeft = "state" in node && node.state === "left";
  return { name, ip, port, tags: tags.ok ? tags.value : [], isLeft, versions };
}
