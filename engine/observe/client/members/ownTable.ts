/** A member's own table, in the form of its answer to a guest. */
import { EMPTY_BYTES } from "../../../base/bytes.ts";
import type { SerfNode } from "../../../protocol/serf/node.ts";
import type { SerfState } from "../../../protocol/serf/pushPullMessage.ts";
import { encodePushPull } from "../../../protocol/wire/pushPull.ts";
import { decodePushPullColumns, type PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";

export interface OwnTable {
  readonly rows: PushPullColumns;
  readonly serf: SerfState;
}

/** The current table of `node`; undefined if it can't be encoded. */
export function ownTable({
  swim,
  members,
  membership,
}: Pick<SerfNode, "swim" | "members" | "membership">): OwnTable | undefined {
  const state = encodePushPull({ kind: "pushPull", join: false, nodes: swim.rows(), userState: EMPTY_BYTES });
  const rows = decodePushPullColumns(state);
  if (!rows.ok) return undefined;
  const serf = {
    time: membership.clock.time,
    known: members.statusTimes(),
    left: new Set(members.leftNames()),
  };
  return { rows: rows.value, serf };
}
