/** `--kube` against a real API server with RBAC, the real `kubectl`, and real agents at the pods' addresses. */
import { randomUUID } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { ringPage } from "../support/pods.ts";
import { KubeLab, kubeObstacle } from "./kubeLab.ts";
import type { Outcome } from "./lab.ts";

const obstacle = kubeObstacle();

describe.skipIf(skip("platforms", obstacle === undefined, obstacle ?? ""))("pools in Kubernetes", () => {
  const TOKEN = randomUUID();
  let kube: KubeLab;

  async function run(command: string, user = "oncall"): Promise<Outcome> {
    const outcome = await kube.run(user, command);
    note(`${user}$ ${command}\n${outcome.stdout}${outcome.stderr}exit ${outcome.code}`);
    return outcome;
  }

  function note(text: string): void {
    const file = process.env["LK_TRANSCRIPT"];
    if (file !== undefined) appendFileSync(file, `${text}\n\n`);
  }

  function printed(watcher: string, pattern: RegExp): Promise<boolean> {
    const log = (): string => kube.lab.log(watcher);
    return eventually(
      () => `${String(pattern)} in:\n${log()}`,
      () => Promise.resolve(pattern.test(log())),
      240_000,
    );
  }

  function untilListed(host: string, port: number, path: string, addresses: number): Promise<boolean> {
    return eventually(
      () => `${addresses} addresses in ${path} on ${host}:\n${kube.lab.log(host).slice(-1_000)}`,
      async () => {
        await pause(500);
        const url = `http://${kube.lab.ip(host)}:${port}${path}`;
        const { stdout } = await kube.lab.exec("rt", "curl", ["-s", "--noproxy", "*", url]);
        return new Set(stdout.match(/10\.77\.\d\.\d+/g)).size === addresses;
      },
    );
  }

  beforeAll(async () => {
    kube = new KubeLab();
    await kube.start(["a1", "a2", "a3", "a4", "a5", "a6", "a7", "b1", "b2", "b4", "b5"]);
    for (const [namespace, side] of [
      ["prod", "a"],
      ["dev", "b"],
    ] as const)
      for (const n of [0, 1]) {
        const name = `${namespace}-consul-server-${n}`;
        kube.addPod("consulServer", `${namespace}/${name}`, `${side}${n + 1}`, { release: namespace });
        await kube.startConsul(`${side}${n + 1}`, name, `${side}1`, 2);
      }
    kube.addPod("consulClient", "prod/agents-x7k2p", "a3", { release: "agents", node: "node-1" });
    await kube.startConsul("a3", "node-1", "a1");
    for (const [n, host] of ["a4", "a5", "a6"].entries()) {
      kube.addPod("alertmanager", `prod/alertmanager-${n}`, host);
      await kube.startAlertmanager(host, ["a4", "a5"]);
    }
    kube.addPod("alertmanager", "dev/alertmanager-0", "b4");
    await kube.startAlertmanager("b4", []);
    kube.addPod("consulServer", "secure/consul-server-0", "b5");
    const acl = { enabled: true, default_policy: "deny", tokens: { master: TOKEN, agent: TOKEN } };
    await kube.startConsul("b5", "consul-server-0", "b5", 1, { primary_datacenter: "dc1", acl });
    // No package has Loki, so this pod only serves pages like Loki's.
    const page = readFileSync("test/fixtures/cases/text/pages-of-a-ring/own-memberlist.html", "utf8")
      .replace("10.52.1.4", kube.lab.ip("a7"))
      .replace(/<tr>\s+<td>loki-write-1[^]*<\/tr>/, "");
    const server = `require("http").createServer(({ url }, to) => to.setHeader("content-type", "text/html").end(process.argv[url === "/ring" ? 2 : 1])).listen(3100)`;
    kube.addPod("loki", "prod/loki-write-0", "a7");
    kube.lab.start("a7", "a7", process.execPath, [
      "-e",
      server,
      page,
      ringPage([`loki-write-0 ${kube.lab.ip("a7")}`]),
    ]);
    await untilListed("a1", 8500, "/v1/agent/members", 3);
    for (const host of ["a4", "a5", "a6"]) await untilListed(host, 9093, "/api/v2/status", 3);
    for (const server of ["a1", "a2", "b1", "b2", "b5"])
      await untilListed(server, 8500, "/v1/status/leader?stale", 1);
  });

  afterAll(async () => {
    for (const watcher of ["consul", "alertmanager"]) note(kube.lab.log(watcher));
    await kube.remove();
  });

  it("are found in a namespace, and Consul's two releases are one of them", async () => {
    const { code, stdout } = await run("lanekeeper observe --kube prod --once");
    expect(stdout.match(/^prod\/\S+$/gm)?.sort()).toEqual([
      "prod/alertmanager",
      "prod/loki",
      "prod/prod-consul",
    ]);
    expect(
      stdout.match(/\] (No problem found|All 3 peers|(?:This pool|dc1) is healthy)/g),
      stdout,
    ).toHaveLength(3);
    expect(stdout).toMatch(/node-1 +10\.77\.1\.13:8301 +alive/);
    expect(code).toBe(0);
  });

  it("are chosen by a label selector", async () => {
    const { stdout } = await run(
      "lanekeeper observe --kube prod/app=consul,component=server --once --format json",
    );
    expect(JSON.parse(stdout)).toMatchObject({ pool: { kind: "consul", members: 3 }, findings: [] });
  });

  it.each([
    { user: "tenant", target: "dev", says: "list pods in namespace dev" },
    { user: "viewer", target: "prod/loki", says: "get pods/proxy in namespace prod" },
    { user: "stranger", target: "prod", says: "refused kubectl's login" },
    { user: "oncall", target: "default", says: "No running pod" },
  ])("can't be read by $user in $target, which takes one line to say", async ({ user, target, says }) => {
    const { code, stderr } = await run(`lanekeeper observe --kube ${target} --once`, user);
    expect([code, stderr.trim().split("\n")]).toEqual([1, [expect.stringContaining(says)]]);
  });

  it("can't be read without kubectl, which takes one line to say", async () => {
    const { code, stderr } = await run("PATH=$HOME lanekeeper observe --kube prod --once");
    expect([code, stderr.trim().split("\n")]).toEqual([
      1,
      [expect.stringContaining("kubectl isn't installed")],
    ]);
  });

  it("are read with Consul's token, which is in no URL and no output", async () => {
    const refused = await run("lanekeeper observe --kube secure --once");
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining("token")]);
    kube.lab.write("rt", "token", TOKEN);
    const { code, stdout, stderr } = await run("lanekeeper observe --kube secure --token-file token --once");
    expect([code, stdout]).toEqual([0, expect.stringMatching(/\] (No problem found|\S+ is healthy)/)]);
    expect(`${stdout}${stderr}${kube.requestsOf("oncall").join()}`).not.toContain(TOKEN);
  });

  it("of Consul get a warning when an address is reused, and then merge with their two sides", async () => {
    kube.watch("consul", "lanekeeper observe --kube prod/prod-consul");
    await printed("consul", /\] (No problem found|\S+ is healthy)/);
    await kube.losePod("prod/agents-x7k2p", "a3");
    kube.addPod("consulClient", "dev/dev-consul-client-q4m8z", "a3", { release: "dev", node: "node-2" });
    await printed("consul", /node-1, 10\.77\.1\.13, now belongs to pod dev\/dev-consul-client-q4m8z/);
    expect(kube.lab.log("consul")).not.toContain("mixFound");
    const warned = await run("lanekeeper observe --kube prod/prod-consul --once --alarm-on trouble");
    expect([warned.code, warned.stdout]).toEqual([4, expect.stringContaining("now belongs to pod dev/")]);

    const page = "/api/v1/namespaces/prod/pods/prod-consul-server-0:8500/proxy/v1/agent/members";
    for (const format of ["json", "wide"]) {
      const save = `kubectl get pods -A -o ${format} > pods && kubectl get --raw ${page} > members`;
      const saved = await run(`${save} && lanekeeper diagnose members pods`);
      expect([saved.code, saved.stdout]).toEqual([1, expect.stringContaining("now belongs to pod dev/")]);
    }

    // Nothing joins the two pools: prod's own retries reach the new agent.
    await kube.startConsul("a3", "node-2", "b1");
    await printed("consul", /mixFound.*Two server sets[^]*unmix plan .*--a \S+ --b \S+/);
    const { code, stdout } = await run("lanekeeper observe --kube prod/prod-consul --once");
    expect(stdout).toMatch(/by .*namespace and release[^]*dev\/dev-consul +2 servers, one client/);
    expect(stdout).toMatch(/prod\/prod-consul +2 servers/);
    expect(code).toBe(3);
    // Only its owner knows the side of the client that failed.
    const printedPlan = /lanekeeper unmix plan .*/.exec(stdout)?.[0] ?? "";
    expect(printedPlan).toContain("--assign node-1=A_OR_B");
    const plan = await run(printedPlan.replace("A_OR_B", "apart"));
    expect(plan.code, plan.stderr).toBe(0);
    const next = /lanekeeper unmix next .*--kube dev\/dev-consul/.exec(plan.stdout)?.[0] ?? "false";
    const second = await run(next);
    expect([second.stdout, second.stderr]).toEqual([
      expect.stringContaining("Step 2"),
      expect.not.stringContaining("kubectl"),
    ]);
    await kube.lab.stop("consul", "SIGTERM");
  });

  it("of Alertmanager get the warning even for a peer that is no longer listed, and then merge", async () => {
    kube.watch("alertmanager", "lanekeeper observe --kube prod/alertmanager");
    await printed("alertmanager", /OK \] All 3 peers/);
    await kube.losePod("prod/alertmanager-2", "a6");
    await printed("alertmanager", /memberReaped/);
    kube.addPod("alertmanager", "dev/alertmanager-1", "a6");
    await printed(
      "alertmanager",
      /of prod\/alertmanager-2, 10\.77\.1\.16, now belongs to pod dev\/alertmanager-1/,
    );
    expect(kube.lab.log("alertmanager")).not.toContain("mixFound");

    await kube.startAlertmanager("a6", ["b4"]);
    await printed("alertmanager", /mixFound.*Two installations.*dev\/alertmanager[^]*unmix plan/);
    await untilListed("a4", 9093, "/api/v2/status", 4);
    const { code, stdout } = await run("lanekeeper observe --kube prod/alertmanager --once");
    expect(stdout).toMatch(
      /--a 10\.77\.1\.14,10\.77\.1\.15 --b 10\.77\.1\.16,10\.77\.2\.14|--a 10\.77\.1\.16,10\.77\.2\.14 --b 10\.77\.1\.14,10\.77\.1\.15/,
    );
    expect(code).toBe(3);
    const plan = await run(`${/lanekeeper unmix plan .*/.exec(stdout)?.[0] ?? "false"}-peers`);
    expect(plan.code, plan.stderr).toBe(0);
    await kube.lab.stop("alertmanager", "SIGTERM");
  });

  it("get no all-clear from a user who can't see the other namespace", async () => {
    const { stdout, stderr } = await run("lanekeeper observe --kube prod/alertmanager --once", "tenant");
    expect(stderr).toContain("may not list the pods of all namespaces");
    expect(stdout).toMatch(/no pod seen[^]*WARN\] Merges/);
  });

  it("can be read by their page without Kubernetes", async () => {
    const { stdout } = await run(`lanekeeper observe --ring --http http://${kube.lab.ip("a4")}:9093 --once`);
    expect(stdout.match(/:9094 +alive/g)).toHaveLength(4);
  });

  it("were only read", () => {
    const verbs = kube.requestsOf("oncall", "tenant", "viewer").map((request) => request.split(" ")[0]);
    expect(new Set(verbs)).toEqual(new Set(["get", "list"]));
  });
});
