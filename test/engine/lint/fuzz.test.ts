/**
 * No file makes the linter throw, every finding is inside its file, and an edited session finds what a new one finds.
 * `LINT_FUZZ_FILES` sets the number of mutated files; the seed is fixed, so that a failure can be repeated.
 */
import { expect, it } from "vitest";
import { SeededRandom } from "../../../engine/base/random.ts";
import { DEFAULT_CONFIG } from "../../../engine/lint/config/config.ts";
import { filterFindings, createRefiner } from "../../../engine/lint/config/filterFindings.ts";
import { HOUSEKEEPING, RuleNames } from "../../../engine/lint/config/ruleNames.ts";
import type { LintFinding } from "../../../engine/lint/finding.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession, type FleetSession } from "../../../engine/lint/session.ts";
import { mutated, SEED_FILES } from "./parse/mutations.ts";
import { examplesOf } from "./ruleExamples.ts";
import { runsOf } from "../../support/longRun.ts";

const FILES = Number(process.env["LINT_FUZZ_FILES"] ?? runsOf(2_000));
/** A whole new session for each edit would cost more than all edits together. */
const COMPARED_EVERY = 20;

const refine = createRefiner(DEFAULT_CONFIG, new RuleNames([...RULES, ...HOUSEKEEPING]));
const options = { rules: RULES };
const findingsOf = (session: FleetSession): readonly LintFinding[] =>
  filterFindings(session, [], { refine, baseline: [] }).all;

const EXCUSED = `# lanekeeper-disable GM702, rejoin-after-leave -- power cuts
datacenter = "dc1"
rejoin_after_leave = true // lanekeeper-disable-line GM702
/* lanekeeper-enable */
# lanekeeper-disable-next-line stale-members-kept, GM607 -- a slow link
reconnect_timeout = "720h"
`;

/** Small fleets with something to find in each, and files of every language. */
const WORKSPACES: readonly (readonly (readonly [path: string, text: string])[])[] = [
  ...RULES.map(({ id }) => Object.entries(examplesOf(id).wrong)),
  ...SEED_FILES.map((file) => [file]),
  [["excused.hcl", EXCUSED]],
];

it(`${FILES} mutated files are linted`, () => {
  const random = new SeededRandom(20_261_126);
  const sessions = WORKSPACES.map((files) => ({
    session: createSession(files, options),
    texts: new Map(files),
    files,
  }));
  for (let i = 0; i < FILES; i += 1) {
    const one = sessions[random.below(sessions.length)];
    const [path, text] = one?.files[random.below(one.files.length)] ?? ["", ""];
    if (one === undefined) continue;
    const edited = mutated(text, random);
    one.texts.set(path, edited);
    one.session.open(path, edited);
    one.session.update();
    const findings = findingsOf(one.session);
    for (const finding of findings) {
      if (!isInside(finding, one.texts)) expect.fail(`${finding.code} ${JSON.stringify([...one.texts])}`);
    }
    if (i % COMPARED_EVERY === 0) expect(findings).toEqual(findingsOf(createSession(one.texts, options)));
  }
}, 1_200_000);

function isInside(finding: LintFinding, texts: ReadonlyMap<string, string>): boolean {
  const places = [finding, ...finding.related, ...(finding.fix?.edits ?? [])];
  return places.every(({ path, span }) => {
    const text = texts.get(path);
    return text !== undefined && 0 <= span.start && span.start <= span.end && span.end <= text.length;
  });
}
