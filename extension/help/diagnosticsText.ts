/**
 * Writes the text that the command *Copy Diagnostics* (`helpCommands.ts`) puts on the clipboard for a bug report:
 * versions, changed settings, and a line of counters for each observed pool. Nothing in it identifies a pool. It stays
 * English (isn't translated), because the maintainers read it.
 *
 *     - setting trace: "messages"
 *     - pool 1: guest, no answer yet; stopped by timeout
 *
 * "guest" means that Lanekeeper reads the gossip pool without joining it. "reporters" are the agents
 * that it asks for their member lists.
 *
 * No VS Code here: this file doesn't import `vscode`, so plain unit tests can load it.
 */
import type { PoolView } from "../../engine/index.ts";

export interface DiagnosedPool {
  /** True if Lanekeeper has joined the pool. Otherwise it is a guest, which reads the pool without joining. */
  readonly isMember: boolean;
  /** Undefined until the pool has answered. */
  readonly view: PoolView | undefined;
  /** The kind of error that keeps Lanekeeper from reading the pool, such as `timeout` or `wrongKey`. */
  readonly problemKind: string | undefined;
}

export interface Diagnosed {
  readonly versions: Readonly<Record<string, string>>;
  /** The settings that differ from their default, by key. The caller masks values that contain addresses or names. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly pools: readonly DiagnosedPool[];
}

/** Markdown. Pools are numbered; their names, addresses, tags and messages are left out. */
export function diagnosticsText({ versions, settings, pools }: Diagnosed): string {
  const lines = [
    "### Lanekeeper diagnostics",
    "",
    ...Object.entries(versions).map(([name, version]) => `- ${name}: ${version}`),
    ...Object.entries(settings).map(([key, value]) => `- setting ${key}: ${JSON.stringify(value)}`),
    "",
    pools.length === 0 ? "No pool is attached." : "",
    ...pools.map(poolLine),
  ];
  return `${lines.join("\n").trim()}\n`;
}

function poolLine({ view, problemKind, isMember }: DiagnosedPool, index: number): string {
  const way = isMember ? "member" : "guest";
  if (view === undefined) return `- pool ${index + 1}: ${way}, no answer yet${problemText(problemKind)}`;
  const { info, count, reporters, findings, problems, revision, traffic } = view;
  const answered = reporters.filter(({ answeredAtMs }) => answeredAtMs > 0).length;
  return [
    `- pool ${index + 1}: ${info.kind} ${info.plane}, ${info.attach}, ${count} rows, revision ${revision}`,
    `${answered} of ${reporters.length} reporters answered`,
    `findings ${kinds(findings)}, problems ${kinds(problems)}${problemText(problemKind)}`,
    `${traffic.packetsOut} packets out, ${traffic.packetsIn} in, ${traffic.packetsUnasked} unasked`,
  ].join("; ");
}

/** Counts the entries by kind: `flapping ×2 noLeader ×1`, or `none`. */
function kinds(list: readonly { readonly kind: string }[]): string {
  const counts = new Map<string, number>();
  for (const { kind } of list) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts.size === 0 ? "none" : [...counts].map(([kind, count]) => `${kind} ×${count}`).join(" ");
}

function problemText(kind: string | undefined): string {
  return kind === undefined ? "" : `; stopped by ${kind}`;
}
