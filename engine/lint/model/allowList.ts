/**
 * Reads `serf_lan_allowed_cidrs` and `serf_wan_allowed_cidrs`: the addresses that a pool admits. Source:
 * memberlist config.go.
 */
import { ipToBytes, parseIp } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import type { Agent } from "./agent.ts";
import { isPlaceholderAddress } from "./placeholder.ts";
import { known, type SettingLocation } from "./source.ts";

export type AllowListKey = "serf_lan_allowed_cidrs" | "serf_wan_allowed_cidrs";

export interface AllowList {
  readonly key: AllowListKey;
  readonly entries: readonly AllowListEntry[];
  /** False if a placeholder hides part of the list, so that what it covers is unknown. */
  readonly isComplete: boolean;
  /** Where to report about the whole list: its first entry, or the setting if it is empty. */
  readonly origin: SettingLocation;
}

export interface AllowListEntry {
  readonly origin: SettingLocation;
  readonly text: string;
  /** The range, or why Consul refuses it. */
  readonly range: AllowedRange | undefined;
  readonly problem: string | undefined;
}

/** A range whose base is kept in bytes, since it is compared with every address of the fleet. */
interface AllowedRange {
  readonly base: Uint8Array;
  readonly prefixBits: number;
}

/** Agents never change, so their lists are read once. */
const LISTS = new WeakMap<Agent, Map<AllowListKey, AllowList | undefined>>();

/** The agent's list; undefined if it has none, which allows every address. */
export function allowListOf(agent: Agent, key: AllowListKey): AllowList | undefined {
  if (!agent.settings.has(key)) return undefined;
  const lists = LISTS.get(agent) ?? new Map<AllowListKey, AllowList | undefined>();
  LISTS.set(agent, lists);
  if (!lists.has(key)) lists.set(key, readAllowList(agent, key));
  return lists.get(key);
}

/** Whether it is a Consul agent, without `-dev`, that has an allow list for either pool. */
export function hasAllowList({ product, isDev, settings }: Agent): boolean {
  const hasList = settings.has("serf_lan_allowed_cidrs") || settings.has("serf_wan_allowed_cidrs");
  return product === "consul" && !isDev && hasList;
}

/** The ranges as one text; lists with equal texts admit the same addresses. */
export function allowListText({ entries }: AllowList): string {
  return entries.map(({ text }) => text).join(" ");
}

function readAllowList(agent: Agent, key: AllowListKey): AllowList | undefined {
  const items = agent.settings.list(key);
  const last = agent.settings.history(key).at(-1);
  if (last === undefined) return undefined;
  const entries = items.flatMap(({ value }) => {
    const text = String(known(value) ?? "");
    const isUnknown =
      text === "" || isPlaceholderAddress(text) || isPlaceholderAddress(text.split("/")[0] ?? "");
    return isUnknown ? [] : [entryOf(text, value)];
  });
  const isComplete = entries.length === items.length && last.node.kind !== "unknown";
  return { key, entries, isComplete, origin: entries[0]?.origin ?? last };
}

export function allows({ entries }: AllowList, ip: string): boolean {
  const bytes = ipToBytes(ip);
  return entries.some(({ range }) => range !== undefined && covers(range, bytes));
}

/** Whether the range contains the address. An IPv4 range never contains an IPv6 address, or the reverse. */
export function covers({ base, prefixBits }: AllowedRange, ip: Uint8Array): boolean {
  if (base.length !== ip.length) return false;
  const whole = prefixBits >> 3;
  for (let i = 0; i < whole; i += 1) if (base[i] !== ip[i]) return false;
  const mask = (0xff00 >> (prefixBits & 7)) & 0xff;
  return whole === ip.length || ((base[whole] ?? 0) & mask) === ((ip[whole] ?? 0) & mask);
}

/** Consul masks host bits itself, and refuses a bare address. Source: Go net.ParseCIDR. */
function entryOf(text: string, origin: SettingLocation): AllowListEntry {
  const [address = "", bits] = text.trim().split("/");
  if (bits === undefined) {
    return {
      origin,
      text,
      range: undefined,
      problem: t`has no prefix length, so Consul rejects it. Write a range such as 10.1.0.0/16`,
    };
  }
  const ip = parseIp(address);
  const prefixBits = Number(bits);
  if (!ip.ok || !/^\d{1,3}$/.test(bits) || prefixBits > (ip.value.includes(":") ? 128 : 32)) {
    return { origin, text, range: undefined, problem: t`isn't an IP range such as 10.1.0.0/16` };
  }
  return { origin, text, range: { base: ipToBytes(ip.value), prefixBits }, problem: undefined };
}
