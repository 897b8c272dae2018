/** The last step of *Observe Pool…* for an agent's API: tries the address, and asks only for what that try lacked. */
import type { PoolProblem, PreflightReport } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { environmentAccess, hasToken } from "../pools/environment.ts";
import { readTlsFiles, seedText, type KnownTls } from "../pools/pool.ts";
import { tokenProblem } from "../pools/secrets.ts";
import { inputStep } from "../workbench/quickInput.ts";
import {
  poolOf,
  recall,
  setReport,
  setSource,
  type ObserveDraft,
  type ObserveStep,
  type StepServices,
} from "./observeDraft.ts";
import { askCidrs, preflight, retryAfter, showProblem, viaWays, type WayOut } from "./steps.ts";
import { chooseCa, chooseClientCertificate, serverNameProblem } from "./tlsFiles.ts";

const DONE = { kind: "next", value: undefined } as const;

export const tryApi: ObserveStep = async (frame, draft, services) => {
  recall(draft, services.sessions.ownPools());
  // A remembered file that is gone is asked for again.
  await readTlsFiles(poolOf(draft).api).catch(() => (draft.tls = {}));
  return askApi(frame, draft, services);
};

const askApi: ObserveStep = async (frame, draft, services) => {
  const answer = await preflight(services.sessions, draft);
  if (answer === undefined) return { kind: "back" };
  if (!answer.ok) return mend(answer.problem)(frame, draft, services);

  if (await wouldTokenHelp(answer.report, draft, services)) {
    const prompt = t`Without an ACL token, this agent shows only a part of the cluster. Enter one, or leave empty`;
    return retryAfter(askToken(prompt, { isOptional: true }), askApi)(frame, draft, services);
  }
  setReport(draft, answer.report);

  // Ranges from a workspace's settings are untrusted.
  if (draft.cidrs === "" || services.sessions.originOf(poolOf(draft).id) === undefined) return DONE;
  return askCidrs(frame, draft, t`If this agent fails, the servers in these IP ranges are asked who leads`);
};

/** Without a leader, or for the anonymous token, an agent answers in part instead of refusing. */
async function wouldTokenHelp(
  { members, warnings }: PreflightReport,
  draft: ObserveDraft,
  { secrets }: StepServices,
): Promise<boolean> {
  const isRefused = members === 0 || warnings.some(({ kind }) => kind === "votersRefused");
  if (!isRefused || draft.token !== undefined) return false;

  const pool = poolOf(draft);
  return (await secrets.token(pool.id)) === undefined && !hasToken(await environmentAccess(pool));
}

/** Gets what the try lacked, and tries again with all other answers. */
function mend(problem: PoolProblem): ObserveStep {
  if (problem.kind === "forbidden")
    return retryAfter(askToken(t`${problem.message} ${problem.advice}`), askApi);

  return (frame, draft, services) => {
    const { source } = draft;
    // Never the other way round, which would send a token in plain text.
    if (problem.needs === "https" && source?.url?.startsWith("http:") === true) {
      const url = source.url.replace("http:", "https:");
      setSource(draft, url, { ...source, url });
      return tryApi(frame, draft, services);
    }

    const ways = [...tlsWays(problem), ...viaWays(problem, draft)];
    return showProblem(inOwnWords(problem, draft), askApi, ways)(frame, draft, services);
  };
}

/** Node's text lists the names of any certificate, also of one that none of the user's CAs has signed. */
function inOwnWords(problem: PoolProblem, draft: ObserveDraft): PoolProblem {
  if (problem.needs !== "serverName") return problem;
  return { ...problem, message: t`The certificate of ${seedText(poolOf(draft))} is for another name.` };
}

function tlsWays({ needs, verifiedNames = [] }: PoolProblem): WayOut[] {
  if (needs === "ca")
    return [
      {
        label: t`$(file) Choose the CA file…`,
        detail: t`PEM, such as consul-agent-ca.pem`,
        step: addTls(chooseCa),
      },
    ];
  if (needs === "clientCertificate")
    return [
      {
        label: t`$(key) Choose a client certificate and its key…`,
        detail: t`PEM, signed by the agents' CA`,
        step: addTls(chooseClientCertificate),
      },
    ];
  if (needs !== "serverName") return [];

  const offered = verifiedNames.map((serverName) => ({
    label: t`$(verified) Connect to it as ${serverName}`,
    detail: t`Your CA has signed this name. No token is sent until you confirm it.`,
    step: addTls(() => Promise.resolve({ serverName })),
  }));
  return [...offered, { label: t`$(edit) Enter the name that you expect…`, detail: "", step: askServerName }];
}

function addTls(choose: () => Promise<KnownTls | undefined>): ObserveStep {
  return async (_frame, draft) => {
    const chosen = await choose();
    draft.tls = { ...draft.tls, ...chosen };
    return chosen === undefined ? { kind: "back" } : DONE;
  };
}

const askServerName: ObserveStep = async (frame, draft) => {
  const { serverName = "", ...files } = draft.tls;
  const result = await inputStep(frame, {
    prompt: t`Name that the agent's certificate must have`,
    placeholder: t`such as server.dc1.consul`,
    value: serverName,
    check: serverNameProblem,
  });
  if (result.kind !== "next") return result;

  const typed = result.value.trim();
  draft.tls = typed === "" ? files : { ...files, serverName: typed };
  return result;
};

function askToken(prompt: string, { isOptional = false } = {}): ObserveStep {
  return async (frame, draft) => {
    const isRpc = draft.sourceKind === "serfRpc";
    const result = await inputStep(frame, {
      prompt,
      placeholder: isRpc
        ? t`Auth key, kept in VS Code's secret storage`
        : t`ACL token, kept in VS Code's secret storage`,
      isSecret: true,
      check: (value) => (isRpc || (isOptional && value.trim() === "") ? undefined : tokenProblem(value)),
    });
    if (result.kind === "next") draft.token = result.value.trim();
    return result;
  };
}
