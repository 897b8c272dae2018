import { expect, it } from "vitest";
import type { Finding } from "../../../../../engine/diagnose/model/finding.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { ShownFindings } from "../../../../../engine/observe/client/findings/shownFindings.ts";

it.each([
  ["pools", 1_000],
  ["reservedName", 200_000],
] as const)("dates a finding of the kind %s, whose members came at 1000, from %d", (kind, sinceMs) => {
  const info = { kind: "consul", environment: "unknown", attach: "api", encrypted: true } as const;
  const shown = new ShownFindings(
    new Observer({ ...info, id: "lan", name: "lan", plane: "lan" }).viewBuilder,
  );
  const finding: Finding = {
    ...({ id: kind, kind, certainty: "certain", program: "consul", step: "cut", sinceMs: 1_000 } as const),
    ...{ sentence: "", firstStep: "", evidence: [], checks: [], members: [] },
    subject: { kind: "datacenter", name: "fra" },
    brief: { names: [], step: [] },
  };
  shown.update(200_000, [finding], 199_000);
  expect(shown.update(260_000, [finding], 259_000)).toMatchObject([{ sinceMs }]);
});
