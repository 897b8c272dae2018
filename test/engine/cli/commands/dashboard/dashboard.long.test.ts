/** The built command, with stand-ins for the clusters and for a webhook. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { json } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { killed } from "../../../../promises/user.ts";
import { eventually } from "../../../../support/agents/agents.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { PageClient, startDashboard } from "../../../../support/dashboard.ts";
import { runBuilt, serveApi } from "../../../../support/standInApi.ts";
import { StandInCluster } from "../../../../support/standInCluster.ts";

const HOUR_MS = 3_600_000;

async function serveWebhook() {
  const alarms: Record<string, unknown>[] = [];
  const webhook = await serveApi((request, response) => {
    void json(request).then((alarm) => response.end(void alarms.push(alarm as Record<string, unknown>)));
  });
  return { alarms, webhook };
}

it("serves, pages and accepts for several clusters, while one hangs and one has a bad entry", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-dashboard-"));
  const prod = new StandInCluster("fra", `${LOOPBACK}.1`);
  prod.agents.push({ name: "web-2", ip: `${LOOPBACK}.1.9`, datacenter: "fra", status: "failed" });
  const staging = new StandInCluster("ams", `${LOOPBACK}.2`);
  for (const { datacenter, token } of [prod, staging]) writeFileSync(path.join(folder, datacenter), token);

  const file = path.join(folder, "clusters.yaml");
  writeFileSync(
    file,
    `hung: { addresses: ["${await serveApi(() => undefined)}"] }
prod: { addresses: ["${await prod.serve("fra-1")}"], token-file: fra, ask-servers: false }
staging: { addresses: ["${await staging.serve("ams-1")}"], token-file: ams, ask-servers: false }
typo: { adresses: [127.0.0.1] }`,
  );
  const { alarms, webhook } = await serveWebhook();

  const running = await startDashboard([
    ...["--all", "--clusters-file", file, "--state-dir", folder],
    ...["--webhook", webhook, "--public-url", "https://ops.example.com/lanes"],
  ]);
  onTestFinished(() => killed(running.child).then(() => rmSync(folder, { recursive: true })));
  await eventually("its address", () => Promise.resolve(running.output().includes("listening at")));
  const url = `http://${/listening at (\S+)/.exec(running.output())?.[1]}/`;
  const page = await PageClient.open({ ...running, url }, "prod");
  const headlines = async () =>
    Object.fromEntries((await page.rows()).map((row) => [row.name, row.headline]));

  await eventually(
    "both answers",
    async () => (await page.rows()).filter(({ members }) => members).length === 2,
  );
  expect(await headlines()).toMatchObject({
    hung: expect.stringContaining("Can't tell") as string,
    typo: expect.stringContaining("line 4") as string,
    prod: expect.stringContaining("web-2") as string,
  });
  expect((await page.rows()).at(-1)?.name).toBe("staging");

  const accept = (change: object) =>
    page.ask("accept", {
      conditions: ["leftovers=1"],
      isAccepted: true,
      why: "disk swap",
      name: "Kim",
      forMs: HOUR_MS,
      ...change,
    });
  for (const wrong of [
    { why: " " },
    { why: "token: rotating ACL" },
    { name: " " },
    { forMs: 169 * HOUR_MS },
    { conditions: ["fra-1"] },
    { conditions: ["one-pool"] },
  ])
    expect(await accept(wrong), JSON.stringify(wrong)).toMatchObject({ kind: "error" });
  expect(await page.ask("endMerge", { sinceMs: 0, isClean: true })).toMatchObject({ kind: "error" });
  expect(await accept({})).toMatchObject({ kind: "reply" });

  await eventually("the message", () => Promise.resolve(alarms.some(({ acceptance }) => acceptance)));
  expect(alarms.filter(({ acceptance }) => acceptance)).toMatchObject([
    {
      cluster: "prod",
      text: expect.stringMatching(
        /^prod: Accepted .* by Kim \(typed name\) from 127\.0\.0\.1 .* leftovers=1\. Reason: disk swap$/,
      ) as string,
      url: "https://ops.example.com/lanes/?cluster=prod",
    },
  ]);
  const { out } = await runBuilt(["accept", "prod", "--state-dir", folder]);
  expect(out).toMatch(/^leftovers=1, by Kim \(typed name\) from 127\.0\.0\.1 at .*, until .*: disk swap\n$/);

  expect([[...prod.tokens], [...staging.tokens]]).toEqual([[prod.token], [staging.token]]);
  expect(`${running.output()}${JSON.stringify(alarms)}`).not.toContain(running.secret);
});

it("pages for two names that are one pool", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-dashboard-"));
  const pool = new StandInCluster("fra", `${LOOPBACK}.3`);
  writeFileSync(path.join(folder, "token"), pool.token);
  const entry = async (agent: string) => `{ addresses: ["${await pool.serve(agent)}"], token-file: token }`;
  const file = path.join(folder, "clusters.yaml");
  writeFileSync(file, `prod: ${await entry("fra-1")}\nstaging: ${await entry("fra-2")}`);
  const { alarms, webhook } = await serveWebhook();

  const running = await startDashboard([
    "--all",
    "--clusters-file",
    file,
    "--state-dir",
    folder,
    "--webhook",
    webhook,
  ]);
  onTestFinished(() => killed(running.child).then(() => rmSync(folder, { recursive: true })));
  await eventually("two alarms", () => Promise.resolve(alarms.length >= 2));
  expect(alarms.map(({ cluster }) => String(cluster)).sort()).toEqual(["prod", "staging"]);
  expect(await (await PageClient.open(running)).rows()).toMatchObject([{ tone: "merge" }, { tone: "merge" }]);
});

it("says where alerts go, calls the heartbeat, and shows an alert that is refused wherever one looks", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-dashboard-"));
  const pool = new StandInCluster("fra", `${LOOPBACK}.4`);
  writeFileSync(path.join(folder, "token"), pool.token);
  // Two names for one pool alert at once.
  const entry = async (agent: string) => `{ addresses: ["${await pool.serve(agent)}"], token-file: token }`;
  const file = path.join(folder, "clusters.yaml");
  writeFileSync(file, `prod: ${await entry("fra-1")}\nstaging: ${await entry("fra-2")}`);
  const revoked = await serveApi((_, response) => response.writeHead(404).end("no_service"));
  const beats: string[] = [];
  const deadMansSwitch = await serveApi(({ url = "" }, response) => response.end(void beats.push(url)));

  const folders = ["--clusters-file", file, "--state-dir", folder];
  const running = await startDashboard([
    ...["--all", ...folders, "--metrics", `${LOOPBACK}.4.99:9461`],
    ...["--webhook", `${revoked}/S3CRET`, "--heartbeat", `${deadMansSwitch}/S3CRET`],
  ]);
  onTestFinished(() => killed(running.child).then(() => rmSync(folder, { recursive: true })));
  const page = await PageClient.open(running);
  const shown = async () => (await page.updates()).find((push) => push.kind === "clusters")?.alerts;
  const soon = { timeout: 60_000, interval: 500 };

  await expect.poll(shown, soon).toEqual({
    route: "Alerts go to the webhook (json).",
    receivers: ["a webhook"],
    isFailing: true,
    troubles: [expect.stringMatching(/prod.* aren't delivered to the webhook: it answered with status 404/)],
  });
  await expect
    .poll(async () => (await runBuilt(["history", "prod", ...folders])).out, soon)
    .toContain("An alert wasn't delivered to the webhook");
  await expect.poll(() => beats[0], soon).toBe("/S3CRET");

  const metrics = /metrics at (\S+)/.exec(running.output())?.[1] ?? "";
  expect(await (await fetch(metrics)).text()).toMatch(
    /^lanekeeper_alerts_undelivered\{.*"critical"\} [12]$/m,
  );
  expect((await fetch(new URL("healthz", metrics))).status).toBe(200);
  expect(running.output()).toMatch(/Alerts go to the webhook[^]*status 404, “no_service”/);
  expect(running.output()).not.toContain("S3CRET");
});
