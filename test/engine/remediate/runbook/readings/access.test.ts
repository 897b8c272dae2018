/** The scheme and port of the API in printed commands. */
import { expect, it } from "vitest";
import { withApiProblems } from "../../../../../engine/cli/commands/unmix/sources.ts";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { serverApis, withApiSettings } from "../../../../../engine/remediate/runbook/readings/access.ts";
import {
  openJournal,
  toStoredJournal,
  type Journal,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { caseOf, NOW } from "../shortCure/outputs.ts";

const plain = openJournal(caseOf(), NOW);
const HTTPS = "https://10.93.1.1:8501";

it("suggests HTTPS for servers with TLS, unless their API is known to be plain", () => {
  const members = plain.case.members.map((each) => ({
    ...each,
    agent: { ...each.agent, usesTls: true as const },
  }));
  const stored = parseJournal(
    JSON.stringify(toStoredJournal({ ...plain, case: { ...plain.case, members } })),
  );
  if (!stored.ok) throw new Error(stored.error);

  expect(serverApis(plain)[0]).toBe("http://10.93.1.1:8500");
  expect(serverApis(stored.value)[0]).toBe(HTTPS);
  expect(serverApis(stored.value, "http://10.93.1.2:8500")[0]).toBe("http://10.93.1.1:8500");
});

it("exports an address on the hosts while the servers are down, but none that was never reached", () => {
  const typed = { ...plain, access: { http: [HTTPS] } };
  const problems = [{ source: HTTPS, problem: { kind: "noListener", message: "", advice: "" } }] as const;
  const linesAfter = (before: Journal): string =>
    withApiSettings(withApiProblems(typed, before, { readings: [], problems }), ["consul members"]).join();

  expect(linesAfter(typed)).toContain("https://127.0.0.1:8501");
  expect(linesAfter(plain)).toBe("consul members");
});
