/** Options that name the two sides of a mix, with which other commands take them apart. */
import { formatCidr } from "../../base/address.ts";
import { coverAddresses } from "../../firewall/cidrs.ts";
import { rosterOfView } from "../../firewall/roster.ts";
import { metSides, splitMembers } from "../../firewall/sides.ts";
import { edgeOfFinding } from "../../view/cut.ts";
import type { PoolView } from "../../view/view.ts";
import { typedWord } from "../typedWord.ts";

/**
 * `--a 10.1.0.4,10.1.0.6 --b 10.1.0.5`, if two pools met while this one was watched; else undefined. Whoever may belong to
 * either is on neither side, so that the command asks for it.
 */
export function metSideWords(view: PoolView): string | undefined {
  const { members } = rosterOfView(view);
  const rule = metSides(members);
  if (rule === undefined) return undefined;
  const split = splitMembers(members, rule);
  const [a, b] = [split.a, split.b].map((side) =>
    coverAddresses(side.flatMap(({ ip }) => (ip === "" ? [] : [ip])))
      .map((range) => formatCidr(range).replace(/\/(?:32|128)$/, ""))
      .join(","),
  );
  return a === "" || b === "" ? undefined : `--a ${a ?? ""} --b ${b ?? ""}`;
}

/** `--a dc1 --b dc2`, if the members of exactly two datacenters share a LAN pool; else undefined. */
export function datacenterWords(view: PoolView): string | undefined {
  const [edge, ...others] = view.edges;
  if (edge?.plane !== "lan" || edge.from === edge.to || others.length > 0) return undefined;
  const isMerge = view.findings.some(
    (finding) => ["P", "R"].includes(finding.kind) && edgeOfFinding(view, finding) === edge,
  );
  return isMerge ? `--a ${typedWord(edge.from)} --b ${typedWord(edge.to)}` : undefined;
}
