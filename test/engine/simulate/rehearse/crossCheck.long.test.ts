/**
 * The linter and the rehearsal must agree. If the linter reports that two pools meet, they merge in the rehearsal, or
 * would merge without the name, key or label that keeps them apart. If it reports nothing, no two pools meet, except where
 * a key holds, or an agent with `-dev` is refused.
 */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import type { LintFinding } from "../../../../engine/lint/finding.ts";
import { isSpellingVariant } from "../../../../engine/lint/model/agent.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { rehearse } from "../../../../engine/simulate/rehearse/rehearse.ts";
import { readExpected, readWorkspace } from "../../lint/workspaces.ts";

/** Rules that report a line by which two pools meet. */
const MEETING = new Set([
  "GM101",
  "GM102",
  "GM105",
  "GM106",
  "GM107",
  "GM201",
  "GM202",
  "GM207",
  "GM503",
  "GM504",
  "GM607",
  "GM801",
  "GM803",
  "GM902",
  "GM1004",
  "GM1005",
]);
const FOLDERS = ["test/fixtures/fleets", "test/fixtures/fleets-own"].filter((folder) => existsSync(folder));

/** Leaves out what the rehearsal does not play: Nomad's RPC lists, ports used twice, and joins that depend on the place. */
function isAboutMeeting({ code, severity, message, fix }: LintFinding): boolean {
  if (!MEETING.has(code) || severity === "information") return false;
  if ((code === "GM102" || code === "GM503") && /of region|of this region|region "/.test(message))
    return false;
  if (code === "GM503") return severity === "error";
  // Only a join to a wrong port has a fix; ports used twice have none.
  return !(code === "GM607" && fix === undefined);
}

/** If two lists name one seed, the rehearsal trusts one of them, and reports the other as the line that crosses. */
function meets({ code, path: file, line, related }: LintFinding, lines: ReadonlySet<string>): boolean {
  // This rule's other place is the region's name, not the seed.
  if (
    code === "GM902" &&
    related.some((place) => [...lines].some((other) => other.startsWith(`${place.path}:`)))
  )
    return true;
  return [{ path: file, line }, ...related].some((place) => lines.has(`${place.path}:${place.line}`));
}

describe.each(FOLDERS)("%s", (folder) => {
  it.each(readdirSync(folder).sort())("%s: linter and rehearsal agree", (name) => {
    const place = path.join(folder, name);
    const session = createSession(readWorkspace(path.join(place, "ws")), { rules: RULES });
    const found = session.findings().filter(isAboutMeeting);
    const crossings = rehearse(session).crossings.flatMap((join) => [
      join,
      ...join.alike.map((other) => ({ ...join, ...other })),
    ]);
    const lines = new Set(crossings.map(({ place }) => place));
    const trials = new Set(session.fleet.agents.flatMap(({ isDev, files }) => (isDev ? files : [])));
    const noted = crossings.filter(
      ({ outcome, barriers, at }) =>
        outcome === "merged" || !(barriers.includes("gossip key") || trials.has(at.path)),
    );
    const flagged = new Set(found.map(({ path: file, line }) => `${file}:${line}`));
    expect({
      missedByRehearsal: found
        .filter((finding) => !meets(finding, lines))
        .map(({ code, path: file, line }) => `${code} ${file}:${line}`),
      missedByLinter: noted
        .filter(({ place, from, to }) => !flagged.has(place) && !isSpellingVariant(from.title, to.title))
        .map(({ place }) => place),
      neverMerges: crossings
        .filter(({ outcome, unguarded }) => outcome === "held" && unguarded?.firstMs === undefined)
        .map(({ place }) => place),
    }).toEqual({ missedByRehearsal: [], missedByLinter: [], neverMerges: [] });
    if (readExpected(place).clean) expect(noted).toEqual([]);
  });
});
