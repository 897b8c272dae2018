/**
 * `lanekeeper unmix plan` opens a runbook; `next`, `status` and `say` read again, note what is seen, and show the step.
 * They run nothing.
 * Exit codes: 0 shown, 1 something is wrong and has to be mended first, 2 wrong use.
 */
import path from "node:path";
import { existsSync } from "node:fs";
import { formatAddress } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { JOURNAL_FILE, readJournal, writeFolder } from "../../../io/files/runbookFolder.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { coveringRanges } from "../../../observe/client/admission.ts";
import { agentsToRead } from "../../../remediate/runbook/checks.ts";
import { commandsOf } from "../../../remediate/runbook/commands.ts";
import {
  logged,
  openJournal,
  withOffer,
  type Journal,
  type Said,
} from "../../../remediate/runbook/journal.ts";
import type { Observation } from "../../../remediate/runbook/observation.ts";
import { ruleSetOf, type CaseRuleSet } from "../../../remediate/runbook/ruleSet.ts";
import {
  runbookStatus,
  currentStep,
  observe,
  offer,
  stated,
  type RunbookStatus,
} from "../../../remediate/runbook/runbook.ts";
import {
  KIND_TITLES,
  openingText,
  runbookMarkdown,
  stepText,
} from "../../../remediate/runbook/runbookText.ts";
import { actionKey, type ActionCommands } from "../../../remediate/runbook/step.ts";
import { readBy } from "../../input/accessArguments.ts";
import { readCase, sourcesOf, type CaseSourceOptions } from "../../input/rosterSource.ts";
import {
  hasAddress,
  isAnythingRead,
  noteFiles,
  nothingRead,
  readSources,
  type ReadOptions,
} from "./runbookSource.ts";
import { exitWith, warn, terminalOf } from "../../terminal.ts";

/** Shows the commands that are allowed now, and notes that people may have run them. */
export async function unmixNext(folder: string, options: ReadOptions): Promise<number> {
  return step(folder, options, true);
}

/** The same without commands: it asks nobody to do anything. */
export async function unmixStatus(folder: string, options: ReadOptions): Promise<number> {
  return step(folder, options, false);
}

async function step(folder: string, options: ReadOptions, isOffering: boolean): Promise<number> {
  if (!/^\d{1,4}$/.test(options.readFor)) return exitWith(2, "--read-for needs a number of seconds");
  const known = await readJournal(folder);
  if (!known.ok) return exitWith(2, known.error);
  const seen = await readSources(known.value, options);
  if (!seen.ok) return exitWith(2, seen.error);
  const nowMs = Date.now();
  const by = readBy(options, hasAddress(options));
  const noted = await noteFiles({ ...known.value, readBy: { ...known.value.readBy, ...by } }, options.from);
  const journal = !isAnythingRead(options) ? noted : observe(noted, seen.value, nowMs);
  return show(
    folder,
    isOffering ? offerAll(journal, seen.value, nowMs) : { journal, commands: [] },
    seen.value,
    nowMs,
  );
}

export interface SayOptions {
  /** Name of the member that is stopped. */
  readonly member?: string;
}

/** Notes what a person says about the open step. */
export async function unmixSay(folder: string, what: Said["what"], { member }: SayOptions): Promise<number> {
  const known = await readJournal(folder);
  if (!known.ok) return exitWith(2, known.error);
  const open = currentStep(known.value);
  if (open === undefined) return exitWith(2, "all steps are done; there is nothing left to confirm");
  if ((what === "down") !== (member !== undefined))
    return exitWith(2, "`down` needs --member NAME, and no other answer takes it");
  const found = known.value.case.members.filter(({ name }) => name === member);
  if (member !== undefined && found.length !== 1)
    return exitWith(
      2,
      `${found.length === 0 ? "no member" : "more than one member"} is called "${member}" in this runbook`,
    );
  const id = found[0]?.id;
  const nowMs = Date.now();
  const said = stated(
    known.value,
    { step: open.id, what, ...(id === undefined ? {} : { member: id }) },
    nowMs,
  );
  const seen = nothingRead(nowMs);
  // If only a person can confirm the step, it is done now. Every other step still waits for an observation.
  const isDone = runbookStatus(said, seen, nowMs).check.isDone;
  return show(folder, { journal: isDone ? observe(said, seen, nowMs) : said, commands: [] }, seen, nowMs);
}

interface Shown {
  readonly journal: Journal;
  readonly commands: readonly ActionCommands[];
}

/** Offers the allowed actions one by one, because each that is shown may change what else is allowed. */
function offerAll(start: Journal, seen: Observation, nowMs: number): Shown {
  let journal = start;
  const commands: ActionCommands[] = [];
  for (const action of runbookStatus(start, seen, nowMs).actions) {
    const key = actionKey(action);
    if (!runbookStatus(journal, seen, nowMs).actions.some((each) => actionKey(each) === key)) continue;
    const made = commandsOf({ journal, seen, nowMs }, action);
    if (!made.ok) {
      warn(`note: ${made.error}`);
      continue;
    }
    journal = offer(journal, seen, action, nowMs);
    commands.push(made.value);
  }
  return { journal, commands };
}

async function show(
  folder: string,
  { journal, commands }: Shown,
  seen: Observation,
  nowMs: number,
): Promise<number> {
  const board = runbookStatus(journal, seen, nowMs);
  const document = runbookMarkdown(journal, board, commands, nowMs);
  await writeFolder(
    folder,
    journal,
    document,
    commands.flatMap(({ files }) => files),
  );
  const next = nextCommandsText(folder, journal, board).split("\n").map(escapeControlChars).join("\n");
  process.stdout.write(stepText(journal, board, commands, nowMs, terminalOf(process.stdout)) + next);
  return board.alarm === "" ? 0 : 1;
}

// `lanekeeper unmix plan`: opens a runbook in a folder, with the document, the journal and the rule set. Runs nothing.
// Exit codes: 0 written, 1 refused, 2 wrong use.

export interface PlanOptions extends CaseSourceOptions {
  readonly output: string;
}

export async function unmixPlan(options: PlanOptions, nowMs = Date.now()): Promise<number> {
  const { output } = options;
  if (existsSync(path.join(output, JOURNAL_FILE)))
    return exitWith(
      2,
      `${output} already has a runbook. Lanekeeper never overwrites one; name another folder`,
    );
  const opened = await readCase(options, nowMs);
  if (!opened.ok) return exitWith(opened.error.code, opened.error.text);
  const from = sourcesOf(options).at(-1);
  const isLive = from !== undefined && from !== "-" && !existsSync(from);
  let journal: Journal = { ...openJournal(opened.value, nowMs), readBy: readBy(options, isLive) };
  const set = isCut(journal, nowMs) ? ruleSetOf(opened.value, "gossip") : undefined;
  if (set?.ok === false) return exitWith(1, set.error);
  if (set !== undefined) journal = withRules(journal, set.value, nowMs);
  const board = runbookStatus(journal, nothingRead(nowMs), nowMs);
  await writeFolder(output, journal, runbookMarkdown(journal, board, [], nowMs), set?.value.files ?? []);
  if (opened.value.certainty !== "certain" && options.kind === undefined)
    warn(
      t`note: this kind of merge (${KIND_TITLES[opened.value.kind]}) is ${opened.value.certainty}, not certain; check with \`lanekeeper diagnose\`, or choose one with --kind`,
    );
  for (const warning of set?.value.policy.warnings ?? []) warn(`note: ${warning}`);
  process.stdout.write(
    openingText(journal, terminalOf(process.stdout)) +
      stepText(journal, board, [], nowMs, terminalOf(process.stdout)) +
      nextCommandsText(output, journal, board),
  );
  return exitWith(0, `wrote ${output}; runbook.md in it records every step`);
}

/** The rules are written early, so that people can read them. They may be applied from now on, and the journal says so. */
function withRules(journal: Journal, { policy }: CaseRuleSet, nowMs: number): Journal {
  const text = `Wrote firewall rules ${policy.id}, revision ${policy.revision}. Don't apply them before the step Isolate.`;
  return logged(withOffer(journal, actionKey({ kind: "cut", ports: "gossip" }), nowMs), nowMs, text);
}

function isCut(journal: Journal, nowMs: number): boolean {
  return runbookStatus(journal, nothingRead(nowMs), nowMs).steps.some(
    ({ step: { id, actions } }) => id === "isolate" && actions !== undefined,
  );
}

// The commands that continue a runbook from here, ready to be copied.

/** Returns "" when all steps are done. */
function nextCommandsText(
  folder: string,
  journal: Journal,
  { steps, current, check }: RunbookStatus,
): string {
  if (current === undefined) return "";
  // `unmix say unmix done` would read like a slip.
  const place = quoteIfNeeded(folder === "unmix" ? "./unmix" : folder);
  const isCut = (id: string): boolean => id === "isolate" || id === "cutRpc";
  const [first = "--from HOST:PORT", ...others] = placesToAsk(journal);
  const both = [first, ...others].join(" ");
  const { gossip = "", api = "" } = journal.readBy ?? {};
  const isApiOnly = api !== "" && journal.readBy?.gossip === undefined;
  const ranges = coveringRanges(agentsToRead(journal).map(({ ip }) => ip)).join(",") || "RANGE";
  const isReadAnywhere = !isCut(current.id) && check.missing.some((each) => each !== check.confirm);
  const isRing = journal.case.poolKind === "ring";
  const isApart = isRing || steps.some(({ step, state }) => isCut(step.id) && state !== "ahead");
  return [
    "",
    ...(isCut(current.id)
      ? [
          words(
            "To verify:      lanekeeper unmix verify",
            both,
            "--cidr",
            ranges,
            gossip,
            "--record",
            place,
            "--confirmed --send",
          ),
        ]
      : []),
    ...(check.confirm !== undefined ? [`When done:      lanekeeper unmix say ${place} done`] : []),
    ...(current.id === "lift" ? [`If they stay:   lanekeeper unmix say ${place} kept`] : []),
    isApiOnly
      ? words("To read again:  lanekeeper unmix next", place, api)
      : words(
          "To read again:  lanekeeper unmix next",
          place,
          isApart ? both : first,
          "--cidr",
          ranges,
          gossip,
          api,
        ),
    ...(isReadAnywhere
      ? [
          isRing
            ? `Or from files:  lanekeeper unmix next ${place} --from FILE --from FILE   with the member page of each side`
            : `Or from files:  lanekeeper unmix next ${place} --from AGENT=FILE   with what that agent's commands printed`,
          `If one is down: lanekeeper unmix say ${place} down --member AGENT   when it is stopped and stays so`,
        ]
      : []),
    "",
  ].join("\n");
}

function words(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" ");
}

/** One member of each side, because behind a cut neither knows about the other side. */
function placesToAsk(journal: Journal): string[] {
  const agents = agentsToRead(journal);
  return (["a", "b"] as const).flatMap((key) => {
    const here = agents.filter(({ side, ip }) => side === key && ip !== "");
    const agent = here.find(({ state }) => state === "alive") ?? here[0];
    return agent === undefined ? [] : [`--from ${quoteIfNeeded(formatAddress(agent))}`];
  });
}
