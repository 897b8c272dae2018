/** Answers the requests of a page in a plain browser. It never writes anything, but names the command that would. */
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { isWanPool } from "../../../base/products.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import { urlPlaceholder } from "../../../view/kinds/subject.ts";
import { LENGTH_MAX } from "../../../view/members/filter.ts";
import { NO_KEYRING } from "../../../view/requests/keyring.ts";
import { memberRow, type MemberId, type PoolView } from "../../../view/pool/poolView.ts";
import { selectorFor } from "../../../diagnose/census/selectorFor.ts";
import { CAREFUL } from "../../../remediate/firewall/buildPolicy.ts";
import { FIREWALL_FORMATS, firewallFormatOf } from "../../../remediate/firewall/formats/index.ts";
import { previewRules, requestedSides } from "../../../remediate/firewall/rulesView.ts";
import { rosterOfView } from "../../../remediate/firewall/roster.ts";
import { portsSheet } from "../../../remediate/firewall/allow/liveSheet.ts";
import { membersSheet } from "../../../remediate/forceLeave/leaveSheets.ts";
import { hasOpenRunbook } from "../../input/openRunbook.ts";
import type { ReadCluster } from "../../input/readCluster.ts";
import { likelySideArguments, type PoolWords } from "../../input/accessArguments.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { Handlers, PoolCommand, RulesSubject } from "../../../../webview/protocol.ts";
import { entryAgent } from "../../../view/pool/testClusterInfo.ts";
import { ANSWER_WORDS, statementsFor, wordOf } from "../../../observe/monitor/answer.ts";
import { addressTowards } from "../../../io/network/transport/addresses.ts";
import { ALLOW_FORMATS, type AllowFormat } from "../../../view/separation/commandSheet.ts";

export interface DashboardPool {
  readonly view: PoolView;
  readonly words: PoolWords;
}

export interface PageHandlersOptions {
  /** A pool of the cluster; by default the main one. */
  readonly poolOf: (id?: string) => DashboardPool;
  /** Those of the addresses that the user gave. The first that can answer a question does. */
  readonly readers: () => readonly PoolSource[];
  readonly cluster: () => ReadCluster;
  readonly sendSnapshot: () => void;
  readonly history: Handlers["history"];
  /** `lanekeeper accept` with the cluster's name. Undefined if nothing is remembered of it. */
  readonly acceptCommand: () => string | undefined;
}

export function pageHandlers({
  poolOf,
  readers,
  cluster: read,
  sendSnapshot,
  history,
  acceptCommand,
}: PageHandlersOptions): Handlers {
  const readerOf = (question: keyof PoolSource) => readers().find((reader) => question in reader);
  const runbook = (): Promise<never> => referToRunbook(poolOf());

  return {
    snapshot: () => Promise.resolve(sendSnapshot()),
    history,
    agentMetrics: () =>
      readerOf("agentMetrics")?.agentMetrics?.() ??
      Promise.resolve({ kind: "unknown", reason: "No agent's API is read for this pool." }),
    keyring: () => readerOf("keyring")?.keyring?.() ?? Promise.resolve(NO_KEYRING),
    wireMessages: (request) =>
      Promise.resolve(
        readerOf("wireMessages")?.wireMessages?.(request) ?? {
          kind: "unknown",
          reason: "No packets of this pool pass through here.",
        },
      ),
    ...rulesHandlers(poolOf, read),
    ...commandHandlers(poolOf, read),
    openJoinLine: () => referToTerminal("lint ."),
    whoChanged: () => referToTerminal("lint ."),
    ...answerHandlers(acceptCommand, read),
    startRunbook: ({ members }) =>
      members === undefined
        ? runbook()
        : referToTerminal(`unmix plan ${sideOptions(poolOf().view, { members })} ${from(poolOf())}`),
    grantAccess: runbook,
    addOutput: runbook,
    openRunbook: runbook,
    openRunbookFile: runbook,
    runbookCommands: runbook,
    sayOfStep: runbook,
    saySide: runbook,
    sayStopped: runbook,
    typeCommand: runbook,
    saveRunbookFiles: runbook,
    rehearseRunbook: runbook,
    openRecovery: ({ pool, datacenter }) => referToRecovery(poolOf(pool), datacenter),
    includeRanges: () => poolCommand("includeMembers", ""),
    openPool: ({ pool, page }) =>
      page === "separate"
        ? referToRunbook(poolOf(pool))
        : refuse("This page shows only the cluster that the command was started for."),
    verifyIsolation: () => {
      const { view, words } = poolOf();
      return referToTerminal(
        `unmix verify ${likelySideArguments(view) ?? "--a DC --b DC"} ${words.gossip(view)}`,
      );
    },
    poolCommand: ({ command, pool }) => poolCommand(command, poolOf(pool).words.checking(poolOf(pool).view)),
    ...STATIC_HANDLERS,
  };
}

function from({ view, words }: DashboardPool): string {
  return words.reading(view);
}

/** The page writes nothing, so each answer is refused with the command that gives it. */
function answerHandlers(
  acceptCommand: PageHandlersOptions["acceptCommand"],
  read: () => ReadCluster,
): Pick<Handlers, "accept" | "sayOnePool" | "acceptChange" | "endMerge"> {
  const referToAccept = (answer: string, isGiven = true): Promise<never> => {
    const command = acceptCommand();
    if (command === undefined)
      return refuse("This cluster isn't remembered. Restart the dashboard, which takes --accept.");
    return refuse(
      `Nothing is written from a browser. In a terminal: ${command} ${quoteIfNeeded(answer)}${isGiven ? "" : " --undo"}`,
    );
  };
  return {
    accept: ({ conditions, isAccepted }) => referToAccept(conditions.join(","), isAccepted),
    sayOnePool: ({ isMeant }) => referToAccept(ANSWER_WORDS.onePool, isMeant),
    acceptChange: ({ change }) => {
      const shown = statementsFor(read().report).find(
        (each) => each.kind === "change" && each.change === change,
      );
      return referToAccept(shown === undefined ? ANSWER_WORDS.newId : wordOf(shown));
    },
    endMerge: ({ isClean }) => referToAccept(isClean ? ANSWER_WORDS.bothClean : ANSWER_WORDS.onePool),
  };
}

function referToRunbook(pool: DashboardPool): Promise<never> {
  return referToTerminal(`unmix plan ${likelySideArguments(pool.view) ?? "--a DC --b DC"} ${from(pool)}`);
}

function referToRecovery({ view, words }: DashboardPool, datacenter: string): Promise<never> {
  const { kind, plane, testCluster } = view.info;
  if (testCluster?.real) return referToTerminal(`peers-json ${entryAgent(testCluster.real, datacenter).url}`);

  const isThere = !isWanPool(kind, plane) && ["", datacenter].includes(ownDatacenter(view));
  return referToTerminal(`peers-json ${isThere ? (words.hints().source ?? "") : urlPlaceholder(datacenter)}`);
}

function commandHandlers(poolOf: PageHandlersOptions["poolOf"], read: () => ReadCluster) {
  let allowFormat: AllowFormat = ALLOW_FORMATS[0];
  return {
    forceLeaveCommands: ({ pool, members }) => {
      const filter = namesFilter(poolOf(pool).view, members);
      return filter === undefined
        ? refuse(
            "No command can name exactly these members. Choose fewer, or run force-leave with --a and --b.",
          )
        : referToTerminal(`force-leave --filter ${quoteIfNeeded(filter)} ${from(poolOf(pool))}`);
    },
    cleanUpCommands: ({ members }) => {
      const { whole, report } = read();
      return Promise.resolve(membersSheet(whole, report, members));
    },
    allowRules: async (asked) => {
      if (await hasOpenRunbook())
        return refuse("./unmix has an open runbook. Finish it before you open ports.");

      allowFormat = asked.format ?? allowFormat;
      return portsSheet({ ...read(), addressTowards }, { ...asked, format: allowFormat });
    },
  } satisfies Partial<Handlers>;
}

function rulesHandlers(poolOf: PageHandlersOptions["poolOf"], read: () => ReadCluster) {
  let [format] = FIREWALL_FORMATS;
  return {
    chooseRuleSides: ({ pool, datacenters }) => {
      const [a, b] = datacenters?.map((name) => quoteIfNeeded(name)) ?? [];
      const sides = a && b ? `--a ${a} --b ${b}` : sideOptions(poolOf(pool).view, {});
      return referToTerminal(`firewall ${sides} ${from(poolOf(pool))}`);
    },
    previewRules: (asked) => {
      const view = read().whole.completed(poolOf().view);
      format = firewallFormatOf(asked.format ?? "") ?? format;
      const choices = { scope: "gossip" as const, ...asked, format };
      return Promise.resolve(previewRules(view, requestedSides(view, asked), choices, CAREFUL).preview);
    },
    // A terminal keeps no list of rule sets.
    writeRules: (asked) =>
      asked.to === "list"
        ? Promise.resolve()
        : referToTerminal(
            `firewall ${sideOptions(poolOf().view, asked)} ${from(poolOf())} --format ${format.id}${asked.to === "workspace" ? " -o rules" : ""}`,
          ),
  } satisfies Partial<Handlers>;
}

function poolCommand(command: PoolCommand, checkArguments: string): Promise<never> {
  if (command === "checkHealth") return referToTerminal(`check-pool ${checkArguments}`);
  if (command === "join") return referToTerminal(`observe ${checkArguments} --attach member`);
  if (command === "connectVia") return refuse("Run this command again with --via ssh://BASTION.");
  if (command === "addGossip" || command === "addApi")
    return refuse("Run this command again with both the URL of an agent and a gossip address.");
  if (command === "includeMembers")
    return refuse("To contact more members, run this command again with --cidr.");
  return refuse(
    command === "saveReport"
      ? "Only VS Code saves a report. Copy the incident summary instead."
      : "This page shows only the pool that the command was started for.",
  );
}

const cluster = (): Promise<never> => referToTerminal("cluster --help");

const STATIC_HANDLERS = {
  showLog: () => refuse("Errors appear in the terminal where this command runs."),
  copy: () => refuse("The browser copies by itself."),
  memberCommand: () => refuse("Only VS Code can ask a single member."),
  actOnAgents: cluster,
  forceLeave: cluster,
  undoFault: cluster,
  steerCluster: cluster,
  followGuide: cluster,
  practice: cluster,
  closeResult: () => Promise.resolve(),
  noteSelected: () => Promise.resolve(),
  moveTo: notRecorded,
  goLive: notRecorded,
  step: notRecorded,
  play: notRecorded,
} satisfies Partial<Handlers>;

function sideOptions(view: PoolView, { edge: edgeId, members = [] }: RulesSubject): string {
  if (members.length > 0) return selectedSides(view, new Set(members));
  const edge = view.edges.find(({ id }) => id === edgeId) ?? view.edges.find(({ expected }) => !expected);
  return edge === undefined || edge.from === edge.to
    ? (likelySideArguments(view) ?? "--a DC --b DC")
    : `--a ${quoteIfNeeded(edge.from)} --b ${quoteIfNeeded(edge.to)}`;
}

/** All other members against the selected ones. */
function selectedSides(view: PoolView, selected: ReadonlySet<MemberId>): string {
  const { members } = rosterOfView(view);
  const selector = (isSelected: boolean): string => {
    const group = members.filter(({ id }) => selected.has(id) === isSelected);
    return group.length === 0 ? "DC" : quoteIfNeeded(selectorFor(group, members, []));
  };
  return `--a ${selector(false)} --b ${selector(true)}`;
}

/** A filter for exactly these names; undefined if it would be too long, or a name contains `"`. */
function namesFilter(view: PoolView, members: readonly MemberId[]): string | undefined {
  const names = members.filter((id) => id < view.count).map((id) => memberRow(view, id).name);
  const filter = names.map((name) => `"=${name}"`).join(" | ");
  return names.some((name) => name.includes('"')) || filter.length > LENGTH_MAX ? undefined : filter;
}

function referToTerminal(words: string): Promise<never> {
  return refuse(`Nothing is written from a browser. In a terminal: lanekeeper ${words.trim()}`);
}

function notRecorded(): Promise<never> {
  return refuse("This is a live pool. Only recordings have other moments.");
}

function refuse(why: string): Promise<never> {
  return Promise.reject(new Error(why));
}
