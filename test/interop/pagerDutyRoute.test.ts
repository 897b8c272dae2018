/** The manual's route runs on a real Alertmanager, into a stand-in for PagerDuty. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { assert, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { parseReceivers } from "../../engine/service/alerts/receivers.ts";
import { DEAD_SERVER, FLAPPING_CLIENT, LOST_QUORUM, Scene } from "../engine/service/alerts/scene.ts";
import { listening } from "../promises/user.ts";
import { skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { Config } from "../support/agents/options.ts";
import { canRunAlertmanager } from "../support/agents/products/alertmanager.ts";
import { startAgent } from "../support/agents/start.ts";
import { PagerDuty, ROUTING_KEY } from "../support/pagerDuty.ts";

const SOON = { timeout: 30_000, interval: 100 };

/** Only the key's file, PagerDuty's address, and the waits differ from the manual. */
function routeOfManual(keyFile: string, address: string): Config {
  const [, yaml = ""] =
    /```yaml\n(route:[^]*?)```/.exec(readFileSync("extension/docs/alerts.md", "utf8")) ?? [];
  const config = parse(
    yaml.replace(/(?<=routing_key_file: )\S+/, keyFile).replace(/(?<=group_(?:wait|interval): )\w+/g, "1s"),
  ) as Config;
  return { ...config, global: { pagerduty_url: `http://${address}/v2/enqueue` } };
}

it.skipIf(skip("netns", canRunAlertmanager(), "no Alertmanager, or no namespace for it"))(
  "a flapping client wakes nobody, a lost quorum notifies anew after a dead server, and the end resolves both",
  async () => {
    const pagerDuty = new PagerDuty();
    const server = createServer((request, response) => {
      void text(request).then((body) =>
        response.writeHead(pagerDuty.answer(request.url ?? "", body, Date.now())).end("{}"),
      );
    });
    const folder = mkdtempSync(path.join(tmpdir(), "lk-route-"));
    const keyFile = path.join(folder, "key");
    writeFileSync(keyFile, `${ROUTING_KEY}\n`);
    const extra = routeOfManual(keyFile, await listening(server));
    onTestFinished(() => {
      server.close();
      rmSync(folder, { recursive: true });
    });
    const alertmanager = await startAgent("alertmanager", {
      name: "am",
      ip: `${LOOPBACK}.9.1`,
      extra,
      args: ["--cluster.settle-timeout=1ms"],
    });
    onTestFinished(() => alertmanager.stop());

    const receivers = parseReceivers({ webhook: [alertmanager.http], webhookFormat: ["alertmanager"] });
    assert(receivers.ok && receivers.value[0] !== undefined);
    // Its seconds pass at once, so it begins in the past.
    const scene = new Scene(receivers.value[0], {}, Date.now() - 600_000);
    const summaries = () => pagerDuty.notified.map(({ summary }) => summary);

    await scene.see(10, FLAPPING_CLIENT);
    await scene.see(10, DEAD_SERVER, FLAPPING_CLIENT);
    await expect.poll(summaries, SOON).toEqual([expect.stringMatching(/^prod: .*fra-s3 is down\. Look\.$/)]);

    // The first alert is still open in PagerDuty, as it is after an acknowledgement.
    await scene.see(10, LOST_QUORUM, FLAPPING_CLIENT);
    await expect
      .poll(() => summaries().slice(1), SOON)
      .toEqual([expect.stringMatching(/^prod: .*fra has lost its quorum/)]);
    expect(pagerDuty.open.size).toBe(2);

    await scene.see(40, FLAPPING_CLIENT);
    await expect.poll(() => pagerDuty.open.size, SOON).toBe(0);
    expect([pagerDuty.notified.length, pagerDuty.invalid]).toEqual([2, []]);
    expect(await alertmanager.read("/api/v2/alerts")).toMatchObject([
      { labels: { alertname: "GossipPoolWarning", severity: "warning", kind: "flapping" } },
    ]);
  },
);
