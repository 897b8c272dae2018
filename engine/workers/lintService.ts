/**
 * The linter behind an editor: reads the workspace, keeps a session of it, and reports changed findings. Unsaved
 * documents take the place of their files. Each round of linting waits as long as the last one took, so that
 * typing doesn't pile up work.
 */
import path from "node:path";
import { pageTitle, paragraph } from "../base/document.ts";
import { toMarkdown } from "../base/markdown.ts";
import { unreachable } from "../base/assert.ts";
import { hideSecrets } from "../base/hideSecrets.ts";
import { t } from "../base/message.ts";
import { parseJournal } from "../io/files/runbookFolder.ts";
import { reasonOf } from "../io/files/fileReason.ts";
import { areSame } from "../base/collections.ts";
import { BaseCommit } from "../io/files/baseCommit.ts";
import { ChangedValues } from "../lint/changes/changedValues.ts";
import { readBaseline, writeBaseline, type BaselineEntry } from "../lint/config/baseline.ts";
import { DEFAULT_CONFIG, readConfig, type LintConfig } from "../lint/config/config.ts";
import {
  compileGlobs,
  compileIgnore,
  filterFindings,
  createRefiner,
  type FilteredFindings,
} from "../lint/config/filterFindings.ts";
import { findingAt, isAboutChange, SYNTAX } from "../lint/config/ruleNames.ts";
import { gapsOf } from "../lint/coverage.ts";
import { completionsAt } from "../lint/editor/completion.ts";
import { fleetSummary } from "../lint/editor/fleetSummary.ts";
import { joinLines } from "../lint/editor/joinLines.ts";
import type {
  FindingStart,
  FindingKey,
  FixedFinding,
  LintCommand,
  LintQuestions,
  RehearsalPage,
  LintReply,
  LintStart,
} from "../lint/editor/lintProtocol.ts";
import { settingHover } from "../lint/editor/settingHover.ts";
import { isErrorOrWarning, type LintFinding } from "../lint/finding.ts";
import { rosterOfLanes } from "../lint/laneIsolation.ts";
import { liveFindings, liveLane, liveMarkdown, type LivePool } from "../lint/live/comparison.ts";
import type { Fleet } from "../lint/model/fleet.ts";
import { SourceText } from "../lint/model/source.ts";
import { parseYaml } from "../lint/parse/yaml.ts";
import { alternativesOf, FixVerifier, isFixable } from "../lint/fixes/verifyFixes.ts";
import { byPath } from "../lint/report/report.ts";
import { RULES } from "../lint/rules/index.ts";
import { dependsOnContent, FleetSession, isRecognizedByContent, mayMatter } from "../lint/session.ts";
import { rehearseWithFixes } from "../simulate/rehearse/rehearse.ts";
import { rehearsalMarkdown, verdict } from "../simulate/rehearse/report.ts";
import { rehearseUnmix } from "../simulate/rehearse/unmix/rehearseUnmix.ts";
import { unmixRehearsalMarkdown } from "../simulate/rehearse/unmix/report.ts";
import { AS_ASKED, retryLoopsOf } from "../simulate/rehearse/unmix/selection.ts";
import type { MergedPool } from "../view/separation/mergedPool.ts";
import { globPathOf, nearestConfig } from "../io/files/workspaceFiles.ts";
import { RULE_NAMES } from "../io/files/rulePages.ts";
import { WorkspaceTexts } from "./workspaceTexts.ts";

/** Longest pause between an edit and its findings, ms. */
const PAUSE_MS_MAX = 250;
/** How long changes on disk are collected before they are read, ms. A checkout makes many. */
const READ_PAUSE_MS = 50;
/** How long after a round Git is asked whether `HEAD` has moved, ms. */
const BASE_PAUSE_MS = 2_000;
const NOTHING: LintStart = { roots: [], configFile: "", baseline: "", files: [], isTrusted: false };

export class LintService implements LintQuestions {
  /** The texts that are linted. */
  private readonly texts = new Map<string, string>();
  private saved = new WorkspaceTexts([]);
  /** Unsaved documents, including ignored ones: the settings may change while they are open. */
  private readonly documents = new Map<string, { readonly text: string; readonly version: number }>();
  /** Files and folders that have changed since they were read. */
  private readonly changed = new Set<string>();
  private readTimer: NodeJS.Timeout | undefined;
  private start = NOTHING;
  private configSource: SourceText | undefined;
  private config: LintConfig = DEFAULT_CONFIG;
  private globPath = (name: string) => name;
  private refine = createRefiner(DEFAULT_CONFIG, RULE_NAMES);
  private isIgnored = compileIgnore(DEFAULT_CONFIG);
  private isChosen: (name: string) => boolean = () => true;
  private configFindings: readonly LintFinding[] = [];
  private baselineSource: string | undefined;
  private baseline: readonly BaselineEntry[] = [];
  private session = this.openSession();
  private livePools: readonly LivePool[] = [];
  private readonly head = new BaseCommit("HEAD");
  private changedValues = new ChangedValues(new Map());
  private baseFailure: string | undefined;
  private baseTimer: NodeJS.Timeout | undefined;
  private shown = new Map<string, string>();
  private timer: NodeJS.Timeout | undefined;
  private lastRoundMs = 0;
  /** Commands and questions run one after another, even if one waits for the disk. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(private readonly reply: (reply: LintReply) => void) {}

  handle(command: LintCommand): Promise<void> {
    return this.enqueue(() => this.execute(command));
  }

  hover(name: string, line: number, column: number) {
    return this.whenRead(() => {
      const { fleet, sourceOf } = this.session;
      const offset = sourceOf(name)?.offset(line + 1, column + 1);
      return offset === undefined ? undefined : settingHover(fleet, name, offset, sourceOf);
    });
  }

  completions(name: string, text: string, offset: number) {
    return this.whenRead(() => completionsAt(this.session.fleet, name, text, offset));
  }

  fixes(name: string, wanted?: readonly FindingKey[]) {
    return this.whenRead(() => this.proveFixes(name, wanted));
  }

  baselineText(add?: FindingStart) {
    return this.whenRead(() => this.createBaseline(add));
  }

  configFor(name: string) {
    return this.whenRead(() => ({ path: this.findConfig().path, glob: this.globPath(name) }));
  }

  rehearse() {
    return this.whenRead(() => this.rehearseWorkspace());
  }

  rehearseUnmix(journal: string) {
    return this.whenRead(() => rehearseRunbook(journal, this.session.fleet));
  }

  isolation(lanes: readonly [string, string]) {
    return this.whenRead(() => {
      const { fleet } = this.session;
      const [one, other] = lanes.map((id) => fleet.lanes.find((lane) => lane.id === id));
      return one === undefined || other === undefined ? undefined : rosterOfLanes(fleet, [one], [other]);
    });
  }

  joinLines(pool: MergedPool) {
    return this.whenRead(() => {
      this.session.update();
      return joinLines(this.session.fleet, pool, this.session.sourceOf);
    });
  }

  compare(pools: readonly LivePool[]) {
    return this.whenRead(() => liveMarkdown(this.session.fleet, pools, Date.now()));
  }

  /** Does the work after the changes on disk have been read. */
  private whenRead<Answer>(work: () => Answer): Promise<Answer | undefined> {
    return this.enqueue(async () => {
      await this.readChanges();
      return work();
    });
  }

  /** Never rejects: an error becomes a `trouble` reply. */
  private enqueue<Answer>(work: () => Promise<Answer> | Answer): Promise<Answer | undefined> {
    const answer = this.queue.then(work).catch((cause: unknown) => {
      this.reply({ kind: "trouble", message: t`Linting failed: ${reasonOf(cause)}` });
      return undefined;
    });
    this.queue = answer;
    return answer;
  }

  private async execute(command: LintCommand): Promise<void> {
    switch (command.kind) {
      case "start":
        return this.begin(command.start);
      case "text":
        this.documents.set(command.path, command);
        return this.update([command.path]);
      case "read":
        this.changed.add(command.path);
        if (!this.documents.delete(command.path)) return this.scheduleRead();
        await this.readChanges();
        return this.update([command.path]);
      case "changed":
        this.changed.add(command.path);
        return this.scheduleRead();
      case "files":
        return this.update(this.saved.replace(command.path, command.texts));
      case "live":
        this.livePools = command.pools;
        return this.scheduleRound();
      default:
        return unreachable(command);
    }
  }

  private async begin(start: LintStart): Promise<void> {
    this.start = start;
    this.isChosen = start.files.length === 0 ? () => true : compileGlobs(start.files);
    this.saved = new WorkspaceTexts(start.roots);
    this.setConfig(this.findConfig());
    this.readBaseline();
    if (start.baseline !== "" && this.baseline.length === 0)
      this.reply({
        kind: "trouble",
        message: t`The baseline ${start.baseline} is not there, empty, or not readable.`,
      });

    this.readSaved([""]);
    this.restart();
    await this.readBase();
  }

  private scheduleRead(): void {
    const read = (): void => {
      this.readTimer = undefined;
      void this.enqueue(() => this.readChanges());
    };
    this.readTimer ??= setTimeout(read, READ_PAUSE_MS);
  }

  private async readChanges(): Promise<void> {
    const changed = [...this.changed];
    if (changed.length === 0) return;
    this.changed.clear();

    // The baseline and lanekeeper.yaml may be in a folder that has moved, or that the walk leaves out.
    this.readBaseline();
    this.readConfig();
    const names = this.readSaved(changed);
    this.update(names);
    // After a checkout, the new files must be compared with the new commit.
    if (names.length > 0) await this.readBase();
  }

  /** Returns the files that were or are at these paths. */
  private readSaved(changed: readonly string[]): string[] {
    const before = new Set(this.saved.unreadable.keys());
    const names = this.saved.read(changed, (name) =>
      name.endsWith("/") ? this.isIgnored(name) : !this.isWanted(name),
    );
    for (const [name, reason] of this.saved.unreadable)
      if (!before.has(name)) this.reply({ kind: "trouble", message: t`${name} was not checked: ${reason}.` });
    if (before.size + this.saved.unreadable.size > 0) this.scheduleRound();
    return names;
  }

  /** Reads the texts of `HEAD` again, and returns whether they have changed. */
  private async readBase(): Promise<boolean> {
    const { texts, failure } = await this.head.read(this.start.isTrusted ? this.texts : new Map(), (name) =>
      this.saved.fileOf(name),
    );
    if (failure !== undefined && failure !== this.baseFailure)
      this.reply({ kind: "trouble", message: t`Changes since HEAD aren't checked: ${hideSecrets(failure)}` });
    this.baseFailure = failure;
    if (areSame([...texts].flat(), [...this.changedValues.base].flat())) return false;
    this.changedValues = new ChangedValues(texts);
    return true;
  }

  /** A commit changes no file, so `HEAD` is polled: once after an edit, and as long as a warning depends on it. */
  private watchBase(hasWarning: boolean): void {
    const look = async (): Promise<void> => {
      if (await this.readBase()) this.scheduleRound();
      else if (hasWarning) this.watchBase(true);
    };
    clearTimeout(this.baseTimer);
    this.baseTimer = setTimeout(() => void this.enqueue(look), BASE_PAUSE_MS).unref();
  }

  private isWanted(name: string): boolean {
    return (mayMatter(name) || dependsOnContent(name)) && !this.isIgnored(name) && this.isChosen(name);
  }

  /** Gives the session the present text of these files, and takes out those that are gone. */
  private update(names: readonly string[]): void {
    if (names.includes(this.start.baseline)) this.readBaseline();
    if (names.includes(this.configSource?.path ?? "")) this.readConfig();

    for (const name of new Set(names)) {
      const text = this.documents.get(name)?.text ?? this.saved.texts.get(name);
      if (text !== undefined && this.isWanted(name) && isRecognizedByContent(name, text)) {
        this.texts.set(name, text);
        this.session.open(name, text);
        this.scheduleRound();
      } else if (this.texts.delete(name)) {
        this.session.close(name);
        this.scheduleRound();
      }
    }
  }

  /** A new session with the present settings and texts. */
  private restart(): void {
    this.session = this.openSession();
    this.texts.clear();
    this.update([...this.saved.texts.keys(), ...this.documents.keys()]);
    this.scheduleRound();
  }

  private openSession(): FleetSession {
    const rootName = path.basename(this.singleFolder() ?? "");
    return new FleetSession({ rules: RULES, settings: this.config.settings, rootName });
  }

  private scheduleRound(): void {
    const run = (): void => {
      this.timer = undefined;
      void this.whenRead(() => this.runRound());
    };
    this.timer ??= setTimeout(run, Math.min(PAUSE_MS_MAX, this.lastRoundMs));
  }

  private runRound(): void {
    const started = performance.now();
    const { all, fresh, known } = this.filtered();
    const { fleet, sourceOf } = this.session;
    const findings = [...fresh, ...this.configFindings];
    this.sendFindings(findings);
    const live = fleet.lanes.flatMap((lane) => liveLane(lane, this.livePools, Date.now()) ?? []);
    const gaps = [
      ...gapsOf(this.session.coverage()).map(({ at, what }) => ({ path: at.path, reason: what })),
      ...[...this.saved.unreadable.keys()].map((file) => ({ path: file, reason: t`it can't be read` })),
    ];
    const summary = fleetSummary(fleet, findings, sourceOf, live, known, gaps);
    this.reply({ kind: "fleet", fleet: summary });
    const hidesUntouchedLines = fresh.length + known < all.length;
    this.watchBase(all.some(isAboutChange) || hidesUntouchedLines);
    this.lastRoundMs = performance.now() - started;
  }

  private filtered(): FilteredFindings {
    this.session.update();
    const live = liveFindings(this.session.fleet, this.livePools, this.session.sourceOf, Date.now());
    return filterFindings(this.session, live, {
      changes: this.changedValues,
      refine: this.refine,
      baseline: this.baseline,
    });
  }

  /** Sends only the files whose findings or document version changed. */
  private sendFindings(findings: readonly LintFinding[]): void {
    const found = new Map(byPath(findings));
    const before = this.shown;
    this.shown = new Map();
    const files = [...new Set([...before.keys(), ...found.keys()])].flatMap((name) => {
      const list = (found.get(name) ?? []).map(withoutFixes);
      const file = { path: name, version: this.documents.get(name)?.version, findings: list };
      const printed = JSON.stringify(file);
      if (list.length > 0) this.shown.set(name, printed);
      return before.get(name) === printed ? [] : [file];
    });
    if (files.length > 0) this.reply({ kind: "findings", files });
  }

  /** Returns a file's verified fixes. Verification runs only on request, so that it doesn't slow down edits. */
  private proveFixes(name: string, wanted: readonly FindingKey[] | undefined): readonly FixedFinding[] {
    const { all, fresh } = this.filtered();
    const here = fresh.filter((finding) => finding.path === name);
    const proof = new FixVerifier(this.session, this.refine, wanted !== undefined);
    const hasSafeLocalFix = ({ fix }: LintFinding): boolean =>
      fix?.isSafe === true && fix.edits.every((edit) => edit.path === name);
    if (wanted === undefined) return proof.together(here.filter(hasSafeLocalFix));
    const asked = here.filter(({ rule, line, column }) =>
      wanted.some((key) => key.rule === rule && key.line === line && key.column === column),
    );
    // Any finding on a changed line can offer to restore the committed value.
    const changed = all.filter((finding) => finding.path === name && isAboutChange(finding));
    const restoring = changed.flatMap(({ line, choices = [] }) => {
      const finding = asked.find((each) => each.line === line);
      return finding === undefined ? [] : choices.map((fix) => ({ ...finding, fix }));
    });
    const others = asked.filter((finding) => !isAboutChange(finding));
    return [
      ...restoring.filter((finding) => proof.bringsNoError(finding)),
      ...proof.each(others.flatMap(alternativesOf).filter(isFixable)),
    ];
  }

  private createBaseline(add: FindingStart | undefined): string {
    const { all, fresh, fingerprints } = this.filtered();
    if (add === undefined) return writeBaseline(all.filter(isErrorOrWarning), fingerprints);
    const here = fresh.filter(
      (each) => each.path === add.path && each.line === add.line && each.column === add.column,
    );
    return writeBaseline(here.filter(isErrorOrWarning), fingerprints, this.baseline);
  }

  private rehearseWorkspace(): RehearsalPage {
    const { texts } = this;
    const rehearsals = rehearseWithFixes(
      texts,
      { rules: RULES, settings: this.config.settings },
      this.refine,
    );
    const missing = [...this.saved.unreadable.keys()].filter((name) => !texts.has(name));
    const caveat = missing.length === 0 ? "" : t`Not read, and so not rehearsed: ${missing.join(", ")}.`;
    return {
      markdown: rehearsalMarkdown(rehearsals, caveat),
      verdict: `${verdict(rehearsals.asIs)} ${caveat}`.trimEnd(),
    };
  }

  /** Starts anew if `lanekeeper.yaml` has changed. */
  private readConfig(): void {
    const source = this.findConfig();
    const { configSource: before, config } = this;
    if (source.path === before?.path && source.saved === before.saved) return;
    this.setConfig(source);
    if (source.path !== before?.path || !areSame(config.ignore, this.config.ignore)) this.readSaved([""]);
    this.restart();
  }

  /** The file of the editor's setting. If a single folder lacks it, the one that `lanekeeper lint` would take there. */
  private findConfig(): SourceText {
    const { configFile } = this.start;
    const folder = this.singleFolder();
    const nearest = folder && this.textOf(configFile) === undefined && nearestConfig(folder);
    const name = nearest ? path.relative(folder, nearest).replaceAll(path.sep, "/") : configFile;
    return new SourceText(name, this.textOf(name) ?? "");
  }

  private setConfig(source: SourceText): void {
    const { config, problems } = readConfig(parseYaml(source.text), RULE_NAMES);
    const folder = this.singleFolder();
    const globPath =
      folder === undefined || source.path === this.start.configFile
        ? (name: string) => name
        : globPathOf(path.resolve(folder, source.path, ".."), folder);
    const ignores = compileIgnore(config);

    this.configSource = source;
    this.config = config;
    this.globPath = globPath;
    this.refine = createRefiner(config, RULE_NAMES, globPath);
    this.isIgnored = (name) => ignores(globPath(name));
    const rule = { ...SYNTAX, severity: "warning" } as const;
    this.configFindings = problems.map(({ message, span }) => findingAt(source, rule, span, message));
  }

  private readBaseline(): void {
    const text = this.textOf(this.start.baseline);
    if (text === this.baselineSource) return;
    this.baselineSource = text;
    const entries = text === undefined ? undefined : readBaseline(text);
    this.baseline = entries?.ok === true ? entries.value : [];
    this.scheduleRound();
  }

  private textOf(name: string): string | undefined {
    return this.documents.get(name)?.text ?? this.saved.readFile(name);
  }

  private singleFolder(): string | undefined {
    return this.start.roots.find(({ prefix }) => prefix === "")?.folder;
  }
}

/** A fix may contain a gossip key, so fixes are sent only on request. */
function withoutFixes(finding: LintFinding): LintFinding {
  const shown = { ...finding };
  delete shown.fix;
  delete shown.choices;
  return shown;
}

/** Rehearses the runbook of a journal, and returns the result as a page. Never throws on a bad journal. */
export function rehearseRunbook(text: string, fleet: Fleet): RehearsalPage {
  const journal = parseJournal(text);
  if (!journal.ok) return refusalPage(t`The runbook can't be read: ${journal.error}.`);
  const { loops: retryLoops } = retryLoopsOf(fleet, journal.value.case);
  const rehearsed = rehearseUnmix(journal.value.case, { seed: 1, whatIf: { ...AS_ASKED, retryLoops } });
  if (!rehearsed.ok) return refusalPage(rehearsed.error);
  return { markdown: unmixRehearsalMarkdown(rehearsed.value), verdict: rehearsed.value.verdict };
}

function refusalPage(reason: string): RehearsalPage {
  return {
    markdown: toMarkdown([pageTitle(t`Separation not rehearsed`), paragraph(reason)]),
    verdict: reason,
  };
}
