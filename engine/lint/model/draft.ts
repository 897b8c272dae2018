/**
 * Groups files into agent drafts. A draft has the files of one agent and its settings in merge order, not yet
 * interpreted.
 */
import { folderOf, fromParent } from "../fileNames.ts";
import type { AgentAddress, AgentSource, GossipProduct } from "./agent.ts";
import type { Assignment } from "./assignments.ts";
import { addTo, areSame, flattened, memoize } from "../../base/collections.ts";
import { copiedFiles, mountedFiles, indexByName, findConfigFiles, type ConfigIndex } from "./configPaths.ts";
import type { FileFacts, Fragment, Install, Launch } from "./facts.ts";
import { installsByFile, withInstalls } from "./installs.ts";
import { writtenFilesOf } from "./machines.ts";
import { withoutReplacedBases } from "./overlay.ts";
import { holdsHosts, hostFolderOf } from "./relation.ts";
import { environmentWord } from "./site.ts";

export interface AgentDraft extends AgentSource {
  /** In the order of merging. */
  readonly assignments: readonly Assignment[];
  readonly names: readonly AgentAddress[];
  readonly namespace?: string | undefined;
  readonly isInstalledWithoutLabel?: boolean;
}

/** An agent that is started somewhere, with the config files that were found for it. */
export function launchedDraft(launch: Launch, files: readonly Fragment[], foundAll: boolean): AgentDraft {
  const [line] = launch.lines;
  const product = line?.product ?? "consul";
  const agent = launch.lines.find(({ kind }) => kind === "agent");
  const hidesFlags = launch.lines.some((each) => each.hidesFlags) || launch.hasUnknownConfig;
  const isTemplate = files.some((file) => file.isTemplate);

  return {
    // Compose services may share a command line by an anchor, and machines may share their first file.
    id: `${product}:${launch.path}@${launch.lines.length > 0 ? launch.home.span.start : 0}:${files.map(({ id }) => id).join()}:${launch.names[0]?.host ?? ""}`,
    product,
    // The flags of a custom image don't name the program, but its config may.
    system: (line?.system === "memberlist" ? files[0]?.system : undefined) ?? line?.system ?? product,
    version: agent?.version,
    namespace: launch.namespace ?? files[0]?.namespace,
    files: unique([launch.path, ...files.map(({ path }) => path)]),
    home: launch.home,
    assignments: inOrder(product, launch, files),
    isClosed: agent !== undefined && foundAll && !hidesFlags && !isTemplate,
    isPart: files.length + launch.mounts.length + launch.names.length === 0 && !hidesFlags,
    names: launch.names,
    nameScope: launch.nameScope,
    host: launch.host,
    mounts: launch.mounts,
  };
}

/** Consul puts list flags first and scalar flags last; the others read all flags after all files. */
function inOrder(product: GossipProduct, launch: Launch, files: readonly Fragment[]): Assignment[] {
  const lists = launch.lines.flatMap((line) => line.lists);
  const scalars = launch.lines.flatMap((line) => [...line.scalars, ...(line.wrongFlags ?? [])]);
  const settings = [...files.flatMap((file) => file.assignments), ...launch.embedded];
  return product === "consul" ? [...lists, ...settings, ...scalars] : [...settings, ...lists, ...scalars];
}

/** An agent of which only config files are known. */
export function fileDraft(
  product: GossipProduct,
  files: readonly Fragment[],
  host: string | undefined,
): AgentDraft | undefined {
  const [first] = files;
  if (first === undefined) return undefined;

  const assignments = files.length === 1 ? first.assignments : files.flatMap((file) => file.assignments);
  const isTemplate = files.some((file) => file.isTemplate);
  return {
    id: `${product}:${first.id}`,
    product,
    system: first.products[0] === product ? first.system : product,
    files: unique(files.map(({ path }) => path)),
    home: first.home,
    assignments,
    isClosed:
      !isTemplate && (files.some(({ alone }) => alone === "closedAgent") || isComplete(product, assignments)),
    isPart: !isTemplate && files.every(({ id, path }) => id === path),
    names: files.flatMap((file) => file.names ?? []),
    nameScope: first.nameScope,
    namespace: first.namespace,
    host,
    mounts: [],
  };
}

/** Settings that an agent needs to start. Files with one of them are taken to hold its whole config. */
const COMPLETE: Readonly<Record<GossipProduct, RegExp>> = {
  consul: /^data_dir$/,
  nomad: /^data_dir$/,
  serf: /^(?:node_name|start_join|retry_join)$/,
  memberlist: /^join_members$/,
};

function isComplete(product: GossipProduct, assignments: readonly Assignment[]): boolean {
  return assignments.some(({ key }) => COMPLETE[product].test(key));
}

function unique<T>(items: readonly T[]): T[] {
  return [...new Set(items)];
}

/** Groups files into agents: by command line first, then by what the files of a folder set. Sorted by path. */
export function groupFiles(files: readonly FileFacts[], rootName = ""): AgentDraft[] {
  const all = flattened(files, (file) => file.fragments);
  const fragments = all.filter(({ isChartDefault }) => isChartDefault !== true);

  let index: ConfigIndex | undefined;
  const used = new Set<string>();
  const launches = separateVariants(flattened(files, (file) => file.launches));
  const inMaps = fragments.filter(({ configMap }) => configMap !== undefined);
  const writers = new Map(
    files.filter(({ launches }) => launches.length > 0).map((file) => [file.source.path, file]),
  );
  const started = launches.filter(isAgent).flatMap((launch) => {
    const writer = writers.get(launch.path);
    const mapped = [
      ...unique(launch.configMaps).flatMap((name) => configMapEntries(name, launch, inMaps)),
      ...(writer === undefined ? [] : writtenFilesOf(launch, writer)),
    ];
    return draftsOf(launch, (index ??= indexOf(files, fragments, rootName)), mapped, used);
  });

  const single = groupFolders(fragments.filter(({ id }) => !used.has(id)));
  const drafts = [...started, ...single];
  for (const launch of launches.filter((each) => !isAgent(each))) attachJoinScript(launch, drafts);

  const installs = installsByFile(files);
  drafts.push(...installedDefaults(all, drafts, installs));
  drafts.push(...chartDefaults(all, drafts));

  return withoutReplacedBases(drafts, files)
    .map((draft) => withHostInRoot(draft, rootName))
    .map((draft) => withInstalls(draft, installs.get(draft.home.path)))
    .sort((a, b) => compare(a.home.path, b.home.path) || a.home.span.start - b.home.span.start);
}

/**
 * `compose.override.yaml` and `compose.prod.yaml` beside `compose.yaml` describe the same services again, not
 * further ones, so each file gets a name scope of its own.
 */
function separateVariants(launches: readonly Launch[]): Launch[] {
  const first = new Map<string, string>();
  return launches.map((launch) => {
    const { nameScope, names, path } = launch;
    const service = names[0];
    if (!nameScope.startsWith("compose:") || service === undefined) return launch;
    const key = `${nameScope}|${service.host}`;
    const original = first.get(key) ?? path;
    first.set(key, original);
    if (original === path) return launch;
    const scope = `${nameScope}#${path}`;
    return { ...launch, nameScope: scope, host: scope, names: names.map((name) => ({ ...name, scope })) };
  });
}

/** Adds the chart's default ring for each `helm` command whose values files configure neither a ring nor a label. */
function installedDefaults(
  fragments: readonly Fragment[],
  drafts: readonly AgentDraft[],
  installs: ReadonlyMap<string, readonly Install[]>,
): AgentDraft[] {
  if (installs.size === 0) return [];
  const describing = new Set(drafts.flatMap(({ files }) => files));
  const defaults = fragments.filter(({ isChartDefault }) => isChartDefault === true);
  const chosen = unique([...installs.values()].flat())
    .filter(({ maySetLabel, valueFiles }) => !maySetLabel && !valueFiles.some((path) => describing.has(path)))
    .flatMap(({ valueFiles }) => defaults.find(({ path }) => valueFiles.includes(path)) ?? []);
  return unique(chosen).flatMap((fragment) => fileDraft("memberlist", [fragment], undefined) ?? []);
}

/**
 * Adds one ring for each system that is known only by its Helm chart, unless some file may give it a label.
 */
function chartDefaults(fragments: readonly Fragment[], drafts: readonly AgentDraft[]): AgentDraft[] {
  const defaults = fragments.filter(({ isChartDefault }) => isChartDefault === true);
  if (defaults.length === 0) return [];

  const hasLabel = ({ assignments }: AgentDraft | Fragment): boolean =>
    assignments.some(({ key }) => key === "cluster_label");
  const described = new Set(
    drafts
      .filter((draft) => (draft.isClosed && isComplete("memberlist", draft.assignments)) || hasLabel(draft))
      .map(({ system }) => system),
  );
  if (drafts.some((draft) => draft.system === "memberlist" && hasLabel(draft))) return [];

  // The label belongs in the values file, so that ranks before a script that names the chart.
  const rank = (fragment: Fragment): number => {
    if (hasLabel(fragment)) return 0;
    return /(?<!Chart)\.ya?ml$/.test(fragment.path) ? 1 : 2;
  };

  return defaults
    .sort((a, b) => rank(a) - rank(b))
    .flatMap((fragment) => {
      if (described.has(fragment.system)) return [];
      described.add(fragment.system);
      return fileDraft("memberlist", [fragment], undefined) ?? [];
    });
}

function isAgent({ lines }: Launch): boolean {
  return lines.some(({ kind }) => kind === "agent");
}

function indexOf(files: readonly FileFacts[], fragments: readonly Fragment[], rootName: string): ConfigIndex {
  const whole = fragments.filter(({ id, path }) => id === path);
  const byFolder = new Map<string, Fragment[]>();
  for (const fragment of whole) {
    const folder = folderOf(fragment.path);
    addTo(byFolder, folder, fragment);
  }

  const configs = files.filter(({ source }) => /\.(?:hcl|json)(?:\.\w+)?$/.test(source.path));
  const paths = new Set(configs.map(({ source }) => source.path));
  const folders = new Set(
    [...configs.map(({ source }) => source.path), ...whole.map(({ path }) => path)].map(folderOf),
  );

  const ofRings = fragments.filter(({ id, path }) => id === `${path}#memberlist`);
  const byPath = new Map([...whole, ...ofRings].map((fragment) => [fragment.path, fragment]));
  const images = new Map(
    files.flatMap(({ source, copies = [] }) => (copies.length > 0 ? [[source.path, copies]] : [])),
  );

  // A repository may be called `consul` without being the folder of that name on the machine.
  const byName = indexByName(folders, byPath.keys(), byFolder.has("") ? rootName : "");
  return { byPath, byFolder, paths, folders, images, byName };
}

/**
 * One draft for each match of the launch's config path: a unit file shared by many hosts starts many agents.
 */
function draftsOf(
  launch: Launch,
  index: ConfigIndex,
  mapped: readonly Fragment[],
  used: Set<string>,
): AgentDraft[] {
  const paths = launch.lines.flatMap((line) => line.configPaths.map(({ path }) => path));

  const inImage = [...launch.configDirs, ...paths].map((dir) => mountedFiles(dir, launch.mounts, index));
  const mounted = unique(inImage.flatMap(({ files }) => files));

  const isSupplied = mounted.length > 0 || mapped.length > 0;
  const choicesByPath = isSupplied ? [] : paths.map((path) => choicesFor(path, launch, index));
  const foundAll =
    inImage.every(({ isWhole }) => isWhole) && choicesByPath.every((choices) => choices.length > 0);

  // The first path with several choices gives one agent for each. All other paths take their first choice.
  const alternatives = choicesByPath.find((choices) => choices.length > 1) ?? [[]];
  return alternatives.map((alternative) => {
    const files = unique([
      ...choicesByPath.flatMap((choices) =>
        choices.includes(alternative) ? alternative : (choices[0] ?? []),
      ),
      ...mounted,
      ...mapped,
    ]);
    for (const { id } of files) used.add(id);
    return launchedDraft(withHost(launch, files), files, foundAll);
  });
}

/** The sets of files that a config path may mean, one set for each machine. */
function choicesFor(path: string, launch: Launch, index: ConfigIndex): (readonly Fragment[])[] {
  // A file of the same name elsewhere in the workspace isn't the one that is mounted there.
  if (launch.mounts.some(({ from, to }) => to === path && from.startsWith("$"))) return [];
  const copied = copiedFiles(path, launch.path, index);
  return (copied.length > 0 ? [copied] : findConfigFiles(path, launch.path, index)).flatMap(splitByMachine);
}

/** The entries of the pod's ConfigMap. Of several with its name, those nearest to the pod's own file count. */
function configMapEntries(name: string, launch: Launch, fragments: readonly Fragment[]): readonly Fragment[] {
  const isRing = launch.lines[0]?.product === "memberlist";
  const named = fragments.filter(
    ({ configMap, namespace = launch.namespace, products }) =>
      configMap === name &&
      products.includes("memberlist") === isRing &&
      (launch.namespace === undefined || namespace === launch.namespace),
  );
  const inFile = named.filter(({ path }) => path === launch.path);
  const inFolder = named.filter(({ path }) => folderOf(path) === folderOf(launch.path));
  return [inFile, inFolder].find(({ length }) => length > 0) ?? named;
}

/**
 * Splits a folder whose files describe several machines: each machine gets its own file, plus all shared
 * files.
 */
function splitByMachine(files: readonly Fragment[]): (readonly Fragment[])[] {
  const hasSetting = (pattern: RegExp) => (file: Fragment) =>
    file.assignments.some(({ key }) => pattern.test(key));
  // A later file may override the datacenter, but not if each could start an agent of its own.
  const joining = files.filter(hasSetting(/_join$/));
  const variants = CLUSTER_SETTINGS.some((key) => valuesOf(key, joining).size > 1)
    ? joining
    : joining.filter(hasSetting(/^data_dir$/));
  const namesMachine = ({ assignments }: Fragment): boolean =>
    assignments.some(({ key }) => MACHINE_SETTINGS.includes(key));
  const areMachines = MACHINE_SETTINGS.some((key) => valuesOf(key, files).size > 1);
  const perMachine = areMachines ? files.filter(namesMachine) : variants;
  if (perMachine.length < 2) return [files];
  return perMachine.map((file) => files.filter((each) => each === file || !perMachine.includes(each)));
}

/** Takes the host from the launch's own path, else from its first config file's. */
function withHost(launch: Launch, files: readonly Fragment[]): Launch {
  return { ...launch, host: launch.host ?? hostFolderOf(files[0]?.path ?? "") };
}

/** Inside `hosts`, only the root's name shows that each folder is a machine. */
function withHostInRoot(draft: AgentDraft, rootName: string): AgentDraft {
  if (draft.host !== undefined || !holdsHosts(rootName)) return draft;
  return { ...draft, host: hostFolderOf(fromParent(draft.home.path, rootName)) };
}

/**
 * Attaches a script that only runs `consul join` to the container that it names, or else to the only agent in
 * its folder. Otherwise it becomes a draft of its own.
 */
function attachJoinScript(launch: Launch, drafts: AgentDraft[]): void {
  const draft = launchedDraft(launch, [], false);
  const folder = folderOf(launch.path);

  // Other join-only scripts aren't agents.
  const beside = drafts.filter(
    ({ product, home, assignments }) =>
      product === draft.product &&
      folderOf(home.path) === folder &&
      assignments.some(({ from }) => from !== "command"),
  );

  const sentTo = launch.lines[0]?.sentTo ?? [];
  const named = beside.filter(({ names }) => names.some(({ host }) => sentTo.includes(host)));
  const [only, ...others] = named.length > 0 ? named : beside;

  if (others.length > 0 || only === undefined) drafts.push(draft);
  else {
    drafts[drafts.indexOf(only)] = {
      ...only,
      files: [...only.files, launch.path],
      assignments: [...draft.assignments, ...only.assignments],
    };
  }
}

function groupFolders(fragments: readonly Fragment[]): AgentDraft[] {
  const byFolder = new Map<string, Fragment[]>();
  for (const fragment of fragments) addTo(byFolder, folderIdOf(fragment), fragment);
  return flattened([...byFolder.values()], (files) => {
    const [first] = files;
    const before = first && DRAFTS.get(first);
    if (before !== undefined && areSame(before.files, files)) return before.drafts;
    const drafts = folderDrafts(files);
    if (first !== undefined) DRAFTS.set(first, { files, drafts });
    return drafts;
  });
}

/** The cached drafts of a folder, keyed by its first file. */
const DRAFTS = new WeakMap<
  Fragment,
  { readonly files: readonly Fragment[]; readonly drafts: readonly AgentDraft[] }
>();

const folderIdOf = memoize(({ id, path, writtenTo }: Fragment): string => {
  if (writtenTo !== undefined) return `${path}#${folderOf(writtenTo)}`;
  return id === path ? folderOf(path) : id;
});

function folderDrafts(files: readonly Fragment[]): AgentDraft[] {
  const certain = new Set(
    files
      .filter(({ products, alone }) => products.length === 1 && alone !== "part")
      .map(({ products }) => products[0]),
  );
  const byProduct = new Map<GossipProduct, Fragment[]>();
  for (const file of files) addTo(byProduct, productOf(file, certain), file);
  return [...byProduct].flatMap(([product, own]) =>
    agentsAmong(own.sort((a, b) => compare(a.path, b.path))).flatMap(
      (group) => fileDraft(product, group, hostFolderOf(group[0]?.path ?? "")) ?? [],
    ),
  );
}

/**
 * The files of each agent in a folder, whatever the folder is called.
 *
 *     consul.hcl, server.hcl               one agent: they complete each other
 *     consul.hcl, server.hcl, client.hcl   two agents, which both read consul.hcl
 *     s1.hcl, s2.hcl                       two agents: each has a node name or a data directory
 */
function agentsAmong(files: readonly Fragment[]): (readonly Fragment[])[] {
  const agents = files.filter(({ alone }) => alone !== "part");
  if (agents.length === 0 && (files.length === 1 || !files.some(hasDataDir))) return [];

  const rivals = rivalsAmong(files);
  if (rivals.size === 0) return [files];

  const shared = files.filter((file) => !rivals.has(file));
  const hasBase = shared.some((file) => hasDataDir(file) || BASE_FILE.test(file.id));
  if (!hasBase || [...rivals].every(hasDataDir)) return agents.map((file) => [file]);

  // List the role's file first, so that it becomes the agent's home.
  return [...rivals].map((file) =>
    hasDataDir(file) ? [file] : [{ ...file, assignments: [] }, ...shared, file],
  );
}

const BASE_FILE = /(?:^|[/_-])(?:base|common|defaults?|shared)\.[^/#]+$/;

function hasDataDir({ assignments }: Fragment): boolean {
  return assignments.some(({ key }) => key === "data_dir");
}

/** If a file's keys fit several products, its name decides, then the files beside it, then its folders. */
function productOf(
  { products, path, writtenTo }: Fragment,
  neighbors: ReadonlySet<GossipProduct | undefined>,
): GossipProduct {
  const [first = "consul"] = products;
  if (products.length < 2) return first;
  const location = (writtenTo ?? path).toLowerCase();
  const name = location.slice(location.lastIndexOf("/") + 1);
  const near = products.filter((product) => neighbors.has(product));
  return (
    products.find((product) => name.includes(product)) ??
    (near.length === 1 ? near[0] : undefined) ??
    products.find((product) => location.includes(product)) ??
    first
  );
}

/** Settings that are unique to each machine. */
const MACHINE_SETTINGS = ["node_name", "bind_addr", "advertise_addr"];
const CLUSTER_SETTINGS = ["datacenter", "region"];
/** An agent has one value for each of these settings: two values mean two agents. */
const ONE_EACH = new Set([
  ...MACHINE_SETTINGS,
  ...CLUSTER_SETTINGS,
  ...["name", "node_id", "bind", "server", "server.enabled", "data_dir"],
]);
/** A different gossip key means another agent only beside one of those settings. Alone, it overrides. */
const KEY_SETTINGS = new Set(["encrypt", "encrypt_key", "server.encrypt"]);

/** The files that disagree with another one about the agent that they are for. */
function rivalsAmong(files: readonly Fragment[]): ReadonlySet<Fragment> {
  if (files.length === 1) return new Set();

  // A part may repeat a value of the main file. If there is none, files that repeat each other are two agents.
  const hasMainFile = files.some(hasDataDir);
  const claims = flattened(files, (file) =>
    [...claimsOf(file)].map(([key, value]) => ({ file, key, value })),
  );
  const disputed = [...Map.groupBy(claims, ({ key }) => key).values()].filter(
    (alike) => new Set(alike.map(({ file, value }) => (hasMainFile ? (value ?? file) : file))).size > 1,
  );
  return new Set(disputed.flat().map(({ file }) => file));
}

/** What a file's settings and name say about its agent. A value that is `undefined` agrees with no other. */
const claimsOf = memoize((file: Fragment) => {
  const { path, writtenTo = path, assignments } = file;
  const claims = new Map<string, string | undefined>();
  const environment = environmentWord(writtenTo);
  if (environment !== undefined) claims.set("environment", environment);
  // A client's whole config is often the base of the servers too.
  if (!hasDataDir(file) && /(?:^|[/_-])clients?[-_]?\d*\.[^/]+$/.test(writtenTo))
    claims.set("server", "false");

  for (const { key, node } of assignments) {
    const isClaim =
      ONE_EACH.has(key) || (KEY_SETTINGS.has(key) && assignments.some((other) => ONE_EACH.has(other.key)));
    if (!isClaim || node.kind === "object" || node.kind === "list") continue;
    claims.set(key, key !== "data_dir" && "value" in node ? String(node.value) : undefined);
  }
  return claims;
});

function valuesOf(key: string, files: readonly Fragment[]): ReadonlySet<string> {
  const values = files.flatMap(({ assignments }) =>
    assignments.flatMap(({ key: own, node }) =>
      own === key && (node.kind === "string" || node.kind === "boolean") ? [String(node.value)] : [],
    ),
  );
  return new Set(values);
}

function compare(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
