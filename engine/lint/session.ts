/**
 * A workspace of agent configs that is being edited: files go in, findings come out. Only what a
 * change touches is read and checked again. Knows no disk, no network and no editor.
 */
import { giftOf, Surroundings, type Gift } from "./agents/around.ts";
import { filledFor, inventoriesOf, isOfRole, type Inventory } from "./agents/inventories.ts";
import { readAgent } from "./agents/readAgent.ts";
import { kindOf, readFile, type ReadFile } from "./agents/readFacts.ts";
import { byPlace, type Finding } from "./finding.ts";
import type { Agent } from "./model/agent.ts";
import { groupFiles, type Draft } from "./model/draft.ts";
import { NO_SETTINGS, type FileFacts, type FleetSettings } from "./model/facts.ts";
import { buildFleet, type Fleet } from "./model/fleet.ts";
import { environmentsByName, exampleFolders, exampleOfSite, siteOf } from "./model/site.ts";
import { Source } from "./model/source.ts";
import { hasStatements } from "./parse/template.ts";
import type { Comment } from "./parse/tree.ts";
import type { Rule } from "./rule.ts";
import { RuleRunner } from "./runRules.ts";

export interface SessionOptions {
  readonly rules: readonly Rule[];
  readonly settings?: FleetSettings;
  /** Files that the user named one by one. They count as agent configs even if they are too broken to tell. */
  readonly named?: ReadonlySet<string>;
  /** How the reader of a report finds a file; by default its path as it is. */
  readonly shownPath?: (path: string) => string;
}

/** A file as the session reads it. */
export interface LintedFile {
  readonly path: string;
  readonly source: Source;
  /** Empty for a language without comments, and for files that concern no agent. */
  readonly comments: readonly Comment[];
}

export { isToldByText } from "./agents/readFacts.ts";

/** Whether the first line has to tell what a file is, since its name has no ending. */
export function isUnnamed(path: string): boolean {
  return kindOf(path) === "unnamed";
}

/** Whether the linter reads files of that name. The text then decides whether a file matters. */
export function mayMatter(path: string): boolean {
  return kindOf(path) !== undefined && !isUnnamed(path);
}

/** A session with these files, read and checked. */
export function sessionOf(
  files: Iterable<readonly [path: string, text: string]>,
  options: SessionOptions,
): FleetSession {
  const session = new FleetSession(options);
  for (const [path, text] of files) session.open(path, text);
  session.update();
  return session;
}

export function lintFleet(
  files: Iterable<readonly [path: string, text: string]>,
  options: SessionOptions,
): readonly Finding[] {
  return sessionOf(files, options).findings();
}

export class FleetSession {
  private readonly runner: RuleRunner;
  private readonly openFiles = new Map<string, OpenFile>();
  /** Agents by their draft's id. An agent is reused while its assignments are the same objects. */
  private agents = new Map<string, { readonly draft: Draft; readonly site: string; readonly agent: Agent }>();
  private lastFleet: Fleet;
  private found: ReadonlyMap<string, readonly Finding[]> = new Map();
  private isDue = false;

  constructor(private readonly options: SessionOptions) {
    this.runner = new RuleRunner(options.rules);
    this.lastFleet = this.buildFleet();
  }

  /** Adds a file, or replaces its text. The work is done in the next `update`. */
  open(path: string, text: string): void {
    if (this.openFiles.get(path)?.source.saved === text) return;
    this.openFiles.set(path, {
      source: new Source(path, text),
      read: undefined,
      forInventories: new Map(),
    });
    this.isDue = true;
  }

  close(path: string): void {
    this.isDue = this.openFiles.delete(path) || this.isDue;
  }

  /** Reads and checks what changed since the last `update`. */
  update(): void {
    if (!this.isDue) return;
    this.isDue = false;
    this.lastFleet = this.buildFleet();
    const found = this.runner.run(this.lastFleet, (path) => this.openFiles.get(path)?.source);

    this.found = new Map(
      sorted(this.openFiles).flatMap(([path, file]) => {
        const findings = [...syntaxFindings(file), ...(found.get(path) ?? [])].sort(byPlace);
        return findings.length === 0 ? [] : [[path, findings]];
      }),
    );
  }

  /** What `look` sees if these files had these texts; afterwards the session is as before. Needs an `update` first. */
  tryOut<T>(texts: ReadonlyMap<string, string>, look: () => T): T {
    const { agents, lastFleet, found, isDue } = this;
    const files = [...texts.keys()].map((path) => [path, this.openFiles.get(path)] as const);
    try {
      for (const [path, text] of texts) this.open(path, text);
      this.update();
      return look();
    } finally {
      for (const [path, file] of files) {
        if (file === undefined) this.openFiles.delete(path);
        else this.openFiles.set(path, file);
      }
      this.agents = agents;
      this.lastFleet = lastFleet;
      this.found = found;
      this.isDue = isDue;
    }
  }

  /** All findings of all files, by path, then place. `judge` decides which of them are shown, and how loudly. */
  findings(): readonly Finding[] {
    return [...this.found.values()].flat();
  }

  /** By path. */
  files(): readonly LintedFile[] {
    return sorted(this.openFiles).map(([path, { source, read }]) => ({
      path,
      source,
      comments: read?.comments ?? [],
    }));
  }

  /** What may configure an agent and has no reader, by path, then place. */
  unread(): readonly { readonly path: string; readonly line: number; readonly what: string }[] {
    return sorted(this.openFiles).flatMap(([path, { source, read }]) =>
      (read?.facts.unread ?? []).map(({ at, what }) => ({
        path,
        line: source.position(at.span.start).line,
        what,
      })),
    );
  }

  /** What the files mean, for hovers, lenses and the Agent Configs view; as of the last `update`. */
  get fleet(): Fleet {
    return this.lastFleet;
  }

  /** All agents, those of a role once for each inventory, with the place whose environment they are in. */
  private draftsOf(facts: readonly FileFacts[]): { readonly draft: Draft; readonly place: string }[] {
    const placed = (drafts: readonly Draft[]): { draft: Draft; place: string }[] =>
      drafts.map((draft) => ({ draft, place: draft.home.path }));
    const ofRoles = facts.filter(
      ({ source, fragments, launches }) => fragments.length + launches.length > 0 && isOfRole(source.path),
    );
    const inventories =
      ofRoles.length === 0 ? [] : inventoriesOf([...this.openFiles.values()].map(({ source }) => source));
    if (inventories.length === 0) return placed(groupFiles(facts));
    const others = facts.filter((each) => !ofRoles.includes(each));
    const each = inventories.flatMap((inventory) =>
      groupFiles(ofRoles.map((file) => this.factsFor(inventory, file))).map((draft) => ({
        draft: { ...draft, id: `${draft.id}@${inventory.folder}` },
        place: `${inventory.folder}/`,
      })),
    );
    return [...placed(groupFiles(others)), ...each];
  }

  private factsFor(inventory: Inventory, { source }: FileFacts): FileFacts {
    const file = this.openFiles.get(source.path);
    const filled = filledFor(inventory, source);
    const before = file?.forInventories.get(inventory.folder);
    if (before?.source.text === filled.text) return before;
    const { facts } = readFile(filled);
    // What no tag can add is really absent.
    const isWhole = !hasStatements(filled.text) && !/^[ \t]*\{\{[^\n]*\}\}[ \t]*$/m.test(filled.text);
    const fragments = facts.fragments.map((one) => (isWhole ? { ...one, isTemplate: false } : one));
    const read = { ...facts, source: filled, fragments };
    file?.forInventories.set(inventory.folder, read);
    return read;
  }

  private buildFleet(): Fleet {
    const settings = this.options.settings ?? NO_SETTINGS;
    const { named } = this.options;
    const files = sorted(this.openFiles);
    const surroundings = new Surroundings(
      files.map(([, file]) => ({ source: file.source, gift: (file.gift ??= giftOf(file.source)) })),
    );
    const facts = files.map(([path, file]) => {
      const around = surroundings.of(file.source);
      if (file.read?.around !== around.key)
        file.read = { ...readFile(file.source, named?.has(path), around), around: around.key };
      return file.read.facts;
    });
    const examples = exampleFolders([...this.openFiles.keys()]);
    const agents = new Map<string, { draft: Draft; site: string; agent: Agent }>();
    const sites = new Map<string, string>();
    const drafts = this.draftsOf(facts);
    const byName = environmentsByName(drafts.map(({ place }) => place));
    for (const { draft, place } of drafts) {
      const folder = place.slice(0, place.lastIndexOf("/") + 1);
      const ofFolder = sites.get(folder) ?? siteOf(place, examples);
      sites.set(folder, ofFolder);
      const site = ofFolder === exampleOfSite(ofFolder) ? ofFolder + (byName.get(place) ?? "") : ofFolder;
      const before = this.agents.get(draft.id);
      const isSame =
        before?.site === site &&
        before.draft.assignments.length === draft.assignments.length &&
        sameDraft(before.draft, draft);
      agents.set(
        draft.id,
        isSame && before !== undefined ? before : { draft, site, agent: readAgent(draft, site) },
      );
    }
    this.agents = agents;
    return buildFleet({
      agents: [...agents.values()].map(({ agent }) => agent),
      records: facts.flatMap(({ records }) => records),
      headlessServices: facts.flatMap(({ headlessServices }) => headlessServices),
      labelledPods: facts.flatMap(({ labelledPods }) => labelledPods),
      rejoins: facts.flatMap(({ rejoins = [] }) => rejoins),
      settings,
      shownPath: this.options.shownPath ?? ((path) => path),
      source: (path) => this.openFiles.get(path)?.source,
    });
  }
}

interface OpenFile {
  readonly source: Source;
  /** What it does to others. */
  gift?: Gift;
  /** What it says for each inventory, by the inventory's folder. */
  readonly forInventories: Map<string, FileFacts>;
  /** With the key of what was around it then. */
  read: (ReadFile & { readonly around: string }) | undefined;
}

function syntaxFindings({ source, read }: OpenFile): Finding[] {
  return (read?.facts.problems ?? []).map(({ message, span }) => ({
    ...source.place(span),
    rule: "syntax",
    code: "GM001",
    severity: "error",
    message,
    related: [],
  }));
}

/** A file's assignments are new objects only after it was read again, so equal objects mean equal settings. */
function sameDraft(one: Draft, other: Draft): boolean {
  return (
    one.isClosed === other.isClosed &&
    one.home === other.home &&
    one.nameScope === other.nameScope &&
    one.host === other.host &&
    one.files.join("\n") === other.files.join("\n") &&
    one.assignments.every((assignment, index) => assignment === other.assignments[index])
  );
}

function sorted<T>(map: ReadonlyMap<string, T>): [string, T][] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1));
}
