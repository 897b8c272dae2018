import { expect, it } from "vitest";
import { runInProcess } from "../../../support/inProcess.ts";

const PAGE = "test/fixtures/cases/text/keys-and-instances-of-rings/unhealthy.json";
const forget = (name: string): string => `curl -d forget=${name} http://10.66.11.1:3100/ring\n`;

it("gives a dead instance its command, at a member that runs", async () => {
  expect((await runInProcess("force-leave", "loki-dev-1", PAGE)).stdout).toBe(forget("loki-dev-1"));
  expect((await runInProcess("force-leave", "--failed", PAGE)).stdout).toBe(
    forget("loki-dev-0") + forget("loki-dev-1"),
  );
  expect((await runInProcess("diagnose", PAGE)).stdout).toContain(forget("loki-dev-0"));
});

it("gives none to an instance that is active", async () => {
  expect(await runInProcess("force-leave", "loki-prod-0", PAGE)).toMatchObject({ status: 1, stdout: "" });
});
