/** Opens the case of an accident from what `--from` names and from the two sides. */
import { fail, ok, type Result } from "../../base/result.ts";
import type { DialectId } from "../../firewall/dialect.ts";
import { parseLane } from "../../lanes/lane.ts";
import { isMix, type MixKind } from "../../lanes/finding.ts";
import { findMixes } from "../../lanes/mix.ts";
import { openCase, refusedKind, type CaseFinding, type RunbookCase } from "../../unmix/case.ts";
import {
  readRoster,
  readSides,
  type RosterOptions,
  type RosterSource,
  type SideOptions,
} from "./rosterSource.ts";
import type { CommandProblem } from "./talk.ts";

export interface CaseSourceOptions extends RosterOptions, SideOptions {
  readonly dialect: DialectId;
  /** The kind that a person chose; by default it follows from what was read. */
  readonly kind?: MixKind;
}

export async function readCase(
  options: CaseSourceOptions,
  nowMs: number,
): Promise<Result<RunbookCase, CommandProblem>> {
  const source = await readRoster(options);
  if (!source.ok) return fail({ code: 2, text: source.error });
  const sides = readSides(source.value.roster, options);
  if (!sides.ok) return sides;
  const { dialect, kind } = options;
  const refused = refusedKind(source.value.roster, sides.value, kind);
  if (refused !== undefined) return fail({ code: 1, text: refused });
  const opened = openCase(source.value.roster, sides.value, {
    dialect,
    findings: findingsOf(source.value, options),
    nowMs,
    ...(kind === undefined ? {} : { kind }),
  });
  if (opened.ok) return ok(opened.value);
  const how =
    "Name a side with --assign NAME=a, NAME=b or NAME=apart; or many by a range: --a dc1,10.1.0.0/24.";
  return fail({ code: 1, text: `${opened.error} ${how}` });
}

function findingsOf({ view, evidence }: RosterSource, { a, b }: SideOptions): readonly CaseFinding[] {
  if (view !== undefined) return view.findings.filter(isMix);
  const lanes = [a, b].flatMap((text) => {
    const lane = parseLane(text);
    return lane.ok ? [lane.value] : [];
  });
  return findMixes(evidence, lanes).filter(isMix);
}
