/** Two of five Consul servers are left, and without a leader neither pod is ready. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { ok } from "../../../../engine/base/result.ts";
import { readPods } from "../../../../engine/diagnose/input/lists/podJson.ts";
import { KubeAgent } from "../../../../engine/io/kubernetes/kubeAgent.ts";
import { findPools } from "../../../../engine/observe/client/kubernetes/kubeTarget.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { recoveryPage } from "../../../../engine/remediate/runbook/lostQuorum/lostQuorum.ts";
import { pod } from "../../../support/pods.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const SERVERS = [0, 1, 2, 3, 4].map((at) => ({
  ID: `00000000-4a4a-5b5b-6c6c-00000000000${at}`,
  Node: `srv-${at}`,
  Address: `10.1.0.1${at}:8300`,
  Voter: true,
}));
const MEMBERS = SERVERS.map(({ ID: id, Node }, at) => ({
  ...{ Name: Node, Addr: `10.1.0.1${at}`, Port: 8301, Status: at < 2 ? 1 : 4 },
  Tags: { role: "consul", dc: "dc1", id, port: "8300", vsn: "2", build: "1.21.4:", expect: "5" },
}));

function answer(path: string): unknown {
  const [, NodeName, route = ""] = /pods\/([^:]+):\d+\/proxy([^?]*)/.exec(path) ?? [];
  const pages: Record<string, unknown> = {
    "/v1/agent/members": MEMBERS,
    "/v1/agent/self": { Config: { NodeName, Datacenter: "dc1" } },
    "/v1/status/leader": "",
    "/v1/status/peers": SERVERS.map(({ Address }) => Address),
    "/v1/operator/raft/configuration": { Servers: SERVERS },
  };
  return pages[route] ?? [];
}

async function readView() {
  const server = (at: number, status = {}) => {
    const usual = pod("consulServer", `prod/srv-${at}`, `10.1.0.1${at}`, { isReady: false });
    return { ...usual, status: { ...usual.status, ...status } };
  };
  const crashing = { containerStatuses: [{ state: { waiting: { reason: "CrashLoopBackOff" } } }] };
  const ofOtherRelease = pod("consulServer", "prod/other-0", "", { release: "other", phase: "Pending" });
  const items = [server(0), server(1), server(2, { phase: "Pending" }), server(3, crashing), ofOtherRelease];
  const pods = readPods({ items }) ?? [];
  const kubectl = {
    context: "lab",
    traffic: { requests: 0, bytesOut: 0, bytesIn: 0 },
    end: () => undefined,
    pods: () => Promise.resolve(ok(pods)),
    get: (path: string) =>
      Promise.resolve(ok({ status: 200, headers: {}, body: Buffer.from(JSON.stringify(answer(path))) })),
  };

  const reading = await new KubeAgent(kubectl, findPools(pods)[0] ?? expect.unreachable(), "lan").read(1);
  const observer = new Observer({ ...samplePool(3).info, attach: "api" });
  observer.handleReading(1, reading.ok ? reading.value : expect.unreachable());
  return observer.viewBuilder.snapshot(1);
}

it("names the state of each missing server's pod", async () => {
  const step = textOf((await readView()).findings[0]?.firstStep ?? "");
  expect(step).toContain("Pod srv-2 is Pending. Pod srv-3 is CrashLoopBackOff.");
  expect(step).toContain("`kubectl --context lab -n prod describe pod srv-2 srv-3`");
  expect(step).toContain("No pod is named srv-4");
});

it("recovers all survivors with kubectl", async () => {
  const page = recoveryPage(await readView(), "dc1");
  expect(page).toContain("kubectl --context lab -n prod delete pod srv-0 srv-1\n");
  expect(page).not.toContain("systemctl");
});
