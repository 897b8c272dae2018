/**
 * An incremental lint session: files go in, findings come out. Only what a change affects is read and checked
 * again. It does no I/O.
 */
import { AnsibleEvaluator, ansibleGaps, type AnsibleRun } from "./ansible/evaluateAnsible.ts";
import { isInventoryPath, isOfAnsible } from "./ansible/project.ts";
import { hasInfluence, readInfluence, Neighborhood, type Influence } from "./sources/fileContext.ts";
import { readAgent } from "./sources/readAgent.ts";
import {
  fileKind,
  isRecognizedByContent as isScriptByContent,
  readFacts,
  type ReadFile,
} from "./sources/readFacts.ts";
import { findingAt, SYNTAX } from "./config/ruleNames.ts";
import { coverageOf, type LintCoverage } from "./coverage.ts";
import { byPosition, type LintFinding } from "./finding.ts";
import type { Agent } from "./model/agent.ts";
import { areSame, memoizeLast } from "../base/collections.ts";
import { groupFiles, type AgentDraft } from "./model/draft.ts";
import { NO_SETTINGS, type FileFacts, type FleetSettings } from "./model/facts.ts";
import { buildFleet, type Fleet } from "./model/fleet.ts";
import { ListIndex } from "./model/listIndex.ts";
import { environmentWord, layoutOf, sitesOf } from "./model/site.ts";
import { SourceText, type SourceOf } from "./model/source.ts";
import type { Comment } from "./parse/tree.ts";
import type { Rule } from "./rule.ts";
import { RuleRunner } from "./runRules.ts";

export interface SessionOptions {
  readonly rules: readonly Rule[];
  readonly settings?: FleetSettings;
  /**
   * Files that the user named explicitly. They count as agent configs even if they are too broken to
   * recognize.
   */
  readonly named?: ReadonlySet<string>;
  /** The name of the folder that paths are relative to. It may have a meaning, as `consul.d` and `hosts` do. */
  readonly rootName?: string;
  /** Converts a path for display in messages. By default it is unchanged. */
  readonly shownPath?: (path: string) => string;
}

/** A file as the session reads it. */
export interface LintedFile {
  readonly path: string;
  readonly source: SourceText;
  /** Empty for a language without comments, and for files that concern no agent. */
  readonly comments: readonly Comment[];
}

/** Whether a file whose name doesn't show its type is one that the linter reads. */
export function isRecognizedByContent(path: string, text: string): boolean {
  return isScriptByContent(path, text) || isOfEnvironment(path, text) || isOfAnsible(path, text);
}

/** A file such as `config/production.py` or `envs/staging`, whose values may lead to a join. */
function isOfEnvironment(path: string, text: string): boolean {
  return ![undefined, "test", "demo"].includes(environmentWord(path)) && /^[\w .]+[:=]/m.test(text);
}

/** Whether only the content shows if the file matters: it has no extension, or is program code. */
export function dependsOnContent(path: string): boolean {
  const kind = fileKind(path);
  return kind === "unnamed" || kind === "program";
}

/** Whether the linter reads files of that name. The text then decides whether a file matters. */
export function mayMatter(path: string): boolean {
  if (dependsOnContent(path)) return path.endsWith(".ini") && isInventoryPath(path);
  return fileKind(path) !== undefined;
}

/** Creates a session with these files, and lints them. */
export function createSession(
  files: Iterable<readonly [path: string, text: string]>,
  options: SessionOptions,
): FleetSession {
  const session = new FleetSession(options);
  for (const [path, text] of files) session.open(path, text);
  session.update();
  return session;
}

/** The result of the last `update`. */
interface LintResult {
  /** By their draft's id. An agent is reused while its assignments are the same objects. */
  readonly agents: ReadonlyMap<string, { readonly draft: AgentDraft; readonly agent: Agent }>;
  readonly ansible: AnsibleRun;
  readonly fleet: Fleet;
  /** What the rules found in the fleet, by path. */
  readonly reported: ReadonlyMap<string, readonly LintFinding[]>;
  readonly findings: readonly LintFinding[];
}

export class FleetSession {
  private readonly runner: RuleRunner;
  private readonly openFiles = new Map<string, OpenFile>();
  /** The sorted keys of `openFiles`, cached until a file is added or closed. */
  private sortedPaths: readonly string[] | undefined;
  readonly sourceOf: SourceOf = (path) => this.openFiles.get(path)?.source;
  private readonly layoutOf = memoizeLast((agentPaths: readonly string[], paths: readonly string[]) =>
    layoutOf(agentPaths, paths, this.options.rootName ?? ""),
  );
  private readonly neighborhoodOf = memoizeLast((files: readonly OpenFile[]) => new Neighborhood(files));
  private readonly ansible = new AnsibleEvaluator();
  private readonly waryAnsible = new AnsibleEvaluator();
  private readonly ansibleGaps = memoizeLast(ansibleGaps);
  private facts = new ListIndex<FileFacts>([]);
  private last: LintResult;
  private isDue = false;

  constructor(private readonly options: SessionOptions) {
    this.runner = new RuleRunner(options.rules);
    this.last = {
      agents: new Map(),
      ansible: this.ansible.evaluate([]),
      fleet: this.fleetOf(partsOf([], [])),
      reported: new Map(),
      findings: [],
    };
  }

  /** Adds a file, or replaces its text. The work is done in the next `update`. */
  open(path: string, text: string): void {
    if (this.openFiles.get(path)?.source.saved === text) return;
    if (!this.openFiles.has(path)) this.sortedPaths = undefined;
    const source = new SourceText(path, text);
    this.openFiles.set(path, {
      source,
      influence: readInfluence(source),
      read: undefined,
      readIn: undefined,
    });
    this.isDue = true;
  }

  close(path: string): void {
    if (!this.openFiles.delete(path)) return;
    this.sortedPaths = undefined;
    this.isDue = true;
  }

  /** Reads and checks what changed since the last `update`. */
  update(): void {
    if (!this.isDue) return;
    this.isDue = false;

    const files = this.inOrder();
    const facts = new ListIndex(this.factsOf(files), this.facts);
    this.facts = facts;
    const ansible = this.ansible.evaluate(files.map(({ source }) => source));
    const agents = this.agentsOf(facts, ansible);
    const parts = partsOf(
      [...agents.values()].map(({ agent }) => agent),
      facts.filter(addsToFleet),
    );

    // Most files of a repository concern no agent, and an edit of one leaves the fleet as it is.
    const isSame = PARTS.every((part) => areSame<unknown>(parts[part], this.last.fleet[part]));
    const fleet = isSame ? this.last.fleet : this.fleetOf(parts, this.last.fleet);
    const reported = isSame ? this.last.reported : this.runner.run(fleet, this.sourceOf);

    const paths = new Set([
      ...facts.filter(hasProblems).map(({ source }) => source.path),
      ...reported.keys(),
    ]);
    const findings = [...paths]
      .sort()
      .flatMap((path) => this.openFiles.get(path) ?? [])
      .flatMap((file) =>
        [...syntaxFindings(file, fleet), ...(reported.get(file.source.path) ?? [])].sort(byPosition),
      );

    this.last = { agents, ansible, fleet, reported, findings };
  }

  /** Runs `look` as if these files had these texts, then restores the session. Needs an `update` first. */
  tryOut<T>(texts: ReadonlyMap<string, string>, look: () => T): T {
    const { last, isDue } = this;
    const files = [...texts.keys()].map((path) => [path, this.openFiles.get(path)] as const);
    try {
      for (const [path, text] of texts) this.open(path, text);
      this.update();
      return look();
    } finally {
      for (const [path, file] of files) {
        if (file === undefined) this.close(path);
        else this.openFiles.set(path, file);
      }
      this.last = last;
      this.isDue = isDue;
    }
  }

  /** All findings, by path and position. `filterFindings` decides which are shown, and at what severity. */
  findings(): readonly LintFinding[] {
    return this.last.findings;
  }

  /** All open files, sorted by path. */
  files(): readonly LintedFile[] {
    return this.inOrder().map(({ source, read }) => ({
      path: source.path,
      source,
      comments: read?.comments ?? [],
    }));
  }

  /** How many joins were worked out, and which places may hide others. */
  coverage(): LintCoverage {
    const { ansible } = this.last;
    const files = this.inOrder();
    const wary = this.waryAnsible.evaluate(
      files.map(({ source }) => source),
      ansible,
    );
    return coverageOf(
      this.fleet,
      files.flatMap(({ read }) => read?.facts ?? []).map(ansible.remainderOf),
      this.ansibleGaps([ansible, wary]),
    );
  }

  /** The fleet as of the last `update`, for hovers, lenses and the Agent Configs view. */
  get fleet(): Fleet {
    return this.last.fleet;
  }

  private paths(): readonly string[] {
    return (this.sortedPaths ??= [...this.openFiles.keys()].sort());
  }

  private inOrder(): OpenFile[] {
    return this.paths()
      .map((path) => this.openFiles.get(path))
      .filter((file) => file !== undefined);
  }

  /** The drafts of all agents, each with the path that decides its environment. */
  private draftsOf(
    facts: readonly FileFacts[],
    ansible: AnsibleRun,
  ): { drafts: AgentDraft[]; sitePaths: string[] } {
    const drafts = groupFiles(
      ansible.agents.length === 0 ? facts : facts.map(ansible.remainderOf),
      this.options.rootName,
    );
    return {
      drafts: [...drafts, ...ansible.agents.map(({ draft }) => draft)],
      sitePaths: [...drafts.map(({ home }) => home.path), ...ansible.agents.map(({ sitePath }) => sitePath)],
    };
  }

  private factsOf(files: readonly OpenFile[]): FileFacts[] {
    const neighborhood = this.neighborhoodOf(files.filter(hasInfluence));
    return files.map((file) => {
      if (file.read !== undefined && file.readIn === neighborhood) return file.read.facts;
      file.readIn = neighborhood;
      const context = neighborhood.of(file.source);
      if (file.read?.context !== context.key)
        file.read = {
          ...readFacts(file.source, this.options.named?.has(file.source.path), context),
          context: context.key,
        };
      return file.read.facts;
    });
  }

  private agentsOf(facts: ListIndex<FileFacts>, ansible: AnsibleRun): LintResult["agents"] {
    const { drafts, sitePaths } = this.draftsOf(facts.items, ansible);
    const sites = sitesOf(drafts, this.layoutOf(sitePaths, this.paths()));
    const agents = new Map<string, { readonly draft: AgentDraft; readonly agent: Agent }>();
    drafts.forEach((draft, at) => {
      const site = sites[at] ?? "";
      const before = this.last.agents.get(draft.id);
      const isSame = before?.agent.site === site && sameDraft(before.draft, draft);
      agents.set(draft.id, isSame ? before : { draft, agent: readAgent(draft, site) });
    });
    return agents;
  }

  private fleetOf(parts: Parts, before?: Fleet): Fleet {
    const { settings = NO_SETTINGS, shownPath = (path: string) => path } = this.options;
    return buildFleet({ ...parts, settings, shownPath, source: this.sourceOf }, before);
  }
}

const PARTS = ["agents", "records", "headlessServices", "labelledPods", "rejoins", "vagrantFolders"] as const;
type Parts = Pick<Fleet, (typeof PARTS)[number]>;

function hasProblems({ problems }: FileFacts): boolean {
  return problems.length > 0;
}

function addsToFleet(facts: FileFacts): boolean {
  return Object.values(partsOf([], [facts])).some(({ length }) => length > 0);
}

function partsOf(agents: readonly Agent[], facts: readonly FileFacts[]): Parts {
  return {
    agents,
    records: facts.flatMap(({ records }) => records),
    headlessServices: facts.flatMap(({ headlessServices }) => headlessServices),
    labelledPods: facts.flatMap(({ labelledPods }) => labelledPods),
    rejoins: facts.flatMap(({ rejoins = [] }) => rejoins),
    vagrantFolders: facts.flatMap(({ source }) => /^(?:.*\/)?(?=Vagrantfile$)/.exec(source.path)?.[0] ?? []),
  };
}

interface OpenFile {
  readonly source: SourceText;
  /** How the file affects other files. */
  readonly influence: Influence;
  /** The cached result, with the key of the context that the file was read in. */
  read: (ReadFile & { readonly context: string }) | undefined;
  /** The last neighborhood for which `read` was found to be valid. */
  readIn: Neighborhood | undefined;
}

function syntaxFindings({ source, read }: OpenFile, { agents }: Fleet): LintFinding[] {
  if (read === undefined || !hasProblems(read.facts)) return [];
  if (read.facts.mayBeForeign === true && !agents.some(({ files }) => files.includes(source.path))) return [];
  return read.facts.problems.map(({ message, span, isDoubtful }) => {
    const finding = findingAt(source, SYNTAX, span, message);
    return isDoubtful === true ? { ...finding, severity: "warning" } : finding;
  });
}

/** Compares assignments by identity, which is enough: they are recreated only when their file is read again. */
function sameDraft(one: AgentDraft, other: AgentDraft): boolean {
  if (one === other) return true;
  return (
    one.isClosed === other.isClosed &&
    one.isPart === other.isPart &&
    one.home === other.home &&
    one.version === other.version &&
    one.nameScope === other.nameScope &&
    one.host === other.host &&
    JSON.stringify(one.names) === JSON.stringify(other.names) &&
    one.namespace === other.namespace &&
    one.isInstalledWithoutLabel === other.isInstalledWithoutLabel &&
    areSame(one.files, other.files) &&
    areSame(one.assignments, other.assignments)
  );
}
