/** The names in an answer, in the form in which `MemberLimit` decides who gets a row. A joined Lanekeeper gets none. */
import { isServer } from "../../../diagnose/evidence/member.ts";
import { listedState } from "../../../diagnose/input/text/cells.ts";
import { agentFacts } from "../../../protocol/products/agentFacts.ts";
import { isObserver } from "../../../protocol/products/tags.ts";
import type { SerfState } from "../../../protocol/serf/pushPullMessage.ts";
import { decodeTags, type ListedMember, type Tags } from "../../../protocol/serf/tags.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";
import { stateOfRow } from "./answer.ts";
import type { NameList, Standing } from "./memberLimit.ts";

export function namesOfList(members: readonly ListedMember[]): NameList {
  return {
    names: members.map(({ name }) => name),
    standingAt(index) {
      const member = members[index];
      return member && standingOf(listedState(member.status), member.tags);
    },
  };
}

/** The rows of a push/pull, and then the members that only Serf remembers, and that still need a row. */
export function namesOfState(
  rows: PushPullColumns,
  serf: SerfState | undefined,
  needsRow: (name: string) => boolean,
): NameList {
  const rowless = [...(serf?.known.keys() ?? [])].filter(needsRow);
  const inRows = new Set(rowless.length > 0 ? rows.names : []);
  const names = [...rows.names, ...rowless.filter((name) => !inRows.has(name))];
  return {
    names,
    standingAt(index) {
      const name = names[index] ?? "";
      if (index >= rows.count) return standingOf(serf?.left.has(name) ? "left" : "failed", []);

      const tags = decodeTags(rows.meta(index));
      return standingOf(stateOfRow(rows, index, name, serf), tags.ok ? tags.value : []);
    },
  };
}

export function isServerTags(tags: Tags): boolean {
  return isServer({ agent: agentFacts(Object.fromEntries(tags)) });
}

function standingOf(state: MemberState, tags: Tags): Standing | undefined {
  return isObserver(tags) ? undefined : { state, isServer: isServerTags(tags) };
}
