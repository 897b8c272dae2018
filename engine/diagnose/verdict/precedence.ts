import { KINDS, type KindRow } from "../../view/findingKinds.ts";
import { compareCertainty, type Finding } from "./finding.ts";

export function isSuperseded(finding: Finding, all: readonly Finding[]): boolean {
  const { isLastResort }: KindRow = KINDS[finding.kind];
  return all.some((other) => {
    const { supersedes = [] }: KindRow = KINDS[other.kind];
    return (
      (isLastResort === true && other.kind !== finding.kind) ||
      supersedes.some(
        ({ kinds, atLeast = "possible", atMost = "certain" }) =>
          kinds.includes(finding.kind) &&
          compareCertainty(other, { certainty: atLeast }) <= 0 &&
          compareCertainty(finding, { certainty: atMost }) >= 0,
      )
    );
  });
}
