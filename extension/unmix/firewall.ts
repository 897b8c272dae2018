/** Rules that block: *Block Traffic…* leads to their preview, which opens or saves them. Nothing is run. */
import { networkInterfaces } from "node:os";
import * as vscode from "vscode";
import {
  assign,
  rosterOfView,
  sideOfMembers,
  type FirewallFormat,
  type Policy,
  type PolicyOptions,
  type Roster,
  type RuleFile,
  type SidesRule,
} from "../../engine/index.ts";
import type { RuleScope } from "../../engine/view/separation/firewallRules.ts";
import { t, textOf } from "../../webview/l10n.ts";
import type { Handlers, Params } from "../../webview/protocol.ts";
import { COMMANDS, REMEDY_COMMANDS } from "../contributions.ts";
import { openDocument, saveFiles } from "../workbench/documents.ts";
import { pickOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { loadTools } from "../tools.ts";
import { keptSides, showSheetOfSides } from "./chosenSides.ts";
import type { Click } from "./click.ts";
import { chooseSides, completed, onClick, withAllAssigned } from "./sides.ts";
import { standingFindings } from "../../engine/view/report/report.ts";

/** Global state entry with the format that was used last. */
const LAST_FIREWALL_FORMAT = "lanekeeper.lastDialect";

export function registerFirewall(services: Services): void {
  const askFormat = () =>
    chooseFirewallFormat(services.globalState, (items) =>
      pickOne(items, { placeHolder: t`Which firewall format?`, matchOnDetail: true }),
    );
  onClick(REMEDY_COMMANDS.generateFirewall, async (click) => {
    // Config files have no dashboard that could show a preview.
    if (click.kind !== "lanes") await openPreview(services, click);
    else if (await askFormat()) await writeForLanes(services, click);
  });
}

async function openPreview({ sessions, statuses }: Services, click: Click): Promise<void> {
  const chosen = await chooseSides({ sessions, statuses }, click);
  const session = chosen && sessions.get(chosen.view.info.id);
  if (chosen === undefined || session === undefined) return;
  await showSheetOfSides(session, chosen.sides, "block");
}

/** The requests of the preview on a pool's dashboard. */
export function rulesHandlers(
  services: Services,
  poolId: string,
): Pick<Handlers, "previewRules" | "writeRules"> {
  const { sessions, globalState } = services;

  async function plan(asked: Params<"previewRules">) {
    const session = sessions.get(poolId);
    const view = session?.view;
    if (session === undefined || view === undefined)
      throw new Error(t`This pool isn't being observed, so its members may have changed. Observe it again.`);

    const { previewRules, requestedSides } = await loadTools();
    const sides =
      asked.choice === undefined
        ? requestedSides(completed(services, view), asked)
        : keptSides(session, asked.choice);

    const format = await usualFirewallFormat(globalState, asked.format);
    const scope = asked.scope ?? usualScope();
    const whole = completed(services, view);
    const planned = previewRules(whole, sides, { ...asked, format, scope }, await policyOptions());
    return { ...planned, roster: rosterOfView(whole) };
  }

  return {
    previewRules: async (asked) => (await plan(asked)).preview,
    writeRules: async ({ to, ...asked }) => {
      const { preview, policy, roster } = await plan(asked);
      if (policy === undefined) throw new Error(preview.refusal?.text);
      await writePolicy(services, { poolId, roster }, policy, to);
    },
  };
}

interface FirewallFormatChoice extends vscode.QuickPickItem {
  /** Undefined for the row that leads to the other formats. */
  readonly format: FirewallFormat | undefined;
}

/** The firewall format that the user works with: the last choice, or else the setting. `chosen` is a new choice. */
export async function usualFirewallFormat(memento: vscode.Memento, chosen = ""): Promise<FirewallFormat> {
  const { firewallFormatOf, FIREWALL_FORMATS } = await loadTools();
  if (firewallFormatOf(chosen) !== undefined) await memento.update(LAST_FIREWALL_FORMAT, chosen);

  return (
    firewallFormatOf(memento.get(LAST_FIREWALL_FORMAT, readSettings().defaultFirewallFormat)) ??
    FIREWALL_FORMATS[0]
  );
}

/** Offers the usual format and the tested ones, and the others under “More…”. Remembers the choice. */
export async function chooseFirewallFormat(
  memento: vscode.Memento,
  pick: (items: readonly FirewallFormatChoice[]) => PromiseLike<FirewallFormatChoice | undefined>,
): Promise<FirewallFormat | undefined> {
  const [{ FIREWALL_FORMATS }, usual] = await Promise.all([loadTools(), usualFirewallFormat(memento)]);

  const item = (format: FirewallFormat) => ({
    label: textOf(format.title),
    description: format.group,
    detail: textOf(format.card),
    format,
  });
  const others = FIREWALL_FORMATS.filter((format) => format !== usual);
  const untested = others.filter(({ isTested }) => !isTested);
  const more = {
    label: t`More…`,
    detail: t`${untested.length} more formats, not tested yet`,
    format: undefined,
  };

  const first = await pick([...[usual, ...others.filter(({ isTested }) => isTested)].map(item), more]);
  const format = first && (first.format ?? (await pick(untested.map(item)))?.format);
  if (format !== undefined) await memento.update(LAST_FIREWALL_FORMAT, format.id);
  return format;
}

/** Writes rules for the agents of two lanes in the workspace, and asks what a preview would ask. */
async function writeForLanes(services: Services, click: Extract<Click, { kind: "lanes" }>): Promise<void> {
  const lanes = await services.linting.ask()?.isolation(click.lanes);
  if (lanes === undefined)
    throw new Error(t`One of the two pools is no longer in the configs. Lint the workspace again.`);

  const ports = (await loadTools()).portsOfScope(usualScope());
  const policy = await buildPolicyAsking(lanes, { ...(await policyOptions()), ports });
  if (policy !== undefined) await writePolicy(services, { poolId: "", ...lanes }, policy, "document");
}

/** The members that rules are written for. `poolId` is "" for the agents of config files. */
interface RulesSubject {
  readonly poolId: string;
  readonly roster: Roster;
}

/** Opens the first file of the set as a document, or saves all of them. Then leads on to the steps after the block. */
async function writePolicy(
  services: Services,
  subject: RulesSubject,
  policy: Policy,
  to: Params<"writeRules">["to"],
): Promise<void> {
  const format = await usualFirewallFormat(services.globalState);
  const readme: RuleFile = {
    name: "README.md",
    languageId: "markdown",
    text: (await loadTools()).setReadme(policy, format),
  };
  const files = [...format.render(policy), readme];

  const isSaved = to === "workspace";
  const folder = isSaved ? await saveFiles(`rules-${policy.id}`, files) : undefined;
  if (isSaved && folder === undefined) return;
  await services.ruleSets.add(subject.poolId, policy, format, files, folder?.fsPath);

  await leadOn(services, subject, policy, format, files);
  if (to === "document") await openDocument(files[0] ?? readme);
}

/**
 * Rules alone separate nothing: the pools merge again when they are removed. So the rules become the first step of a
 * runbook, which takes their place on the dashboard. Some separations have no runbook that begins with rules.
 */
async function leadOn(
  { sessions, statuses, runbooks }: Services,
  { poolId, roster }: RulesSubject,
  { a, b }: Policy,
  format: FirewallFormat,
  files: readonly RuleFile[],
): Promise<void> {
  const view = sessions.get(poolId)?.view;
  if (view === undefined) return;

  const idsOf = ({ members }: Policy["a"]): number[] => members.map(({ id }) => id);
  const placed = new Set([...idsOf(a), ...idsOf(b)]);
  const sides = {
    a: sideOfMembers(a.name, idsOf(a)),
    b: sideOfMembers(b.name, idsOf(b)),
    apart: roster.members.map(({ id }) => id).filter((id) => !placed.has(id)),
  };
  const findings = standingFindings(statuses.clusterOf(poolId)?.report, view);
  const options = { firewallFormat: format.id, findings, nowMs: Date.now() };
  const runbookCase = (await loadTools()).caseOfRules(roster, sides, options, files);
  if (runbookCase === undefined) return;

  const runbook = await runbooks.openForRules(poolId, runbookCase);
  await vscode.commands.executeCommand(COMMANDS.openDashboard, { poolId, page: "separate", runbook });
}

/** If the policy is refused, asks the user where an answer can help, or throws. Undefined if the user cancelled. */
async function buildPolicyAsking(
  { roster, sides: rule }: { readonly roster: Roster; readonly sides: SidesRule },
  options: PolicyOptions,
): Promise<Policy | undefined> {
  const sides = await withAllAssigned(roster, rule);
  if (sides === undefined) return undefined;

  const policy = (await loadTools()).buildPolicy(roster, sides, options);
  if (policy.ok) return policy.value;

  const { kind, message, advice, members } = policy.error;
  const ask = async (answer: string): Promise<boolean> =>
    (await showWarning(t`${message} ${advice}`, answer)) === answer;
  switch (kind) {
    case "sharedAddress": {
      if (!(await ask(t`Leave Out of Both Sides`))) return undefined;
      const ids = members.map(({ id }) => id);
      return buildPolicyAsking({ roster, sides: assign(sides, ids, "apart") }, options);
    }
    case "raftUnread":
      if (!(await ask(t`I Checked Every Server: Raft Is Separate`))) return undefined;
      return buildPolicyAsking({ roster, sides }, { ...options, isRaftChecked: true });
    default:
      throw new Error(t`${message} ${advice}`);
  }
}

function usualScope(): RuleScope {
  return readSettings().includeServerRpc ? "rpc" : "gossip";
}

async function policyOptions(): Promise<PolicyOptions> {
  const { CAREFUL, utcText } = await loadTools();
  const interfaces = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return {
    ...CAREFUL,
    observerIps: interfaces.filter(({ internal }) => !internal).map(({ address }) => address),
    confirmWithinSeconds: readSettings().confirmWithinSeconds,
    // Stays English, like the documents that contain it.
    written: `${utcText(Date.now())} in VS Code`,
  };
}
