/** Reads host names and their addresses from `/etc/hosts` and Ansible inventories. */
import type { ConfigDocument } from "../model/assignments.ts";
import type { NameRecord } from "../model/facts.ts";
import { canonicalHost, ipOfHost } from "../model/host.ts";
import type { SourceText } from "../model/source.ts";
import { entryOf, itemsOf, stringOf, type ConfigNode, type Span } from "../parse/tree.ts";

/** Reads `10.1.0.10 web-1 web-1.example.net` and `web-1 ansible_host=10.1.0.10`, line by line. */
export function readNames(source: SourceText): NameRecord[] {
  const records: NameRecord[] = [];
  let offset = 0;
  for (const line of source.text.split("\n")) {
    const at = source.where(offset, offset + line.trimEnd().length);
    const [first = "", ...rest] = line.replace(/#.*/, "").trim().split(/\s+/);
    const host = rest
      .map((word) => /^ansible_(?:ssh_)?host=(.+)$/.exec(word)?.[1])
      .find((ip) => ip !== undefined);
    if (ipOfHost(first) !== undefined) {
      for (const name of rest) records.push({ ...record(name, first), at });
    } else if (host !== undefined && ipOfHost(host) !== undefined)
      records.push({ ...record(first, host), at });
    offset += line.length + 1;
  }
  return records;
}

/** How deep Ansible nests groups in groups. */
const DEPTH_MAX = 8;

/** Hosts of an inventory in YAML: any name with an `ansible_host` below it. */
export function readYamlInventory(
  document: ConfigDocument,
  node: ConfigNode = document.root,
  depth = 0,
): NameRecord[] {
  if (node.kind !== "object" || depth > DEPTH_MAX) return [];
  return node.entries.flatMap(({ keys, value }) => {
    const ip = stringOf(entryOf(value, "ansible_host")?.value);
    const name = keys[0];
    const own = ip !== undefined && name !== undefined && ipOfHost(ip) !== undefined;
    const below = readYamlInventory(document, value, depth + 1);
    return own ? [{ ...record(name.text, ip), at: document.locate(name.span) }, ...below] : below;
  });
}

/** Reads a Compose service's `extra_hosts`, a mapping or a list of `name:ip`. The names are valid in its project. */
export function readExtraHosts(
  document: ConfigDocument,
  node: ConfigNode | undefined,
  nameScope: string,
): NameRecord[] {
  return pairsOf(node).flatMap(({ name, ip, span }) =>
    ipOfHost(ip) === undefined ? [] : [{ ...record(name, ip), nameScope, at: document.locate(span) }],
  );
}

function pairsOf(node: ConfigNode | undefined): { name: string; ip: string; span: Span }[] {
  if (node?.kind === "object") {
    return node.entries.map(({ keys, value, span }) => ({
      name: keys[0]?.text ?? "",
      ip: stringOf(value) ?? "",
      span,
    }));
  }
  return itemsOf(node).map((item) => {
    const [, name = "", ip = ""] = /^([^:=]+)[:=](.+)$/.exec(stringOf(item) ?? "") ?? [];
    return { name, ip, span: item.span };
  });
}

function record(name: string, ip: string): Omit<NameRecord, "at"> {
  return { name: canonicalHost(name).host, ip: canonicalHost(ip).host, nameScope: "" };
}
