import { expect, it } from "vitest";
import { fail, ok } from "../../../../engine/base/result.ts";
import { memberByName } from "../../../../engine/diagnose/evidence/member.ts";
import { NameWatch } from "../../../../engine/io/network/nameWatch.ts";
import { RingAgent } from "../../../../engine/io/network/api/ringAgent.ts";
import { unresolved } from "../../../../engine/observe/client/connection/problems.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { NamedHost } from "../../../../engine/view/pool/poolView.ts";
import { alertmanagerPages, peerIp, servePeers } from "../../../support/standInPeers.ts";

const INFO = {
  id: "p",
  name: "p",
  kind: "ring",
  plane: "lan",
  attach: "api",
  environment: "unknown",
  encrypted: undefined,
} as const;

it("tells a peer from a balancer and a dead address, and keeps them while DNS fails", async () => {
  const [first = ""] = await servePeers(alertmanagerPages, "1 2 1 -");
  const url = first.replace(peerIp(1), "localhost");
  const readAt = async (ip: string) => {
    const agent = RingAgent.at({ kind: "ringPage", url, tls: {} }, undefined, ip);
    const reading = await agent.read().finally(() => agent.end());
    if (!reading.ok) return reading;

    const observer = new Observer(INFO);
    observer.handleReading(1, reading.value);
    return ok(observer.viewBuilder.snapshot(1));
  };

  const looks: NamedHost[] = [];
  const resolve = () =>
    Promise.resolve(
      looks.length === 0 ? ok([...[1, 2, 3, 4].map(peerIp), "::1"]) : fail(unresolved("localhost")),
    );
  const watch = new NameWatch(
    { host: "localhost", port: 9093, resolve, readAt },
    () => [{ ...memberByName("am-1"), ip: peerIp(1) }],
    (named) => looks.push(named),
  );
  await watch.look();
  await watch.look();
  watch.end();

  const answers = [undefined, "asPeer", "forOthers", "none"];
  expect(looks.map(({ addresses }) => addresses.map(({ answer }) => answer))).toEqual([answers, answers]);
});
