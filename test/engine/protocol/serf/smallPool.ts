/** A few Serf members whose events are kept. They share neither codec nor tables, as on sockets; packets take 1 ms. */
import type { Address } from "../../../../engine/base/address.ts";
import { SeededRandom } from "../../../../engine/base/random.ts";
import { serfAgent, type SerfConfig } from "../../../../engine/protocol/serf/config.ts";
import type { SerfCommand, SerfEvent } from "../../../../engine/protocol/serf/events.ts";
import { QUERY_ACK, SERF_TYPE, type Query } from "../../../../engine/protocol/serf/messages.ts";
import { Network, plainLink } from "../../../../engine/simulate/world/network.ts";
import { SerfProcess, SerfWorld, type ProcessOptions } from "../../../../engine/simulate/world/serfWorld.ts";
import { WIRE_CODEC } from "../../../../engine/protocol/swim/codec.ts";
import { Identities } from "../../../../engine/protocol/swim/identities.ts";

/** A query as an agent at that address sends it, which wants acks. */
export function queryOf({ ip, port }: Address, name: string): Query & { readonly kind: "query" } {
  const asked = { name, payload: new Uint8Array(0), filters: [], flags: QUERY_ACK, relayFactor: 0 };
  return { kind: "query", time: 1, id: 1, ip, port, sourceNode: "asker", timeoutMs: 3_000, ...asked };
}

/** The payload of a query about a key: its type, and `{Key: key}`. */
export function keyRequest(key: Uint8Array): Uint8Array {
  const head = key.length < 32 ? [0xa0 + key.length] : [0xda, 0, key.length];
  return Uint8Array.of(SERF_TYPE.keyRequest, 0x81, 0xa3, 0x4b, 0x65, 0x79, ...head, ...key);
}

export class Peer extends SerfProcess {
  constructor(
    world: SerfWorld,
    options: ProcessOptions,
    readonly events: SerfEvent[] = [],
  ) {
    super(world, { ...options, onEvent: (event) => events.push(event) });
  }

  /** Carries out a command at once. */
  tell(command: SerfCommand): void {
    this.worldNode.command(command);
  }

  /** Members as `serf members` lists them. */
  get view(): Record<string, string> {
    const rows = [...this.node.members.all()].map(({ name, status }) => [name, status] as const);
    return Object.fromEntries(rows.sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  told<K extends SerfEvent["kind"]>(kind: K): Extract<SerfEvent, { kind: K }>[] {
    return this.events.filter((event): event is Extract<SerfEvent, { kind: K }> => event.kind === kind);
  }
}

export class SmallPool {
  readonly peers: Peer[] = [];
  readonly world = new SerfWorld(new Network(new SeededRandom(1), plainLink({ kind: "constant", ms: 1 })));

  /** Adds a node at 10.0.0.n, n from 1 on. */
  add(
    name: string,
    options: Partial<Omit<ProcessOptions, "config">> & { config?: Partial<SerfConfig> } = {},
  ): Peer {
    const index = this.peers.length + 1;
    const peer = new Peer(this.world, {
      tags: [],
      address: { ip: `10.0.0.${index}`, port: 7946 },
      ...options,
      name,
      config: serfAgent(options.config),
      random: new SeededRandom(index),
      codec: WIRE_CODEC,
      identities: new Identities(),
    });
    this.peers.push(peer);
    this.run(0);
    return peer;
  }

  /** Adds nodes, joins all others to the first, and runs until that is done. */
  joined(...names: readonly string[]): Peer[] {
    const peers = names.map((name) => this.add(name));
    const [first, ...others] = peers;
    for (const peer of others) if (first !== undefined) this.join(peer, first);
    this.run(3_000);
    return peers;
  }

  join(peer: Peer, seed: Peer, ignoreOld = false): void {
    peer.join(seed.node.address, ignoreOld);
  }

  run(ms: number): void {
    this.world.runFor(ms);
  }

  /** Sends a Serf message that no node would send by itself. */
  sendRaw(from: Peer, to: Peer, payload: Uint8Array): void {
    from.node.swim.sendUser(to.node.address, payload, from.worldNode);
  }
}
