/**
 * The user's `kubectl` as it is: a real API server behind a gateway with a path, as with Rancher, and a login plugin.
 * LANEKEEPER_KUBECTLS names the folders of further versions of `kubectl`, as PATH does.
 */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { findProgram } from "../platforms/programs.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { KubeLab, kubeObstacle } from "./kubeLab.ts";

const obstacle = kubeObstacle();
const FOLDERS = [
  path.dirname(findProgram("kubectl") ?? ""),
  ...(process.env["LANEKEEPER_KUBECTLS"]?.split(":") ?? []),
];
const PREFIX = "/k8s/clusters/c-shop";
const GATEWAY = `const https = require("https"), { readFileSync } = require("fs"), [server, files] = process.argv.slice(1);
https.createServer({ key: readFileSync(files + ".key"), cert: readFileSync(files + ".crt") }, (request, response) => {
  const { method, url, headers } = request;
  console.log(method, url);
  if (!url.startsWith("${PREFIX}/")) return response.writeHead(404).end();
  const pass = (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers));
  https.request(server + url.slice(${PREFIX.length}), { method, headers, rejectUnauthorized: false }, pass).end();
}).listen(8443, "127.0.0.1", () => console.log("ready"))`;
/** It waits for as long as the file `waits` is there, and logs in with the token in the file `token`. */
const PLUGIN = `#!/bin/sh
echo run >> runs
echo "Open https://login.test/device?user_code=WDJB-MJHT and enter the code WDJB-MJHT" >&2
while [ -e waits ]; do sleep 1; done
[ -z "$ASKS" ] || { printf 'Second factor: ' >&2; read -r typed && [ "$typed" = 4711 ]; } || exit 1
[ -e token ] || { echo "refresh failed for client_secret=hunter2hunter2: run corp login" >&2; exit 1; }
echo '{"apiVersion":"client.authentication.k8s.io/v1beta1","kind":"ExecCredential","status":{"token":"'$(cat token)'"}}'
`;

describe.skipIf(skip("platforms", obstacle === undefined, obstacle ?? "")).each(FOLDERS)(
  "%s/kubectl",
  (folder) => {
    const TOKEN = randomUUID();
    let kube: KubeLab;
    const file = (name: string): string => path.join(kube.lab.folder, "rt", name);
    const variables = (): string => `TMPDIR=${file("tmp")} KUBECONFIG=shop PATH=${folder}:$PATH`;
    const run = (words: string, more = "") =>
      kube.run("oncall", `${variables()} ${more} lanekeeper ${words}`);
    const watch = (name: string): void =>
      kube.watch(name, `env ${variables()} lanekeeper observe --kube prod`);
    const runs = (): number => readFileSync(file("runs"), "utf8").split("\n").length - 1;
    const sockets = (): string[] => readdirSync(file("tmp")).filter((name) => name.startsWith("lanekeeper-"));
    const printed = (name: string, text: string) =>
      eventually(
        () => `"${text}" in: ${kube.lab.log(name)}`,
        () => Promise.resolve(kube.lab.log(name).includes(text)),
      );

    /** Those that a command of ours has started, and the command itself. */
    function processes(): { readonly id: number; readonly command: string }[] {
      const ids = execFileSync("ip", ["netns", "pids", kube.lab.namespace("rt")], { encoding: "utf8" });
      return (ids.match(/\d+/g) ?? []).flatMap((id) => {
        try {
          const isOurs = readFileSync(`/proc/${id}/environ`, "utf8").includes("KUBECONFIG=shop");
          return isOurs ? [{ id: Number(id), command: readFileSync(`/proc/${id}/cmdline`, "utf8") }] : [];
        } catch {
          return [];
        }
      });
    }

    function nothingIsLeft(): Promise<boolean> {
      return eventually(
        () => `the end of ${JSON.stringify(processes())}`,
        () => Promise.resolve(processes().length + sockets().length === 0),
        10_000,
      );
    }

    function writeConfig(command: string): void {
      const exec = {
        apiVersion: "client.authentication.k8s.io/v1beta1",
        command,
        installHint: "Install corp-cli",
      };
      const cluster = { server: `https://127.0.0.1:8443${PREFIX}`, "insecure-skip-tls-verify": true };
      const config = {
        clusters: [{ name: "shop", cluster }],
        users: [{ name: "me", user: { exec, as: "oncall" } }],
        contexts: [{ name: "shop", context: { cluster: "shop", user: "me" } }],
        "current-context": "shop",
      };
      kube.lab.write("rt", "shop", JSON.stringify(config));
    }

    beforeAll(async () => {
      kube = new KubeLab();
      await kube.start(["a1", "a2", "b1"]);
      mkdirSync(file("tmp"));
      kube.lab.write("rt", "plugin", PLUGIN);
      kube.lab.write("rt", "acl", TOKEN);
      kube.lab.start("rt", "gateway", process.execPath, [
        "-e",
        GATEWAY,
        kube.server.url,
        kube.server.tlsFiles,
      ]);
      for (const [namespace, host] of Object.entries({ prod: "a1", dev: "a2" })) {
        kube.addPod("consulServer", `${namespace}/consul-server-0`, host);
        await kube.startConsul(host, "consul-server-0", host, 1);
      }
      kube.addPod("consulServer", "secure/consul-server-0", "b1");
      const acl = { enabled: true, default_policy: "deny", tokens: { master: TOKEN, agent: TOKEN } };
      await kube.startConsul("b1", "consul-server-0", "b1", 1, { primary_datacenter: "dc1", acl });
      await printed("gateway", "ready");
      for (const host of ["a1", "a2", "b1"]) await printed(host, "Synced node info");
    });

    beforeEach(() => {
      writeConfig(file("plugin"));
      kube.lab.write("rt", "runs", "");
      kube.lab.write("rt", "token", "test");
      rmSync(file("waits"), { force: true });
    });

    afterAll(() => kube.remove());

    it("reads every --kube with one login, whose prompt is shown, and leaves nothing behind", async () => {
      const { code, stdout, stderr } = await run("observe --kube prod --kube dev --once");
      expect([code, stdout.match(/^\w+\/consul$/gm)?.sort()], stderr).toEqual([
        0,
        ["dev/consul", "prod/consul"],
      ]);
      expect(stderr).toContain(
        "https://login.test/device?user_code=WDJB-MJHT and enter the code WDJB-MJHT\n",
      );
      expect(runs()).toBe(1);
      await nothingIsLeft();
    });

    it("sends a token to one installation only, and nothing to another path", async () => {
      expect((await run("observe --kube prod --kube secure --token-file acl --once")).code).toBe(2);
      const { code, stdout, stderr } = await run("observe --kube secure --token-file acl --once");
      expect([code, stdout], stderr).toEqual([0, expect.stringContaining("10.77.2.11:8301")]);
      const requests = kube.lab.log("gateway").trim().split("\n").slice(1);
      expect(requests.filter((request) => !request.startsWith(`GET ${PREFIX}/`))).toEqual([]);
    });

    it("lets the plugin ask in a terminal", async () => {
      const command = `ASKS=1 ${variables()} lanekeeper observe --kube prod --once`;
      const typing = `until grep -qs "Second factor" screen; do sleep 0.2; done; echo 4711; until grep -qs "Merges" screen; do sleep 0.2; done`;
      const { stdout } = await kube.run(
        "oncall",
        `timeout 60 sh -c '${typing}' | script -qfec "${command}" screen`,
      );
      expect(stdout).toMatch(/Second factor[^]*1 alive/);
    });

    it("passes on why the login failed, without secrets, and doesn't try again", async () => {
      kube.lab.write("rt", "token", "outdated");
      expect((await run("observe --kube prod --once")).stderr).toContain(
        "refused kubectl's login: Unauthorized",
      );
      rmSync(file("token"));
      kube.lab.write("rt", "runs", "");
      const { code, stderr } = await run("observe --kube prod --kube dev --once");
      expect([code, stderr, runs()]).toEqual([1, expect.stringMatching(/can't log in.*run corp login/), 1]);
      expect(stderr).not.toContain("hunter2");
      writeConfig("corp-login");
      expect((await run("observe --kube prod --once")).stderr).toMatch(
        /corp-login not found.*Install corp-cli/,
      );
      await nothingIsLeft();
    });

    it.each(["SIGTERM", "SIGKILL"] as const)(
      "ends a plugin that still waits when we get %s",
      async (signal) => {
        kube.lab.write("rt", "waits", "");
        watch(signal);
        await printed(signal, "enter the code");
        const ours = processes().filter(({ command }) => command.includes("lanekeeper.cjs"));
        for (const { id } of ours) process.kill(id, signal);
        await nothingIsLeft();
        expect([ours.length, runs(), existsSync(file("waits"))]).toEqual([1, 1, true]);
      },
    );

    it("waits for a person for longer than for an answer, and logs in again if the proxy is lost", async () => {
      kube.lab.write("rt", "waits", "");
      watch("patient");
      await pause(35_000);
      rmSync(file("waits"));
      await printed("patient", "1 alive");
      expect(runs()).toBe(1);
      for (const { id, command } of processes()) if (command.includes("--unix-socket")) process.kill(id);
      await eventually("a second login", () => Promise.resolve(runs() === 2));
      const before = kube.lab.log("gateway").length;
      await eventually("a reading", () =>
        Promise.resolve(kube.lab.log("gateway").includes("/members", before)),
      );
      await kube.lab.stop("patient", "SIGTERM");
      await nothingIsLeft();
    });

    it("runs a proxy for this user alone, which passes on only GET requests for our pages", async () => {
      watch("watcher");
      await printed("watcher", "1 alive");
      const [own = ""] = sockets().map((name) => path.join(file("tmp"), name));
      expect(statSync(own).mode & 0o777).toBe(0o700);
      const statusOf = async (request: string): Promise<string> => {
        const [method = "", page = ""] = request.split(" ");
        const words = [
          "-so",
          "/dev/null",
          "-w",
          "%{http_code}",
          "--unix-socket",
          `${own}/socket`,
          "-X",
          method,
        ];
        return (await kube.lab.exec("rt", "curl", ["--noproxy", "*", ...words, `http://localhost${page}`]))
          .stdout;
      };
      const pod = "/api/v1/namespaces/prod/pods/consul-server-0:8500/proxy";
      expect(await statusOf(`GET ${pod}/v1/agent/members`)).toBe("200");
      for (const request of [
        `GET ${pod}/v1/kv/`,
        "GET /api/v1/secrets",
        "OPTIONS /version",
        "POST /version",
      ]) {
        expect(await statusOf(request), request).toBe("403");
        expect(kube.lab.log("gateway")).not.toContain(request.replace(" ", ` ${PREFIX}`));
      }
      await kube.lab.stop("watcher", "SIGTERM");
      await nothingIsLeft();
    });
  },
);
