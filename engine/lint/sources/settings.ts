/**
 * Helpers that the readers of all products share, to convert settings into names, numbers, addresses and join
 * lists.
 */
import { portIn, withoutPort } from "../../base/hostPort.ts";
import type { AgentAddress, ClusterName } from "../model/agent.ts";
import type { Assignments } from "../model/assignments.ts";
import { canonicalHost, ipOfHost, isUnspecified } from "../model/host.ts";
import { readJoin, type Join, type JoinList } from "../model/join.ts";
import { isPlaceholderAddress, isPlaceholderName, isSockaddrTemplate } from "../model/placeholder.ts";
import { located, type Located, type Scalar } from "../model/source.ts";

/** A setting that is a text; a placeholder such as `DATACENTER_NAME` is unknown. */
export function textSetting(settings: Assignments, key: string): Located<string> | undefined {
  const setting = settings.scalar(key);
  if (setting === undefined || !setting.known) return setting;
  const text = String(setting.value);
  if (text === "") return undefined;
  return isPlaceholderName(text) ? { ...setting, known: false, text } : located(text, setting);
}

/** A setting that is true or false, also as a string, as Consul reads it. */
export function switchSetting(settings: Assignments, key: string): Located<boolean> | undefined {
  const setting = settings.scalar(key);
  if (setting === undefined || !setting.known) return setting;
  const value = String(setting.value).toLowerCase();
  if (value === "true" || value === "1") return located(true, setting);
  if (value === "false" || value === "0") return located(false, setting);
  return { ...setting, known: false, text: String(setting.value) };
}

/** A setting that is a number, also as a string. */
export function numberSetting(settings: Assignments, key: string): Located<number> | undefined {
  const setting = settings.scalar(key);
  if (setting === undefined || !setting.known) return setting;
  const value = Number(setting.value);
  return Number.isFinite(value) && setting.value !== ""
    ? located(value, setting)
    : { ...setting, known: false, text: String(setting.value) };
}

/** The setting's value; `fallback` if it is absent, and undefined if a placeholder hides it. */
export function effective<T>(setting: Located<T> | undefined, fallback: T): T | undefined {
  if (setting === undefined) return fallback;
  return setting.known ? setting.value : undefined;
}

/** The agent's cluster name. `fallback`, the product's default, counts only if the whole config is known. */
export function clusterName(
  setting: Located<string> | undefined,
  isClosed: boolean,
  fallback: string | undefined,
  normalise: (name: string) => string = (name) => name,
): ClusterName {
  if (setting?.known === true) return { kind: "named", name: normalise(setting.value), setting };
  if (setting !== undefined) return { kind: "unknown", setting };
  return isClosed && fallback !== undefined ? { kind: "implicit", name: fallback } : { kind: "unknown" };
}

/** All entries of a join list; a scalar in place of the list gives one malformed entry. */
export function joinsOf(settings: Assignments, key: string, list: JoinList): Join[] {
  const items = settings.list(key);
  return items.map((item) => readJoin(item, list, item.from === "file" && item.inList === undefined));
}

/** The entries of a ring's join list, which are also split at commas. Source: dskit flagext/stringslicecsvmulti.go. */
export function ringJoinsOf(settings: Assignments, key: string): Join[] {
  return settings.list(key).flatMap((item) => {
    const { value } = item;
    if (!value.known || !String(value.value).includes(",")) return [readJoin(item, "lan", false)];
    const text = String(value.value);
    const { path, span } = value.at;
    // If escapes or variables shift the offsets, each part gets the location of the whole value.
    const isAsWritten = span.end - span.start === text.length;
    return [...text.matchAll(/[^\s,]+/g)].map(({ 0: part, index }) => {
      const start = span.start + index;
      const at = isAsWritten ? { path, span: { start, end: start + part.length } } : value.at;
      return readJoin({ ...item, value: { ...value, value: part, at } }, "lan", false);
    });
  });
}

/** A literal address of the agent, without its port. Empty for templates, placeholders and `0.0.0.0`. */
export function literalAddress(
  setting: Located<Scalar> | undefined,
  plane: AgentAddress["plane"],
): readonly AgentAddress[] {
  if (setting?.known !== true) return [];
  const text = String(setting.value).trim();
  const host = withoutPort(text);
  if (host === "" || isPlaceholderAddress(host) || isSockaddrTemplate(host) || isUnspecified(host)) return [];
  return [addressOf(host, plane, "", setting.at)];
}

/** The agent's own name, which DNS may know. */
export function nameAddress(name: Located<string> | undefined, scope: string): readonly AgentAddress[] {
  if (name?.known !== true || isPlaceholderAddress(name.value) || ipOfHost(name.value) !== undefined)
    return [];
  return [addressOf(name.value, "both", scope, name.at)];
}

/** The machine's name, from the folder its files lie in. */
export function hostAddress(host: string | undefined, at: AgentAddress["at"]): readonly AgentAddress[] {
  if (host === undefined || host.includes(":")) return [];
  return [addressOf(host, "both", "", at)];
}

function addressOf(
  text: string,
  plane: AgentAddress["plane"],
  scope: string,
  at: AgentAddress["at"],
): AgentAddress {
  const { host, isName } = canonicalHost(text);
  return { host, isName, plane, scope, at };
}

/** The port of an address such as `10.0.0.1:7946`. */
export function portBehind(setting: Located<Scalar> | undefined): number | undefined {
  if (setting?.known !== true) return undefined;
  return portIn(String(setting.value).trim());
}
