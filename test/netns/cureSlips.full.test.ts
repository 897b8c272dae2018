/** The short cure on real agents, with the slips of a tired user that could cost data or a quorum. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { MergedClusters, type Scene } from "./mergedClusters.ts";
import { NomadTasks } from "./nomadTasks.ts";
import { Operator } from "./operator.ts";
import { CureUser, expectApart, PATIENCE, STEPS_MAX, untilAllVote, WORDS_MAX, wordsIn } from "./shortCure.ts";

const AGED = {
  servers: { a: 3, b: 3 },
  keys: { a: 400, b: 200 },
  aged: ["a", "b"],
  wins: "a",
  hasAcls: true,
} as const;
const LEAVING = ["b1", "b2", "b3"];
const NEW_KEYS = Array.from({ length: 20 }, (_, index) => `b/new/${index + 1}.`);

/** Follows the runbook, and makes slips in steps 4 to 8. Site b leaves. */
class TiredUser extends CureUser {
  readonly operator = new Operator(this.clusters.driven, "rt", (step) => this.read(step));
  /** Called when the side has its empty Raft. */
  beforeRestore = (): Promise<void> => Promise.resolve();

  /** Steps 1 to 3. Returns with step 4 on the screen. */
  async begin(): Promise<void> {
    await this.operator.follow(this.clusters.observeCommand, 8, "Step 4");
    expect(this.stays).toBe("a");
    expect(await this.on("b1", this.line("leave"))).toMatch(/^exit 1.*copy cure\.sh here again/s);
    this.copyScript();
    for (const letter of ["a", "b"]) {
      expect(await this.on("a2", `sh cure.sh leave ${letter}`)).toMatch(
        /^exit 1.*stays, and must keep running/,
      );
      expect(await this.on("b2", `sh cure.sh remove ${letter}`)).toMatch(/^exit 1.*on the side that leaves/);
    }
    expect(await this.on("b1", `unset TOKEN_A TOKEN_B; ${this.line("leave")}`)).toMatch(
      /^exit 1.*token was refused/,
    );
  }

  /** Stops the servers without `leave`, and does what step 5 then says. */
  async loseLeader(): Promise<void> {
    const { clusters, operator } = this;
    expect(this.text).toMatch(/without `leave` can cost \S+ its quorum/);
    // Autopilot promotes a new peer only after some time. Until then, stopping it costs no vote.
    await untilAllVote(clusters);
    await Promise.all([...LEAVING, "b9"].map((host) => clusters.systemctl(host, "stop")));
    expect(await this.on("b1", this.line("leave").replace("leave", "reset"))).toMatch(
      /^exit 1.*before step 6/,
    );
    await operator.follow("lanekeeper unmix next unmix --done 4", 12, "Step 5");
    const said = await this.on("a1", this.line("remove"));
    expect(said).toMatch(/^exit 1.*Raft has no leader/s);
    const { stdout } = await operator.type(
      `lanekeeper unmix next unmix --from ${clusters.lab.write("rt", "5.txt", said)}`,
    );
    expect(stdout.replace(/\s+/g, " ")).toMatch(
      /STOP a1\S* has no leader, and its Raft still counts b.*Start them again/,
    );

    const start = /Start them again: `(.*?)`/.exec(stdout)?.[1] ?? "false";
    for (const host of LEAVING) expect(await this.on(host, start)).toMatch(/^exit 0/);
    // All at once, and again where it wasn't their turn.
    const leave = `${this.line("leave")} && systemctl stop ${clusters.scene.product}`;
    await Promise.all(
      LEAVING.map((host) =>
        eventually(
          `${host} to leave`,
          async () => (await this.on(host, leave)).startsWith("exit 0"),
          240_000,
        ),
      ),
    );
    expect(await this.on("b1", leave)).toContain("keep it stopped");
  }

  /** Steps 5 to 7. */
  async restore(): Promise<void> {
    const { clusters, operator } = this;
    const removed = clusters.lab.write("rt", "5.txt", await this.on("a1", this.line("remove")));
    await operator.follow(`lanekeeper unmix next unmix --from ${removed}`, 20, "Step 7");
    this.copyScript();
    expect(await this.on("b2", this.line("reset"))).toMatch(/^exit 0/);
    expect(await this.on("a2", this.line("reset"))).toMatch(/^exit 1.*stays/);
    const restore = /sh cure\.sh restore . \S+/.exec(this.text)?.[0] ?? "";
    const holder = /\/(b\d)\/data/.exec(restore)?.[1] ?? "";
    expect(await this.on(holder, `timeout -s INT 5 ${restore}`)).toMatch(/^exit 124/);
    await Promise.all(LEAVING.map((host) => clusters.systemctl(host, "start")));
    await this.beforeRestore();
    expect(await this.on(holder === "b1" ? "b2" : "b1", restore)).toMatch(
      new RegExp(`^exit 1.*On ${holder}`, "s"),
    );
    expect(await this.on(holder, restore)).toMatch(/^exit 0/);

    await eventually("new writes", () => clusters.put("b", holder, `b/new/[1-${NEW_KEYS.length}].`));
    expect(await this.on(holder, restore)).toMatch(/^exit 0.*Nothing was changed/);
    // As if the script had been killed before it could note the restore.
    expect(await this.on(holder, `find data -name restored -delete; ${restore}`)).toMatch(/^exit 0/);
    for (const task of ["leave", "reset"])
      expect(await this.on("b3", this.line(task))).toMatch(/^exit 1.*was reset/);
  }

  /** The rest of step 7, with all its commands again, and step 8. */
  async finish(): Promise<void> {
    const { clusters, operator } = this;
    await operator.follow("lanekeeper unmix next unmix", 30, "Step 8");
    await expectApart(clusters, []);
    await operator.follow("lanekeeper unmix next unmix", 30);
    expect(this.text).toMatch(/has 3 of 3 servers\. \S+ has 3 of 3 servers/);
    await clusters.lab.stop("writer-a");
    const { acknowledged, failed } = clusters.writes("a");
    expect(acknowledged.length).toBeGreaterThan(10);
    for (const host of clusters.servers("a"))
      await expect
        .poll(() => clusters.keys("a", host), PATIENCE)
        .toEqual(expect.arrayContaining(acknowledged));
    for (const host of LEAVING)
      expect(await clusters.keys("b", host)).toEqual(
        expect.arrayContaining([...NEW_KEYS, `b/old/${AGED.keys.b}.`]),
      );

    // Slips show some screens again.
    const screens = Object.values(firstScreens(operator));
    const words = wordsIn(screens.join(" "));
    console.log(`${acknowledged.length} writes kept, ${failed} failed; ${words} words`);
    expect(new Set(operator.shownSteps()).size).toBe(STEPS_MAX);
    expect(words, screens.join("\n")).toBeLessThanOrEqual(WORDS_MAX);
  }

  line(task: string): string {
    return new RegExp(`sh cure\\.sh ${task} .`).exec(this.text)?.[0] ?? "false";
  }

  async on(host: string, line: string): Promise<string> {
    const { lab, env } = this.clusters.driven;
    const began = Date.now();
    const { code, stdout, stderr } = await lab.exec(host, "sh", ["-c", line], env(host));
    if (process.env["LK_TRANSCRIPT"] !== undefined)
      console.log(`${host}$ ${line} (${Date.now() - began} ms)\n${stderr}${stdout}`);
    return `exit ${code} ${stderr}\n${stdout}`;
  }

  private copyScript(): void {
    const { lab, hosts } = this.clusters;
    for (const host of hosts)
      lab.write(host, "cure.sh", readFileSync(path.join(lab.folder, "rt/unmix/cure.sh"), "utf8"));
  }
}

function firstScreens({ typed }: Operator): Record<string, string> {
  const screens: Record<string, string> = {};
  for (const { stdout, stderr } of typed)
    screens[/^Step \d/m.exec(stdout)?.[0] ?? stdout] ??= `${stdout} ${stderr}`;
  return screens;
}

function describeScene(
  title: string,
  prefix: string,
  scene: Scene,
  play: (clusters: MergedClusters) => Promise<void>,
): void {
  const obstacle = labObstacle([scene.product], ["curl", "iptables"]);
  describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(title, () => {
    const clusters = new MergedClusters(prefix, scene);
    afterAll(() => clusters.remove());
    it("lose nothing without a warning", () => play(clusters), 1_200_000);
  });
}

describeScene(
  "aged Consul clusters with ACLs and writers",
  "lks1",
  { ...AGED, product: "consul" },
  async (clusters) => {
    await clusters.startApart();
    await clusters.merge();
    await clusters.settle();
    const user = new TiredUser(clusters);
    await user.begin();
    await user.loseLeader();
    await user.restore();
    await user.finish();
  },
);

/** A client that has met an empty Raft ends its tasks within about 30 s. */
const EMPTY_RAFT_MS = 50_000;

describeScene(
  "young Nomad clusters with tasks, on a server too",
  "lks2",
  { ...AGED, product: "nomad", aged: [], alsoClients: ["b2"] },
  async (clusters) => {
    await clusters.startApart();
    const tasks = new NomadTasks(clusters);
    await tasks.start("staying", "a9");
    await tasks.start("on-server", "b2");
    await tasks.start("on-client", "b9");
    // By chance, a client asks a server of the other side, which doesn't know its task. Then the merge ends it, before any cure.
    await clusters.lab.block("a9", "reject", "", "ip daddr 10.77.2.0/24 tcp dport 4647");
    await clusters.lab.block("b9", "reject", "", "ip daddr 10.77.1.0/24 tcp dport 4647");
    await clusters.merge();
    await clusters.settle();
    const user = new TiredUser(clusters);
    user.beforeRestore = async () => {
      expect(await user.on("b2", user.line("resume"))).toMatch(/^exit 1.*would end its tasks/);
      await pause(EMPTY_RAFT_MS);
    };
    await user.begin();
    expect(tasks.intact(), tasks.history()).toEqual(["staying", "on-server", "on-client"]);
    expect(await user.on("b1", "ls -d data/server/keystore.copy-*")).toMatch(/^exit 0/);
    await user.loseLeader();
    await user.restore();
    expect(tasks.intact(), tasks.history()).toEqual(["staying", "on-server", "on-client"]);
    await clusters.systemctl("b9", "start");
    await user.finish();

    // A client that runs a new task has compared all its tasks with the servers'.
    await tasks.start("later-on-server", "b2");
    await tasks.start("later-on-client", "b9");
    expect(tasks.intact(), tasks.history()).toEqual([
      "staying",
      "on-server",
      "on-client",
      "later-on-server",
      "later-on-client",
    ]);
  },
);

describeScene(
  "aged Nomad clusters with a task that is newer than the snapshot",
  "lks3",
  { ...AGED, product: "nomad" },
  async (clusters) => {
    await clusters.startApart();
    const tasks = new NomadTasks(clusters);
    await tasks.start("older", "b9");
    await clusters.takeSnapshots("b", "b");
    await tasks.start("newer", "b9");
    // Otherwise the merge itself would end both tasks.
    await clusters.systemctl("b9", "stop");
    await clusters.merge();
    await clusters.settle();
    const user = new TiredUser(clusters);
    await user.operator.follow(clusters.observeCommand, 8, "Step 3");
    const copy = /delete their disks\..*? on all its clients: `(.*?)`/.exec(user.text)?.[1];
    expect(await user.on("b9", copy ?? "false")).toMatch(/^exit 0/);
    await user.operator.follow("lanekeeper unmix next unmix --done 3", 16);
    await clusters.systemctl("b9", "start");
    await expect.poll(() => tasks.intact(), { timeout: 120_000 }).toEqual(["older"]);
    expect(await user.on("b9", "cat data/alloc.copy-*/*/alloc/data/rows")).toContain("newer");
  },
);
