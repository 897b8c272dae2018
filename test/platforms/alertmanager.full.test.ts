/** A real Alertmanager gets the alarm for two Serf pools that merge, although it was down at that moment. */
import { afterAll, describe, expect, it, vi } from "vitest";
import { parseReceivers } from "../../engine/service/alerts/receivers.ts";
import type { NamedFinding } from "../../engine/service/alerts/namedFinding.ts";
import { printed, User } from "../promises/user.ts";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { canRunAlertmanager } from "../support/agents/products/alertmanager.ts";
import { startAgent } from "../support/agents/start.ts";

const IP = `${LOOPBACK}.9.1`;
const URL = `http://${IP}:9093`;
const isThere = canRunAlertmanager() && findAgent("serf") !== undefined;

describe.skipIf(skip("platforms", isThere, "Alertmanager or Serf is missing"))("Alertmanager", () => {
  const user = new User();
  const running: { stop(): Promise<unknown> }[] = [];
  afterAll(() => Promise.all([user.leave(), ...running.map((each) => each.stop())]));

  const firing = async (filter: string): Promise<unknown> =>
    (await fetch(`${URL}/api/v2/alerts?filter=${encodeURIComponent(filter)}`)).json();

  it("gets the alarm when it is back", async () => {
    const start = (dc: number) =>
      startAgent("serf", { name: `dc${dc}-1`, ip: `${LOOPBACK}.${dc}.1`, tags: { dc: `dc${dc}` } });
    const [here, there] = [await start(1), await start(2)];
    running.push(here, there);
    const line = `lanekeeper observe ${here.ip}:7946 --webhook --webhook-format alertmanager 2>&1`;
    const observer = user.start(line, { LANEKEEPER_WEBHOOK: `http://ops:S3CRET@${IP}:9093` });
    await printed(observer, /dc1-1/);
    const output = printed(observer, /^[^]*now accepted/);
    const refused = printed(observer, /ECONNREFUSED. Lanekeeper keeps trying/);
    await there.command("join", `${here.ip}:7946`);
    await refused;
    running.push(await startAgent("alertmanager", { name: "am", ip: IP }));
    expect(await output).not.toMatch(new RegExp(`S3CRET|${IP}`));
    expect(await firing('alertname="GossipPoolsMixed"')).toMatchObject([
      {
        labels: { pool: `${here.ip}:7946` },
        annotations: { summary: expect.stringContaining("dc2") as string },
      },
    ]);
  });

  it("gets an alarm for two watched pools that become one", async () => {
    const first = await startAgent("serf", { name: "web-1", ip: `${LOOPBACK}.3.1` });
    const second = await startAgent("serf", { name: "web-2", ip: `${LOOPBACK}.3.2` });
    running.push(first, second);
    const observer = user.start(
      `lanekeeper observe ${first.ip}:7946 ${second.ip}:7946 --webhook ${URL} --webhook-format alertmanager`,
    );
    await printed(observer, /web-1[^]*web-2/);
    await second.command("join", `${first.ip}:7946`);

    await expect
      .poll(() => firing(`pool=~"${LOOPBACK}.3.*"`), { timeout: 45_000, interval: 500 })
      .toContainEqual(
        expect.objectContaining({
          labels: expect.objectContaining({ alertname: "GossipPoolsMixed" }) as object,
        }),
      );
  });

  it("gets the test message, which fails in another format", async () => {
    const line = `lanekeeper observe --webhook ${URL}/api/v2/alerts --webhook-test`;
    expect(await user.run(line)).toMatchObject({ code: 1, err: expect.stringContaining("400") as string });
    expect(await user.run(`${line} --webhook-format alertmanager`)).toMatchObject({ code: 0 });
    expect(await firing('alertname="LanekeeperTest"')).toHaveLength(1);
  });

  it("keeps one alert for repeats, and resolves it at its end", async () => {
    const receivers = parseReceivers({ webhook: [URL], webhookFormat: ["alertmanager"] });
    const startsAtMs = Date.now();
    const send = async (certainty: string, endsAtMs: number): Promise<void> => {
      const alarm = {
        pool: "ends",
        labels: { alertname: "GossipPoolsMixed", pool: "ends", finding: "x" },
        text: "",
        finding: { id: "x", certainty } as NamedFinding,
        startsAtMs,
        endsAtMs,
      };
      expect(receivers.ok && (await receivers.value[0]?.send(alarm))).toMatchObject({ ok: true });
    };
    for (const certainty of ["likely", "certain"]) await send(certainty, Date.now() + 86_400_000);
    expect(await firing('pool="ends"')).toMatchObject([{ annotations: { certainty: "certain" } }]);
    await send("certain", Date.now());
    await vi.waitFor(async () => expect(await firing('pool="ends"')).toEqual([]));
  });
});
