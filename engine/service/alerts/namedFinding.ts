/** A finding as it leaves the process, in an alert or in JSON. */
import { sidesByOrigin } from "../../diagnose/evidence/member.ts";
import { rosterOfView } from "../../remediate/firewall/roster.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";
import { memberRow, type FindingRow, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import type { Report } from "../../view/report/report.ts";
import { withAcceptCommand } from "../../view/text/commandWords.ts";

/** A finding with the names of its members. */
export type NamedFinding = Omit<FindingRow, "members" | "needsLanes" | "sides"> & {
  readonly members: readonly string[];
  /** If two pools merged while one was watched: which members belong to which. */
  readonly sides?: {
    readonly here: readonly string[];
    readonly came: readonly string[];
    readonly unknown: readonly string[];
  };
};

export function namedFinding(
  view: PoolView,
  finding: FindingRow,
  { acceptCommand }: Pick<Report, "acceptCommand"> = {},
): NamedFinding {
  const { id, certainty, sentence, evidence, toBeCertain, firstStep, sinceMs } = finding;
  const members = namesOf(view, finding.members);
  const named = {
    id,
    kind: toPublicKind(finding.kind),
    certainty,
    sentence,
    evidence,
    toBeCertain,
    firstStep: withAcceptCommand(firstStep, acceptCommand),
    members,
    sinceMs,
  };

  const met = sidesByOrigin(rosterOfView(view).members);
  const names = (side: readonly { readonly name: string }[]): string[] => side.map(({ name }) => name);
  return met?.came.some(({ id }) => finding.members.includes(id)) === true
    ? { ...named, sides: { here: names(met.own), came: names(met.came), unknown: names(met.either) } }
    : named;
}

/** Names of members, because row numbers mean nothing outside of this process. */
export function namesOf(view: PoolView, ids: readonly MemberId[]): string[] {
  return ids.map((id) => memberRow(view, id).name);
}
