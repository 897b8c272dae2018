/**
 * Gives a runbook the access that it lacks: more IP ranges, a gossip port, or the HTTP API of its servers.
 */
import * as vscode from "vscode";
import { raftProductOf } from "../../engine/base/products.ts";
import { isServer, missingRanges, rosterOfView, type RunbookCase, type SideKey } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { startDraft } from "../observe/observeDraft.ts";
import type { KnownPool } from "../pools/pool.ts";
import type { Sessions } from "../pools/sessions.ts";
import { inputStep, pickOne, runSteps, typedPickStep, type StepFrame } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { askTls } from "./askTls.ts";
import { tokenId, type ServerApi } from "./raftReaders.ts";
import type { OpenRunbook } from "./runbooks.ts";
import { namesText } from "./sideOptions.ts";

/** Grants the access that the runbook lacks. Does nothing if `kind`, which the page offered, no longer matches. */
export async function grantAccess(services: Services, id: string, kind: string): Promise<void> {
  const { runbooks, sessions } = services;
  const runbook = await runbooks.fresh(id);
  if (runbook?.missingAccess?.kind !== kind) return;
  if (kind === "api") return askForApi(services, runbook);
  const pool = runbooks.gossipPool(runbook);
  if (pool === undefined) return vscode.commands.executeCommand(COMMANDS.observePool);
  await sessions.allow(pool.id, runbook.missingAccess.ranges ?? []);
}

/**
 * Asks for the port, the certificates if it is HTTPS, and each side's token once a server has refused to
 * answer. An observed pool's token isn't reused: it was given for one address, and these come from gossip.
 */
async function askForApi({ runbooks, sessions, secrets }: Services, runbook: OpenRunbook): Promise<void> {
  const runbookCase = runbook.journal.case;
  const known = sessions
    .list()
    .map(({ pool }) => pool)
    .find(({ api, host }) => api?.kind === "consulHttp" && runbookCase.members.some(({ ip }) => ip === host));
  let tls = runbook.api?.tls ?? startDraft(known).tls;
  let endpoint: Endpoint | undefined;
  const tokens = new Map<SideKey, string>();

  const askPort = async (frame: StepFrame) => {
    const result = await typedPickStep(frame, {
      placeholder: t`Choose the servers' HTTP API, or enter its port`,
      value: "",
      whyNone: t`Enter a port, such as 8500. For a tunnel, observe its address as a pool.`,
      items: (text) => endpointItems(runbookCase, text.trim(), runbook.api ?? endpointOf(known)),
    });
    if (result.kind === "next") endpoint = result.value;
    return result;
  };
  const askCertificates = async (frame: StepFrame) => {
    const result = await askTls(frame, tls);
    if (result.kind === "next") tls = result.value;
    return result;
  };
  const askToken = (side: SideKey) => async (frame: StepFrame) => {
    const result = await inputStep(frame, {
      prompt: t`ACL token for the servers of ${runbookCase.names[side]}. Leave empty to change nothing`,
      isSecret: true,
      check: (value) => (/^[!-~]*$/.test(value.trim()) ? undefined : t`Invalid token. Remove the spaces.`),
    });
    if (result.kind === "next" && result.value.trim() !== "") tokens.set(side, result.value);
    return result;
  };
  const steps = () => [
    askPort,
    ...(endpoint?.scheme === "https" ? [askCertificates] : []),
    ...(runbook.isRefused ? [askToken("a"), askToken("b")] : []),
  ];
  if (!(await runSteps(t`Read Raft over HTTP`, steps)) || endpoint === undefined) return;

  for (const [side, token] of tokens) await secrets.storeToken(tokenId(runbookCase, side), token);
  const { scheme, port } = endpoint;
  await runbooks.setApi(runbookCase.id, { scheme, port, tls: scheme === "https" ? tls : {} });
}

type Endpoint = Pick<ServerApi, "scheme" | "port">;

function endpointOf(pool: KnownPool | undefined): Endpoint | undefined {
  if (pool?.api?.kind !== "consulHttp") return undefined;
  return { scheme: pool.api.url.startsWith("https:") ? "https" : "http", port: pool.port };
}

/** HTTP and HTTPS on the typed port, or else on the known or the usual one. The known scheme comes first. */
function endpointItems(
  { poolKind, members }: RunbookCase,
  typed: string,
  known: Endpoint | undefined,
): (Endpoint & vscode.QuickPickItem)[] {
  if (typed !== "" && !(/^[1-9]\d*$/.test(typed) && Number(typed) < 65_536)) return [];
  const servers = namesText(members.filter(isServer).filter(({ side }) => side !== "apart"));
  const schemes = known?.scheme === "https" ? (["https", "http"] as const) : (["http", "https"] as const);
  return schemes.map((scheme) => {
    const usual = raftProductOf(poolKind).api.ports[scheme];
    const port = Number(typed) || (scheme === known?.scheme ? known.port : usual);
    const detail = t`Asks ${servers} until the runbook ends. Changes nothing.`;
    return { label: `${scheme}://SERVER:${port}`, detail, scheme, port };
  });
}

/**
 * Verification asks members of both sides. Offers to observe the pool again with the IP ranges that this
 * needs.
 */
export async function confirmRanges(sessions: Sessions, poolId: string): Promise<void> {
  const session = sessions.get(poolId);
  if (session?.view?.info.attach !== "shadow") return;

  const { pool, view } = session;
  const ranges = missingRanges(
    rosterOfView(view).members.map(({ ip }) => ip),
    pool.confirmedCidrs,
  );
  if (ranges.length === 0) return;

  const include = {
    label: t`Include These Members`,
    detail: t`The pool is read again, with these IP ranges.`,
  };
  const leaveOut = {
    label: t`Leave Them Out`,
    detail: t`Nothing is proved about them. You have to read their member lists yourself.`,
  };
  const placeHolder = t`Members in ${ranges.join(", ")} are outside the IP ranges that you allowed. Contact them too?`;
  if ((await pickOne([include, leaveOut], { placeHolder })) === include) await sessions.allow(poolId, ranges);
}
