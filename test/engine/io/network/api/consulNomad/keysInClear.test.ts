/** On which ways to an agent the gossip keys are asked for. Nothing is sent: the clients only note the requests. */
import { expect, it, onTestFinished, vi } from "vitest";
import { ok } from "../../../../../../engine/base/result.ts";
import { parseVia } from "../../../../../../engine/base/via.ts";
import { readPods } from "../../../../../../engine/diagnose/input/lists/podJson.ts";
import { KubeAgent } from "../../../../../../engine/io/kubernetes/kubeAgent.ts";
import { ConsulHttp } from "../../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { HttpClient } from "../../../../../../engine/io/network/http/agentClient.ts";
import { findPools } from "../../../../../../engine/observe/client/kubernetes/kubeTarget.ts";
import { KEYRING_IN_CLEAR } from "../../../../../../engine/view/requests/keyring.ts";
import { pod } from "../../../../../support/pods.ts";

const answerOf = (json: unknown) => ok({ status: 200, headers: {}, body: Buffer.from(JSON.stringify(json)) });

it.each([
  ["http://10.1.0.4:8500", "", false],
  ["http://consul.example:8500", "", false],
  ["http://127.0.0.1.example:8500", "", false],
  ["http://[fd00::4]:8500", "", false],
  ["http://10.1.0.4:8500", "ssh://bastion", false],
  ["http://10.1.0.4:8500", "socks5://127.0.0.1:1080", false],
  ["http://127.0.0.1:8500", "socks5://10.1.0.9:1080", false],
  ["https://10.1.0.4:8501", "", true],
  ["https://10.1.0.4:8501", "socks5://10.1.0.9:1080", true],
  ["http://127.0.0.1:8500", "", true],
  ["http://localhost:8500", "", true],
  ["http://[::1]:8500", "", true],
  ["unix:///run/consul.sock", "", true],
  ["http://127.0.0.1:8500", "ssh://server-1", true],
  ["http://127.0.0.1:8500", "socks5://127.0.0.1:1080", true],
])("asks %s via '%s' for the keys: %s", async (url, viaText, isAsked) => {
  const get = vi.spyOn(HttpClient.prototype, "get").mockResolvedValue(answerOf([]));
  onTestFinished(() => get.mockRestore());
  const via = parseVia(viaText);
  const tunnel = via.ok ? { via: via.value, failure: undefined, connect: vi.fn<() => never>() } : undefined;

  const answer = await new ConsulHttp(new URL(url), undefined, {}, { tunnel }).keyring("lan");

  expect(get).toHaveBeenCalledTimes(isAsked ? 1 : 0);
  expect(answer === KEYRING_IN_CLEAR).toBe(!isAsked);
});

it.each([true, false])("asks a pod for the keys only if it serves HTTPS: %s", async (isTls) => {
  const pods = (readPods({ items: [pod("consulServer", "prod/srv-0", "10.1.0.4")] }) ?? []).map((each) => ({
    ...each,
    ...(each.agent && { agent: { ...each.agent, api: { ...each.agent.api, isTls } } }),
  }));
  const members = [{ Name: "srv-0", Addr: "10.1.0.4", Port: 8301, Status: 1, Tags: { role: "node" } }];
  const paths: string[] = [];
  const kubectl = {
    context: "lab",
    traffic: { requests: 0, bytesIn: 0, bytesOut: 0 },
    pods: () => Promise.resolve(ok(pods)),
    get: (path: string) => {
      paths.push(path);
      return Promise.resolve(answerOf(path.includes("/agent/members") ? members : null));
    },
    end: () => undefined,
  };
  const agent = new KubeAgent(kubectl, findPools(pods)[0] ?? expect.unreachable(), "lan");
  await agent.read(0);

  const answer = await agent.keyring?.(0);

  expect(paths.some((path) => path.includes("keyring"))).toBe(isTls);
  expect(answer === KEYRING_IN_CLEAR).toBe(!isTls);
});
