/** The short cure on merged clusters: what the user does besides the printed commands, and what must hold at the end. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import {
  keysInSnapshot,
  MergedClusters,
  otherSite,
  siteOf,
  SITES,
  type Scene,
  type Site,
} from "./mergedClusters.ts";
import { Operator } from "./operator.ts";

export const STEPS_MAX = 8;
export const WORDS_MAX = 1_250;
/** What gossip has lost comes with a later push/pull, of which there is one every 30 s. */
export const PATIENCE = { timeout: 120_000, interval: 500 };

/** A side is named by its network, or by its members' names. */
function siteNamed(name: string): Site {
  return /^b|^10\.77\.2\./.test(name) ? "b" : "a";
}

/** Reads each step as a user would, and sets only the variables that it asks for. */
export class CureUser {
  /** All that the steps said, on one line. */
  text = "";
  newKey = "";
  /** The elections so far, and the staying side's failed writes, when the other side began to stop. */
  before = { elections: 0, failed: 0 };
  /** The elections that the leaving side has won before its reset. */
  wonByLeavers = 0;
  /** The key that the user knows of each side; "" for none. */
  readonly marks = { a: "a/old/1", b: "b/old/1" };
  /** The runbook's letter for each site. */
  private letters = { a: "A", b: "B" };

  constructor(protected readonly clusters: MergedClusters) {}

  get stays(): Site {
    return siteNamed(/(\S+) stays, because/.exec(this.text)?.[1] ?? "");
  }

  async read(step: string): Promise<void> {
    const { clusters } = this;
    const said = step.replace(/\s+/g, " ");
    this.text += ` ${said}`;
    const [, markedA] = /Set MARK_A to .*? that only (\S+) has/.exec(said) ?? [];
    if (markedA !== undefined)
      this.letters = siteNamed(markedA) === "b" ? { a: "B", b: "A" } : { a: "A", b: "B" };
    for (const host of markedA === undefined ? [] : clusters.hosts) {
      const end = clusters.scene.product === "nomad" ? "~" : ".";
      for (const site of SITES)
        if (this.marks[site] !== "")
          this.export(host, { [`MARK_${this.letters[site]}`]: this.marks[site] + end });
      this.exportToken(host, siteOf(host));
    }
    const [, paused] = /Pause (?:the applications of|whatever .*? in) (\S+),/.exec(said) ?? [];
    if (paused !== undefined) await this.pauseWrites(siteNamed(paused));
    if (/now need TOKEN_. too/.test(said)) await this.prepareStop();
    const [, keygen, expected] = /Make one key with `?(.*?)`?, .*`?bootstrap_expect = (\d+)/.exec(said) ?? [];
    if (keygen === undefined || this.newKey !== "") return;
    const leaves = otherSite(this.stays);
    this.wonByLeavers = clusters.electionsWon(leaves);
    const made = await clusters.lab.exec(
      `${leaves}1`,
      "sh",
      ["-c", keygen],
      clusters.driven.env(`${leaves}1`),
    );
    this.newKey = made.stdout.trim();
    clusters.bootstrapExpect[leaves] = Number(expected);
    for (const host of clusters.hosts)
      if (siteOf(host) === leaves) this.export(host, { NEW_KEY: this.newKey });
  }

  protected pauseWrites(site: Site): Promise<void> {
    return this.clusters.lab.stop(`writer-${site}`);
  }

  private async prepareStop(): Promise<void> {
    const { clusters, stays } = this;
    const leaves = otherSite(stays);
    for (const host of clusters.servers(leaves)) this.exportToken(host, stays);
    const elections = clusters.electionsWon("a") + clusters.electionsWon("b");
    this.before = { elections, failed: clusters.writes(stays).failed };
    if (this.text.includes("First stop Nomad on its clients")) await clusters.systemctl(`${leaves}9`, "stop");
  }

  private exportToken(host: string, site: Site): void {
    if (this.clusters.scene.hasAcls === true)
      this.export(host, { [`TOKEN_${this.letters[site]}`]: this.clusters.tokens[site] });
  }

  private export(host: string, variables: Record<string, string>): void {
    this.clusters.exported.set(host, { ...this.clusters.exported.get(host), ...variables });
  }
}

/** `reviewed` is what the review commands printed. `down` are hosts that stayed stopped. */
export async function expectCured(
  clusters: MergedClusters,
  { text, stays, before, wonByLeavers }: CureUser,
  reviewed: string,
  down: readonly string[] = [],
): Promise<void> {
  const leaves = otherSite(stays);
  const isOfTest = (key: string): boolean => /^[ab]\//.test(key);
  const running = (site: Site): string[] => clusters.servers(site).filter((host) => !down.includes(host));
  await clusters.lab.stop(`writer-${stays}`);

  const { acknowledged, failed } = clusters.writes(stays);
  expect(acknowledged.length).toBeGreaterThan(10);
  expect(before.elections).toBeGreaterThan(0);
  expect(clusters.electionsWon(stays) + wonByLeavers - before.elections).toBeLessThanOrEqual(1);
  console.log(`${failed - before.failed} of ${acknowledged.length} writes failed on the side that stays`);
  for (const host of running(stays)) {
    await expect
      .poll(() => clusters.keys(stays, host), PATIENCE)
      .toEqual(expect.arrayContaining(acknowledged));
    const keys = await clusters.keys(stays, host);
    expect(keys.filter((key) => key.startsWith(`${stays}/old/`))).toHaveLength(clusters.scene.keys[stays]);
    const foreign = keys.filter((key) => key.startsWith(`${leaves}/`));
    expect(foreign.filter((key) => !reviewed.includes(key.slice(0, -1)))).toEqual([]);
    expect(text).toMatch(/keeps what \S+ wrote while they were merged/);
    if (!text.includes("and maybe older data"))
      expect(foreign.filter((key) => key.includes("/old/"))).toEqual([]);
  }

  const file = /cure\.sh restore . (\S+\.snap)/.exec(text)?.[1] ?? "";
  for (const host of running(leaves)) {
    const keys = (await clusters.keys(leaves, host)).filter(isOfTest);
    expect(keys).toEqual(keysInSnapshot(file));
    expect(keys).toContain(`${leaves}/old/1.`);
    const foreign = keys.filter((key) => key.startsWith(`${stays}/`));
    if (!text.includes("It may hold data of")) expect(foreign).toEqual([]);
    expect(foreign.filter((key) => !reviewed.includes(key.slice(0, -1)))).toEqual([]);
  }
  if (!text.includes("It may hold data of")) expect(await clusters.sharedValue(leaves)).toBe(leaves);
  await expectApart(clusters, down);
}

export async function expectApart(clusters: MergedClusters, down: readonly string[]): Promise<void> {
  const isInPool = (host: string): boolean =>
    host.length === 2 && !down.includes(host) && (clusters.scene.product === "consul" || !host.endsWith("9"));
  for (const site of ["a", "b"] as const) {
    const own = clusters.hosts.filter((host) => siteOf(host) === site && isInPool(host)).sort();
    const servers = clusters.servers(site).filter(isInPool);
    for (const host of servers) {
      await expect.poll(() => clusters.alive(site, host), PATIENCE).toEqual(own);
      expect((await clusters.peers(site, host)).map((peer) => peer.host).sort()).toEqual(servers);
    }
  }
}

export function wordsIn(text: string): number {
  return text.split(/\s+/).filter((word) => word !== "").length;
}

export interface CureScene extends Scene {
  readonly title: string;
  readonly prefix: string;
  /** Whether the side that leaves gets a file from before the merge; undefined if that is up to chance. */
  readonly isClean: boolean | undefined;
  /** Hosts that crash after the merge, and start again after the last step. */
  readonly down?: readonly string[];
  /** Replaces the wait until the side that lost follows the other. */
  readonly afterMerge?: (clusters: MergedClusters) => Promise<void>;
  readonly afterCure?: (clusters: MergedClusters, user: CureUser) => Promise<void>;
}

/** From `observe` to the end, by the printed commands alone. */
export function describeShortCure(scene: CureScene): void {
  const obstacle = labObstacle([scene.product], ["curl", "iptables"]);
  describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(scene.title, () => {
    const clusters = new MergedClusters(scene.prefix, scene);
    afterAll(() => clusters.remove());

    it("are separated in eight short steps, and each side has the data that the runbook says", async () => {
      const { down = [], wins } = scene;
      await clusters.startApart();
      await clusters.merge();
      await (scene.afterMerge?.(clusters) ?? clusters.settle());
      for (const host of down) await clusters.systemctl(host, "kill", "SIGKILL");
      await eventually("the failures", async () => {
        const alive = await clusters.alive(wins, `${wins}1`);
        return alive.length > 0 && alive.every((host) => !down.includes(host));
      });
      const user = new CureUser(clusters);
      const operator = new Operator(clusters.driven, "rt", (step) => user.read(step));
      await operator.follow(clusters.observeCommand, 16);

      const transcript = operator.transcript();
      expect(new Set(operator.shownSteps()).size, transcript).toBe(STEPS_MAX);
      const words = wordsIn(operator.typed.map(({ stdout, stderr }) => `${stdout} ${stderr}`).join(" "));
      console.log(`${scene.title}: ${words} words, ${operator.typed.length} commands`);
      if (operator.shownSteps().length === STEPS_MAX)
        expect(words, transcript).toBeLessThanOrEqual(WORDS_MAX);
      expect(user.stays).toBe(wins);
      if (scene.isClean !== undefined)
        expect(user.text.includes("It may hold data of"), transcript).toBe(!scene.isClean);
      await expectCured(clusters, user, operator.lastOutput, down);

      const folder = path.join(clusters.lab.folder, "rt", "unmix");
      const files = readdirSync(folder).map((name) => path.join(folder, name));
      const written = files
        .filter((file) => statSync(file).isFile())
        .map((file) => readFileSync(file, "utf8"));
      for (const secret of [user.newKey, clusters.gossipKey, ...Object.values(clusters.tokens)])
        expect([transcript, ...written].filter((text) => text.includes(secret))).toEqual([]);

      await returnDownHosts(clusters, user, down);
      await scene.afterCure?.(clusters, user);
    }, 900_000);
  });
}

/** An agent of the side that stays starts as it is, with the other side in its snapshot. */
async function returnDownHosts(
  clusters: MergedClusters,
  user: CureUser,
  down: readonly string[],
): Promise<void> {
  if (down.length === 0) return;
  for (const host of down) {
    if (siteOf(host) !== user.stays) {
      expect(user.text).toMatch(new RegExp(`starts again, run step 6 there: [^.]*${host}`));
      const line = /sh cure\.sh reset ./.exec(user.text)?.[0] ?? "";
      clusters.lab.write(
        host,
        "cure.sh",
        readFileSync(path.join(clusters.lab.folder, "rt/unmix/cure.sh"), "utf8"),
      );
      const reset = (more = {}) =>
        clusters.lab.exec(host, "sh", ["-c", line], { ...clusters.driven.env(host), ...more });

      // If gossip forgot the host's address before the runbook began, the script asks for its name.
      let outcome = await reset();
      if (outcome.stderr.includes("set AGENT_NAME")) outcome = await reset({ AGENT_NAME: host });
      expect(outcome.code, outcome.stderr).toBe(0);
    }
    await clusters.systemctl(host, "start");
  }
  for (const site of ["a", "b"] as const)
    await eventually("the returned servers", async () => {
      return (await clusters.peers(site, `${site}1`)).length >= clusters.servers(site).length;
    });
  await expectApart(clusters, []);
}

export const AGED = {
  product: "consul",
  servers: { a: 3, b: 3 },
  keys: { a: 400, b: 200 },
  aged: ["a", "b"],
  wins: "a",
  hasAcls: true,
  isClean: true,
} as const;
export const YOUNG = { ...AGED, keys: { a: 60, b: 30 }, aged: [], hasAcls: false, isClean: false } as const;

export async function untilAllVote(clusters: MergedClusters): Promise<void> {
  await clusters.settle();
  await eventually("all voters", async () => {
    const peers = await clusters.peers("a", "a1");
    return peers.length > 0 && peers.every(({ isVoter }) => isVoter);
  });
}
