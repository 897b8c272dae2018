/** Takes the `details` of a line (`reportSchemas.ts`) out of a view or a delta, and puts them back. */
import type { ViewDelta } from "../../view/pool/delta.ts";
import type { FindingRow, MergeSides, PoolView } from "../../view/pool/poolView.ts";
import { asViewParts, WHOLE_PARTS, type ViewDetails } from "./reportSchemas.ts";

/** The input of `detailsSchema`. */
export function detailsOf(parts: PoolView | ViewDelta): object {
  return {
    ...Object.fromEntries(WHOLE_PARTS.flatMap((key) => (key in parts ? [[key, parts[key] ?? null]] : []))),
    hasMeshGateways: parts.info?.hasMeshGateways,
    isOnlyListed: parts.info?.isOnlyListed,
    questionStep: parts.census?.question?.step,
    findings: parts.findings,
  };
}

export function withDetails<Parts extends PoolView | ViewDelta>(parts: Parts, details: ViewDetails): Parts {
  const { info, census, findings } = parts;
  const { hasMeshGateways, isOnlyListed, questionStep: step } = details;
  const flags = { ...(hasMeshGateways && { hasMeshGateways }), ...(isOnlyListed && { isOnlyListed }) };
  return {
    ...parts,
    ...asViewParts(details),
    ...(info && { info: { ...info, ...flags } }),
    ...(census?.question && step && { census: { ...census, question: { ...census.question, step } } }),
    ...(findings && { findings: findings.map((finding, at) => completed(finding, details.findings?.[at])) }),
  };
}

type FindingDetails = NonNullable<ViewDetails["findings"]>[number];

function completed(finding: FindingRow, { sides: selectors, ...rest }: FindingDetails = {}): FindingRow {
  const sides = finding.sides?.map((side, at) => ({ ...side, ...selectors?.[at] })) as MergeSides | undefined;
  return { ...finding, ...(rest as Partial<FindingRow>), ...(sides && { sides }) };
}
