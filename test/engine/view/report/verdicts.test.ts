import { expect, it } from "vitest";
import { kindRow } from "../../../../engine/view/kinds/findingKinds.ts";
import { PROBLEMS, type ProblemKind } from "../../../../engine/view/kinds/problemKinds.ts";
import { gapsIn } from "../../../../engine/view/report/verdicts.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../judged.ts";

it("`gaps` lists the problems that it did in 0.5.0, peers that differ, and an address of another cluster", () => {
  const subject = { kind: "datacenter", name: "fra" } as const;
  const rated = { check: "members", status: "warning", tone: "doubt", label: "", sentence: "" } as const;
  const problems = (Object.keys(PROBLEMS) as ProblemKind[])
    .filter((kind) => kind === "silent" || (kindRow(kind) === undefined && kind !== "newFederation"))
    .map((kind) => ({ ...rated, kind, subject, names: [] }));

  const gaps = gapsIn({ ...reportOn(poolOf("lan", { fra: "s1" })), problems, notes: [] });
  expect(gaps.map(({ kind }) => kind).join(" ")).toBe(
    "silent pastMerge election serverLeft forgotten unheard serverUnready fewServers peeringConnects peerReplaced peersDiffer earlierCheck " +
      "oneApart question incomplete awaited unreached otherCluster unproved requestFailed gap returned unsteady waiting",
  );
});
