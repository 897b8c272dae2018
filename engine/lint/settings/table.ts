/** The table of all agent settings. It drives the recognition of files, completion, hover, and the checks of names and values. */
import { memoize } from "../../base/collections.ts";
import type { GossipProduct } from "../model/agent.ts";
import { CONSUL_ROWS } from "./consul.ts";
import { KV_STORE, KV_STORE_ROW, MEMBERLIST_ROWS } from "./memberlist.ts";
import { NOMAD_ROWS } from "./nomad.ts";
import { SERF_ROWS } from "./serf.ts";
import { blockOf, type SettingTable, type Setting } from "./setting.ts";

/** Each product's settings and blocks, by their dotted path. */
export const SETTINGS: Readonly<Record<GossipProduct, ReadonlyMap<string, Setting>>> = {
  consul: tableOf(CONSUL_ROWS),
  nomad: tableOf(NOMAD_ROWS),
  serf: tableOf(SERF_ROWS),
  memberlist: tableOf(MEMBERLIST_ROWS),
};

function tableOf(rows: SettingTable): Map<string, Setting> {
  const table = new Map<string, Setting>();
  for (const [path, row] of Object.entries(rows)) {
    table.set(path, typeof row === "string" ? { type: row } : row);
    // The dot in Consul's `disable_compat_1.9` is part of the name.
    for (let block = blockOf(path.replace(/\.\d+$/, "")); block !== ""; block = blockOf(block))
      if (!table.has(block)) table.set(block, { type: "block" });
  }
  return table;
}

export function rowOf(product: GossipProduct, key: string): Setting | undefined {
  return key === KV_STORE ? KV_STORE_ROW : SETTINGS[product].get(key);
}

/** The settings that some supported version accepts, with their paths. */
export function acceptedSettings(product: GossipProduct): readonly [path: string, Setting][] {
  return withoutRemoved(SETTINGS[product]);
}

const withoutRemoved = memoize((table: ReadonlyMap<string, Setting>) =>
  [...table].filter(([, { isRemoved }]) => isRemoved !== true),
);
