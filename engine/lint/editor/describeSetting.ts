/** The sentences about a setting that hover and completion show. */
import { series, msg, t, textOf, type Message } from "../../base/message.ts";
import type { GossipProduct } from "../model/agent.ts";
import { MEANINGS } from "../settings/meanings.ts";
import type { SettingType } from "../settings/setting.ts";
import { SETTINGS } from "../settings/table.ts";

const TYPES: Readonly<Record<SettingType, Message>> = {
  boolean: msg`Takes true or false.`,
  number: msg`Takes a number.`,
  port: msg`Takes a port number.`,
  text: msg`Takes a string.`,
  duration: msg`Takes a duration, such as "30s".`,
  absolutePath: msg`Takes an absolute path.`,
  uuid: msg`Takes a UUID.`,
  ip: msg`Takes an IP address or an address template.`,
  ips: msg`Takes IP addresses, Unix sockets, or an address template.`,
  host: msg`Takes an address without a port.`,
  hostPort: msg`Takes an address, with or without a port.`,
  template: msg`Takes an address or an address template.`,
  socket: msg`Takes an address with a port.`,
  list: msg`Takes a list.`,
  joins: msg`Takes a list of addresses.`,
  block: msg`A block of settings.`,
  free: msg`A block whose content Lanekeeper doesn't check.`,
};

/** Empty if the product has no such setting. */
export function describeSetting(product: GossipProduct, path: string): string[] {
  const setting = SETTINGS[product].get(path);
  if (setting === undefined) return [];

  const { type, values, replacedBy } = setting;
  const lines = [textOf(MEANINGS[product][path] ?? TYPES[type])];
  if (values !== undefined) lines.push(t`Its values are ${series(values)}.`);
  if (replacedBy !== undefined) lines.push(t`Newer versions have ${replacedBy} in its place.`);
  return lines;
}
