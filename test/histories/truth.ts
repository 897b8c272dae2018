/** What is really wrong, second by second. It is read from the model's state, and never from an answer. */
import { HOME, TWIN } from "./acts.ts";
import type { Source } from "./draw.ts";
import type { Datacenter } from "./model/datacenter.ts";
import type { Federation } from "./model/federation.ts";
import { isStopped, type Host } from "./model/network.ts";
import { ServerTruth } from "./serverTruth.ts";
import { LAPSES_AFTER_S, OUTAGES, RESTART_S, type TroubleKind } from "./troubles.ts";

export interface Trouble {
  readonly kind: TroubleKind;
  readonly datacenter: string;
  /** Set if it is about one member. */
  readonly member?: string;
  /** The asked agent has no trace of it: Consul has forgotten it, or an outage is in the way. */
  readonly isHidden?: boolean;
  /** It was removed on purpose, but the asked agent may have no proof of that. Its page may end, or stay. */
  readonly mayBeOver?: boolean;
  /** It is about a server that the watcher has never seen vote in its cluster. That may page, but the page may end. */
  readonly isUnlisted?: boolean;
  /** One reading can't be sure, so a check may only ask, as when six servers run. */
  readonly isInDoubt?: boolean;
  /** `lapsing`: it has been back for ten minutes, but the watcher couldn't see all of them. */
  readonly acceptance?: "holds" | "lapsing" | "lapsed";
}

export type Moment = readonly Trouble[];

const WAVE_MIN = 5;
/** Members that are first listed within ten seconds came together, and lists are read every five. */
const TOGETHER_S = 15;
/** For the polling that sees an accepted datacenter come and go. */
const LAPSE_SLACK_S = 60;

export class Truth {
  /** The agent that is read. A watcher may move on to another. */
  asked: Host;
  private readonly home: Datacenter;
  private readonly usualClients: number;
  /** How long the accepted datacenter has been back, and how much of that a watcher could read. */
  private readonly back = { forS: 0, awayS: 0, shownS: 0 };
  private acceptance: NonNullable<Trouble["acceptance"]> = "holds";
  private readonly servers: ServerTruth;
  private mergedAtS: number | undefined;
  /** For each stopped server: the run of the asked agent that has listed it since. */
  private readonly witnesses = new Map<Host, object>();

  constructor(
    private readonly model: Federation,
    private readonly source: Source,
  ) {
    this.asked = model.network.host(source.asked);
    this.home = model.datacenterOf(this.asked);
    this.servers = new ServerTruth(model, this.home);
    this.usualClients = [...coreOf(this.home)].filter(isClient).length;
  }

  /** Call it once a second. */
  look(isWatched = true): Moment {
    this.noteWitnesses();
    const outages = this.outages();
    const atHome = [
      ...outages,
      ...this.servers.judge(this.ofServers(), {
        asked: this.asked,
        isWatched,
        outages,
        sawRemoval: (server) => this.sawRemoval(server, this.home.lan),
      }),
      ...this.ofOtherMembers(),
    ];
    const outage = atHome.find(({ kind }) => OUTAGES.includes(kind));
    const far = [...this.model.datacenters].flatMap(([name, datacenter]) =>
      name === HOME
        ? []
        : this.withAcceptance(
            name,
            this.ofFarDatacenter(name, datacenter),
            isWatched && outage === undefined,
          ),
    );

    return [...atHome, ...far].map((trouble) =>
      outage === undefined || trouble === outage ? trouble : { ...trouble, isHidden: true },
    );
  }

  /** The nearest to the user comes first. */
  private outages(): Trouble[] {
    const { asked, home } = this;
    const leader = home.raft.workingLeader;
    const core = coreOf(home);
    const kinds: TroubleKind[] = [];

    const isShunned =
      asked.role === "server" && leader !== undefined && home.raft.leaderOf(asked) === undefined;
    if (!core.has(asked) || isShunned) kinds.push("sourceLost");

    if (leader === undefined) kinds.push(hasQuorum(home) ? "noLeader" : "quorumLost");
    else if (leader.isRpcClosed)
      kinds.push(leader === asked ? "askedLeaderUnreachable" : "leaderUnreachable");
    return kinds.map((kind) => ({
      kind,
      datacenter: HOME,
      ...(kind === "sourceLost" && { member: asked.name }),
    }));
  }

  private ofServers(): Trouble[] {
    const { raft, lan } = this.home;
    const leader = raft.workingLeader;
    const core = coreOf(this.home);

    return raft.servers.flatMap((server): Trouble | [] => {
      const place = { datacenter: HOME, member: server.name };
      if (hasGoneHome(server)) return [];
      if (server.state === "left") return { kind: "serverLeft", ...place };
      if (!core.has(server) || !isListedAlive(lan, server, this.asked))
        return { kind: "serverDown", ...place };

      const follows = leader === undefined || this.model.network.calls(leader, server);
      return follows ? [] : { kind: "notFollowing", ...place };
    });
  }

  private noteWitnesses(): void {
    for (const host of this.model.network.hosts.values())
      if (!isStopped(host)) this.witnesses.set(host, this.asked.process);
  }

  /** Whether the asked agent has run since the server stopped, and has heard of its removal. */
  private sawRemoval(server: Host, pool: Datacenter["lan"]): boolean {
    const status = pool.statusOf(server, this.asked) ?? "left";
    return this.witnesses.get(server) === this.asked.process && status === "left";
  }

  private ofOtherMembers(): Trouble[] {
    const { asked, home, usualClients } = this;
    const core = coreOf(home);
    const troubles: Trouble[] = [];

    const stray = home.lan.members.find(({ role, state }) => role === "stray" && state === "running");
    if (stray !== undefined) troubles.push({ kind: "merged", datacenter: HOME, isHidden: !core.has(stray) });

    const twins = home.lan.members.filter(
      ({ name, state, removal }) => TWIN.includes(name) && state !== "left" && !removal,
    );
    if (twins.length > 0) this.mergedAtS ??= this.model.network.nowS;
    const isHidden = twins.filter((host) => !isClient(host) && core.has(host)).length < 2;
    if (twins.length > 0) troubles.push({ kind: "twinMerged", datacenter: HOME, isHidden, isInDoubt: true });
    else if (this.mayListTwin()) troubles.push({ kind: "twinMerged", datacenter: HOME, mayBeOver: true });

    const clients = home.lan.members.filter((host) => isClient(host) && host.state !== "left");
    const down = clients.filter((host) => !core.has(host) || !isListedAlive(home.lan, host, asked));
    const catalog = home.raft.leader && home.raft.stateOf(home.raft.leader).replica.catalog;
    const known = down.filter((host) => home.lan.listOf(asked).has(host) || catalog?.has(host));

    // The other cluster's clients replace none of ours, so a page is true. But it is owed only if they don't hide the wave.
    const running = clients.filter((host) => !down.includes(host));
    const lacking = usualClients - running.length;
    const missing = lacking + running.filter(({ name }) => TWIN.includes(name)).length;
    const least = Math.max(WAVE_MIN, usualClients / 3);
    if (missing >= least)
      troubles.push({ kind: "wave", datacenter: HOME, isHidden: lacking < least || known.length < lacking });

    const accepted = this.source.acceptedLeftovers;
    if (down.length > accepted)
      troubles.push({ kind: "clientsDown", datacenter: HOME, isHidden: known.length <= accepted });
    return troubles;
  }

  /**
   * An agent that was cut off when the other cluster went still tries to reach it. And no answer tells that cluster's
   * clients from one of ours that joined in the same seconds.
   */
  private mayListTwin(): boolean {
    const { asked, home, mergedAtS = -Infinity } = this;
    const catalog = home.raft.leader && home.raft.stateOf(home.raft.leader).replica.catalog;
    return [...this.model.network.hosts.values()].some((host) => {
      const status = home.lan.statusOf(host, asked);
      if (TWIN.includes(host.name)) return status === "failed";
      const isListed = status === undefined ? catalog?.has(host) : status !== "left";
      return isListed && isClient(host) && Math.abs(host.startedAtS - mergedAtS) <= TOGETHER_S;
    });
  }

  private ofFarDatacenter(name: string, datacenter: Datacenter): Trouble[] {
    const { network, wan } = this.model;
    const { servers, workingLeader } = datacenter.raft;
    const askable = this.model.serversOf(this.asked);
    const [near] = askable;
    const core = coreOf(datacenter);

    if (servers.every(({ removal }) => removal !== undefined)) {
      // A client has no WAN list, and can't tell whether its server has restarted.
      const isSeen = this.asked.role === "server" && servers.every((server) => this.sawRemoval(server, wan));
      if (!isSeen) return [{ kind: "datacenterUnreachable", datacenter: name, mayBeOver: true }];
      const isListed = servers.some((server) => wan.listOf(this.asked).has(server));
      return isListed ? [] : [{ kind: "datacenterPruned", datacenter: name, mayBeOver: true }];
    }

    const knows = (server: Host): boolean => this.model.routesTo(name, server).length > 0;
    const isUp = (server: Host): boolean =>
      core.has(server) &&
      (near === undefined ||
        !coreOf(this.home).has(near) ||
        (network.talks(near, server) && isListedAlive(wan, server, near)));

    if (workingLeader === undefined || !servers.some(isUp)) {
      const isHidden = near === undefined || !askable.every(knows);
      const isKnown = this.home.raft.servers.some((server) => server.state === "running" && knows(server));
      return [
        { kind: "datacenterUnreachable", datacenter: name, isHidden },
        ...(isHidden && isKnown ? [{ kind: "datacenterForgotten", datacenter: name } as const] : []),
      ];
    }
    return servers
      .filter((server) => !isUp(server))
      .map((server) => ({ kind: "farServerDown", datacenter: name, member: server.name }));
  }

  private withAcceptance(name: string, troubles: Trouble[], isInSight: boolean): Trouble[] {
    if (name !== this.source.acceptedDatacenter) return troubles;

    const { back } = this;
    const isBack = troubles.length === 0;
    // An absence of seconds may go unseen, so the watcher's clock may run on.
    back.awayS = isBack ? 0 : back.awayS + 1;
    back.forS = back.awayS < RESTART_S ? back.forS + Number(isBack) : 0;
    back.shownS = isBack ? back.shownS + Number(isInSight) : 0;
    if (back.shownS >= LAPSES_AFTER_S + LAPSE_SLACK_S) this.acceptance = "lapsed";
    else if (back.forS >= LAPSES_AFTER_S - LAPSE_SLACK_S && this.acceptance === "holds")
      this.acceptance = "lapsing";

    // Only its absence is accepted.
    const isRunning = this.model.wan.members.some(
      ({ datacenter, state }) => datacenter === name && state === "running",
    );
    return isRunning ? troubles : troubles.map((trouble) => ({ ...trouble, acceptance: this.acceptance }));
  }
}

/** The agents that gossip with the leader. Without one, the largest group. */
function coreOf({ lan, raft }: Datacenter): ReadonlySet<Host> {
  const leader = raft.workingLeader;
  if (leader !== undefined) return lan.groupOf(leader);
  return lan.members
    .map((host) => lan.groupOf(host))
    .reduce((most, group) => (group.size > most.size ? group : most));
}

function hasQuorum(datacenter: Datacenter): boolean {
  const core = coreOf(datacenter);
  const { servers } = datacenter.raft;
  return servers.filter((server) => core.has(server)).length > servers.length / 2;
}

/** After a repair, a member is back only once gossip has found it again. An agent that is out of reach is no judge of that. */
function isListedAlive(pool: Datacenter["lan"], member: Host, agent: Host): boolean {
  return !pool.groupOf(agent).has(member) || pool.statusOf(member, agent) === "alive";
}

/** Nobody misses the other cluster's agents. */
function hasGoneHome({ name, state }: Host): boolean {
  return state === "left" && TWIN.includes(name);
}

function isClient({ role }: Host): boolean {
  return role === "client";
}

export function nameOf({ kind, datacenter, member }: Trouble): string {
  return `${kind} ${member ?? datacenter}`;
}
