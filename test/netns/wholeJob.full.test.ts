/**
 * Two secured Consul clusters under one CA, with a writer each, from `check-pool` to "Done" by the printed commands
 * alone. Every acknowledged write is counted, and every agent is asked for a service certificate.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import { eventually, isConsulFrom, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import {
  AGED_BY_DEFAULT,
  MergedClusters,
  otherSite,
  siteOf,
  SITES,
  type Scene,
  type Site,
} from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { AGED, CureUser, expectApart, PATIENCE, STEPS_MAX, untilAllVote, YOUNG } from "./shortCure.ts";

/** How long the user edits configs, while the applications still write. */
const EDITING_MS = 15_000;

class CountingUser extends CureUser {
  leaves: Site | undefined;
  /** The keys that the merge has left that side, at its pause. None if its data was overwritten. */
  held: string[] = [];
  /** The writes of that side that no first snapshot has. */
  late: string[] = [];

  protected override async pauseWrites(site: Site): Promise<void> {
    const { clusters } = this;
    if (this.leaves === site) return;
    this.leaves = site;

    const earlier = clusters.writes(site).acknowledged.length;
    await pause(EDITING_MS);
    await super.pauseWrites(site);
    this.late = clusters.writes(site).acknowledged.slice(earlier);

    const answers = await Promise.all(clusters.servers(site).map((host) => clusters.keys(site, host)));
    this.held = answers.filter((keys) => keys.includes(`${site}/old/1.`)).flat();
  }
}

function describeJob(
  title: string,
  prefix: string,
  scene: Scene,
  play: (clusters: MergedClusters, user: CountingUser) => Promise<void>,
): void {
  const obstacle = labObstacle(["consul"], ["curl", "iptables", "nft"]);
  describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(title, () => {
    const clusters = new MergedClusters(prefix, { ...scene, tls: "oneCa" });
    afterAll(() => clusters.remove());

    it("are separated, keep their writes, and issue service certificates", async () => {
      await clusters.startApart();
      const domains = { a: await domainOnceReady(clusters, "a1"), b: await domainOnceReady(clusters, "b1") };
      expect(domains.a).not.toBe(domains.b);
      await clusters.merge();
      await clusters.settle();

      await play(clusters, new CountingUser(clusters));

      for (const host of clusters.hosts)
        expect.soft(await trustDomain(clusters, host, "after"), host).toBe(domains[siteOf(host)]);
      await expectApart(clusters, []);
    }, 1_800_000);
  });
}

/** Has the agent issue a certificate. Returns its trust domain, or else the error. */
async function trustDomain(clusters: MergedClusters, host: string, service: string): Promise<string> {
  const { stdout } = await clusters.api(siteOf(host), host, `agent/connect/ca/leaf/${service}`, "--no-fail");
  return /"ServiceURI": ?"spiffe:\/\/([^/]+)/.exec(stdout)?.[1] ?? `${service}: ${stdout}`;
}

/** A new leader takes writes before its CA is ready. An agent may cache the error, so each try names another service. */
function domainOnceReady(clusters: MergedClusters, host: string): Promise<string> {
  let tries = 0;
  return eventually(`a certificate from ${host}`, async () => {
    tries += 1;
    const domain = await trustDomain(clusters, host, `before-${tries}`);
    return domain.endsWith(".consul") && domain;
  });
}

async function followFromCheck(
  clusters: MergedClusters,
  user: CureUser,
  choosesClean = false,
): Promise<void> {
  const operator = new Operator({ ...clusters.driven, choosesClean }, "rt", (step) => user.read(step));
  const { stdout } = await operator.type(`lanekeeper check-pool ${clusters.laptopFlags("a1")}`);
  expect(stdout).toMatch(/have (probably )?merged/);
  await operator.follow(/lanekeeper unmix plan .*/.exec(stdout)?.[0] ?? "false", 16);

  const transcript = operator.transcript();
  expect(new Set(operator.shownSteps()).size, transcript).toBe(STEPS_MAX);
  for (const unwanted of ["http://", user.newKey, clusters.gossipKey, ...Object.values(clusters.tokens)])
    expect(transcript).not.toContain(unwanted);
}

/** The side that stays has all its writes. The other has all that the merge had left it. */
async function expectWritesKept(
  clusters: MergedClusters,
  { leaves = "b", held, late }: CountingUser,
): Promise<void> {
  await clusters.lab.stop(`writer-${otherSite(leaves)}`);
  for (const site of SITES) {
    const { acknowledged, failed } = clusters.writes(site);
    const old = Array.from({ length: clusters.scene.keys[site] }, (_, index) => `${site}/old/${index + 1}.`);
    const isLeft = new Set([...held, ...late]);
    const owed = [...old, ...acknowledged].filter((key) => site !== leaves || isLeft.has(key));
    expect(owed.length).toBeGreaterThan(10);

    for (const host of clusters.servers(site))
      await expect.poll(() => missingOn(clusters, host, owed), PATIENCE).toEqual([]);

    const lost = await missingOn(clusters, `${site}1`, [...old, ...acknowledged]);
    console.log(
      `${site}: ${old.length} old and ${acknowledged.length} live writes, ${failed} refused, ${lost.length} overwritten by the merge`,
    );
  }
  console.log(`${leaves} left, and wrote ${late.length} times between its two saves`);
}

async function missingOn(clusters: MergedClusters, host: string, keys: readonly string[]): Promise<string[]> {
  const found = new Set(await clusters.keys(siteOf(host), host));
  return keys.filter((key) => !found.has(key));
}

/** Of similar age, by Consul's own thresholds. Raft splices their logs. */
const SPLICED = { ...AGED, keys: { a: AGED_BY_DEFAULT + 2_000, b: AGED_BY_DEFAULT } };

describeJob("aged clusters with ACLs", "lkw1", SPLICED, async (clusters, user) => {
  await followFromCheck(clusters, user);
  await expectWritesKept(clusters, user);
});

describeJob("aged clusters without ACLs", "lkw2", { ...SPLICED, hasAcls: false }, async (clusters, user) => {
  await followFromCheck(clusters, user);
  await expectWritesKept(clusters, user);
  expect(user.late).not.toEqual([]);
});

describeJob(
  "clusters whose user chooses the clean snapshot",
  "lkw3",
  { ...AGED, aged: ["b"] },
  async (clusters, user) => {
    await followFromCheck(clusters, user, true);
    expect(user.text).toMatch(/Choosing the clean snapshot.*and nothing of/);

    const keys = await clusters.keys("b", "b1");
    expect(keys.filter((key) => key.startsWith("a/"))).toEqual([]);
    expect(keys.filter((key) => key.startsWith("b/old/"))).toHaveLength(AGED.keys.b);
    expect(await clusters.sharedValue("b")).toBe("b");
  },
);

describeJob(
  "clusters that need a firewall, and are read by gossip",
  "lkw4",
  YOUNG,
  async (clusters, user) => {
    await untilAllVote(clusters);
    for (const host of clusters.hosts)
      clusters.exported.set(host, { MARK_A: "typo-a", MARK_B: "typo-b", MARK: `${siteOf(host)}/old/1.` });
    clusters.lab.write("rt", "key.txt", clusters.gossipKey);
    const observe = `lanekeeper observe ${clusters.lab.ip("a1")}:8301 --key-file key.txt --once`;
    await expect(new Operator(clusters.driven).follow(observe, 5)).rejects.toThrow(/Neither side can stay/);

    // This user has no certificate on the laptop, and pastes what the servers print.
    const operator = new Operator(clusters.driven, "rt", (step) => user.read(step));
    await operator.follow("lanekeeper unmix say unmix firewall", 30);
    expect(operator.transcript()).toContain(`--http https://${clusters.lab.ip("b1")}:8501`);
    expect(operator.transcript()).not.toContain("http://");
    // The error is repeated only as the reason why a wait has failed.
    expect(
      operator.typed.filter(({ code, stderr }) => code === 0 && stderr.includes("certificate")),
    ).toHaveLength(1);

    await expectWritesKept(clusters, user);
    expect(user.late).not.toEqual([]);
  },
);

describeJob(
  "clusters with another token in the config, whose user forgets the restart",
  "lkw5",
  AGED,
  async (clusters, user) => {
    const { lab, env } = clusters.driven;
    const operator = new Operator(clusters.driven, "rt", (step) => user.read(step));
    await operator.follow(clusters.observeCommand, 12, "Step 7");
    const token = randomUUID();
    const tokens = { [isConsulFrom(1, 11) ? "initial_management" : "master"]: token };
    for (const host of clusters.servers("b")) {
      lab.write(host, "config/token.json", JSON.stringify({ acl: { tokens } }));
      await clusters.systemctl(host, "start");
    }

    const [restore = "false", holder = ""] =
      /sh cure\.sh restore . \S+\/(b\d)\/data\S+/.exec(user.text) ?? [];
    const { stderr } = await lab.exec(holder, "sh", ["-c", restore], env(holder));
    expect(stderr).toMatch(/token was refused.*403.*no longer allowed.*initial_management.*TOKEN_B/s);
    expect(stderr).not.toContain(clusters.tokens.b);
    expect(await lab.exec(holder, "sh", ["-c", restore], { ...env(holder), TOKEN_B: token })).toMatchObject({
      code: 0,
    });

    await expect(operator.follow("lanekeeper unmix next unmix --done 7", 20)).rejects.toThrow(
      /wasn't restarted/,
    );
    const restart = /one at a time: `(.*?)`/.exec(operator.transcript())?.[1] ?? "false";
    for (const host of clusters.servers("b"))
      expect(await lab.exec(host, "sh", ["-c", restart], env(host))).toMatchObject({ code: 0 });
    await clusters.systemctl("b9", "start");
    await expectApart(clusters, []);

    const { stdout } = await lab.exec(holder, "sh", ["cure.sh", "check"], env(holder));
    await operator.follow(`lanekeeper unmix next unmix --from ${lab.write("rt", "8.txt", stdout)}`, 20);
  },
);
