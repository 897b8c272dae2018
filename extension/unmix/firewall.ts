/** *Generate Firewall Rules…* and its variants. They write documents, and never run them. */
import { networkInterfaces } from "node:os";
import * as vscode from "vscode";
import {
  assign,
  rosterOfView,
  type FirewallFormat,
  type Policy,
  type PolicyOptions,
  type PortChoice,
  type Roster,
  type RuleFile,
  type SidesRule,
} from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { REMEDY_COMMANDS } from "../contributions.ts";
import { openDocument, saveFiles } from "../documents.ts";
import { onCommand } from "../log.ts";
import { pickOne } from "../quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../settings.ts";
import { loadTools } from "../tools.ts";
import { parseClick, type Click, type Clicked } from "./click.ts";
import { chooseSides, onClick, withAllAssigned } from "./sides.ts";

/** Global state entry with the format that was used last. */
const LAST_FIREWALL_FORMAT = "lanekeeper.lastDialect";
const README = "README.md";

export function registerFirewall(services: Services): void {
  const { globalState } = services;
  onClick(REMEDY_COMMANDS.generateFirewall, (click) => writeRules(services, click, "document"));
  onClick(REMEDY_COMMANDS.generateFirewallAs, async (click) => {
    const placeHolder = t`Which firewall format?`;
    const format = await chooseFirewallFormat(globalState, (items) =>
      pickOne(items, { placeHolder, matchOnDetail: true }),
    );
    const ports = format && (await choosePorts());
    if (ports !== undefined) await writeRules(services, click, "document", ports);
  });
  onCommand(REMEDY_COMMANDS.saveRuleSet, (clicked?: Clicked, rows?: readonly Clicked[]) =>
    writeRules(services, parseClick(clicked, rows), clicked?.isInWorkspace === true ? "workspace" : "folder"),
  );
}

interface FirewallFormatChoice extends vscode.QuickPickItem {
  /** Undefined for the row that leads to the other formats. */
  readonly format: FirewallFormat | undefined;
}

/** The firewall format that the user works with: the last choice, or else the setting. */
export async function usualFirewallFormat(memento: vscode.Memento): Promise<FirewallFormat> {
  const { firewallFormatOf, FIREWALL_FORMATS } = await loadTools();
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

/** Opens the first file of the set as a document, or saves all of them and opens the README. */
async function writeRules(
  services: Services,
  click: Click,
  to: "document" | "folder" | "workspace",
  ports?: PortChoice,
): Promise<void> {
  const subject = await subjectOf(services, click);
  const policy = subject && (await buildPolicyAsking(subject, ports));
  if (subject === undefined || policy === undefined) return;
  const format = await usualFirewallFormat(services.globalState);
  const readme: RuleFile = {
    name: README,
    languageId: "markdown",
    text: (await loadTools()).setReadme(policy, format),
  };
  const files = [...format.render(policy), readme];
  if (to === "document") {
    await services.ruleSets.add(subject.poolId, policy, format, files);
    return openDocument(files[0] ?? readme);
  }
  const folder = await saveFiles(`rules-${policy.id}`, files, to === "workspace");
  if (folder === undefined) return;
  await services.ruleSets.add(subject.poolId, policy, format, files, folder.fsPath);
  await vscode.commands.executeCommand("markdown.showPreview", vscode.Uri.joinPath(folder, README));
}

/**
 * The members of an observed pool, or the agents of two lanes in the workspace. For lanes, `poolId` is "".
 */
async function subjectOf({ sessions, linting }: Services, click: Click) {
  if (click.kind === "lanes") {
    const lanes = (await linting.ask({ kind: "isolation", lanes: click.lanes }))?.isolation;
    if (lanes === undefined)
      throw new Error(t`One of the two lanes no longer exists. Lint the workspace again.`);
    return { poolId: "", ...lanes };
  }
  const chosen = await chooseSides(sessions, click);
  return chosen && { poolId: chosen.view.info.id, roster: rosterOfView(chosen.view), sides: chosen.sides };
}

/**
 * Builds the policy. If it is refused, asks the user where an answer can help, and throws otherwise. Without
 * `ports`, the settings decide. Undefined if the user cancelled.
 */
async function buildPolicyAsking(
  { roster, sides: rule }: { readonly roster: Roster; readonly sides: SidesRule },
  ports?: PortChoice,
  answers: Partial<PolicyOptions> = {},
): Promise<Policy | undefined> {
  const sides = await withAllAssigned(roster, rule);
  if (sides === undefined) return undefined;
  const { confirmWithinSeconds, includeServerRpc: serverRpc } = readSettings();
  const { buildPolicy, CAREFUL, utcText } = await loadTools();
  const policy = buildPolicy(roster, sides, {
    ...CAREFUL,
    ports: ports ?? { wan: false, serverRpc, everything: false },
    observerIps: ownAddresses(),
    confirmWithinSeconds,
    // Stays English, like the documents that contain it.
    written: `${utcText(Date.now())} in VS Code`,
    ...answers,
  });
  if (policy.ok) return policy.value;
  const { kind, message, advice, members } = policy.error;
  const ask = async (answer: string): Promise<boolean> =>
    (await vscode.window.showWarningMessage(t`${message} ${advice}`, answer)) === answer;
  switch (kind) {
    case "sharedAddress": {
      if (!(await ask(t`Leave Out of Both Sides`))) return undefined;
      const ids = members.map(({ id }) => id);
      return buildPolicyAsking({ roster, sides: assign(sides, ids, "apart") }, ports, answers);
    }
    case "raftMerged":
      if (!(await ask(t`I Checked Every Server: Raft Is Separate`))) return undefined;
      return buildPolicyAsking({ roster, sides }, ports, { ...answers, raftIsApart: true });
    default:
      throw new Error(t`${message} ${advice}`);
  }
}

/** Asks what to close besides the gossip ports. */
async function choosePorts(): Promise<PortChoice | undefined> {
  const items = [
    {
      label: t`Gossip Ports Only`,
      detail: t`Enough to separate the pools. SSH, APIs, RPC, and federation over the WAN stay open.`,
      ports: { wan: false, serverRpc: false, everything: false },
    },
    {
      label: t`Gossip and the Servers' RPC Port`,
      detail: t`Also blocks requests that servers forward to the other side. Not allowed while both sides may share one Raft cluster.`,
      ports: { wan: false, serverRpc: true, everything: false },
    },
    {
      label: t`Whole Addresses`,
      detail: t`Blocks every port and protocol between the two sides, including SSH and monitoring.`,
      ports: { wan: false, serverRpc: false, everything: true },
    },
  ];
  const placeHolder = t`What should be blocked between the two sides?`;
  return (await pickOne(items, { placeHolder }))?.ports;
}

function ownAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((each) => each ?? [])
    .filter(({ internal }) => !internal)
    .map(({ address }) => address);
}
