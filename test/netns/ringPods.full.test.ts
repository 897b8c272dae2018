/**
 * What `--kube` asks of every pod, against a real API server and its controller for endpoints. The Alertmanagers are
 * real. No package has Loki, so its pods only serve pages like Loki's.
 */
import { appendFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findProgram } from "../platforms/programs.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { memberlistPage, ringPage } from "../support/pods.ts";
import { KubeLab, kubeObstacle } from "./kubeLab.ts";
import type { Outcome } from "./lab.ts";

const obstacle =
  kubeObstacle() ??
  (findProgram("kube-controller-manager") ? undefined : "kube-controller-manager is not installed");
const PAGES = `require("http").createServer(({ url }, to) => require("fs").readFile(process.argv[1] + url, (error, page) => to.writeHead(error ? 404 : 200).end(page))).listen(3100)`;
const RECEIVER = `require("http").createServer((from, to) => from.on("end", () => to.end()).pipe(process.stdout, { end: false })).listen(9000, "127.0.0.1")`;

describe.skipIf(skip("platforms", obstacle === undefined, obstacle ?? ""))("in Kubernetes", () => {
  let kube: KubeLab;
  const lokis = (): string[] => [0, 1, 2].map((n) => `loki-write-${n} ${kube.lab.ip(`a${n + 4}`)}`);

  async function run(command: string, user = "oncall"): Promise<Outcome> {
    const outcome = await kube.run(user, command);
    const file = process.env["LK_TRANSCRIPT"];
    if (file !== undefined)
      appendFileSync(file, `${user}$ ${command}\n${outcome.stdout}${outcome.stderr}exit ${outcome.code}\n\n`);
    return outcome;
  }

  /** Runs the command again until it prints this. */
  async function until(command: string, pattern: RegExp, user = "oncall"): Promise<Outcome> {
    let last = await run(command, user);
    await eventually(
      () => `${String(pattern)} in:\n${last.stdout}${last.stderr}`,
      async () => pattern.test(last.stdout) || pattern.test((last = await run(command, user)).stdout),
      45_000,
    );
    return last;
  }

  function logged(name: string, pattern: RegExp): Promise<boolean> {
    return eventually(
      () => `${String(pattern)} in:\n${kube.lab.log(name)}`,
      () => Promise.resolve(pattern.test(kube.lab.log(name))),
      60_000,
    );
  }

  beforeAll(async () => {
    kube = new KubeLab();
    await kube.start(["a1", "a2", "a3", "a4", "a5", "a6", "a7", "b1"]);
    kube.server.startEndpoints();
    kube.lab.write("rt", "memberlist", memberlistPage(lokis()));
    kube.lab.write("rt", "ring", ringPage(lokis()));
    for (const n of [0, 1, 2]) {
      const [own, loki] = [`a${n + 1}`, `a${n + 4}`];
      kube.addPod("alertmanager", `prod/alertmanager-${n}`, own);
      await kube.startAlertmanager(own, n === 2 ? [] : ["a1"]);
      kube.addPod("loki", `prod/loki-write-${n}`, loki);
      kube.lab.start(loki, loki, process.execPath, ["-e", PAGES, `${kube.lab.folder}/rt`]);
    }
    kube.addPod("alertmanager", "dev/alertmanager-0", "b1");
    await kube.startAlertmanager("b1", []);
    kube.setService("prod/loki-memberlist", { "app.kubernetes.io/instance": "loki" });
  });

  afterAll(() => kube.remove());

  it("a gone instance may be forgotten, but not where rights hide pods", async () => {
    const check = "lanekeeper check-pool --kube prod/loki";
    expect((await until(check, /\] This pool is healthy/)).code).toBe(0);
    kube.lab.write("rt", "ring", ringPage([...lokis(), "loki-write-3 10.77.1.99 UNHEALTHY"]));
    kube.lab.write("rt", "metrics", "loki_distributor_replication_factor 3\n");
    const { code, stdout } = await run(check);
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/replication factor 3\)[^]*start it again[^]*forget=loki-write-3/),
    ]);
    const tenant = await run(check, "tenant");
    expect([tenant.code, tenant.stdout]).toEqual([1, expect.stringContaining("loki-write-3 is unhealthy")]);
    expect(tenant.stdout).not.toMatch(/forget/i);
    kube.lab.write("rt", "ring", ringPage(lokis()));
  });

  it("a Service is held against the pods", async () => {
    const observe = "lanekeeper observe --kube prod/loki --once --alarm-on trouble";
    kube.addPod("tempo", "prod/tempo-ingester-0", "a7");
    kube.setService("prod/loki-memberlist", { "app.kubernetes.io/part-of": "memberlist" });
    expect((await until(observe, /also leads to prod\/tempo-ingester-0/)).code).toBe(4);
    kube.setService("prod/loki-memberlist", { app: "mistyped" });
    expect((await until(observe, /lacks the ready pods prod\/loki-write-0/)).code).toBe(5);
  });

  it("an Alertmanager that is in a pool of its own is named by its pod", async () => {
    const check = "lanekeeper check-pool --kube prod/alertmanager";
    expect(
      (
        await until(
          check,
          /prod\/alertmanager-\d and prod\/alertmanager-\d in one, prod\/alertmanager-2 in the other/,
        )
      ).code,
    ).toBe(1);
    await kube.lab.stop("a3");
    await kube.startAlertmanager("a3", ["a1"]);
    // Blocked UDP wouldn't show.
    expect((await until(check, /3 alive[^]*Not checked: .*gossip ports/)).code).toBe(0);
  });

  it("the warning before a merge reaches a webhook and the metrics", async () => {
    kube.lab.start("rt", "receiver", process.execPath, ["-e", RECEIVER]);
    const observe = "lanekeeper observe --kube prod/alertmanager --alarm-on trouble";
    kube.watch("watcher", `${observe} --metrics 9461 --webhook http://127.0.0.1:9000/`);
    await logged("watcher", /OK \] All 3 peers/);
    await kube.losePod("prod/alertmanager-2", "a3");
    kube.addPod("alertmanager", "dev/alertmanager-1", "a3");
    await logged("receiver", /reusedAddress[^]*dev\/alertmanager-1|dev\/alertmanager-1[^]*reusedAddress/);
    const { stdout } = await run("curl -s --noproxy '*' 127.0.0.1:9461/metrics");
    expect(stdout).toMatch(/^lanekeeper_findings\{.*kind="reusedAddress",certainty="likely"\} 1$/m);
    expect(stdout).toMatch(/^lanekeeper_seen_whole\{.*\} 1$/m);
    const tenant = await run(`${observe} --once --format json`, "tenant");
    expect(JSON.parse(tenant.stdout)).toMatchObject({ pool: { isWhole: false } });
    await kube.lab.stop("watcher", "SIGTERM");
  });

  it("the runbook is followed to its end with the commands that it prints", async () => {
    await kube.startAlertmanager("a3", ["b1", "a1"]);
    const merged = await until(
      "lanekeeper observe --kube prod/alertmanager --once",
      /(?:(?::9094 +alive)[^]*){4}unmix plan/,
    );
    const planned = await run(/lanekeeper unmix plan .*/.exec(merged.stdout)?.[0] ?? "false");
    const nextIn = ({ stdout }: Outcome): string => /lanekeeper unmix next .*/.exec(stdout)?.[0] ?? "false";
    expect(nextIn(planned)).toContain("--kube prod/alertmanager --kube dev/alertmanager");
    for (const [host, peer, label] of [
      ["a1", "a2", "prod"],
      ["a2", "a1", "prod"],
      ["a3", "b1", "dev"],
      ["b1", "a3", "dev"],
    ] as const) {
      await kube.lab.stop(host, "SIGTERM");
      await kube.startAlertmanager(host, [peer], `--cluster.label=${label}`);
    }
    const second = await run(nextIn(planned));
    expect(second.stdout).toMatch(/Step 2 of 2/);
    expect(second.stderr).toContain("no settings");
    const last = await run(nextIn(second));
    expect([last.code, last.stdout]).toEqual([0, expect.not.stringContaining("unmix next")]);
  });
});
