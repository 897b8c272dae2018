/** Merged clusters under one CA share their Raft, and no reading says otherwise. */
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { MergedClusters, SITES } from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { AGED, PATIENCE } from "./shortCure.ts";
import { isSkipped, TIMEOUT_MS } from "./twoRafts.ts";

const ONE_ON_ONE = { a: 1, b: 1 };

describe.skipIf(isSkipped)("two secured clusters", { timeout: TIMEOUT_MS }, () => {
  it.each([AGED.servers, ONE_ON_ONE])(
    "with one CA and $a servers a side never pass for two Rafts",
    async (servers) => {
      const clusters = new MergedClusters("lk2o", { ...AGED, servers, tls: "oneCa", hasAcls: false });
      onTestFinished(() => clusters.remove());
      await clusters.startApart();
      // Two servers that each may elect themselves don't add each other.
      for (const site of servers === ONE_ON_ONE ? SITES : []) {
        clusters.bootstrapExpect[site] = 0;
        await clusters.systemctl(`${site}1`, "restart");
        await expect.poll(() => clusters.put(site, `${site}1`, "restarted"), PATIENCE).toBe(true);
      }
      await clusters.api("a", "a1", `agent/join/${clusters.lab.ip("b1")}`, "-XPUT");
      await expect.poll(() => clusters.alive("a", "a1"), PATIENCE).toEqual(clusters.hosts.toSorted());

      const operator = new Operator(clusters.driven);
      const save = async (host: string, command: string): Promise<string> => {
        const { stdout } = await clusters.lab.exec(host, "sh", ["-c", command], clusters.driven.env(host));
        return clusters.lab.write("rt", `${host}-${command.split(" ")[1]}.txt`, stdout);
      };
      const members = await save("a1", "consul members");

      // Not even one reading passes, with the user's word for the second.
      for (let reading = 0; reading < 7; reading += 1) {
        await pause(20_000);
        const hosts = SITES.flatMap((site) => clusters.servers(site));
        const lists = await Promise.all(
          hosts.map((host) => save(host, "consul operator raft list-peers -stale")),
        );
        const rules = await operator.type(
          `lanekeeper firewall --a 'a*' --b 'b*' --raft-is-apart --from ${members} ${lists.join(" ")}`,
        );
        expect(rules).toMatchObject({
          code: 1,
          stdout: "",
          stderr: expect.stringMatching(/One Raft|not yet known/),
        });
      }
    },
  );
});
