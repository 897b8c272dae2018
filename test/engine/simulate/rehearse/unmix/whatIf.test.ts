import { expect, it } from "vitest";
import { createSession } from "../../../../../engine/lint/session.ts";
import { retryLoopsOf } from "../../../../../engine/simulate/rehearse/unmix/selection.ts";
import { nomadRaftCase } from "./cases.ts";

it("finds the retry loop of a Nomad server, whose one join list is for the pool of all regions", () => {
  const text = `data_dir = "/d"\nadvertise { serf = "10.77.1.11" }\nserver {\n  enabled = true\n  server_join { retry_join = ["10.77.2.11"] }\n}\n`;
  const { fleet } = createSession([["a1.hcl", text]], { rules: [] });
  expect(retryLoopsOf(fleet, nomadRaftCase())).toEqual({
    loops: [{ from: 0, to: 3, place: "a1.hcl:5" }],
    strangers: 0,
  });
});
