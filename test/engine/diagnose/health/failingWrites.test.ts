/** From a mock agent's answers to the report, at times that the test sets. */
import { expect, it } from "vitest";
import { toTerminal } from "../../../../engine/base/terminal.ts";
import { ok } from "../../../../engine/base/result.ts";
import { Secret } from "../../../../engine/base/secret.ts";
import { readPods } from "../../../../engine/diagnose/input/lists/podJson.ts";
import { KubeAgent } from "../../../../engine/io/kubernetes/kubeAgent.ts";
import { ConsulAgent } from "../../../../engine/io/network/api/consulNomad/consulAgent.ts";
import { ConsulHttp } from "../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import type { AgentClient } from "../../../../engine/io/network/http/agentClient.ts";
import { OtherServers } from "../../../../engine/io/network/api/consulNomad/otherServers.ts";
import { ServerPermit } from "../../../../engine/io/network/api/consulNomad/serverPermit.ts";
import { apiFailure } from "../../../../engine/observe/client/connection/apiProblems.ts";
import { findPools } from "../../../../engine/observe/client/kubernetes/kubeTarget.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { reportDocument } from "../../../../engine/view/report/reportDocument.ts";
import { toCheckVerdict } from "../../../../engine/view/report/verdicts.ts";
import { pod } from "../../../support/pods.ts";
import { reportOn } from "../../view/judged.ts";

const REJECTED = "rpc error getting client: failed to get conn: dial tcp: connection refused";

class Watch {
  leader = 0;
  indexes = [9, 9, 9];
  tolerance = 1;
  leaderless = "";
  fault: readonly [route: RegExp, status: number, body: string] | undefined;
  readonly withToken = new Set<string>();
  private nowMs = 0;
  private readonly agent: ConsulAgent | KubeAgent;
  private readonly observer = new Observer({
    id: "fra",
    name: "fra",
    kind: "consul",
    plane: "lan",
    environment: "unknown",
    attach: "api",
    encrypted: false,
  });

  constructor(way: "url" | "kube" = "url") {
    const client: AgentClient = {
      traffic: { requests: 0, bytesIn: 0, bytesOut: 0 },
      isInClear: false,
      explainFailure: (url, { kind, message }) => apiFailure(url, kind, message),
      withProxy: (problem) => problem,
      end: () => undefined,
      get: (path, headers) => {
        if ((headers["x-consul-token"] ?? "anonymous") !== "anonymous") this.withToken.add(path);
        const [, status = 200, body = JSON.stringify(this.bodyOf(path))] = this.fault?.[0].test(path)
          ? this.fault
          : [];
        return Promise.resolve(ok({ status, headers: {}, body: Buffer.from(body) }));
      },
    };
    const http = new ConsulHttp(
      new URL("http://127.0.0.2:8500"),
      new Secret(Buffer.from("t")),
      {},
      { client },
    );
    const seed = { host: http.host, port: 8500 };
    this.agent =
      way === "kube"
        ? throughPods(client)
        : new ConsulAgent(
            http,
            "lan",
            new OtherServers(http, new ServerPermit({ seed, confirmedCidrs: [] })),
          );
  }

  /** Rounds are ten seconds apart. */
  async after(rounds: number) {
    for (let round = 0; round < rounds; round += 1) {
      this.nowMs += 10_000;
      const reading = await this.agent.read(this.nowMs);
      if (reading.ok) this.observer.handleReading(this.nowMs, reading.value);
    }
    const report = reportOn(this.observer.viewBuilder.snapshot(this.nowMs));
    return {
      kinds: report.problems.map(({ kind, finding }) => finding?.kind ?? kind),
      subject: report.problems[0]?.subject,
      verdict: toCheckVerdict(report, "error"),
      text: toTerminal(reportDocument(report)),
    };
  }

  private bodyOf(path: string): unknown {
    const [route = "", query] = path.replace(/.*\/proxy/, "").split("?");
    const dc = new URLSearchParams(query).get("dc");
    const Servers = this.indexes.map((LastIndex, at) => ({
      ID: `id-${at}`,
      Node: `srv-${at}`,
      Address: `127.0.${dc === null ? 0 : 1}.${at + 1}:8300`,
      Voter: true,
      Leader: at === (dc === null ? this.leader : 0),
      Healthy: true,
      LastIndex,
      LastContact: `${this.nowMs}ns`,
    }));
    const bodies: Record<string, unknown> = {
      "/v1/agent/members": Servers.map(({ ID: id, Node: Name }, at) => ({
        Name,
        Addr: `127.0.0.${at + 1}`,
        Port: 8301,
        Status: 1,
        Tags: { role: "consul", dc: "fra", port: "8300", vsn: "2", build: "1.21.4", id },
      })),
      "/v1/agent/self": { Config: { NodeName: /srv-\d/.exec(path)?.[0] ?? "srv-1", Datacenter: "fra" } },
      "/v1/status/leader": dc === this.leaderless ? "" : Servers.find(({ Leader }) => Leader)?.Address,
      "/v1/status/peers": Servers.map(({ Address }) => Address),
      "/v1/operator/raft/configuration": { Servers },
      "/v1/operator/autopilot/health": { Servers, FailureTolerance: this.tolerance },
      "/v1/catalog/datacenters": ["fra", "ams", "nyc"],
    };
    return bodies[route] ?? null;
  }
}

function throughPods(client: AgentClient): KubeAgent {
  const items = [0, 1, 2].map((at) => pod("consulServer", `prod/srv-${at}`, `127.0.0.${at + 1}`));
  const pods = readPods({ items }) ?? [];
  const [pool] = findPools(pods);
  if (pool === undefined) throw new Error("no pool was found");

  const get = async (path: string) => {
    const answer = await client.get(path, {});
    return answer.ok ? answer : expect.unreachable();
  };
  return new KubeAgent(
    { ...client, context: "lab", pods: () => Promise.resolve(ok(pods)), get },
    pool,
    "lan",
  );
}

async function healthy(): Promise<Watch> {
  const watch = new Watch();
  expect((await watch.after(1)).kinds).toEqual([]);
  return watch;
}

it.each([
  [/consistent$|autopilot/, "leaderUnreachable", { name: "fra" }, "srv-1 to srv-0.*port 8300"],
  [/status|operator|catalog/, "leaderUnreachable", { name: "fra" }, "srv-1 to the servers of fra.*port 8300"],
  [/dc=ams/, "forwardingFails", { between: ["fra", "ams"] }, "fra can't reach ams: "],
  [/dc=/, "forwardingFails", { name: "fra" }, "fra can't reach ams and nyc: "],
])("makes one problem of lasting connection errors for %s", async (route, kind, subject, ends) => {
  const watch = await healthy();
  watch.fault = [route, 500, REJECTED];
  // Without an answer about Raft, the source itself reports the gap.
  const first = route.test("status") ? "gap" : "requestFailed";
  expect(new Set((await watch.after(1)).kinds)).toEqual(new Set([first]));

  const report = await watch.after(2);
  expect(report).toMatchObject({ kinds: [kind], subject, verdict: "problem" });
  expect(report.text).toMatch(new RegExp(`${ends}.*connection refused`, "s"));

  watch.fault = undefined;
  expect((await watch.after(1)).kinds).toEqual([]);
});

it.each([
  ["127.0.1.1:8300", "127.0.1.1"],
  ["[2001:db8::1]:8300", "2001:db8::1"],
])("quotes a refusal by %s before any advice on ports", async (address, ip) => {
  const watch = await healthy();
  const error = `${address}: connect: connection refused`;
  watch.fault = [/dc=ams/, 500, `rpc error getting client: failed to get conn: dial tcp <nil>->${error}`];
  const { text } = await watch.after(3);
  expect(text.slice(0, text.indexOf("Check the route"))).toContain(`“${error}”.\nOn ${ip}, see whether`);
});

it("doesn't blame home if the other datacenters stop answering long after one another", async () => {
  const watch = await healthy();
  watch.fault = [/dc=nyc/, 500, REJECTED];
  await watch.after(15);
  watch.fault = [/dc=/, 500, REJECTED];
  expect(await watch.after(3)).toMatchObject({
    kinds: ["forwardingFails", "forwardingFails"],
    subject: { kind: "link" },
  });
});

it.each([
  [/consistent$/, 502, "Bad Gateway"],
  [/dc=ams/, 500, "No path to datacenter"],
  [/autopilot/, 502, "Bad Gateway"],
  [/autopilot/, 429, "too many requests"],
])("can't tell while %s gets a %i, and asks again in the next round", async (...fault) => {
  const watch = await healthy();
  watch.fault = fault;
  const report = await watch.after(3);
  expect(report).toMatchObject({ kinds: ["requestFailed"], verdict: "unknown" });
  expect(report.text).toContain(fault[2]);

  watch.fault = undefined;
  expect((await watch.after(1)).kinds).toEqual([]);
});

it.each([
  [/consistent|autopilot/, 404, "Not checked: whether all servers keep up, requests to the leader"],
  [/autopilot/, 403, "whether writes succeed"],
  [/coordinate/, 500, "[ OK ] Servers"],
])("sees no problem if %s gets a %i", async (route, status, words) => {
  const watch = new Watch();
  watch.fault = [route, status, ""];
  const { kinds, text } = await watch.after(1);
  expect(kinds).toEqual([]);
  expect(text).toContain(words);
});

it.each([
  [[20, 9, 20], "notFollowing"],
  [[20, 9, 9], "commitsStalled"],
])("keeps the indexes %j as %s until a good reading", async (indexes, kind) => {
  const watch = await healthy();
  watch.indexes = indexes;
  expect((await watch.after(3)).kinds).toEqual([kind]);

  watch.fault = [/autopilot/, 502, ""];
  watch.indexes = [20, 20, 20];
  expect((await watch.after(9)).kinds).toContain(kind);

  watch.fault = undefined;
  expect((await watch.after(1)).kinds).toEqual([]);
});

it.each([/datacenters/, /dc=ams/])("keeps another datacenter's outage while %s fails", async (route) => {
  const watch = await healthy();
  watch.leaderless = "ams";
  expect((await watch.after(3)).kinds).toEqual(["noLeader"]);

  watch.fault = [route, 429, ""];
  expect((await watch.after(2)).kinds).toContain("noLeader");
});

it("keeps asking a pod that doesn't reach the leader, although all pods list the same", async () => {
  const watch = new Watch("kube");
  watch.fault = [/srv-2.*consistent$/, 500, REJECTED];
  expect((await watch.after(2)).kinds).toEqual(["requestFailed"]);
  for (let round = 0; round < 3; round += 1)
    expect((await watch.after(1)).kinds).toEqual(["leaderUnreachable"]);

  watch.fault = undefined;
  expect((await watch.after(1)).kinds).toEqual([]);
});

it("lets no more servers fail than Autopilot does", async () => {
  const watch = await healthy();
  watch.tolerance = 0;
  expect((await watch.after(1)).text).toContain("none may fail");
});

it("makes one problem of repeated elections", async () => {
  const watch = await healthy();
  for (const leader of [1, 2, 0, 1]) {
    expect((await watch.after(1)).kinds).toEqual([]);
    watch.leader = leader;
  }
  watch.fault = [/consistent$|autopilot/, 500, REJECTED];
  expect((await watch.after(3)).kinds).toEqual(["repeatedElections"]);
});

it("sends the token only after a refusal, and not to a datacenter that asks for it", async () => {
  const watch = await healthy();
  const sent = () => [...watch.withToken].filter((path) => path.includes("consistent"));
  expect(sent()).toEqual([]);

  watch.fault = [/consistent/, 403, ""];
  await watch.after(1);
  expect(sent()).toEqual(["/v1/catalog/node/none?consistent"]);
});
