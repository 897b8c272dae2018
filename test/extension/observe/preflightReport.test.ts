import { expect, it } from "vitest";
import { preflightMarkdown } from "../../../extension/observe/preflightReport.ts";
import type { KnownPool } from "../../../extension/pools/pool.ts";

const pool: KnownPool = {
  id: "lan/10.1.0.1:8301",
  name: "dc1 | LAN",
  kind: "consul",
  poolType: "lan",
  host: "10.1.0.1",
  port: 8301,
  label: "",
  confirmedCidrs: [],
};

it("reports a check as a page in which no text from the network can break out of its cell", () => {
  const report = {
    answeredBy: "10.1.0.1:8301",
    members: 3,
    datacenters: [{ name: "dc1` | [x](command:y)\u202e", members: 3 }],
    kind: "nomad",
    poolType: "wan",
    encrypted: false,
    cidrs: ["10.1.0.0/24"],
    budgetPacketsPerSecond: 1.2,
    budgetBytesPerSecond: 900,
    warnings: [{ kind: "refused", message: "UDP <b>is</b> closed.", advice: "Open it." }],
  } as const;
  const page = preflightMarkdown(pool, { ok: true, report });
  expect(page).toContain("| Datacenters | `dc1' ¦ [x](command:y)\ufffd` 3 |");
  expect(page).toContain("saved as consul lan, but its answer looks like nomad wan");
  expect(page).toContain("UDP \\<b\\>is\\</b\\> closed.");
  const refused = { kind: "wrongKey", message: "No key fits.", advice: "Set one." } as const;
  expect(preflightMarkdown(pool, { ok: false, problem: refused })).toContain(
    "can't be observed yet.** No key fits.",
  );
});
