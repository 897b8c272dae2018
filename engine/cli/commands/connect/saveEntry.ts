/** Writes one entry into `clusters.yaml`. The other entries, all comments, the encoding and the line ends stay. */
import { existsSync, readFileSync } from "node:fs";
import { isMap, isNode, isScalar, parseDocument, type Document, type YAMLMap } from "yaml";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { decodeText } from "../../../io/files/decodeText.ts";
import { decodeConfig, encodeLike } from "../../../io/files/workspaceFiles.ts";
import { writeFiles } from "../../../io/files/writeFiles.ts";
import { ENTRY_KEYS, type ClusterEntry } from "../../../io/network/access/clusterEntry.ts";
import { parseClusters, YAML_OPTIONS } from "../../../io/network/access/clustersFile.ts";

type Settings = ReadonlyMap<string, string | readonly string[]>;

export async function saveEntry(
  file: string,
  name: string,
  entry: ClusterEntry,
): Promise<Result<undefined, string>> {
  const before = existsSync(file) ? readFileSync(file) : Buffer.alloc(0);
  const old = decodeText(before);
  const [lineEnd = "\n"] = /\r\n?/.exec(old) ?? [];
  const text = withEntry(old.replaceAll(lineEnd, "\n"), name, settingsOf(entry));

  const read = await parseClusters(text ?? "", file);
  if (text === undefined || !read.ok || read.value.entries.get(name)?.ok !== true)
    return fail(
      t`nothing was saved, because ${file} would no longer be valid. Check its aliases, and that each name begins a line`,
    );

  const mark = decodeConfig(before)?.startsWith("\uFEFF") ? "\uFEFF" : "";
  const content = encodeLike(mark + text.replaceAll("\n", lineEnd), before);
  if (content === undefined)
    return fail(t`${file} has bytes that aren't UTF-8. Save it as UTF-8, and run this again`);

  const whyKeep = (existing: Buffer) =>
    existing.equals(before) ? undefined : t`another program changed it at the same time`;
  const written = writeFiles([{ path: file, content, whyKeep }], { createFolders: true });
  return written.ok ? ok(undefined) : fail(written.error.message);
}

function settingsOf(entry: ClusterEntry): Settings {
  const settings = new Map<string, string | readonly string[]>();
  for (const [field, [key]] of Object.entries(ENTRY_KEYS)) {
    const given = entry[field as keyof ClusterEntry];
    const value = typeof given === "boolean" || field === "clusterId" ? given?.toString() : given;
    if (value?.length) settings.set(key, value);
  }
  return settings;
}

/** A new entry is appended, which changes nothing else. Undefined if another entry has an alias of something that goes. */
function withEntry(text: string, name: string, settings: Settings): string | undefined {
  const isNew = !parseDocument(text, YAML_OPTIONS).has(name);
  const document: Document = parseDocument(isNew ? "" : text, YAML_OPTIONS);
  try {
    const own = document.get(name);
    document.set(name, update(isMap(own) ? own : document.createNode({}), settings, document));
    const written = document.toString({ lineWidth: 0, flowCollectionPadding: false });
    return isNew && text.trim() !== "" ? `${text.trimEnd()}\n\n${written}` : written;
  } catch {
    return undefined;
  }
}

/** The comments of a key stay with it. Those of a key that is removed move to the end of the entry. */
function update(entry: YAMLMap, settings: Settings, document: Document): YAMLMap {
  const orphans: string[] = [];
  entry.items = entry.items.filter(({ key, value }) => {
    const isKept = isScalar(key) && settings.has(String(key.value));
    if (!isKept) orphans.push(...commentsIn(key), ...commentsIn(value));
    return isKept;
  });

  for (const [key, value] of settings) {
    const old: unknown = entry.get(key, true);
    if (isNode(old) && JSON.stringify(old.toJS(document)) === JSON.stringify(value)) continue;

    const node = document.createNode(value, { flow: true });
    entry.set(key, Object.assign(node, { comment: commentsIn(old).join("\n") || undefined }));
  }
  entry.flow = false;
  entry.comment = [entry.comment ?? [], orphans].flat().join("\n") || null;
  return entry;
}

function commentsIn(node: unknown): string[] {
  if (!isNode(node)) return [];
  const items: readonly unknown[] = "items" in node ? node.items : [];
  return [node.commentBefore ?? [], items.flatMap(commentsIn), node.comment ?? []].flat();
}
