/** One datacenter of the histories' model, whose answers list any number of further clients. Those don't gossip. */
import { timingsOf } from "../../engine/view/members/timings.ts";
import { clients, HOME, servers, type Act } from "../histories/acts.ts";
import { Api, TOKEN } from "../histories/model/api.ts";
import { Federation } from "../histories/model/federation.ts";
import type { Reply } from "../histories/model/reply.ts";
import type { Request } from "../histories/play/transport.ts";

export const SERVERS = servers(HOME, 3);
const MODELLED = [...SERVERS, ...clients(HOME, 2)];
const STATUS = { alive: 1, left: 3 };
/** Until a probe has missed a dead member. */
const PROBE_S = 2;

interface Client {
  readonly number: number;
  readonly datacenter: string;
}

export class LargePool {
  readonly model: Federation;
  /** What a proxy in front of the agents answers in their place. */
  proxy: (request: Request) => Reply | undefined = () => undefined;
  private readonly api: Api;
  /** Both are oldest first. */
  private alive: Client[] = [];
  private left: Client[] = [];
  private joined = 0;
  /** Their rows of the member list, as JSON. */
  private rows = "";
  /** Gossip takes longer to notice a crash in a large pool than in the model's small one. */
  private noticedAtS = 0;

  constructor(size: number, seed = 1) {
    this.model = new Federation(MODELLED, seed);
    this.api = new Api(this.model);
    this.join(size - MODELLED.length);
  }

  perform(kind: Exclude<Act["kind"], "cut" | "heal">, ...agents: string[]): void {
    this.model.perform({ kind, agents });
    if (kind !== "crash") return;

    const { suspicionMs } = timingsOf({ kind: "consul", plane: "lan" }, this.alive.length + MODELLED.length);
    this.noticedAtS = this.model.network.nowS + PROBE_S + suspicionMs.shortest / 1_000;
  }

  /** Each has a name, an ID and an address that no client had before. */
  join(count: number, datacenter: string = HOME): void {
    const added = Array.from({ length: count }, (_, at) => ({ number: this.joined + at, datacenter }));
    this.joined += count;
    this.change([...this.alive, ...added], this.left, count);
  }

  /** The oldest clients leave. The agents forget all but the last `listed` that have left. */
  leave(count: number, listed: number): void {
    this.change(this.alive.slice(count), [...this.left, ...this.alive.slice(0, count)].slice(-listed), count);
  }

  answer(request: Request): Reply {
    const { url, headers } = request;
    const reply = this.proxy(request) ?? this.api.answer(url, headers["x-consul-token"] === TOKEN);
    if (reply.status !== 200 || url.searchParams.has("wan")) return reply;

    if (url.pathname === "/v1/agent/members") {
      const isNoticed = this.model.network.nowS >= this.noticedAtS;
      const own = isNoticed ? reply.body : reply.body.replaceAll('"Status":4', '"Status":1');
      return { ...reply, body: own.replace(/}]$/, () => `}${this.rows}]`) };
    }
    if (url.pathname !== "/v1/agent/self") return reply;

    const more = this.alive.length + this.left.length;
    return { ...reply, body: reply.body.replace(/(?<="members":")\d+/, (own) => `${Number(own) + more}`) };
  }

  private change(alive: Client[], left: Client[], ticks: number): void {
    this.alive = alive;
    this.left = left;
    for (const { lan } of this.model.datacenters.values()) lan.clock += ticks;
    const rows = [...alive.map((each) => rowOf(each, "alive")), ...left.map((each) => rowOf(each, "left"))];
    this.rows = rows.map((row) => `,${JSON.stringify(row)}`).join("");
  }
}

function rowOf({ number, datacenter }: Client, state: keyof typeof STATUS) {
  const id = `10000000-0000-4000-8000-${String(number).padStart(12, "0")}`;
  return {
    Name: `${datacenter}-job-${number}`,
    Addr: `127.${78 + Math.floor(number / 64_000)}.${Math.floor(number / 250) % 256}.${(number % 250) + 1}`,
    Port: 8301,
    Tags: { build: "1.21.4:", dc: datacenter, id, role: "node", segment: "", vsn: "2" },
    Status: STATUS[state],
  };
}
