import { expect, it } from "vitest";
import { preflightReport } from "../../../../engine/io/network/attach.ts";
import { samplePool } from "../../../webview/samplePool.ts";

it.each(["dc1", "dc2"])(
  "puts the datacenter of whoever answered first, however many the others are: %s",
  (own) => {
    const view = samplePool(500);
    const asked = Array.from({ length: view.count }, (_, id) => id).find(
      (id) => view.strings[view.columns.datacenter[id] ?? 0] === own,
    );
    const reporters = view.reporters.map((reporter) => ({ ...reporter, member: asked }));
    const { datacenters } = preflightReport({ ...view, reporters });
    expect(datacenters.map(({ name }) => name)).toEqual([own, own === "dc1" ? "dc2" : "dc1"]);
  },
);
