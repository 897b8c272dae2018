import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { findMember, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../../view/judged.ts";

const MEMBERS = "fra-s1 fra-c1 fra-c2 fra-c3";
const FAILED = poolOf("lan", { fra: `${MEMBERS} fra-c4:failed` });

function newsOf(...pools: PoolView[]) {
  const [own = FAILED, ...others] = pools;
  const { problems, headline, status } = makeReport({ cluster: wholeOf(own, ...others) });
  return { kinds: problems.map(({ kind }) => kind), headline: textOf(headline), status };
}

/** The member was suspected a second ago, and has refuted it. */
function withRefutation(view: PoolView, name: string): PoolView {
  const id = findMember(view, name) ?? -1;
  const { wasDown, stateSinceMs } = view.columns;
  const columns = {
    ...view.columns,
    wasDown: wasDown.slice().fill(1, id, id + 1),
    stateSinceMs: stateSinceMs.slice().fill(view.atMs - 1_000, id, id + 1),
  };
  return { ...view, columns };
}

it("puts a failed client before a server that it has suspected", () => {
  expect(newsOf(withRefutation(FAILED, "fra-s1"))).toMatchObject({
    kinds: ["failed", "unsteady"],
    status: "warning",
  });
});

it("puts a failed client before a server that has just come back", () => {
  const returnedAtMs = FAILED.columns.returnedAtMs.slice().fill(FAILED.atMs - 5_000, 0, 1);
  const view = { ...FAILED, columns: { ...FAILED.columns, returnedAtMs } };
  expect(newsOf(view).kinds).toEqual(["failed", "returned"]);
});

it("goes on naming a failed client that still answers us", () => {
  const { kinds, headline } = newsOf(askedAt(FAILED, "fra-c4"));
  expect(kinds).toEqual(["failed", "unsteady"]);
  expect(headline).toMatch(/fra-c4.* is down/);
});

it.each(["failed", "suspect"])("puts a %s client before a hint about this machine", (state) => {
  const view = poolOf("lan", { fra: `${MEMBERS} fra-c4:${state}` });
  const hinted = withFinding(view, "thisMachine", /^$/, { certainty: "likely" });
  expect(newsOf(hinted).kinds).toEqual([state, "thisMachine"]);
});

it("puts trouble on the WAN before an error of one client", () => {
  const lan = withFinding(poolOf("lan", { fra: MEMBERS }), "crashLoop", /fra-c1/, { certainty: "certain" });
  const wan = poolOf("wan", { fra: "fra-s1", ams: "ams-s1 ams-s2 ams-s3" });
  const { kinds } = newsOf(lan, withFinding(wan, "udpBlocked", /ams-s1/, { certainty: "certain" }));
  expect(kinds).toEqual(["udpBlocked", "crashLoop"]);
});
