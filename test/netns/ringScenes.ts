/** What happens to a real ring in `rings.full.test.ts`, and how it is repaired. */
import { setTimeout as pause } from "node:timers/promises";
import { RingLab, type RingMember } from "./ringLab.ts";

export interface Scene {
  readonly ring: () => RingLab;
  /** Before any member starts. */
  readonly prepare?: (ring: RingLab) => Promise<unknown>;
  readonly trouble: (ring: RingLab) => Promise<unknown>;
  /** Absent if nothing is wrong. */
  readonly repair?: (ring: RingLab) => Promise<unknown>;
  /** The host whose member can't be told from a dead one. */
  readonly frozen?: string;
  /** The name under which the answers in trouble are captured. */
  readonly capture?: string;
  /** The exit codes of `check-pool`, in the order of `SOURCES`. */
  readonly codes: readonly [number, number, number];
  /** Why `codes` are still wrong. The scene then counts as a known failure. */
  readonly known?: string;
  /** The most pages, without the ends. An incident pages again if its cause is found after its effect. */
  readonly pages: readonly [number, number, number];
  /** By default, all pages of a source belong to one. */
  readonly incidents?: number;
  /** What every watcher must have paged before the repair. */
  readonly paged?: RegExp;
  /** What the check with all URLs says. */
  readonly says: RegExp;
}

const KEEPS_PLACE = "-ingester.unregister-on-shutdown=false";

function ingester(zone: string, number: number, flags: readonly string[] = []): RingMember {
  const name = `mimir-ingester-${zone}-${number}`;
  return { name, target: "ingester", flags: [`-ingester.availability-zone=${zone}`, ...flags] };
}

/** A distributor on a1, and the ingesters of three zones on a2, b1 and b2. */
function zones(flags: readonly string[] = []): Record<string, RingMember> {
  const all = ["-ingester.distributor.zone-awareness-enabled", ...flags];
  return {
    a1: { name: "mimir-distributor-0", target: "distributor", flags: all },
    a2: ingester("a", 0, all),
    b1: ingester("b", 0, all),
    b2: ingester("c", 0, all),
  };
}

/** As in Mimir's chart. */
const SLOW_HEARTBEATS = [
  "-heartbeat=2m",
  "-ingester.heartbeat-timeout=10m",
  "-ingester.ring.heartbeat-timeout=10m",
];

/** A distributor on a1, and the ingesters a-0 and a-1 on a2 and b1, which own a partition each. */
function withKafka(flags: readonly string[] = [], others: Record<string, RingMember> = {}): RingLab {
  const distributor = { name: "mimir-distributor-0", target: "distributor" } as const;
  const all = Object.entries<RingMember>({
    a1: distributor,
    a2: ingester("a", 0),
    b1: ingester("a", 1),
    ...others,
  });
  return new RingLab(
    Object.fromEntries(
      all.map(([host, each]) => [host, { ...each, flags: ["-kafka", ...(each.flags ?? []), ...flags] }]),
    ),
  );
}

/** Two Lokis that run all components. loki-3 also joins the first, once the network lets it. */
function twoClusters(): RingLab {
  const loki = (number: number, ...joins: string[]): RingMember => ({
    name: `loki-${number}`,
    target: "ingester,distributor",
    joins,
  });
  const members = { a1: loki(1, "a2"), a2: loki(2, "a1"), a3: loki(3, "a4", "a1"), a4: loki(4, "a3") };
  return new RingLab(members, "loki", ["a1", "a2"]);
}

const keepApart = (ring: RingLab) => ring.cut(["a1", "a2"], ["a3", "a4"]);
const reconnect = (ring: RingLab) => ring.reconnect();

function stop(signal: "SIGKILL" | "SIGTERM", ...hosts: string[]): Pick<Scene, "trouble" | "repair"> {
  return {
    trouble: (ring) => Promise.all(hosts.map((host) => ring.lab.stop(host, signal))),
    repair: (ring) => Promise.all(hosts.map((host) => ring.start(host))),
  };
}

/** Follows the commands that a check of one own gossip address prints. */
async function forget(ring: RingLab): Promise<void> {
  const report = await ring.lanekeeper("check-pool", ...ring.wordsFor("gossip").slice(0, 2));
  const [, words = ""] = /^ +lanekeeper (force-leave .*)/m.exec(report.stdout) ?? [];
  const { stdout, stderr } = await ring.lanekeeper(...words.split(" "));
  ring.note(`lanekeeper ${words}\n${stderr}${stdout}`);
  await ring.lab.exec("rt", "sh", ["-c", stdout], { no_proxy: "*" });
}

async function restartAll(ring: RingLab, ...flags: readonly string[]): Promise<void> {
  for (const host of [...ring.own.slice(1), "a1"]) {
    await ring.restart(host, ...flags);
    await pause(15_000);
  }
}

export const SCENES: Readonly<Record<string, Scene>> = {
  "one killed": {
    capture: "one-killed",
    ring: () => new RingLab(zones()),
    ...stop("SIGKILL", "b2"),
    codes: [1, 1, 1],
    pages: [1, 2, 1],
    says: /writes still have enough replicas[^]*curl -d forget=mimir-ingester-c-0/,
  },
  "zone killed": {
    ring: () => new RingLab({ ...zones(), b3: ingester("c", 1) }),
    ...stop("SIGKILL", "b2", "b3"),
    codes: [1, 1, 1],
    pages: [1, 2, 1],
    says: /mimir-ingester-c-0 and mimir-ingester-c-1/,
  },
  "one killed, and later a second": {
    ring: () => new RingLab(zones()),
    ...stop("SIGKILL", "b1", "b2"),
    async trouble(ring) {
      await ring.lab.stop("b2", "SIGKILL");
      await pause(100_000);
      await ring.lab.stop("b1", "SIGKILL");
    },
    codes: [1, 1, 1],
    pages: [2, 3, 2],
    paged: /Writes fail/,
    says: /Writes fail/,
  },
  "Kafka: an owner stops": {
    capture: "kafka-stopped",
    ring: () => withKafka(),
    ...stop("SIGTERM", "b1"),
    codes: [1, 1, 1],
    pages: [1, 2, 1],
    paged: /partition 1 has no running owner/,
    says: /partition 1 has no running owner/,
  },
  "Kafka: an owner with slow heartbeats is killed": {
    capture: "kafka-killed",
    ring: () => withKafka(SLOW_HEARTBEATS),
    ...stop("SIGKILL", "b1"),
    codes: [1, 1, 1],
    pages: [1, 2, 2],
    paged: /partition 1 has no running owner/,
    says: /partition 1 has no running owner/,
  },
  "Kafka: one owner of two stops": {
    capture: "kafka-spare",
    ring: () => withKafka([], { b2: ingester("b", 1) }),
    ...stop("SIGTERM", "b1"),
    // Only the user's URLs say that it should run.
    codes: [0, 1, 0],
    pages: [0, 1, 0],
    says: /is missing/,
  },
  "Kafka: an owner is cut off": {
    capture: "kafka-cut-off",
    ring: () => withKafka(SLOW_HEARTBEATS),
    trouble: (ring) => ring.cut(["a1", "a2"], ["b1"]),
    repair: reconnect,
    codes: [1, 1, 1],
    pages: [1, 2, 2],
    says: /mimir-ingester-a-1 runs, but is cut off/,
  },
  "Kafka: rolling restart": {
    ring: () => withKafka([KEEPS_PLACE, ...SLOW_HEARTBEATS]),
    trouble: restartAll,
    codes: [0, 0, 0],
    pages: [0, 0, 0],
    says: /peers of this pool are healthy/,
  },
  "one frozen, writes fail": {
    ring: () => new RingLab(zones(["-ingester.distributor.replication-factor=2"])),
    trouble: (ring) => Promise.resolve(ring.lab.signal("b2", "SIGSTOP")),
    repair: (ring) => Promise.resolve(ring.lab.signal("b2", "SIGCONT")),
    frozen: "b2",
    codes: [1, 1, 1],
    pages: [1, 1, 1],
    says: /Writes fail/,
  },
  "two stopped, still registered": {
    capture: "two-leaving",
    ring: () => new RingLab(zones([KEEPS_PLACE])),
    ...stop("SIGTERM", "b1", "b2"),
    codes: [1, 1, 1],
    pages: [1, 1, 1],
    says: /Writes fail/,
  },
  "two stopped, unregistered": {
    capture: "two-left",
    ring: () => new RingLab(zones()),
    ...stop("SIGTERM", "b1", "b2"),
    codes: [1, 1, 1],
    pages: [1, 1, 1],
    says: /Writes fail/,
  },
  split: {
    capture: "split",
    ring: () => new RingLab(zones()),
    async trouble(ring) {
      await ring.capture("before-split");
      await ring.cut(["a1", "a2"], ["b1", "b2"]);
      // At first the lists still have the other side. The later check finds it by the rings alone.
      await pause(90_000);
      await ring.capture("split-early");
      await ring.checkAll("split early");
    },
    repair: reconnect,
    codes: [1, 1, 1],
    pages: [1, 2, 2],
    says: /split in two/,
  },
  "one cut off": {
    capture: "one-cut-off",
    ring: () => new RingLab(zones()),
    trouble: (ring) => ring.cut(["a1", "a2", "b1"], ["b2"]),
    repair: reconnect,
    codes: [1, 1, 1],
    pages: [1, 2, 2],
    says: /mimir-ingester-c-0 runs, but is cut off/,
  },
  "two clusters merge, and are cut apart again": {
    capture: "merged",
    ring: twoClusters,
    prepare: keepApart,
    async trouble(ring) {
      await ring.capture("two-clusters");
      await ring.reconnect();
    },
    async repair(ring) {
      await keepApart(ring);
      await pause(150_000);
      await ring.capture("cut-apart");
      await ring.checkAll("cut apart");
      await forget(ring);
    },
    codes: [0, 0, 0],
    known: "one look can't tell these clusters apart",
    // The watchers page the merge, and then the dead instances.
    pages: [2, 2, 3],
    incidents: 2,
    says: /but you named only 2/,
  },
  "one restarts without its label": {
    ring: () => new RingLab(zones(), "mimir", undefined, "prod"),
    async trouble(ring) {
      await ring.lab.stop("b2", "SIGTERM");
      await ring.start("b2", "-memberlist.cluster-label=");
    },
    repair: (ring) => ring.restart("b2"),
    codes: [0, 1, 0],
    pages: [0, 1, 0],
    says: /mimir-ingester-c-0 runs, but is cut off[^]*cluster_label/,
  },
  "wrong ring addresses": {
    capture: "wrong-addresses",
    ring: () => new RingLab(zones()),
    async trouble(ring) {
      await ring.restart("b1", "-ingester.lifecycler.addr=10.77.8.1");
      await ring.restart("b2", "-ingester.lifecycler.addr=10.77.8.2");
    },
    async repair(ring) {
      await ring.restart("b1");
      await ring.restart("b2");
    },
    codes: [2, 2, 2],
    pages: [0, 0, 0],
    says: /another address in the ring/,
  },
  "rolling restart": {
    ring: () => new RingLab(zones()),
    trouble: restartAll,
    codes: [0, 0, 0],
    pages: [0, 0, 0],
    says: /peers of this pool are healthy/,
  },
  "rolling restart, still registered": {
    ring: () => new RingLab(zones([KEEPS_PLACE]), "loki"),
    trouble: restartAll,
    codes: [0, 0, 0],
    pages: [0, 0, 0],
    says: /peers of this pool are healthy/,
  },
  "rollout of a label": {
    ring: () => new RingLab(zones()),
    async trouble(ring) {
      const [label, unverified] = [
        "-memberlist.cluster-label=prod",
        "-memberlist.cluster-label-verification-disabled",
      ];
      for (const flags of [[unverified], [unverified, label], [label]]) await restartAll(ring, ...flags);
    },
    // By gossip, Lanekeeper asks for the new label.
    codes: [0, 0, 2],
    pages: [0, 0, 1],
    says: /peers of this pool are healthy/,
  },
  "scaling up and down": {
    ring: () =>
      new RingLab({ ...zones(), a3: ingester("a", 1), b3: ingester("b", 1) }, "mimir", [
        "a1",
        "a2",
        "b1",
        "b2",
      ]),
    async trouble(ring) {
      await Promise.all([ring.start("a3"), ring.start("b3")]);
      await pause(40_000);
      await Promise.all([ring.lab.stop("a3", "SIGTERM"), ring.lab.stop("b3", "SIGTERM")]);
    },
    codes: [0, 0, 0],
    pages: [0, 0, 0],
    says: /peers of this pool are healthy/,
  },
};
