/** The unit, the manifest and the image each start a Lanekeeper that observes a real agent. */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as v from "valibot";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { interrupted, printed, User } from "../promises/user.ts";
import { findAgent, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { PageClient } from "../support/dashboard.ts";
import { ask, isMissing } from "./programs.ts";

const FILES = path.resolve("engine/service/deploy");
const [AGENT, OWN] = [`${LOOPBACK}.1.1`, `${LOOPBACK}.9.1`];
const CONSUL = `${LOOPBACK}.3.1`;
const isThere = findAgent("serf") !== undefined && findAgent("consul") !== undefined;

describe.skipIf(skip("platforms", isThere, "Serf or Consul is not installed"))("the watcher", () => {
  const user = new User();
  const folder = mkdtempSync(path.join(tmpdir(), "lk-watcher-"));
  const running: Pick<RunningAgent, "stop">[] = [];
  beforeAll(async () => {
    running.push(await startAgent("serf", { name: "web-1", ip: AGENT }));

    const security = new Security({ product: "consul", folder });
    running.push(...(await startCluster(security, [{ name: "srv-1", ip: CONSUL }])));
    writeFileSync(path.join(folder, "key.txt"), security.gossipKey);
    writeFileSync(path.join(folder, "token.txt"), security.readingToken);
  });
  afterAll(async () => {
    await Promise.all([user.leave(), ...running.map((each) => each.stop())]);
    rmSync(folder, { recursive: true });
  });

  /** Runs the line until it has read its pool; gives what it printed and the metrics that it served. */
  async function observed(line: string): Promise<{ readonly output: string; readonly metrics: string }> {
    const child = user.start(`${line} 2>&1`);
    const output = await printed(child, /^[^]*\balive\b/);
    const metrics = await (await fetch(/metrics at (\S+)/.exec(output)?.[1] ?? "")).text();
    await interrupted(child);
    return { output, metrics };
  }
  const UP = /^lanekeeper_up\{.*\} 1$/m;

  const manifest = readFileSync(path.join(FILES, "kubernetes.yaml"), "utf8");
  /** The entry in the manifest's comment. */
  const secured = (/^# +prod:[^]*?consul\n/m.exec(manifest)?.[0] ?? "")
    .replaceAll(/^# {6}/gm, "")
    .replaceAll("consul-server", CONSUL)
    .replace("10.1.0.0/16", `${CONSUL}/32`);

  /** An example's line, with these clusters, and with this test's folders and address. */
  function withClusters(example: string, clusters: string): string {
    writeFileSync(path.join(folder, "clusters.yaml"), clusters);
    return example
      .replaceAll(/\/etc\/lanekeeper|\/secret/g, folder)
      .replace(/\/var\/lib\/lanekeeper|\/state/, mkdtempSync(path.join(folder, "state-")))
      .replace(/[\d.]+:9460/, `${OWN}:9460`);
  }

  /** Runs the line until the page has the cluster's row with this tone, and the metrics have the cluster too. */
  async function expectServed(line: string, tone: unknown): Promise<void> {
    const child = user.start(line);
    const secret = readFileSync(await printed(child, /with the secret in (.+)\n/), "utf8").trim();
    const page = await PageClient.open({ url: `http://${OWN}:9460/`, secret });
    const row = { name: "prod", members: 1, tone };
    await expect.poll(() => page.rows(), { timeout: 60_000, interval: 500 }).toMatchObject([row]);
    expect(await (await fetch(`http://${OWN}:9461/metrics`)).text()).toMatch(UP);
    await interrupted(child);
  }

  it.skipIf(isMissing("promtool"))("serves metrics in which promtool finds no fault", async () => {
    const { metrics } = await observed(
      `lanekeeper observe ${AGENT}:7946 --metrics ${OWN}:9461 --metrics-members`,
    );
    expect(metrics).toMatch(UP);
    expect(ask("promtool", ["check", "metrics"], metrics)).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  describe.skipIf(isMissing("systemd-analyze"))("as a unit of systemd", () => {
    const unit = readFileSync(path.join(FILES, "lanekeeper.service"), "utf8");
    const bindings = path.resolve(".vscode-test/agents/seccomp/usr/lib/python3/dist-packages");
    const write = (text: string): string => {
      writeFileSync(path.join(folder, "lanekeeper.service"), text);
      return path.join(folder, "lanekeeper.service");
    };

    it("has only settings that systemd knows", () => {
      const file = write(unit.replace("/usr/local/bin/lanekeeper", process.execPath));
      expect(ask("systemd-analyze", ["verify", file])).toEqual({ code: 0, stdout: "", stderr: "" });
    });

    it.skipIf(skip("platforms", existsSync(bindings), "python3-seccomp was not unpacked"))(
      "observes under its system call filter, which does refuse other calls",
      async () => {
        const filtered = `PYTHONPATH="${bindings}" /usr/bin/python3 "${path.resolve("test/platforms/underUnit.py")}" ${write(unit)}`;
        const command = /^ExecStart=\S+\/(.+)$/m.exec(unit.replaceAll("\\\n", ""))?.[1] ?? "";
        await expectServed(
          `${filtered} ${withClusters(command.replace("9461", `${OWN}:9461`), secured)}`,
          "well",
        );
        expect((await user.run(`${filtered} chroot / true`)).err).toContain("not permitted");
      },
    );
  });

  describe("as a Deployment", () => {
    const containers = v.tuple([v.object({ args: v.array(v.string()) })]);
    const Deployment = v.object({
      spec: v.object({ template: v.object({ spec: v.object({ containers }) }) }),
    });
    const lineOf = (clusters: string, podIp: string): string => {
      const [{ args }] = v.parse(Deployment, parseAllDocuments(manifest)[0]?.toJS()).spec.template.spec
        .containers;
      const words = args.map((word) => `'${word.replace("$(POD_IP)", podIp)}'`);
      return withClusters(`lanekeeper ${words.join(" ")}`, clusters);
    };
    const plain = `prod: { addresses: ["${AGENT}:7946"] }`;

    it("reads a secured Consul", () => expectServed(lineOf(secured, OWN), "well"));

    it("needs neither key nor webhook", () => expectServed(lineOf(plain, OWN), expect.any(String)));

    it.skipIf(ask("unshare", ["--net", "true"]).code !== 0)(
      "listens on a pod's IPv6 address, and warns that it is open",
      async () => {
        const pod = `ip link set lo up && ip addr add fd00::9/128 dev lo nodad && exec ${lineOf(plain, "fd00::9")}`;
        const child = user.start(`unshare --net sh -c "${pod}" 2>&1`);
        expect(await printed(child, /metrics at .*\n.*\n/)).toMatch(
          /\[fd00::9\]:9461.*\n[^•]*anyone who can reach[^•]*$/,
        );
        await interrupted(child);
      },
    );

    // No package has Loki. Alertmanager's pool has a label too, but isn't asked as a ring.
    it("takes the arguments for a ring, and observes a pool with a label", async () => {
      running.push(
        await startAgent("alertmanager", {
          name: "am",
          ip: `${LOOPBACK}.2.1`,
          args: ["--cluster.label=prod"],
        }),
      );
      const labelled = `prod: { addresses: ["${LOOPBACK}.2.1:9094"], label: prod }`;
      await expectServed(lineOf(labelled, OWN), expect.any(String));

      const asRing = user.start(lineOf(labelled.replace(" }", ", ring: true }"), OWN));
      await printed(asRing, /without an answer/);
      await interrupted(asRing);
    });
  });

  it.skipIf(isMissing("buildah") || process.getuid?.() !== 0)(
    "as an image",
    async () => {
      // No registry is asked: the base has this machine's Node, and the programs that the Dockerfile needs.
      const base = path.join(folder, "base");
      const programs = {
        "/usr/local/bin/node": process.execPath,
        "/bin/sh": "/bin/sh",
        "/bin/ln": "/bin/ln",
        "/usr/bin/install": "/usr/bin/install",
        "/usr/bin/env": "/usr/bin/env",
      };
      const libraries = ask("ldd", Object.values(programs)).stdout.match(/\/\S+(?= \(0x)/g) ?? [];
      for (const [to, from] of [
        ...Object.entries(programs),
        ...libraries.map((file) => [file, file] as const),
      ]) {
        mkdirSync(path.dirname(path.join(base, to)), { recursive: true });
        copyFileSync(from, path.join(base, to));
      }
      const store = [`--root=${folder}/store`, `--runroot=${folder}/run`, "--storage-driver=vfs"];
      const buildah = (...words: string[]): string => {
        const { code, stdout, stderr } = ask("buildah", [...store, ...words]);
        expect(code, stderr).toBe(0);
        return stdout.trim();
      };
      const empty = buildah("from", "scratch");
      buildah("copy", empty, base, "/");
      const libraryPath = [...new Set(libraries.map((file) => path.dirname(file)))].join(":");
      buildah(
        "config",
        "--env=PATH=/usr/local/bin:/usr/bin:/bin",
        `--env=LD_LIBRARY_PATH=${libraryPath}`,
        empty,
      );
      buildah("commit", "--rm", empty, "localhost/base");
      const local = ["--isolation=chroot", "--pull-never"];
      buildah(
        "build",
        ...local,
        "--build-arg=BASE=localhost/base",
        `--file=${FILES}/Dockerfile`,
        "--tag=localhost/lanekeeper",
        "dist",
      );
      const container = buildah("from", ...local, "localhost/lanekeeper");
      const entrypoint = buildah("inspect", "--format={{index .OCIv1.Config.Entrypoint 0}}", container);
      const words = [entrypoint, "observe", `${AGENT}:7946`, "--once"];
      expect(buildah("run", "--isolation=chroot", container, "--", ...words)).toMatch(/web-1 .*alive/);

      const configs = path.join(folder, "etc");
      mkdirSync(configs);
      writeFileSync(path.join(configs, "clusters.yaml"), `prod: { addresses: ["${AGENT}:7946"] }`);
      const usual = buildah("inspect", "--format={{range .OCIv1.Config.Cmd}}{{.}} {{end}}", container);
      const run = `run --isolation=chroot --volume=${configs}:/etc/lanekeeper:ro ${container}`;
      const service = user.start(
        `buildah ${store.join(" ")} ${run} -- ${entrypoint} ${usual.replace("0.0.0.0", OWN)}`,
      );
      expect(await printed(service, /with the secret in (.+)\n/)).toBe("/state/lanekeeper/dashboard-login");
      expect(await (await fetch(`http://${OWN}:9460/`)).text()).toContain("Log in");
      await interrupted(service);
    },
    300_000,
  );
});
