import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  poolRequests,
  rememberAccess,
  type AccessOptions,
} from "../../../../../engine/cli/commands/unmix/access.ts";
import { openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { serfCase } from "../../../simulate/rehearse/unmix/cases.ts";

it("sends a runbook's token only to the installation that it was given with", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-access-"));
  vi.stubEnv("XDG_STATE_HOME", folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const [tokenFile, tokenFileB] = [path.join(folder, "a"), path.join(folder, "b")];
  writeFileSync(tokenFile, "first");
  writeFileSync(tokenFileB, "second");
  const journal = rememberAccess(openJournal(serfCase(), 0), {
    kube: ["prod/consul"],
    kubeContext: "lab",
    tokenFile,
  });
  async function sent(options: AccessOptions): Promise<string[]> {
    const requests = await poolRequests(journal, [], options);
    return (requests.ok ? requests.value : []).map(({ api }) =>
      api?.kind === "kubernetes"
        ? `${api.context} ${api.target} ${Buffer.from(api.token ?? []).toString()}`.trim()
        : "",
    );
  }
  const kube = ["prod/consul", "dev/consul"];
  expect(await sent({})).toEqual(["lab prod/consul first"]);
  expect(await sent({ kube })).toEqual(["lab prod/consul first", "lab dev/consul"]);
  expect(await sent({ kube, tokenFileB })).toEqual(["lab prod/consul first", "lab dev/consul second"]);
  expect(await sent({ kube: ["dev/consul", "prod/consul"] })).toEqual(["lab dev/consul", "lab prod/consul"]);
  expect(await sent({ kubeContext: "other" })).toEqual(["other prod/consul"]);
});
