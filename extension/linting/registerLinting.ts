/** Registers the linter's features with VS Code, including the comparison of configs with observed pools. */
import * as vscode from "vscode";
import { formatVia, keyFingerprint, livePool, type LivePool } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { runCommandLine } from "../help/commandLine.ts";
import { COMMANDS, CONTEXTS } from "../contributions.ts";
import { onCommand, setContext } from "../workbench/log.ts";
import { workspaceSeeds } from "../observe/sources.ts";
import { seedText, type KnownPool } from "../pools/pool.ts";
import { choosePool, noPool } from "../pools/poolPick.ts";
import { requireNetwork } from "../pools/sessions.ts";
import { askText, withProgress } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { lintingIsOff, readLintSettings } from "../workbench/settings.ts";
import { showInformation, showWarning } from "../workbench/showMessage.ts";
import {
  registerCodeLenses,
  registerCompletion,
  registerDiagnostics,
  registerHclLanguage,
  registerHovers,
} from "./inEditor.ts";
import { pathOf, toRange, type Linting } from "./linting.ts";
import { registerQuickFixes } from "./quickFixes.ts";

export function registerLinting(services: Services): vscode.Disposable {
  const { linting } = services;
  // Starts the thread after activation, which need not wait for it.
  const starting = setTimeout(() => linting.start(), 0);
  return vscode.Disposable.from(
    linting.onFleet(() => setContext(CONTEXTS.hasSeeds, workspaceSeeds(linting.fleet).length > 0)),
    new vscode.Disposable(() => clearTimeout(starting)),
    registerDiagnostics(linting),
    registerQuickFixes(linting),
    registerHovers(linting),
    registerCompletion(linting),
    registerHclLanguage(),
    registerCodeLenses(linting),
    registerLivePools(services),
    registerCheckJoin(services),
  );
}

/** How often the linter gets new pool data; ages in messages may be wrong by this much. */
const LOOK_EVERY_MS = 10_000;

/** Compares files with attached pools: always if the setting says so, and on demand as a page. */
function registerLivePools(services: Services): vscode.Disposable {
  const { sessions, linting } = services;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isFirst = true;

  const look = async (): Promise<void> => {
    timer = undefined;
    const isOn = readLintSettings().livePool === "attached";
    const pools = isOn ? await poolsOf(services) : [];
    isFirst = pools.length === 0;
    linting.useLive(pools);
  };
  const soon = (): void => {
    // The first view is sent soon; later ones only refresh ages and states.
    timer ??= setTimeout(() => void look(), isFirst ? 200 : LOOK_EVERY_MS);
  };
  soon();

  onCommand(COMMANDS.lintAgainstPool, () => compare(services));
  return vscode.Disposable.from(
    sessions.onUpdate(soon),
    sessions.onListChange(soon),
    vscode.workspace.onDidChangeConfiguration((event) => {
      if (event.affectsConfiguration("lanekeeper.lint.livePool")) void look();
    }),
    new vscode.Disposable(() => clearTimeout(timer)),
  );
}

async function compare(services: Services): Promise<void> {
  const pools = await poolsOf(services);
  if (pools.length === 0) throw noPool();
  const markdown = await services.linting.ask()?.compare(pools);
  if (markdown === undefined) throw lintingIsOff();
  await services.reports.open(t`Comparison`, markdown);
}

/** The pools with a view; their keys are passed as fingerprints only. */
async function poolsOf({ sessions }: Services): Promise<LivePool[]> {
  const pools: LivePool[] = [];
  for (const { view, pool } of sessions.list()) {
    if (view === undefined) continue;
    const keys = await sessions.keysOf(pool);
    pools.push(livePool(view, keys.map(keyFingerprint)));
  }
  return pools;
}

function registerCheckJoin(services: Services): vscode.Disposable {
  onCommand(COMMANDS.checkJoin, (address?: string) => checkJoin(services, address));
  return vscode.languages.registerCodeActionsProvider(
    { pattern: "**/*" },
    { provideCodeActions: (document, range) => actionsAt(services.linting, document, range) },
  );
}

function actionsAt(
  linting: Linting,
  document: vscode.TextDocument,
  range: vscode.Range,
): vscode.CodeAction[] {
  const path = pathOf(document.uri);
  const seeds = linting.fleet?.lanes.flatMap((lane) => lane.seeds) ?? [];
  const seed = seeds.find((each) => each.path === path && toRange(each).intersection(range) !== undefined);
  // Templates and auto-join strings aren't addresses.
  if (seed === undefined || /[=\s{}$]/.test(seed.text)) return [];
  const title = t`Would joining ${seed.text} merge two clusters?`;
  const action = new vscode.CodeAction(title, vscode.CodeActionKind.Empty);
  action.command = { title, command: COMMANDS.checkJoin, arguments: [seed.text] };
  return [action];
}

/**
 * The command *Check Join…* runs `lanekeeper check-join`, which queries both sides once and joins nothing.
 */
async function checkJoin({ sessions, program }: Services, address: unknown): Promise<void> {
  // A config in an untrusted workspace may name any address.
  requireNetwork();
  const gossip = sessions.given().flatMap(({ pool }) => (pool.api === undefined ? [pool] : []));
  if (gossip.length === 0 && sessions.list().length > 0)
    throw noPool(t`This check needs a pool that is observed through its gossip port.`);
  const pool = await choosePool(gossip, undefined, sessions.inFront);
  if (pool === undefined) return;
  const to = typeof address === "string" ? address : await askAddress(sessions.stored.nameOf(pool));
  if (to === undefined) return;
  const keys = await sessions.keysOf(pool);
  const title = t`Asking ${seedText(pool)} and ${to}`;
  const { code, text } = await withProgress(title, () =>
    runCommandLine(program, argumentsOf(pool, to, keys.length > 0), { keys }),
  );

  await (code === 0 ? showInformation(text) : showWarning(text));
}

function askAddress(cluster: string): Thenable<string | undefined> {
  return askText({
    title: t`Check Join`,
    prompt: t`Address that an agent of ${cluster} would join, such as 10.1.0.4:8301`,
    validateInput: (value) => (value.trim() === "" ? t`Enter an address.` : undefined),
  });
}

function argumentsOf(pool: KnownPool, to: string, hasKey: boolean): string[] {
  return [
    "check-join",
    ...["--plane", pool.plane],
    ...(pool.kind === "ring" ? ["--ring"] : []),
    ...(pool.label === "" ? [] : ["--label", pool.label]),
    ...(pool.via === undefined ? [] : ["--via", formatVia(pool.via)]),
    ...(hasKey ? ["--key-file", "-"] : []),
    "--",
    seedText(pool),
    to,
  ];
}
