import { expect, it } from "vitest";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";

it.each([
  ['gossip_lan { probe_timeout = "3s", probe_interval = "2s" }', 1],
  ['gossip_lan { probe_timeout = "3s" }', 1],
  ['gossip_wan { probe_interval = "1s" }', 1],
  ['gossip_wan { probe_timeout = "3s" }', 0],
  ['gossip_lan { probe_timeout = "3s", probe_interval = "${interval}" }', 0],
])("%s gets %i warnings", (block, count) => {
  const found = lintFleet([["consul.hcl", `datacenter = "osl"\ndata_dir = "/d"\n${block}\n`]], {
    rules: RULES,
  });
  expect(found.filter(({ code }) => code === "GM309")).toHaveLength(count);
});
