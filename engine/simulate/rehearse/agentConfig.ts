/** How the agents of a rehearsal are configured: their product's defaults, the gossip settings of their files, their keys. */
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesFromText } from "../../base/bytes.ts";
import { Secret } from "../../base/secret.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import type { Agent } from "../../lint/model/agent.ts";
import type { GossipEncryption } from "../../lint/model/gossip.ts";
import { known } from "../../lint/model/source.ts";
import { consulLan, consulWan, nomadServer, serfAgent, type SerfConfig } from "../../protocol/serf/config.ts";
import { lan, local, wan, type SwimConfig } from "../../protocol/swim/config.ts";
import type { Plane, PoolKind } from "../../view/pool/poolView.ts";
import { Keyring, type Aead } from "../../protocol/wire/encryption.ts";
import type { SimulatedMember } from "./plan.ts";

/** Turns off coordinates and compression, which don't matter here, and name conflict votes, which can stop members. */
export function agentConfig(product: PoolKind, plane: Plane, agent?: Agent): SerfConfig {
  const base = profileOf(product, plane);
  const swim =
    agent === undefined
      ? base.swim
      : { ...profileSetting(agent, base.swim), ...gossipSettings(agent, plane) };
  return {
    ...base,
    disableCoordinates: true,
    enableNameConflictResolution: false,
    swim: { ...swim, enableCompression: false },
  };
}

function profileOf(product: PoolKind, plane: Plane): SerfConfig {
  if (product === "nomad") return nomadServer();
  if (product !== "consul") return serfAgent();
  return plane === "wan" ? consulWan() : consulLan();
}

const PROFILES: Readonly<Record<string, () => SwimConfig>> = { lan, local, wan };

/** Serf's `profile`. */
function profileSetting({ product, settings }: Agent, base: SwimConfig): SwimConfig {
  const profile = product === "serf" ? String(known(settings.scalar("profile"))) : "";
  return PROFILES[profile]?.() ?? base;
}

/** The settings that determine the speed of gossip, with their names in `SwimConfig`. */
const DURATIONS = new Map<string, keyof SwimConfig>([
  ["gossip_interval", "gossipIntervalMs"],
  ["probe_interval", "probeIntervalMs"],
  ["probe_timeout", "probeTimeoutMs"],
  ["pull_push_interval", "pushPullIntervalMs"],
]);
const COUNTS = new Map<string, keyof SwimConfig>([
  ["gossip_nodes", "gossipNodes"],
  ["retransmit_mult", "retransmitMult"],
  ["retransmit_factor", "retransmitMult"],
  ["suspicion_mult", "suspicionMult"],
]);

function gossipSettings(agent: Agent, plane: Plane): Partial<SwimConfig> {
  const found: [keyof SwimConfig, number][] = [];
  for (const key of gossipKeys(agent, plane)) {
    const name = key.slice(key.lastIndexOf(".") + 1);
    const value = known(agent.settings.scalar(key));
    const field = DURATIONS.get(name) ?? COUNTS.get(name);
    const number = DURATIONS.has(name) ? parseGoDurationMs(String(value)) : Number(value);
    if (field !== undefined && number !== undefined && number > 0) found.push([field, number]);
  }
  return Object.fromEntries(found);
}

/** Consul has a block for each pool; systems built on memberlist have the settings beside their join list. */
function gossipKeys({ product, settings }: Agent, plane: Plane): string[] {
  if (product !== "consul" && product !== "memberlist") return [];
  const prefix = product === "consul" ? `gossip_${plane}.` : "";
  return [...DURATIONS.keys(), ...COUNTS.keys()]
    .map((name) => prefix + name)
    .filter((key) => settings.has(key));
}

/** What the agent's files say about the speed of gossip, as written: `profile`, `gossip_lan.gossip_interval`. */
export function writtenGossipSettings(agent: Agent): string[] {
  const profile = agent.product === "serf" && agent.settings.has("profile") ? ["profile"] : [];
  return [...profile, ...(["lan", "wan"] as const).flatMap((plane) => gossipKeys(agent, plane))];
}

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** A stand-in for the cipher, so that no real key is used: it opens only what an equal key sealed. */
const FAKE_CIPHER: Aead = {
  seal(key, plain) {
    const sealed = new Uint8Array(NONCE_BYTES + plain.length + TAG_BYTES);
    sealed.set(plain, NONCE_BYTES);
    sealed.set(authTagOf(key), NONCE_BYTES + plain.length);
    return sealed;
  },
  open(key, sealed) {
    const end = sealed.length - TAG_BYTES;
    if (end < NONCE_BYTES) return undefined;
    const own = authTagOf(key);
    const other = sealed.subarray(end);
    return own.every((byte, i) => byte === other[i]) ? sealed.slice(NONCE_BYTES, end) : undefined;
  },
};

/** The keyring of a member; undefined if it gossips unencrypted. */
export function keyringOf(seal: GossipEncryption): Keyring | undefined {
  return seal.kind === "key"
    ? new Keyring(FAKE_CIPHER, [new Secret(sha256(bytesFromText(seal.identity)))])
    : undefined;
}

/** Replaces each unknown key with a known one, from the same pool if possible, so that it doesn't block a join. */
export function withKnownSeals(members: readonly SimulatedMember[]): readonly SimulatedMember[] {
  const withKnownKey = members.filter(({ seal }) => seal.kind !== "any");
  return members.map((member) => {
    if (member.seal.kind !== "any") return member;
    const like = withKnownKey.find(({ pool }) => pool === member.pool) ?? withKnownKey[0];
    return { ...member, seal: like?.seal ?? { kind: "none" } };
  });
}

function authTagOf(key: Secret): Uint8Array {
  return key.reveal().subarray(0, TAG_BYTES);
}
