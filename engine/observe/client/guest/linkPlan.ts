/** Which pings try the link between two datacenters. A watch and a check send them, each at its own pace. */
import {
  MISSES_MIN,
  type LinkEnd,
  type LinkTrial,
  type TrialPing,
} from "../../../diagnose/evidence/linkTrial.ts";
import { THIS_MACHINE } from "../../../diagnose/evidence/signals.ts";
import { compareNames } from "../../../view/text/nameOrder.ts";
import type { Endpoint } from "./guestTransport.ts";

/** A server that the WAN pool lists as running. */
export interface WanServer {
  readonly name: string;
  readonly datacenter: string;
  /** Undefined if it may not be contacted. */
  readonly endpoint: Endpoint | undefined;
  /**
   * It answered this machine's last ping. With mesh gateways none does, because it sends packets only to members.
   * Source: consul agent/consul/wanfed/wanfed.go, WriteToAddress.
   */
  readonly answers: boolean;
}

export type Admitted = WanServer & { readonly endpoint: Endpoint };

export interface LinkPing {
  /** Undefined if this machine pings `target` itself. */
  readonly helper: Admitted | undefined;
  readonly target: Admitted;
  readonly purpose: TrialPing["purpose"];
}

type Pair = LinkPing & { readonly helper: Admitted };
type Ends = LinkTrial["ends"];

/** How many pings go across after the first. Even if half are lost, a `thorough` trial has an answer. */
const REPEATS = { quick: MISSES_MIN - 1, thorough: 3 * MISSES_MIN } as const;

export class LinkPlan {
  /** Those that answer come first. */
  private readonly admitted: readonly Admitted[];

  /** `lists`: whether the helper's own list has the target as running. A ping to any other could merge two pools. */
  constructor(
    private readonly servers: readonly WanServer[],
    private readonly lists: (helper: Admitted, target: Admitted) => boolean,
  ) {
    this.admitted = servers
      .filter((server): server is Admitted => server.endpoint !== undefined)
      .sort((a, b) => Number(b.answers) - Number(a.answers) || compareNames(a.name, b.name));
  }

  /** Each pair of datacenters once. `home` is the first end of its links. */
  links(home: string): Ends[] {
    const ends = [...Map.groupBy(this.servers, ({ datacenter }) => datacenter)]
      .sort(([a], [b]) => Number(b === home) - Number(a === home) || compareNames(a, b))
      .map(([datacenter, servers]) => ({ datacenter, servers: servers.map(({ name }) => name) }));
    return ends.flatMap((one, at) => ends.slice(at + 1).map((other): Ends => [one, other]));
  }

  /** The one ping that proves a working link. Undefined if no server of either end can be asked. */
  first(ends: Ends, turn: number): LinkPing | undefined {
    return this.pairs(ends, turn)[0];
  }

  /** What follows if that got no answer. Signs of life come first, or a restart would look like a cut. */
  confirmation(ends: Ends, turn: number, care: keyof typeof REPEATS): LinkPing[] {
    const pairs = this.pairs(ends, turn);
    const two = pairs.slice(0, 2);
    const length = Math.max(REPEATS[care], ...ends.map(({ servers }) => servers.length));
    return [
      ...two.map((pair) => this.life(pair)),
      ...Array.from({ length }, (_, at) => pairs[(at + 1) % pairs.length] ?? []).flat(),
      ...two.map((pair) => this.control(pair)),
    ];
  }

  allows({ helper, target }: LinkPing): boolean {
    return helper === undefined || this.lists(helper, target);
  }

  /** Each pair has the servers that the pairs before it used least. */
  private pairs([one, other]: Ends, turn: number): Pair[] {
    const all = [...this.across(one, other), ...this.across(other, one)];
    const open = [...all.slice(turn % all.length), ...all.slice(0, turn % all.length)];
    const chosen: Pair[] = [];
    const uses = (server: Admitted): number =>
      chosen.filter(({ helper, target }) => helper === server || target === server).length;
    const cost = ({ helper, target }: Pair): number => uses(helper) + uses(target);

    while (open.length > 0 && chosen.length < REPEATS.thorough) {
      open.sort((a, b) => cost(a) - cost(b) || Number(b.target.answers) - Number(a.target.answers));
      chosen.push(...open.splice(0, 1));
    }
    return chosen;
  }

  private across(from: LinkEnd, to: LinkEnd): Pair[] {
    return this.serversIn(from).flatMap((helper) =>
      this.serversIn(to)
        .filter((target) => this.mayAsk(helper, target))
        .map((target): Pair => ({ helper, target, purpose: "across" })),
    );
  }

  /** Another server may reach a target that this machine doesn't. */
  private life({ helper, target }: Pair): LinkPing {
    const witness = this.admitted.find(
      (each) => each.datacenter !== helper.datacenter && this.mayAsk(each, target),
    );
    return { helper: target.answers ? undefined : witness, target, purpose: "life" };
  }

  /** To a neighbor, else to a third datacenter, else to the helper itself. */
  private control({ helper, target }: Pair): LinkPing {
    const other = [...this.serversIn(helper), ...this.admitted].find(
      (each) =>
        each !== helper && each.datacenter !== target.datacenter && each.answers && this.mayAsk(helper, each),
    );
    return { helper, target: other ?? helper, purpose: "control" };
  }

  private mayAsk(helper: Admitted, target: Admitted): boolean {
    return helper.answers && this.lists(helper, target);
  }

  private serversIn({ datacenter }: Pick<LinkEnd, "datacenter">): Admitted[] {
    return this.admitted.filter((server) => server.datacenter === datacenter);
  }
}

export function toTrialPing({ helper, target, purpose }: LinkPing, result: TrialPing["result"]): TrialPing {
  return { from: helper?.name ?? THIS_MACHINE, to: target.name, purpose, result };
}
