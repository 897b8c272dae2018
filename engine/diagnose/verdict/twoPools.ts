/** Examines two pools that the user watches as separate ones. */
import type { FindingRow } from "../../view/view.ts";
import { NO_EVIDENCE, type NamedPool } from "../evidence/evidence.ts";
import { examine } from "./examine.ts";
import { toPlain } from "./finding.ts";

export type { NamedPool };
export type OnePoolFinding = Pick<
  FindingRow,
  "kind" | "certainty" | "sentence" | "evidence" | "toBeCertain" | "firstStep"
>;

/** The finding that they are one pool, with the kind and the fields that JSON and the webhook have for it. */
export function onePool(a: NamedPool, b: NamedPool): OnePoolFinding | undefined {
  const [found] = examine({ ...NO_EVIDENCE, namedPools: [a, b] }).findings;
  if (found === undefined) return undefined;

  const { certainty, sentence, evidence, toBeCertain, firstStep } = toPlain(found);
  return { kind: "onePool", certainty, sentence, evidence, toBeCertain, firstStep };
}
