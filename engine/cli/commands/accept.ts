/**
 * `lanekeeper accept CLUSTER [CONDITION]`: adds to the decisions in a cluster's folder, takes one back, or lists them. It
 * reads the cluster only if no watcher runs, to refuse what is well. Exit codes: 0 done, 2 wrong use, or nothing to accept.
 */
import type { Command } from "commander";
import { escapeControlChars } from "../../base/controlChars.ts";
import { listed, t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { utcText } from "../../base/time.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import { closestName } from "../../lint/config/ruleNames.ts";
import {
  DECISION_WORDS,
  decisionKey,
  acceptArgument,
  type Decision,
  type Choice,
} from "../../observe/monitor/decision.ts";
import { Decisions } from "../../observe/monitor/decisions.ts";
import { isWell, withShortNames } from "../../observe/monitor/knownNames.ts";
import type { StoredNames, StoredParts } from "../../observe/monitor/store.ts";
import { parseCondition, type Condition } from "../../view/report/background.ts";
import { currentNames } from "../input/currentNames.ts";
import { findKept, parseDuration, type KeptOptions } from "../input/keptArguments.ts";
import type { ClusterIndex } from "../../service/state/folderIndex.ts";
import { decisionOf, whileLocked } from "../../service/state/sharedAcceptances.ts";
import { clustersFileOption, stateDirOption } from "../options.ts";
import { streams, warn } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";

interface AcceptOptions extends KeptOptions {
  /** In ms. */
  readonly for?: number;
  readonly why?: string;
  readonly undo?: boolean;
}

const NOTHING_TO_DECIDE: Readonly<Record<string, string>> = {
  [DECISION_WORDS.onePool]:
    "the watcher has no doubt about this pool that one-pool would settle. A merge that is certain must be separated",
  [DECISION_WORDS.bothClean]:
    "the watcher has no merge whose sides may be clean. If an agent still lists the other side, force-leave those members first",
  [DECISION_WORDS.newId]:
    "the watcher has seen no new ID. If a single check has, use the command that it prints",
};

type Folder = FolderStore<StoredParts & { index: ClusterIndex }>;

export function addCommand(program: Command): void {
  program
    .command("accept")
    .argument("<cluster>", "a named cluster, the --cluster-name of a watcher, or one of its addresses")
    .argument(
      "[condition]",
      "what --accept takes; or one-pool, both-clean or new-id, for a merge or a changed ID; without it, list what is accepted",
    )
    .description(
      "tell a cluster's watchers and checks what you already know, so that they report only what is new",
    )
    .option(
      "--for <duration>",
      "accept it only this long, such as 4h; needed before planned work (default for a member: 7d)",
      parseDuration,
    )
    .option("--why <text>", "the reason, which the list shows")
    .option("--undo", "stop accepting it")
    .addOption(stateDirOption())
    .addOption(clustersFileOption())
    .action(async (cluster: string, condition: string | undefined, options: AcceptOptions) => {
      const lines = await accept(cluster, condition, options);
      if (lines.ok)
        streams().stdout.write(lines.value.map((line) => `${escapeControlChars(line)}\n`).join(""));
      else process.exitCode = exitWith(2, lines.error);
    });
}

/** Returns the lines to print. */
async function accept(
  cluster: string,
  condition: string | undefined,
  options: AcceptOptions,
): Promise<Result<string[], string>> {
  const kept = await findKept(cluster, options);
  if (!kept.ok) return kept;
  const { folder, index } = kept.value;
  const store: Folder = new FolderStore(folder, { mayWrite: () => true, warn });

  if (condition === undefined) {
    if ((options.for ?? options.why ?? options.undo) !== undefined)
      return fail(t`name the condition after the cluster, as in \`lanekeeper accept ${cluster} web-7\``);
    const lines = linesOf(new Decisions(store).active(Date.now()));
    return ok(lines.length === 0 ? [t`Nothing is accepted for ${cluster}.`] : lines);
  }

  const words = condition.split(",").map((word) => word.trim());
  const isOpenEnded = options.undo !== true && options.for === undefined && words.some(isAbsence);
  const names = isOpenEnded
    ? await currentNames(cluster, kept.value, store.read("names"), options)
    : undefined;
  const change =
    options.undo === true ? () => takeBack(words, store) : () => give(words, store, options, names);
  if (index === undefined && options.undo !== true)
    store.write("index", { name: cluster, ways: [], readAtMs: 0 });
  if (!index?.ways.length)
    warn(
      t`note: no watcher keeps ${cluster} in this state folder yet. To tell one that runs elsewhere, add its --state-dir, and run this as its user.`,
    );

  const locked = await whileLocked(store, change);
  return locked.ok ? locked.value : locked;
}

function isAbsence(word: string): boolean {
  const condition = parseCondition(word);
  return condition.ok && condition.value.kind !== "leftovers" && !Object.hasOwn(NOTHING_TO_DECIDE, word);
}

/** `names` says who runs now, if that is known and no end was given. */
function give(
  words: readonly string[],
  store: Folder,
  options: AcceptOptions,
  names: StoredNames | undefined,
): Result<string[], string> {
  const choices: Choice[] = [];
  for (const word of words) {
    const meant = choicesOf(word, store);
    if (!meant.ok) return meant;
    choices.push(...meant.value);
  }
  if (options.for !== undefined && choices.some(({ kind }) => kind === "change" || kind === "newId"))
    return fail(t`a new ID, or members of another cluster, are accepted for good. Leave out --for`);

  const well = choices.filter((each) => each.kind === "condition" && names && isWell(each.condition, names));
  if (well.length > 0)
    return fail(
      t`nothing was accepted: ${listed(well.map(acceptArgument))} ${well.length}{is|are} well, so that would hide a future failure. Before planned work, add how long it may take, such as --for 4h`,
    );

  const { places = [] } = (names ?? store.read("names"))?.home ?? {};
  const given = choices.map((choice) => ({
    ...decisionOf(choice, store, places, options.for),
    ...(options.why !== undefined && { why: options.why }),
  }));

  const decisions = new Decisions(store);
  for (const decision of given) decisions.add(decision, true);
  return ok(linesOf(given).map((line) => t`Accepted: ${line}`));
}

function takeBack(words: readonly string[], store: Folder): Result<string[], string> {
  const decisions = new Decisions(store);
  const names = new Set(store.read("names")?.all);
  const isNamed = (decision: Decision, word: string): boolean =>
    word === decisionKey(decision) || isSpellingOf(decision, word, names);
  const holding = decisions.active(Date.now());
  const unknown = words.find((word) => !holding.some((decision) => isNamed(decision, word)));
  if (unknown !== undefined)
    return fail(t`${unknown} isn't accepted. To see what is accepted, leave out the condition and --undo`);

  decisions.remove((decision) => words.some((word) => isNamed(decision, word)));
  return ok(words.map((word) => t`No longer accepted: ${word}`));
}

/** Whether `word` would accept the same. `names` has the datacenters, and the members as `web-7.ams`. */
function isSpellingOf(decision: Decision, word: string, names: ReadonlySet<string>): boolean {
  if (decision.kind !== "condition") return word.toLowerCase() === acceptArgument(decision);
  const { condition } = decision;
  const typed = parseCondition(word);
  if (!typed.ok) return false;

  const { value } = typed;
  if (condition.kind === "link" && value.kind === "link")
    return condition.between.every((end) => value.between.includes(end));
  if (condition.kind !== "name" || value.kind !== "name") return condition.kind === value.kind;

  const [short = "", long = ""] = [condition.name, value.name].toSorted((a, b) => a.length - b.length);
  return short === long || (long.startsWith(`${short}.`) && names.has(long.slice(short.length + 1)));
}

/** A decision about a merge or an ID covers what the watcher has last reported, and nothing that comes later. */
function choicesOf(word: string, store: Folder): Result<Choice[], string> {
  if (Object.hasOwn(NOTHING_TO_DECIDE, word)) {
    const fitting = (store.read("questions") ?? []).filter((each) => acceptArgument(each) === word);
    return fitting.length > 0 ? ok(fitting) : fail(NOTHING_TO_DECIDE[word] ?? "");
  }

  if (word.startsWith(`${DECISION_WORDS.newId}=`)) {
    const id = word.slice(DECISION_WORDS.newId.length + 1).toLowerCase();
    return /^[\da-f]{8}[\da-f-]*$/.test(id)
      ? ok([{ kind: "newId", id }])
      : fail(t`give at least the first eight characters of the ID, as in new-id=77b0d412`);
  }

  const condition = parseCondition(word);
  if (!condition.ok) return condition;
  const mistake = mistakeIn(condition.value, store.read("names")?.all ?? []);
  return mistake === undefined ? ok([{ kind: "condition", condition: condition.value }]) : fail(mistake);
}

/** A watcher that has never read its cluster knows no names, so any may be right. */
function mistakeIn(condition: Condition, names: readonly string[]): string | undefined {
  if (condition.kind === "leftovers" || names.length === 0) return undefined;

  const known = withShortNames(names);
  const unknown = (condition.kind === "link" ? condition.between : [condition.name]).find(
    (name) => !known.has(name),
  );
  if (unknown === undefined) return undefined;

  // The first wins a tie, and `fra3` is rather fra-3 than fra.
  const guess = closestName(
    unknown,
    [...known, ...Object.values(DECISION_WORDS)].sort((a, b) => b.length - a.length),
  );
  const hint = guess === undefined ? t`Write the name as its report does.` : t`Did you mean ${guess}?`;
  return t`nothing was accepted: the watcher knows no member or datacenter named ${unknown}. ${hint}`;
}

/** One line for each condition, such as `web-2, by kim, until …: disk swap`. */
function linesOf(decisions: readonly Decision[]): string[] {
  const lines = decisions.map(({ by, why, atMs, untilMs, ...choice }) => {
    const sides = choice.kind === "meant" && choice.meant.sides.length > 0 ? choice.meant.sides : [];
    const parts = [
      sides.length === 0 ? acceptArgument(choice) : t`${acceptArgument(choice)} (${listed(sides)})`,
      t`by ${by ?? ""} at ${utcText(atMs)}`,
      ...(untilMs === undefined ? [] : [t`until ${utcText(untilMs)}`]),
    ];
    return `${parts.join(", ")}${why === undefined ? "" : `: ${why}`}`;
  });
  return [...new Set(lines)];
}
