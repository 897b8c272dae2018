/** Interprets a typed address, lists the kinds of pool, and finds seeds in the workspace. No VS Code here. */
import { portIn } from "../../engine/base/hostPort.ts";
import {
  CONSUL,
  gossipPortOf,
  NOMAD,
  poolTitle,
  PRODUCTS,
  raftProductOf,
  SERF,
} from "../../engine/base/products.ts";
import {
  coveringRanges,
  formatAddress,
  parseApiUrl,
  parseCidr,
  parseHostPort,
  type FleetSummary,
  type PoolKind,
  type Plane,
  type PreflightReport,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { seedText } from "../pools/pool.ts";

export interface PoolChoice {
  readonly kind: PoolKind;
  readonly plane: Plane;
  readonly label: string;
  readonly detail: string;
}

export const POOL_CHOICES = [
  { kind: "consul", plane: "lan", label: t`Consul LAN`, detail: t`servers and clients of one datacenter` },
  { kind: "consul", plane: "wan", label: t`Consul WAN`, detail: t`servers of all datacenters` },
  { kind: "nomad", plane: "wan", label: t`Nomad servers`, detail: t`servers of all regions` },
  { kind: "serf", plane: "lan", label: "Serf", detail: t`plain Serf agents, LAN timing` },
  {
    kind: "serf",
    plane: "wan",
    label: t`Serf, WAN profile`,
    detail: t`plain Serf agents started with -profile=wan`,
  },
  {
    kind: "memberlist",
    plane: "lan",
    label: "memberlist",
    detail: t`anything else that speaks memberlist, such as Alertmanager`,
  },
  {
    kind: "ring",
    plane: "lan",
    label: t`Loki, Tempo, or Mimir`,
    detail: t`the memberlist pool that keeps their rings, over TCP only`,
  },
] as const satisfies readonly PoolChoice[];

/** Guesses by upstream's default ports; an unknown port counts as plain Serf. */
export function guessPool(port: number): PoolChoice {
  return POOL_CHOICES.find(({ kind, plane }) => gossipPortOf(kind, plane) === port) ?? POOL_CHOICES[3];
}

/** Such as `dc1 LAN`, after the first datacenter in the answer; without one, `Serf at 10.1.0.4:7946`. */
export function poolName(
  choice: PoolChoice,
  report: PreflightReport | undefined,
  seed: { readonly host: string; readonly port: number },
): string {
  const own = report?.datacenters[0]?.name ?? "";
  if (own === "") return t`${PRODUCTS[choice.kind].name} at ${seedText(seed)}`;
  return poolTitle(own, choice.kind, choice.plane);
}

export type SourceKind = "gossip" | "consulHttp" | "serfRpc";

/** An address at which a pool can be observed. */
export interface SourceAddress {
  readonly kind: SourceKind;
  readonly host: string;
  readonly port: number;
  /** No port was typed, so the default port depends on the kind of pool. */
  readonly isPortOpen?: true;
  /** Of an HTTP API only. */
  readonly url?: string;
}

export interface SourceChoice {
  readonly kind: SourceKind;
  readonly label: string;
  /** The address with its port. Kept out of the label, or VS Code would sort the choices by where the text matches. */
  readonly location: string;
  readonly detail: string;
  readonly source: SourceAddress;
  /** Set if the row also says which kind of pool it is, which is otherwise taken from its answer. */
  readonly pool?: PoolChoice;
  /** The kind of pool and its key are asked for before anything is sent. */
  readonly isStepByStep?: true;
  /** The address is reached through SSH or SOCKS, which the next step asks for. */
  readonly asksVia?: true;
}

const API_NAMES = {
  consulHttp: t`$(globe) HTTP API of a Consul or Nomad agent`,
  serfRpc: t`$(plug) RPC port of a Serf agent`,
};

const API_DETAILS = {
  consulHttp: t`Reads one agent's member list and the Raft peers. Needs no gossip key, but shows no suspicions.`,
  serfRpc: t`Reads one agent's member list. Needs no gossip key, but shows no suspicions.`,
};

/** What the text can mean, the likeliest first. */
export function sourceChoices(text: string): readonly SourceChoice[] {
  return likelyKinds(text.trim()).flatMap((kind): SourceChoice[] => {
    const read = readSource(kind, text);
    if (!read.ok) return [];

    const source = read.value;
    if (kind === "gossip") return gossipChoices(source);
    const location = source.url ?? seedText(source);
    return [{ kind, source, location, label: API_NAMES[kind], detail: API_DETAILS[kind] }];
  });
}

function gossipChoices(source: SourceAddress): SourceChoice[] {
  const { kind, host, port, isPortOpen } = source;
  const row = { kind, source, location: seedText(source) };
  const range = ownRanges(host)[0] ?? host;

  const onPort = POOL_CHOICES.filter((pool) => !isPortOpen && gossipPortOf(pool.kind, pool.plane) === port);
  const named = onPort.map((pool) => ({
    ...row,
    pool,
    label: `$(broadcast) ${pool.label}`,
    detail: t`Observes now, as a guest, within ${range}: ${pool.detail}.`,
  }));
  const any = {
    ...row,
    label: t`$(broadcast) Gossip address of a member`,
    detail: t`Observes now, as a guest, within ${range}.`,
  };
  return [
    ...(named.length > 0 ? named : [any]),
    {
      ...row,
      ...(isPortOpen && { location: host }),
      isStepByStep: true,
      label: t`$(broadcast) Step by step…`,
      detail: t`Choose the kind of pool, its gossip key, and the IP ranges before anything is sent.`,
    },
  ];
}

export const VIA_ITEM = {
  label: t`$(remote) Through SSH or a SOCKS proxy…`,
  detail: t`For a pool behind a bastion. Uses your own ssh and its config.`,
};

/** The choice to reach a typed address through SSH or SOCKS; none if the text isn't an address. */
export function viaChoices(text: string): readonly SourceChoice[] {
  const [first] = sourceChoices(text);
  if (first === undefined) return [];
  return [{ kind: first.kind, source: first.source, location: "", ...VIA_ITEM, asksVia: true }];
}

/** The network around a typed IP; empty for a host name. Members can't influence it, unlike the ranges in an answer. */
export function ownRanges(host: string): string[] {
  return parseCidr(host).ok ? coveringRanges([host]) : [];
}

/** An address without a port gets the default port of `pool`. */
export function readSource(
  kind: SourceKind,
  text: string,
  pool: Pick<PoolChoice, "kind" | "plane"> = POOL_CHOICES[0],
): { readonly ok: true; readonly value: SourceAddress } | { readonly ok: false; readonly error: string } {
  if (kind === "consulHttp") {
    const url = parseApiUrl(text, false, raftProductOf(pool.kind).api.ports);
    return url.ok ? { ok: true, value: { kind, ...url.value } } : url;
  }
  const defaultPort = kind === "serfRpc" ? SERF.rpcPort : gossipPortOf(pool.kind, pool.plane);
  const location = parseHostPort(text, defaultPort);
  if (!location.ok) return location;
  // If another default changes the port, the text has none.
  const withOtherDefault = kind === "gossip" ? parseHostPort(text, defaultPort + 1) : location;
  const isPortOpen = withOtherDefault.ok && withOtherDefault.value.port !== location.value.port;
  return { ok: true, value: { kind, ...location.value, ...(isPortOpen ? { isPortOpen } : {}) } };
}

/** Guesses by the scheme, then by upstream's default ports. */
function likelyKinds(text: string): readonly SourceKind[] {
  if (/^[a-z]+:\/\//i.test(text)) return ["consulHttp"];
  const port = portIn(text) ?? 0;
  if ([...Object.values(CONSUL.api.ports), NOMAD.api.ports.http].includes(port))
    return ["consulHttp", "gossip", "serfRpc"];
  if (port === SERF.rpcPort) return ["serfRpc", "gossip", "consulHttp"];
  return ["gossip", "consulHttp", "serfRpc"];
}

/** The kind of pool that most likely belongs to a source. */
export function guessSource({ kind, port }: SourceAddress): PoolChoice {
  if (kind === "consulHttp")
    return guessPool(port === NOMAD.api.ports.http ? NOMAD.gossipPort : CONSUL.gossipPort);
  return guessPool(kind === "serfRpc" ? SERF.gossipPort : port);
}

export interface FoundSeed {
  /** `host:port`. */
  readonly address: string;
  readonly lane: string;
  /** `dc1/agent.hcl:12`, counted from 1. */
  readonly location: string;
}

/** At most this many are offered; the Agent Configs view has them all. */
const SEEDS_MAX = 20;

/** Each address once. Templates and auto-join strings are not addresses, and are left out. */
export function workspaceSeeds(fleet: FleetSummary | undefined): readonly FoundSeed[] {
  const found = new Map<string, FoundSeed>();
  for (const { name, product, seeds } of fleet?.lanes ?? []) {
    for (const { text, path, line } of seeds) {
      const read = /[=\s{}$]/.test(text) ? undefined : parseHostPort(text, PRODUCTS[product].gossipPort);
      if (read?.ok !== true) continue;
      const { host, port } = read.value;
      const address = formatAddress({ ip: host, port });
      const location = `${path}:${line}`;
      if (!found.has(address)) found.set(address, { address, lane: name, location });
    }
  }
  return [...found.values()].slice(0, SEEDS_MAX);
}

/** The kind of pool that the seed's port suggests, as a label. */
export function seedKind({ address }: FoundSeed): string {
  return guessPool(portIn(address) ?? 0).label;
}

/** A seed is tried at once, unless several kinds of pool share its port. */
export function seedChoice({ address }: FoundSeed): SourceChoice | undefined {
  const choices = sourceChoices(address).filter(({ kind }) => kind === "gossip");
  const isPortShared = choices.filter(({ pool }) => pool !== undefined).length > 1;
  return choices.find(({ isStepByStep = false }) => isStepByStep === isPortShared);
}
