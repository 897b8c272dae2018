/** The scenes, in their order. Each finds the federation whole and leaves it so, and can be played alone. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../../netns/lab.ts";
import { makeConsulToken, READING_RULES } from "../../support/agents/secured.ts";
import { CLIENT, DESK, NAMED, REMOTE, type Federation } from "./federation.ts";
import type { Expected } from "./misses.ts";
import type { Referee } from "./referee.ts";
import type { Watcher } from "./watcher.ts";

interface Stage {
  readonly lab: Lab;
  readonly consul: Federation;
  readonly watcher: Watcher;
  readonly referee: Referee;
}

type Scenes = Readonly<Record<string, (stage: Stage) => Promise<void>>>;

const OUTAGE = /quorum[^.]* lost|lost its quorum|peers-json/;
const IN_FRA: Expected = { place: /\bfra\b/ };
const IN_AMS: Expected = { place: /\bams\b/, never: /(leader in|quorum of) fra|fra has (no leader|lost)/ };

/** It is the first agent that the page names, and no page calls its loss an outage. */
function only(host: string): Expected {
  return { place: new RegExp(String.raw`(?<!\b[ab]\d+\b.*)\b${host}\b`, "s"), never: OUTAGE };
}

function anyOf(hosts: readonly string[]): RegExp {
  return new RegExp(String.raw`\b(${hosts.join("|")})\b`);
}

/** These come first, so that one process lives through all the rest. */
const WATCHER_RESTARTS: Scenes = {
  watcherRestart: ({ referee, watcher }) => referee.operation("watcher restart", () => watcher.restart()),

  async restartInIncident({ referee, consul, watcher }) {
    const follower = await consul.follower();
    await referee.trouble("watcher restarted during an incident", {
      cause: () => consul.blockRpc([follower]),
      async meanwhile() {
        await watcher.restart();
        await pause(60_000);
      },
      ...only(follower),
    });
  },

  async unseenRepair({ referee, consul, lab, watcher }) {
    const follower = await consul.follower();
    await referee.trouble("repair while the watcher is down", {
      cause: () => lab.stop(follower),
      lastsMs: 0,
      async beforeRepair() {
        await watcher.stop();
        await consul.repair();
        await consul.untilWhole();
      },
      repair: () => watcher.start(),
      ...only(follower),
    });
  },
};

const OPERATIONS: Scenes = {
  replacement: ({ referee, consul }) =>
    referee.operation("server replacement", async () =>
      consul.replace(await consul.follower(), await consul.newHost()),
    ),

  transfer: ({ referee, consul }) =>
    referee.operation("transfer of leadership", async () => consul.transferTo(await consul.follower())),

  keyRotation: ({ referee, consul, watcher }) =>
    referee.operation("key rotation", async () => {
      const old = consul.gossipKey;
      consul.gossipKey = await useNewKey(consul, watcher);
      await pause(10_000);
      await consul.command(["keyring", `-remove=${old}`]);
      watcher.give("keys", consul.gossipKey);
    }),

  tokenRotation: ({ referee, consul, watcher }) =>
    referee.operation("token rotation", async () => {
      const { security } = consul;
      const old = await security.ask(consul.api(), "/v1/acl/token/self", { token: security.readingToken });
      const { AccessorID } = JSON.parse(old.body) as { AccessorID: string };

      security.readingToken = await makeConsulToken(security, consul.api(), READING_RULES);
      watcher.give("token", security.readingToken);
      await consul.command(["acl", "token", "delete", `-accessor-id=${AccessorID}`]);
    }),

  scaling: ({ referee, consul, lab }) =>
    referee.operation("scaling out and in", async () => {
      const hosts = [await consul.newHost(), await consul.newHost(), await consul.newHost()];
      for (const host of hosts) await consul.start(host);
      for (const host of hosts) await consul.untilListed(host, "alive");
      await pause(15_000);
      await Promise.all(hosts.map((host) => lab.stop(host, "SIGTERM")));
    }),

  restore: ({ referee, consul }) =>
    referee.operation("restore of a snapshot", async () => {
      await consul.command(["snapshot", "save", "backup.snap"]);
      await consul.command(["snapshot", "restore", "backup.snap"]);
    }),

  certificateReload: ({ referee, consul }) =>
    referee.operation("certificate reload", async () => {
      const renewal = "x509 -req -in server.csr -CA ca.pem -CAkey ca.key -extfile server.ext -out server.pem";
      execFileSync("openssl", renewal.split(" "), { cwd: consul.security.file("."), stdio: "pipe" });
      for (const host of [...consul.servers, REMOTE]) await consul.command(["reload"], host);
    }),
};

const ONE_AGENT: Scenes = {
  async killedServer({ referee, consul, lab }) {
    const follower = await consul.follower();
    await referee.trouble("server killed", {
      cause: () => lab.stop(follower),
      lastsMs: 170_000,
      rule: "GossipServerDown",
      ...only(follower),
    });
  },

  async followerRpc({ referee, consul }) {
    const follower = await consul.follower();
    await referee.trouble("follower's RPC blocked", {
      cause: () => consul.blockRpc([follower]),
      ...only(follower),
    });
  },

  async followerCertificate({ referee, consul }) {
    const follower = await consul.follower();
    await referee.trouble("follower's certificate expired", {
      cause: () => consul.expireCertificates([follower]),
      ...only(follower),
    });
  },

  async oneWay({ referee, consul, lab }) {
    const follower = await consul.follower();
    await referee.trouble("one-way block, from the leader to a follower", {
      cause: async () => lab.drop(follower, `ip saddr ${lab.ip(await consul.leader())}`),
      ...only(follower),
    });
  },

  async frozenLeader({ referee, consul, lab }) {
    await consul.transferTo(NAMED);
    await referee.trouble("named leader frozen", {
      cause: () => lab.signal(NAMED, "SIGSTOP"),
      beforeRepair: () => lab.stop(NAMED),
      ...only(NAMED),
    });
  },

  async minority({ referee, consul, lab }) {
    await consul.replace(await consul.follower(), await consul.newHost());
    if ((await consul.leader()) === NAMED) await consul.transferTo(await consul.follower());

    const reached = `{ ${lab.ip(DESK)}, ${lab.ip(NAMED)} }`;
    await referee.trouble("named server cut off, after another was retired", {
      cause: () => lab.drop(NAMED, `ip saddr != ${reached}`, `ip daddr != ${reached}`),
      // The WAN pool takes a minute to notice.
      lastsMs: 80_000,
      ...only(NAMED),
    });
  },

  async forgottenKeyFile({ referee, consul, watcher }) {
    const old = consul.gossipKey;
    consul.gossipKey = randomBytes(32).toString("base64");
    await referee.trouble("key rotation that the watcher missed", {
      async cause() {
        for (const step of [`-install=${consul.gossipKey}`, `-use=${consul.gossipKey}`, `-remove=${old}`])
          await consul.command(["keyring", step]);
      },
      repair: () => watcher.give("keys", consul.gossipKey),
      isOurOwn: true,
      place: /Lanekeeper's gossip key/,
      never: /keyring files/,
    });
  },

  async halfRotation({ referee, consul, lab, watcher }) {
    let key = "";
    await referee.trouble("key rotation that a client missed", {
      async cause() {
        await lab.stop(CLIENT);
        await consul.untilListed(CLIENT, "gone");
        key = await useNewKey(consul, watcher);
        await consul.start(CLIENT);
      },
      async repair() {
        await consul.command(["keyring", `-use=${consul.gossipKey}`]);
        await consul.command(["keyring", `-remove=${key}`]);
      },
      mayBeQuiet: true,
      ...only(CLIENT),
      never: new RegExp(`${anyOf([...consul.servers, REMOTE]).source}.*keyring files`, "s"),
    });
  },
};

const CLIENTS: Scenes = {
  async wave({ referee, consul, lab }) {
    const hosts: string[] = [];
    while (hosts.length < 7) hosts.push(await consul.newHost());
    consul.clients.push(...hosts);
    await consul.repair();
    await consul.untilWhole();
    await pause(15_000);

    await referee.trouble("half of the clients crash, beside the leftovers", {
      cause: () => Promise.all(hosts.map((host) => lab.stop(host))),
      // Five are a wave already, and gossip may not have missed the other two yet.
      place: new RegExp(`[5-9] of 1[2-7] clients.*${anyOf(hosts).source}`, "s"),
      // The background may add a client or two to either number.
      later: /[7-9] of 1[4-7] clients/,
      never: /\ba7\d\b/,
    });
    await Promise.all(consul.clients.splice(-hosts.length).map((host) => lab.stop(host, "SIGTERM")));
  },
};

const DATACENTERS: Scenes = {
  allRpc: ({ referee, consul }) =>
    referee.trouble("all RPC blocked", { cause: () => consul.blockRpc(consul.servers), ...IN_FRA }),

  wanBlocked: ({ referee, lab }) => {
    const gossip = "meta l4proto { tcp, udp } th dport 8302";
    return referee.trouble("WAN gossip blocked", {
      cause: () => lab.drop(REMOTE, gossip, gossip),
      ...IN_AMS,
    });
  },

  async fullDisks({ referee, consul }) {
    const followers = await consul.followers();
    await referee.trouble("both followers' disks full", {
      cause: () => Promise.all(followers.map((host) => consul.limitFiles(host, 0))),
      place: anyOf(followers),
      never: /One more failure/,
    });
  },

  remoteRpc: ({ referee, consul }) =>
    referee.trouble("RPC between datacenters blocked", { cause: () => consul.blockRpc([REMOTE]), ...IN_AMS }),

  allCertificates: ({ referee, consul }) =>
    referee.trouble("all certificates expired", {
      cause: () => consul.expireCertificates(consul.servers),
      place: /certificate.*expired/,
    }),

  deadRemote: ({ referee, lab }) =>
    referee.trouble("remote datacenter dead", { cause: () => lab.stop(REMOTE), ...IN_AMS }),

  async elections({ referee, consul }) {
    let deposing: Promise<unknown> = Promise.resolve();
    await referee.trouble("constant elections", {
      cause: () => void (deposing = Promise.allSettled([deposeLeaders(consul, 90_000)])),
      meanwhile: () => deposing,
      ...IN_FRA,
    });
  },
};

/** A miss in these could spoil the scenes after them. */
const LAST: Scenes = {
  // Restarted agents forget the background.
  rollingRestart: ({ referee, consul }) =>
    referee.operation("rolling restart", async () => {
      for (const host of [...(await consul.followers()), await consul.leader(), ...consul.clients]) {
        await consul.restart(host);
        await pause(5_000);
        await consul.untilWhole();
      }
    }),

  async urlGone({ referee, consul }) {
    if ((await consul.leader()) === NAMED) await consul.transferTo(await consul.follower());
    const substitute = await consul.newHost();
    await referee.operation("named server retired", () => consul.replace(NAMED, substitute));

    const follower = await consul.follower();
    await referee.trouble("follower's RPC blocked, through another server", {
      cause: () => consul.blockRpc([follower]),
      ...only(follower),
    });

    await consul.command(["force-leave", "-prune", NAMED]);
    await referee.trouble("all RPC blocked, through another server", {
      cause: () => consul.blockRpc(consul.servers),
      ...IN_FRA,
    });
    await referee.operation("named server back", () => consul.replace(substitute, NAMED));
  },

  async strayServer({ referee, consul, lab, watcher }) {
    // With a later term than the stranger's, the cluster keeps its own data.
    await consul.transferTo(await consul.follower());
    const stray = await consul.newHost();
    await consul.start(stray, { server: true, bootstrapExpect: 1, join: [] });
    await consul.leader(stray);

    await referee.trouble("stray server merges", {
      cause: () => consul.command(["join", lab.ip(NAMED)], stray),
      async beforeRepair() {
        await lab.stop(stray);
        await consul.untilListed(stray, "gone");
        await consul.command(["force-leave", "-prune", stray]);
        await consul.untilWhole();
        await pause(120_000);
      },
      // Nobody can read a dead side clean, so its page stays until the user confirms that.
      repair: () => watcher.accept("both-clean"),
      later: /lanekeeper accept/,
      ...IN_FRA,
      labels: { alertname: "GossipPoolsMixed" },
    });
  },
};

export const SCENES: Scenes = {
  ...WATCHER_RESTARTS,
  ...OPERATIONS,
  ...CLIENTS,
  ...ONE_AGENT,
  ...DATACENTERS,
  ...LAST,
};

/** A client that missed a step of a key rotation, or the prune of a stranger, would be real trouble. */
export const WITHOUT_CHURN = ["keyRotation", "forgottenKeyFile", "halfRotation", "strayServer"];

/** The first half of a rotation. The watcher's file gets the key before the agents do. */
async function useNewKey(consul: Federation, watcher: Watcher): Promise<string> {
  const key = randomBytes(32).toString("base64");
  watcher.give("keys", consul.gossipKey, key);
  await consul.command(["keyring", `-install=${key}`]);
  await consul.command(["keyring", `-use=${key}`]);
  return key;
}

/** Gives each leader three seconds, and then cuts its Raft traffic for four. */
async function deposeLeaders(consul: Federation, forMs: number): Promise<void> {
  const { lab } = consul;
  const servers = `{ ${consul.servers.map((host) => lab.ip(host)).join()} }`;
  const endMs = Date.now() + forMs;

  let leader = await consul.leader();
  while (Date.now() < endMs) {
    await lab.block(
      leader,
      "reject",
      `ip saddr ${servers} tcp dport 8300`,
      `ip daddr ${servers} tcp dport 8300`,
    );
    await pause(4_000);
    await lab.unblock(leader);

    leader = await consul.leader(leader);
    await pause(3_000);
  }
}
