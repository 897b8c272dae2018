import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { withUntriedAddresses } from "../../../../engine/judge/word/clientAddresses.ts";
import { nomadServer, nomadView } from "../../../support/nomadViews.ts";
import { reportOn } from "../../view/judged.ts";

it("one Nomad server with a second address for RPC is a warning", () => {
  const view = nomadView([
    nomadServer(1, "east"),
    nomadServer(2, "east"),
    nomadServer(3, "east", "10.9.9.9"),
  ]);
  expect(reportOn(view).problems).toMatchObject([
    { status: "warning", names: ["s3.east"], finding: { kind: "rpcAddress" } },
  ]);
});

it.each([
  [undefined, "east is healthy"],
  ["10.9.9.9", "No problem found in east; not checked: whether clients reach the servers at 10.9.9.9"],
])("if all have the second address %s, the headline is: %s", (rpcIp, headline) => {
  const view = nomadView([1, 2, 3].map((n) => nomadServer(n, "east", rpcIp)));
  const healthy = { ...reportOn(view), status: "ok", headline: "east is healthy" } as const;
  expect(healthy.problems).toEqual([]);
  expect(textOf(withUntriedAddresses(healthy, view).headline)).toBe(headline);
});
