/** The answers that the user has given to the steps of *Observe Pool…* so far. */
import { parseCidr, splitList, type PoolView, type PreflightReport, type Via } from "../../engine/index.ts";
import {
  poolId,
  seedText,
  type AttachSecrets,
  type KnownApi,
  type KnownPool,
  type KnownTls,
} from "../pools/pool.ts";
import { parseGossipKey, type PoolSecrets } from "../pools/secrets.ts";
import type { Sessions } from "../pools/sessions.ts";
import type { StepFrame, StepResult } from "../workbench/quickInput.ts";
import {
  guessSource,
  POOL_CHOICES,
  poolName,
  type FoundSeed,
  type SourceAddress,
  type PoolChoice,
  type SourceKind,
} from "./sources.ts";

/** An observed cluster, and the way in that it lacks. */
export interface Addition {
  readonly way: "gossip" | "api";
  readonly pool: KnownPool;
  readonly view: PoolView;
}

export interface ObserveDraft {
  /** Set if the address must lead into a cluster that is already observed. */
  addition?: Addition;
  /** As typed. */
  address: string;
  sourceKind: SourceKind;
  /** The parsed address; undefined until one was typed. */
  source: SourceAddress | undefined;
  /** The SSH or SOCKS proxy to connect through, and whether the flow includes a step that asks for it. */
  via: Via | undefined;
  asksVia: boolean;
  choice: PoolChoice;
  /** `choice` is a guess, which the pool's answer corrects. */
  isKindOpen: boolean;
  /** A gossip address is tried without a question. */
  isAtOnce: boolean;
  /** The typed gossip key, which is stored once the pool is observed. Undefined keeps the stored key. */
  key: string | undefined;
  /** The ACL token or RPC auth key that was typed; undefined keeps the stored one, and "" is none. */
  token: string | undefined;
  /** The user has picked the environment's token, so a stored one isn't sent. */
  isTokenInherited: boolean;
  /** memberlist label, "" for none; asked for only if the pool's answer suggests that it has one. */
  label: string;
  /** TLS files of an HTTPS address. */
  tls: KnownTls;
  cidrs: string;
  /** The remembered pool, if any. It passes on its name and environment unless the address changes. */
  known: KnownPool | undefined;
  report: PreflightReport | undefined;
  /** `kubeFlow.ts` takes over, with `known` if that is set. */
  isKubernetes: boolean;
}

export interface StepServices {
  readonly sessions: Sessions;
  readonly secrets: PoolSecrets;
  /** Seeds in the workspace's configs. */
  readonly seeds: readonly FoundSeed[];
}

/** Asks one question, and changes the draft only if the user answers it. */
export type ObserveStep = (
  frame: StepFrame,
  draft: ObserveDraft,
  services: StepServices,
) => Promise<StepResult<unknown>>;

/** An empty draft, or one with the values of a remembered pool. */
export function startDraft(known: KnownPool | undefined): ObserveDraft {
  const choice = POOL_CHOICES.find(({ kind, plane }) => kind === known?.kind && plane === known.plane);
  const way = known?.api?.kind ?? "gossip";
  const sourceKind = way === "kubernetes" ? "gossip" : way;
  const url = known?.api?.kind === "consulHttp" ? { url: known.api.url } : {};

  return {
    address: known === undefined ? "" : seedText(known),
    sourceKind,
    source:
      known === undefined ? undefined : { kind: sourceKind, host: known.host, port: known.port, ...url },
    via: known?.via,
    asksVia: known?.via !== undefined,
    choice: choice ?? POOL_CHOICES[0],
    isKindOpen: false,
    isAtOnce: false,
    key: undefined,
    token: undefined,
    isTokenInherited: false,
    label: known?.label ?? "",
    tls: known?.api?.kind === "consulHttp" ? tlsOf(known.api) : {},
    cidrs: known?.confirmedCidrs.join(", ") ?? "",
    known,
    report: undefined,
    isKubernetes: way === "kubernetes",
  };
}

/** For observing a known pool again. Nothing is asked beforehand if the user has confirmed its ranges. */
export function resumeDraft(known: KnownPool, sessions: Sessions): ObserveDraft {
  const isConfirmed = sessions.originOf(known.id) === undefined && known.confirmedCidrs.length > 0;
  return { ...startDraft(known), isAtOnce: isConfirmed && known.api === undefined };
}

/** If the address is that of a known pool, takes over what the user answered then. */
export function recall(draft: ObserveDraft, pools: readonly KnownPool[]): void {
  const typed = poolOf(draft);
  // A Consul server's API serves both of its pools, and by itself means the LAN.
  const mayBeMeant = ({ id, kind, plane, api }: KnownPool): boolean =>
    draft.isKindOpen && id === poolId({ ...typed, plane }) && !(api && kind === "consul" && plane === "wan");
  draft.known = pools.find(({ id }) => id === typed.id) ?? pools.find(mayBeMeant);
  if (draft.known === undefined) return;

  const { choice, cidrs, tls } = startDraft(draft.known);
  if (draft.isKindOpen) draft.choice = choice;
  draft.cidrs = cidrs;
  draft.tls = { ...tls, ...draft.tls };
}

/** Keeps the pool's answer, which says what kind of pool a new one is. */
export function setReport(draft: ObserveDraft, report: PreflightReport): void {
  draft.report = report;
  const isTold = report.members > 0 && draft.sourceKind !== "serfRpc";
  if (!draft.isKindOpen || draft.known !== undefined || !isTold) return;

  const ofKind = POOL_CHOICES.filter(({ kind }) => kind === report.kind);
  draft.choice = ofKind.find(({ plane }) => plane === report.plane) ?? ofKind[0] ?? draft.choice;
}

/** Sets the address. If it is a new one, the answers about the old one are cleared. */
export function setSource(draft: ObserveDraft, address: string, source: SourceAddress): void {
  const before = draft.source;
  const isPortSame =
    before?.port === source.port || (before?.isPortOpen === true && source.isPortOpen === true);
  const isSame = before?.kind === source.kind && before.host === source.host && isPortSame;
  if (!isSame || before.url !== source.url)
    Object.assign(draft, {
      choice: guessSource(source),
      label: "",
      cidrs: "",
      tls: {},
      report: undefined,
      key: undefined,
      token: undefined,
      isTokenInherited: false,
    });
  Object.assign(draft, { address, source, sourceKind: source.kind });
}

/** The pool as it will be remembered. */
export function poolOf(draft: ObserveDraft): KnownPool {
  const { choice, label } = draft;
  const { host, port } = draft.source ?? { host: "", port: 0 };
  const api = apiOf(draft);
  const way = {
    ...(api === undefined ? {} : { api }),
    ...(draft.via === undefined ? {} : { via: draft.via }),
  };

  const location = { plane: choice.plane, host, port, label, ...way };
  const id = poolId(location);
  const known = draft.addition?.pool ?? (draft.known?.id === id ? draft.known : undefined);

  return {
    ...location,
    ...(known?.environment === undefined ? {} : { environment: known.environment }),
    id,
    name: nameOf(draft, known, location),
    kind: choice.kind,
    confirmedCidrs: splitCidrs(draft.cidrs),
  };
}

/** The secrets that were typed, for the preflight request. */
export function typedSecrets({ key, token, isTokenInherited }: ObserveDraft): Partial<AttachSecrets> {
  const read = parseGossipKey(key ?? "");
  return {
    ...(read.ok ? { keys: [read.value] } : {}),
    ...(isTokenInherited && { token: undefined }),
    ...(token === undefined ? {} : { token: token === "" ? undefined : new TextEncoder().encode(token) }),
  };
}

/** Keeps the pool's name. If that was only its address, takes a better one from the pool's answer. */
function nameOf(
  { choice, report }: ObserveDraft,
  known: KnownPool | undefined,
  location: Parameters<typeof poolName>[2],
): string {
  const isNamed = known?.plane === choice.plane && !known.name.includes(seedText(known));
  return isNamed ? known.name : poolName(choice, report, location);
}

function apiOf({ source, tls }: ObserveDraft): KnownApi | undefined {
  if (source?.kind === "consulHttp") return { kind: "consulHttp", url: source.url ?? "", ...tls };
  return source?.kind === "serfRpc" ? { kind: "serfRpc" } : undefined;
}

export function splitCidrs(text: string): string[] {
  return splitList(text).filter((part) => part !== "");
}

export function cidrsProblem(text: string): string | undefined {
  return splitCidrs(text)
    .map(parseCidr)
    .find((cidr) => !cidr.ok)?.error;
}

function tlsOf(api: KnownApi): KnownTls {
  return Object.fromEntries(Object.entries(api).filter(([key]) => key !== "kind" && key !== "url"));
}
