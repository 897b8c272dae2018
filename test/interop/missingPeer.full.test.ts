/** The pool forgets a dead Alertmanager, so only the watcher's memory keeps its page open across a restart. */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { GOOD_MS } from "../../engine/incidents/waits.ts";
import { interrupted, listening, printed, User } from "../promises/user.ts";
import { skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { canRunAlertmanager } from "../support/agents/products/alertmanager.ts";
import { startAgent } from "../support/agents/start.ts";

const isSkipped = skip("netns", canRunAlertmanager(), "no Alertmanager, or no namespace for it");
const IPS = [`${LOOPBACK}.4.1`, `${LOOPBACK}.4.2`, `${LOOPBACK}.4.3`] as const;
const WAITING = { timeout: 200_000, interval: 500 };

async function start(ip: string) {
  const peer = await startAgent("alertmanager", { name: ip, ip, join: IPS });
  onTestFinished(() => peer.stop());
  return peer;
}

it.skipIf(isSkipped)("a missing peer pages once, and is over only when it is back", async () => {
  const pages: string[] = [];
  const webhook = createServer((request, response) => {
    void text(request).then((body) =>
      response.end(void pages.push((JSON.parse(body) as { text: string }).text)),
    );
  });
  const user = new User();
  onTestFinished(() => user.leave().then(() => void webhook.close()));
  const alarms = `--webhook http://${await listening(webhook)} --webhook-format slack --alarm-on trouble --cluster-name alerts`;
  const observe = `lanekeeper observe ${IPS[0]}:9094 --cidr ${LOOPBACK}.4.0/24 ${alarms}`;

  await start(IPS[0]);
  await start(IPS[1]);
  const third = await start(IPS[2]);
  const first = user.start(observe);
  await printed(first, new RegExp(`${IPS[2]}:9094 +alive`));
  await third.stop();
  await expect.poll(() => pages, WAITING).toEqual([expect.stringContaining(`${IPS[2]} is missing`)]);

  await interrupted(first);
  await printed(user.start(observe), /is missing, and no peer has taken its place/);
  await pause(GOOD_MS.inherited + 15_000);
  expect(pages).toHaveLength(1);

  await start(IPS[2]);
  await expect.poll(() => pages.slice(1), WAITING).toEqual([expect.stringContaining("Over")]);
});
