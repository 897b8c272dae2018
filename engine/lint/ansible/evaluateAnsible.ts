/**
 * Evaluates the Ansible in a workspace, host by host, and reads the agents from the files that each host
 * would get. Nothing is run. Start here; `plays.ts` finds the hosts, `tasks.ts` their files, `render.ts` the
 * text.
 */
import { addTo, areSame, memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { clusterOf, expectedServers, type AgentAddress } from "../model/agent.ts";
import { isComputed, mayJoinElsewhere } from "../coverage.ts";
import { groupFiles, type AgentDraft } from "../model/draft.ts";
import type { FileFacts, UnreadLocation } from "../model/facts.ts";
import { canonicalHost, isLoopbackHost } from "../model/host.ts";
import type { Location, SourceText } from "../model/source.ts";
import { overlaps } from "../parse/tree.ts";
import { ALONE, type FileContext } from "../sources/fileContext.ts";
import { readAgent } from "../sources/readAgent.ts";
import { fileKind, readFacts } from "../sources/readFacts.ts";
import { findMachines, type ProvisionedHost } from "./plays.ts";
import { classify, factsOf, findRelevant, importsOf, nameOf, Project } from "./project.ts";
import { asConditional } from "./render.ts";
import { renderedSource } from "./renderedSource.ts";
import type { WrittenFile } from "./tasks.ts";
import { outlineOf, unfollowedLayers } from "./unfollowed.ts";
import { mainPiece } from "./values.ts";

interface Evaluation {
  readonly agents: readonly MachineAgent[];
  /** Whether a host gets a file that may configure an agent, and whose text is unknown. */
  readonly hasUnknownFile: boolean;
  /** A file's facts without those that the evaluated agents replace. */
  readonly remainderOf: (facts: FileFacts) => FileFacts;
}

interface MachineAgent {
  readonly draft: AgentDraft;
  readonly machine: string;
  readonly sitePath: string;
}

export interface AnsibleRun extends Evaluation {
  /** A cache key: everything that the result depends on, apart from the files in `used`. */
  readonly outline: readonly unknown[];
  readonly used: readonly SourceText[];
  readonly doubts: readonly UnreadLocation[];
  readonly skipped: readonly UnreadLocation[];
  readonly leftovers: ReadonlySet<string>;
}

const NOTHING: AnsibleRun = {
  agents: [],
  hasUnknownFile: false,
  remainderOf: (facts) => facts,
  outline: [],
  used: [],
  doubts: [],
  skipped: [],
  leftovers: new Set(),
};

/** Re-evaluates only if a file that it used has changed, and re-parses only the rendered files that differ. */
export class AnsibleEvaluator {
  private last = NOTHING;
  private factsCache = new Map<string, FileFacts>();

  /** Pass the result of a first run as `plain` to get a wary evaluation: see `Project.isWary`. */
  evaluate(sources: readonly SourceText[], plain?: AnsibleRun): AnsibleRun {
    const relevant = plain?.agents.length === 0 ? [] : findRelevant(sources);
    if (relevant.length === 0) return NOTHING;

    const outline = [
      ...relevant,
      ...sources.flatMap((source) => [source.path, ...factsOf(source), ...importsOf(source)]),
      ...(plain === undefined ? [] : [plain, ...sources.map(outlineOf)]),
    ];
    const current = new Set(sources);
    const { last } = this;
    if (areSame(last.outline, outline) && last.used.every((source) => current.has(source))) return last;

    const project = new Project(sources, relevant, plain !== undefined);
    if (plain !== undefined) project.unfollowed = unfollowedLayers(project, new Set(plain.used));
    const machines = findMachines(project, (plain ?? NOTHING).leftovers);
    const evaluation = machines === undefined ? givenUp([...project.used]) : this.readMachines(machines);

    const doubts = [...project.doubts].flat();
    for (const { at } of doubts) project.read(at.path);
    const skipped = evaluation.agents.length === 0 ? [] : skippedIn(project);
    const { used, leftovers } = project;
    this.last = { ...evaluation, outline, used: [...used], doubts, skipped, leftovers };
    return this.last;
  }

  private readMachines(machines: readonly ProvisionedHost[]): Evaluation {
    const before = this.factsCache;
    this.factsCache = new Map();
    const read = memoize((file: WrittenFile): FileFacts => {
      const key = keyOf(file);
      const facts = this.factsCache.get(key) ?? before.get(key) ?? readWritten(file);
      this.factsCache.set(key, facts);
      return facts;
    });

    const replaced = new Replaced();
    const seen = new Set<string>();
    const ids = new Map<FileFacts, number>();
    let hasUnknownFile = false;
    const agents = machines.flatMap((machine) => {
      const files = settle(machine.files, read).map((file) => ({ file, facts: read(file) }));
      const drafts = groupFiles(files.map(({ facts }) => facts));
      const paths = new Map(files.map(({ file, facts }) => [facts.source.path, file.from.path]));

      // A file that may configure an agent, but couldn't be read or rendered, may hold any setting.
      const isWhole = files.every(
        ({ file, facts }) => isOfAgent(facts) || !/^\{\{ \w+ \}\}\s*$/.test(file.content.string),
      );
      hasUnknownFile ||= !isWhole;
      for (const { file, facts } of files)
        if (drafts.some((draft) => draft.files.includes(facts.source.path))) replaced.add(file, facts);

      // Of the stand-in hosts that get the same files, keep only the first.
      if (machine.host.at === undefined) {
        for (const { facts } of files) if (!ids.has(facts)) ids.set(facts, ids.size);
        const key = [machine.sitePath, ...files.map(({ facts }) => ids.get(facts))].join();
        if (seen.has(key)) return [];
        seen.add(key);
      }

      return drafts.map((draft) => ({
        machine: machine.id,
        sitePath: machine.sitePath,
        draft: {
          ...draft,
          id: `${draft.id}@${machine.id}`,
          files: [...new Set(draft.files.map((path) => paths.get(path) ?? path))],
          names: [...draft.names, ...addressesOf(machine)],
          isClosed: draft.isClosed && isWhole,
          isPart: false,
        },
      }));
    });

    return { agents, hasUnknownFile, remainderOf: (facts) => replaced.remainderOf(facts) };
  }
}

/** The result when the step budget runs out. Templates are then read unrendered, with their joins unknown. */
function givenUp(used: readonly SourceText[]): Evaluation {
  const source = used.find((each) => classify(each).isAboutGossip);
  const what = t`Ansible wasn't evaluated, because it takes too many steps. Lint fewer inventories at a time`;
  const remainderOf = (facts: FileFacts): FileFacts =>
    facts.source.path === source?.path ? { ...facts, unread: [{ at: source.firstLine(), what }] } : facts;
  return { ...NOTHING, remainderOf };
}

/** Each skipped inventory at its first host, or else at its first file. */
function skippedIn({ skipped, sources }: Project): UnreadLocation[] {
  const what = t`no playbook was found for this inventory`;
  return skipped.flatMap(({ path, hosts }) => {
    const [host] = hosts.values();
    const at = host?.at ?? sources.find((source) => `${source.path}/`.startsWith(`${path}/`))?.firstLine();
    return at === undefined ? [] : [{ at, what, isSkipped: true }];
  });
}

/** The places that may change a join of the plain evaluation, or add one. */
export function ansibleGaps([plain = NOTHING, wary = NOTHING]: readonly AnsibleRun[]): UnreadLocation[] {
  const certain = joinsOf(plain);
  const possible = joinsOf(wary);
  const added = [...possible.joins].filter(([key]) => !certain.joins.has(key));
  const lost = [...certain.joins].filter(([key]) => !possible.joins.has(key));
  const runsDiffer = added.length + lost.length > 0 || (possible.isOpen && !certain.isOpen);
  const doubts = new Set([...(certain.isOpen ? plain.doubts : []), ...(runsDiffer ? wary.doubts : [])]);
  const what = t`this join depends on a variable that may be set elsewhere, such as by --extra-vars`;
  return [
    ...plain.skipped,
    ...doubts,
    ...(added.length > 0 ? added : lost).map(([, at]): UnreadLocation => ({ at, what, join: "computed" })),
  ];
}

const joinsOf = memoize(({ agents, hasUnknownFile }: AnsibleRun) => {
  const joins = new Map<string, Location>();
  let isOpen = hasUnknownFile;
  for (const { draft, machine } of agents) {
    const agent = readAgent(draft, "");
    isOpen ||= mayJoinElsewhere(agent) || agent.joins.some(isComputed);
    for (const join of agent.joins)
      joins.set([machine, join.at.path, join.at.span.start, isComputed(join)].join("\n"), join.at);
  }
  return { joins, isOpen };
});

function isOfAgent({ fragments, launches }: FileFacts): boolean {
  return fragments.length + launches.length > 0;
}

/**
 * The files that the host ends up with. If unknown conditions choose between alternative configs of an agent, every
 * setting in those configs becomes unknown.
 */
function settle(files: readonly WrittenFile[], read: (file: WrittenFile) => FileFacts): WrittenFile[] {
  const byDestination = new Map<string, WrittenFile[]>();
  for (const file of files) {
    if (file.condition === "") byDestination.delete(file.destination);
    addTo(byDestination, file.destination, file);
  }
  const all = [...byDestination.values()].flatMap(distinctVersions);

  const configs = all.filter((file) => read(file).fragments.some(({ alone }) => alone !== "part"));
  const hasRival = (file: WrittenFile): boolean =>
    configs.some(
      (other) =>
        other.condition !== file.condition &&
        read(other).fragments[0]?.system === read(file).fragments[0]?.system &&
        !areRolesOfOneCluster(read(file), read(other)),
    );

  return all
    .map((file) =>
      file.condition !== "" && hasRival(file) ? { ...file, content: asConditional(file.content) } : file,
    )
    .sort((a, b) => (a.destination < b.destination ? -1 : 1));
}

/**
 * A server's and a client's config of one cluster have the same joins on whichever hosts get them. Only for a server
 * that elects itself does it matter how many do.
 */
function areRolesOfOneCluster(...files: readonly [FileFacts, FileFacts]): boolean {
  const [one, other] = files.map(agentIn);
  if (one === undefined || other === undefined || !one.isClosed || !other.isClosed) return false;
  if (expectedServers(one) === 1 || expectedServers(other) === 1) return false;
  return (
    one.isServer !== other.isServer && clusterOf(one) !== undefined && clusterOf(one) === clusterOf(other)
  );
}

const agentIn = memoize((facts: FileFacts) => {
  const [draft] = groupFiles([facts]);
  return draft && readAgent(draft, "");
});

/** One file for each text that a destination may get. All but the first are renamed, as in `1-consul.hcl`. */
function distinctVersions(files: readonly WrittenFile[]): WrittenFile[] {
  const byText = new Map(files.map((file) => [file.content.string, file]));
  return [...byText.values()].map((file, index) =>
    index === 0 ? file : { ...file, destination: file.destination.replace(/[^/]*$/, `${index}-$&`) },
  );
}

/** A cache key, made of the file's destination, its text, and the origin of each piece. */
function keyOf({ destination, content, from, isBroken }: WrittenFile): string {
  const place = (at: Location | undefined): string =>
    at ? `${at.path}:${at.span.start}:${at.span.end}` : "";
  const places = content.pieces.map(
    ({ origin, at, text }) => `${text.length}${place(origin)}@${at?.span.start}-${at?.span.end}`,
  );
  return [destination, isBroken, place(from), places.join(), content.string].join("\n");
}

/** Parses the file under its path on the host, which determines its language and the files it is grouped with. */
function readWritten({ destination, content, from, isBroken }: WrittenFile): FileFacts {
  const hasKind = !["unnamed", undefined].includes(fileKind(destination));
  const path = (hasKind ? destination : `${destination}/${nameOf(from.path)}`).replace(/^\/|\.j2$/g, "");
  // Syntax is reported in the template. If that has an error, what follows from it must stay quiet here too.
  const context: FileContext = isBroken === true ? ALONE : { ...ALONE, syntax: "unchecked" };
  const { facts } = readFacts(renderedSource(`${path}.j2`, content, from), false, context);
  // If no tag can add settings, a missing setting is really absent.
  const isWhole = !content.string.includes("{%") && !/^[ \t]*\{\{[^\n]*\}\}[ \t]*$/m.test(content.string);
  const fragments = facts.fragments.map((one) =>
    isWhole && one.id === one.path ? { ...one, isTemplate: false } : one,
  );
  return { ...facts, fragments };
}

function addressesOf({ addresses }: ProvisionedHost): AgentAddress[] {
  return addresses.flatMap(({ pieces, string, isKnown }) => {
    const at = mainPiece(pieces)?.origin;
    const address = canonicalHost(string);
    return at === undefined || !isKnown || isLoopbackHost(address.host)
      ? []
      : [{ ...address, plane: "both", scope: "", at }];
  });
}

/**
 * Tracks the templates and variables that went into evaluated agents, so that they aren't counted a second time in
 * their unrendered form.
 */
class Replaced {
  /** By path. Variables replace the settings of one product only. */
  private readonly places = new Map<string, Map<string, { at: Location; product: string | undefined }>>();
  private readonly unread = new Map<string, UnreadLocation>();
  private readonly remainders = new WeakMap<FileFacts, FileFacts>();

  add({ from, layers }: WrittenFile, { fragments, unread }: FileFacts): void {
    for (const each of unread) this.unread.set(each.at.path, each);
    const note = (at: Location, product?: string): void => {
      const own =
        this.places.get(at.path) ?? new Map<string, { at: Location; product: string | undefined }>();
      this.places.set(at.path, own.set(`${at.span.start} ${product}`, { at, product }));
    };
    note(from);
    for (const { at } of layers)
      for (const { products } of fragments) if (at !== undefined) note(at, products[0]);
  }

  remainderOf(facts: FileFacts): FileFacts {
    const places = this.places.get(facts.source.path);
    if (places === undefined) return facts;

    const isKept = ({ span }: Location, products?: readonly string[]): boolean =>
      !places
        .values()
        .some(
          ({ at, product }) =>
            overlaps(at.span, span) && (product === undefined || (products?.includes(product) ?? true)),
        );

    const remainder = this.remainders.get(facts) ?? {
      ...facts,
      fragments: facts.fragments.filter(({ home, products }) =>
        isKept(home.span.end > home.span.start ? home : facts.source.where(0, 1), products),
      ),
      launches: facts.launches.filter(({ home }) => isKept(home, [])),
      unread: [
        ...facts.unread.filter(({ at }) => isKept(at)),
        ...[this.unread.get(facts.source.path) ?? []].flat(),
      ],
    };
    this.remainders.set(facts, remainder);
    return remainder;
  }
}
