/** A user practices a lost quorum on a test cluster of real Consul, in a shell that points at another cluster. */
import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ClusterStatus } from "../../engine/view/testCluster/testCluster.ts";
import { listening, printed, User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { itInFullRun } from "../support/fullRun.ts";

const consul = findAgent("consul");

describe.skipIf(skip("interop", consul !== undefined, "consul is not installed"))(
  "a test cluster of real Consul",
  () => {
    let user: User;
    let owner: ChildProcess;
    let profile = "";
    let decoyRequests = 0;
    const decoy = createServer((socket) => {
      decoyRequests += 1;
      socket.destroy();
    });

    const inOwnShell = (line: string) => user.run(`${profile}\n${line}`);
    const inTestShell = (line: string) => inOwnShell(`eval "$(lanekeeper cluster env)"\n${line}`);
    const status = async () =>
      JSON.parse((await inOwnShell("lanekeeper cluster status")).out) as Required<ClusterStatus>;
    const untilPrints = (line: string, wanted: RegExp) =>
      eventually(`${line} to print ${wanted}`, async () => wanted.exec((await inTestShell(line)).out)?.[0]);

    beforeAll(async () => {
      user = new User();
      profile = `set -e; export PATH=${path.dirname(consul ?? "")}:$PATH CONSUL_HTTP_ADDR=${await listening(decoy)}
      export CONSUL_HTTP_SSL=true CONSUL_HTTP_TOKEN_FILE=/no/such/token`;
      owner = user.start(`${profile}\nexec lanekeeper cluster start --real --dc dc1=3+1`);
      await printed(owner, /4 alive/);
    });
    afterAll(async () => {
      await user.leave();
      decoy.close();
    });

    it("takes a write as soon as it has started", async () => {
      expect((await inTestShell("consul kv put color green")).out).toContain("Success");
    });

    itInFullRun(
      "keeps its data through the manual's restarts, also if each server leaves first",
      async () => {
        const [, loop = ""] =
          /### Restart the servers.*?```sh\n(.*?)```/s.exec(
            readFileSync("extension/docs/test-clusters.md", "utf8"),
          ) ?? [];
        const withLeaves = loop.replace(
          "lanekeeper cluster restart",
          "lanekeeper cluster fault leave $server && $&",
        );

        for (const script of [loop, withLeaves]) {
          const { out } = await inTestShell(`${script}consul kv get color`);
          expect(out.match(/^Yes: /gm)).toHaveLength(6);
          expect(out).toMatch(/green\n$/);
        }
      },
    );

    it("recovers from a lost quorum by the printed commands, in any shell", async () => {
      await inOwnShell("lanekeeper cluster fault loseQuorum dc1");
      const next = await untilPrints("lanekeeper check-pool", /lanekeeper peers-json http:\S+/);
      const steps = await untilPrints(next, /^1\..*/s);
      expect((await inOwnShell(next)).out).toBe(steps);
      expect(steps).not.toMatch(/systemctl|DATA_DIR/);

      const recovered = await inOwnShell(steps.match(/^ {4}.*/gm)?.join("\n") ?? "");
      expect(recovered.code).toBe(0);
      expect(recovered.out).toContain("dc1-server-3 started empty");
      await untilPrints("consul kv get color", /green/);
      expect((await status()).faults).toEqual([]);
    });

    it("refuses a merge and its runbook", async () => {
      const join = await inOwnShell("lanekeeper cluster join dc1-client-1 dc1-server-1");
      const plan = await inTestShell("lanekeeper unmix plan --http --a 'dc1-s*' --b 'dc1-c*' -o plan");
      expect(join.err).toContain("built-in members");
      expect(plan.err).toContain("built-in members");
    });

    it("leaves nothing behind when its owner is killed, not even a paused agent", async () => {
      const { folder } = (await status()).real;
      const agentsLeft = async () =>
        (await user.run("ps -A -ww -o args")).out.split(`-config-file=${folder}`).length - 1;
      await inOwnShell("lanekeeper cluster fault pause dc1-server-1");
      expect(await agentsLeft()).toBe(4);

      owner.kill("SIGKILL");
      await eventually("the agents to end", async () => (await agentsLeft()) === 0 && !existsSync(folder));
      expect((await inTestShell("echo reached")).out).toBe("");
      expect(decoyRequests).toBe(0);
    });
  },
);
