import { expect, it } from "vitest";
import { severityOf } from "../../../engine/incidents/severity.ts";
import type { FindingRow, PoolView } from "../../../engine/view/pool/poolView.ts";
import { idsOf, poolOf } from "../../webview/overview/scenes.ts";
import { reportOn } from "../view/judged.ts";

const clients = (count: number): string =>
  Array.from({ length: count }, (_, at) => `web-${at + 1}`).join(" ");
const FRA = poolOf("lan", { fra: `fra-s1 fra-s2 fra-s3 ${clients(20)}` });

function severitiesOf(kind: FindingRow["kind"], who: RegExp, view: PoolView = FRA): string[] {
  const words = { sentence: "", evidence: [], toBeCertain: "", firstStep: "" };
  const finding = {
    ...words,
    id: kind,
    kind,
    certainty: "likely",
    members: idsOf(view, who),
    sinceMs: 0,
  } as const;
  const { problems } = reportOn({ ...view, findings: [finding] });
  return problems.filter(({ status }) => status === "error").map(severityOf);
}

it.for([
  ["udpBlocked", /^web-1$/, "warning"],
  ["flapping", /^web-[123]$/, "warning"],
  ["cutOff", /^web-1$/, "warning"],
  ["flapping", /^web-[1-4]$/, "critical"],
  ["udpBlocked", /^fra-s1$/, "critical"],
  ["flapping", /^(fra-s1|web-1)$/, "critical"],
  ["packetLoss", /^$/, "critical"],
  ["clientsDown", /^web-[123]$/, "critical"],
  ["strayInstance", /^web-1$/, "critical"],
  ["bridge", /^web-1$/, "critical"],
] as const)("%s of %s is %s", ([kind, who, severity]) => expect(severitiesOf(kind, who)).toEqual([severity]));

it("two clients are many in a pool of five", () => {
  expect(
    severitiesOf("flapping", /^web/, poolOf("lan", { fra: `fra-s1 fra-s2 fra-s3 ${clients(2)}` })),
  ).toEqual(["critical"]);
});
