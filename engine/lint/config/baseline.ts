/**
 * Reads, writes and applies the baseline: a file of known findings, so that only new ones are reported. Each
 * entry has a path, a rule, a fingerprint and a message. The message is for reviewers and is never compared.
 */
import { jsonText } from "../../base/json.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { newerFormat } from "../../base/newerFormat.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { LintFinding } from "../finding.ts";
import { DIFFERS_FROM_LIVE_POOL } from "./ruleNames.ts";

const VERSION = 1;

export interface BaselineEntry {
  readonly path: string;
  readonly rule: string;
  readonly message: string;
  readonly fingerprint: string;
}

/** The text of a baseline with the entries of `before`, followed by all the findings. */
export function writeBaseline(
  findings: readonly LintFinding[],
  fingerprints: ReadonlyMap<LintFinding, string>,
  before: readonly BaselineEntry[] = [],
): string {
  const added = findings.map((finding): BaselineEntry => {
    const { path, rule, message } = finding;
    return { path, rule, message, fingerprint: fingerprints.get(finding) ?? "" };
  });
  return `${jsonText({ version: VERSION, findings: [...before, ...added] }, 2)}\n`;
}

/** How a baseline begins. One that is truncated or has merge conflicts further down is still recognized. */
const BASELINE_START = /^\s*\{\s*"version":\s*\d+,\s*"findings":\s*\[\s*(?:\]|\{\s*"path"|<{7}|$)/;

/** Why a file must not be replaced by a new baseline: it is something else, or a newer release wrote it. */
export function whyKeepBaseline(text: string): string | undefined {
  const newer = newerFormat(parseJson(text)?.version, VERSION);
  if (newer !== undefined) return newer;
  if (text.trim() === "" || BASELINE_START.test(text) || readBaseline(text).ok) return undefined;
  return t`it exists and isn't a baseline. Give the baseline a file of its own, such as lanekeeper-baseline.json`;
}

export function readBaseline(text: string): Result<readonly BaselineEntry[], string> {
  const value = parseJson(text);
  if (value === undefined) return fail(t`it isn't JSON. Write a new one with ${CLI.writeBaseline}`);
  const { version, findings } = value;
  const newer = newerFormat(version, VERSION);
  if (newer !== undefined) return fail(newer);
  if (version !== VERSION)
    return fail(t`its version isn't ${VERSION}. Write a new one with ${CLI.writeBaseline}`);
  if (!Array.isArray(findings) || !findings.every(isEntry)) {
    return fail(t`\`findings\` isn't a list of entries with path, rule, and fingerprint`);
  }
  const damaged = findings.find(({ path }) => hasLostBytes(path));
  if (damaged === undefined) return ok(findings);
  const line = text.split("\n").findIndex((each) => each.includes(damaged.path)) + 1;
  return fail(t`line ${line}: ${LOST_BYTES}`);
}

function parseJson(text: string): { readonly version?: unknown; readonly findings?: unknown } | undefined {
  try {
    // `trimStart` removes a byte order mark, which `JSON.parse` refuses.
    return (JSON.parse(text.trimStart()) ?? {}) as object;
  } catch {
    return undefined;
  }
}

function isEntry(value: unknown): value is BaselineEntry {
  const { path, rule, fingerprint } = (value ?? {}) as Partial<Record<keyof BaselineEntry, unknown>>;
  return [path, rule, fingerprint].every((field) => typeof field === "string");
}

export interface Baselined {
  /** Findings that are not in the baseline. */
  readonly fresh: readonly LintFinding[];
  /** Entries that match no finding. Entries about live pools may match again when a pool is compared. */
  readonly stale: readonly BaselineEntry[];
}

export function applyBaseline(
  findings: readonly LintFinding[],
  fingerprints: ReadonlyMap<LintFinding, string>,
  entries: readonly BaselineEntry[],
): Baselined {
  const left = new Map(entries.map((entry) => [identity(entry.path, entry.rule, entry.fingerprint), entry]));
  const fresh: LintFinding[] = [];
  for (const finding of findings) {
    const wasKnown = left.delete(identity(finding.path, finding.rule, fingerprints.get(finding) ?? ""));
    if (!wasKnown) fresh.push(finding);
  }
  return { fresh, stale: [...left.values()].filter(({ rule }) => rule !== DIFFERS_FROM_LIVE_POOL.id) };
}

function identity(path: string, rule: string, fingerprint: string): string {
  return [path, rule, fingerprint].join("\n");
}

/**
 * 16 hex digits for each finding, made from its rule, its path and the text of its line; findings that are equal in all
 * three are numbered. The message is left out, so a baseline survives a new version with other words.
 *
 * 64 bits are enough to tell the findings of a workspace apart, and far too few to get a gossip key back from them.
 */
export function fingerprints(
  findings: readonly LintFinding[],
  textOf: (path: string) => string | undefined,
): ReadonlyMap<LintFinding, string> {
  const seen = new Map<string, number>();
  const result = new Map<LintFinding, string>();

  for (const finding of findings) {
    const identity = [
      // One rule reports live pools at several severities. Accepting a mild finding must not hide a severe
      // one.
      finding.rule === DIFFERS_FROM_LIVE_POOL.id ? `${finding.rule} ${finding.severity}` : finding.rule,
      finding.path,
      lineAt(textOf(finding.path) ?? "", finding.span.start),
    ].join("\n");

    const before = seen.get(identity) ?? 0;
    seen.set(identity, before + 1);
    result.set(finding, hash64(`${identity}\n${before}`));
  }

  return result;
}

/** The line that contains the offset, without indentation. */
function lineAt(text: string, offset: number): string {
  const end = text.indexOf("\n", offset);
  return text.slice(text.lastIndexOf("\n", offset - 1) + 1, end === -1 ? undefined : end).trim();
}

/** FNV-1a over UTF-16 code units, twice 32 bits from different bases. Source: draft-eastlake-fnv. */
function hash64(text: string): string {
  return [0x811c9dc5, 0x3d4f2a91].map((basis) => hash32(text, basis)).join("");
}

function hash32(text: string, basis: number): string {
  let hash = basis;
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, "0");
}
