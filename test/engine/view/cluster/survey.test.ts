import { expect, it } from "vitest";
import { namesIn, type DownMember } from "../../../../engine/view/cluster/survey.ts";

it("names the members of one state in natural order, however the agent listed them", () => {
  const down: DownMember[] = [
    { name: "web-10", state: "failed", cluster: "dc1", isServer: false },
    { name: "web-1", state: "suspect", cluster: "dc1", isServer: false },
    { name: "web-2", state: "failed", cluster: "dc1", isServer: false },
  ];

  expect(namesIn(down, "failed")).toEqual(["web-2", "web-10"]);
});
