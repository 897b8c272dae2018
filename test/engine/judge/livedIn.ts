/** A watch on the API of a Consul server in fra, on a clock of its own. A test changes what the agent lists. */
import assert from "node:assert";
import { textOf } from "../../../engine/base/message.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { Observer } from "../../../engine/observe/client/observer.ts";
import { expectedAt } from "../../../engine/observe/monitor/serverList.ts";
import { ServerLists } from "../../../engine/observe/monitor/serverLists.ts";
import { storeInRam } from "../../../engine/observe/monitor/store.ts";
import type { ListedMember } from "../../../engine/protocol/serf/tags.ts";
import { parseCondition, type Condition } from "../../../engine/view/report/background.ts";
import { backgroundOf, takeOverIncidents, startTracking, track } from "../../../engine/incidents/track.ts";
import type { Plane } from "../../../engine/view/pool/poolView.ts";
import { wholeOf } from "../view/judged.ts";

const ROUND_S = 10;

/** `web-1` to `web-12` */
export function named(stem: string, from: number, to: number): string[] {
  return Array.from({ length: to - from + 1 }, (_, at) => `${stem}-${from + at}`);
}

export function conditionsOf(...texts: string[]): Condition[] {
  return texts.map(parseCondition).map((parsed) => (parsed.ok ? parsed.value : assert.fail(parsed.error)));
}

export class LivedIn {
  report = makeReport({});
  /** Servers are `srv-1`, or `srv-1.ams` in another datacenter. All others are clients of fra. */
  private readonly states = new Map<string, ListedMember["status"]>();
  private pools = new Map<Plane, Observer>();
  private tracking = startTracking("watch");
  private readonly servers = new ServerLists(storeInRam());
  private hasAgentRun = true;
  private leftGracefully: readonly string[] = [];
  private nowMs = Date.UTC(2026, 0, 1);

  constructor(clients: number, ...otherDatacenters: string[]) {
    const servers = named("srv", 1, 3);
    this.set("alive", ...servers, ...named("web", 1, clients));
    for (const name of otherDatacenters) this.set("alive", ...servers.map((server) => `${server}.${name}`));
    this.restart();
  }

  set(state: ListedMember["status"], ...names: string[]): this {
    for (const name of names) this.states.set(name, state);
    return this;
  }

  prune(...names: string[]): this {
    for (const name of names) this.states.delete(name);
    return this;
  }

  /** The agent shows that these servers have left gracefully. */
  leave(...names: string[]): this {
    this.leftGracefully = names;
    return this.set("left", ...names);
  }

  freeze(seconds: number): this {
    this.nowMs += seconds * 1_000;
    return this;
  }

  /** The agent restarts, and so no longer lists them. */
  forget(...names: string[]): this {
    this.hasAgentRun = false;
    return this.prune(...names);
  }

  /** Starts a new process with these values of `--accept`. It inherits the open incidents. */
  restart(...accepted: string[]): this {
    const info = { kind: "consul", environment: "unknown", attach: "api", encrypted: true } as const;
    for (const plane of ["lan", "wan"] as const) {
      const observer = new Observer({ ...info, id: plane, name: plane, plane });
      observer.contact.intervalMs = ROUND_S * 1_000;
      this.pools.set(plane, observer);
    }
    const { open, deadClients = [] } = this.tracking;
    this.tracking = takeOverIncidents(
      { ...startTracking("watch", conditionsOf(...accepted)), deadClients },
      open,
    );
    return this;
  }

  /** Returns the pages and their ends. */
  watch(minutes: number): string[] {
    return Array.from({ length: (minutes * 60) / ROUND_S }).flatMap(() => this.round());
  }

  private round(): string[] {
    this.nowMs += ROUND_S * 1_000;
    const [lan, wan] = [...this.pools].map(([plane, observer]) => this.read(plane, observer));
    assert(lan && wan);
    this.hasAgentRun = true;

    const serverLists = this.servers.of(["lan"]);
    const background = backgroundOf(this.tracking);
    this.report = makeReport({ cluster: wholeOf(lan, wan), background, serverLists });
    this.servers.follow(["lan"], [], this.report, this.nowMs);
    const { tracking, events } = track(this.tracking, this.report, this.nowMs);
    this.tracking = tracking;

    return events.flatMap((event) => {
      if (event.kind === "ended") return event.isAccepted ? "accepted" : "ended";
      return event.kind === "opened" || event.kind === "worsened"
        ? `${event.kind}: ${textOf(event.problem.label)}`
        : [];
    });
  }

  private read(plane: Plane, observer: Observer) {
    const members = [...this.states].flatMap(([key, status], at): ListedMember | [] => {
      const [name = "", dc = "fra"] = key.split(".");
      const isServer = name.startsWith("srv");
      if (plane === "wan" ? !isServer : dc !== "fra") return [];

      const role = isServer
        ? { role: "consul", port: "8300", expect: "3", ...(plane === "lan" && { wan_join_port: "8302" }) }
        : { role: "node" };
      return {
        name: plane === "wan" ? `${name}.${dc}` : name,
        ip: `10.1.0.${at + 1}`,
        port: plane === "lan" ? 8301 : 8302,
        status,
        tags: Object.entries({ ...role, dc, id: key, build: "1.21.4", vsn: "2" }),
        versions: [1, 5, 2, 2, 5, 4],
      };
    });

    const self = plane === "wan" ? "srv-1.fra" : "srv-1";
    const { hasAgentRun, leftGracefully } = this;
    const rest = {
      hasAgentRun,
      leftGracefully,
      partial: undefined,
      isEncrypted: true,
      problems: [],
      coordinates: [],
    };
    const expectedServers = this.servers.of(["lan"]).map((list) => expectedAt(list, this.nowMs));
    observer.findings.handleExpectedServers(expectedServers);
    observer.handleReading(this.nowMs, { reporter: "http://10.1.0.1:8500", self, members, ...rest });
    return observer.viewBuilder.snapshot(this.nowMs);
  }
}
