/** The first step of *Observe Pool…*: the user picks a cluster that this machine knows of, or types one address. */
import { resolve } from "node:path";
import * as vscode from "vscode";
import {
  compareNames,
  escapeControlChars,
  formatAddress,
  formatVia,
  isServer,
  rosterOfView,
  type AttachRequest,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { environmentApis, hasToken, type NamedApi } from "../pools/environment.ts";
import { seedText, type KnownPool, type KnownTls } from "../pools/pool.ts";
import type { Sessions } from "../pools/sessions.ts";
import { typedPickStep } from "../workbench/quickInput.ts";
import { loadTools } from "../tools.ts";
import { KUBERNETES_ITEM } from "./kubeFlow.ts";
import {
  resumeDraft,
  setSource,
  startDraft,
  type Addition,
  type ObserveDraft,
  type ObserveStep,
} from "./observeDraft.ts";
import {
  ownRanges,
  seedChoice,
  seedKind,
  sourceChoices,
  viaChoices,
  type FoundSeed,
  type SourceChoice,
} from "./sources.ts";

interface SourceRow extends vscode.QuickPickItem {
  readonly take: (draft: ObserveDraft) => void;
}

const KUBERNETES_ROW: SourceRow = {
  ...KUBERNETES_ITEM,
  take: (draft) => void Object.assign(draft, { isKubernetes: true, known: undefined }),
};

export const askSource: ObserveStep = async (frame, draft, { sessions, seeds }) => {
  const offered = [
    ...(await usualRows()),
    ...seeds.flatMap(seedRows),
    ...sessions.detachedClusters().map((pool) => rememberedRow(pool, sessions)),
    KUBERNETES_ROW,
  ];
  const result = await typedPickStep(frame, {
    placeholder: t`Enter an address, such as 10.1.0.4:8301 or https://10.1.0.4:8501`,
    value: draft.address,
    whyNone: t`This isn't an address. Enter host:port, or the URL of an agent's API.`,
    items: (text) =>
      text.trim() === ""
        ? offered
        : [...sourceChoices(text), ...viaChoices(text)].map((choice) => typedRow(text, choice)),
  });
  if (result.kind !== "next") return result;

  result.value.take(draft);
  return result;
};

/** In place of `askSource`, for another way into an observed cluster. It is reached as that cluster is. */
export function askAddedSource(addition: Addition): ObserveStep {
  const { way, pool } = addition;
  const isGossip = way === "gossip";

  return async (frame, draft, { sessions }) => {
    const name = sessions.stored.nameOf(pool);
    // Behind a tunnel, the addresses of this machine's environment mean other machines.
    const apis = isGossip || pool.via !== undefined ? [] : await usualRows();
    const offered = isGossip ? memberRows(addition) : apis;
    const placeholder = isGossip
      ? t`Choose a member of ${name}, or enter its gossip address`
      : t`Enter the URL of an agent of ${name}, such as https://10.1.0.4:8501`;
    const result = await typedPickStep(frame, {
      placeholder,
      value: draft.address,
      whyNone: placeholder,
      items: (text) => (text.trim() === "" ? offered : addedRows(text, addition)),
    });
    if (result.kind !== "next") return result;

    result.value.take(draft);
    draft.via = pool.via;
    return result;
  };
}

function addedRows(text: string, { way, view }: Addition): SourceRow[] {
  return sourceChoices(text)
    .filter(({ kind }) => (kind === "gossip") === (way === "gossip"))
    .sort((a, b) => Number(b.pool?.kind === view.info.kind) - Number(a.pool?.kind === view.info.kind))
    .map((choice) => typedRow(text, choice));
}

const MEMBERS_OFFERED_MAX = 5;

/** Members that run, the servers first. */
function memberRows(addition: Addition): SourceRow[] {
  return rosterOfView(addition.view)
    .members.filter(({ state }) => state === "alive")
    .sort((a, b) => Number(isServer(b)) - Number(isServer(a)) || compareNames(a.name, b.name))
    .slice(0, MEMBERS_OFFERED_MAX)
    .flatMap((member) => {
      const [row] = addedRows(formatAddress(member), addition);
      const detail = t`Observes now, as a guest, within ${ownRanges(member.ip).join()}.`;
      return row === undefined
        ? []
        : { ...row, detail, label: `$(broadcast) ${escapeControlChars(member.name)}` };
    });
}

/** What the environment names, and the agents on this machine. */
async function usualRows(): Promise<SourceRow[]> {
  if (!vscode.workspace.isTrusted) return [];
  const named = await environmentApis();
  const local = await (await loadTools()).localApis();

  const isNamed = (local: string): boolean =>
    named.some(({ address }) => address.replace("localhost", "127.0.0.1").includes(local));
  const localRows = local
    .filter(({ address }) => !isNamed(address))
    .flatMap(({ origin, address }) =>
      sourceChoices(`http://${address}`).map((choice) => ({
        ...typedRow(choice.location, choice),
        label: t`$(vm) ${origin} on this machine`,
      })),
    );
  return [...named.map(environmentRow), ...localRows];
}

function environmentRow({ variable, address, request }: NamedApi): SourceRow {
  return {
    label: `$(terminal) ${address}`,
    description: variable,
    detail: request.ok
      ? t`Connects now, with the token and certificates that your environment names.`
      : request.error,
    take: (draft) => {
      if (!request.ok) throw new Error(request.error);
      const { api, seed, poolId: url } = request.value;

      Object.assign(draft, startDraft(undefined));
      setSource(
        draft,
        "",
        api?.kind === "serfRpc" ? { kind: "serfRpc", ...seed } : { kind: "consulHttp", url, ...seed },
      );
      Object.assign(draft, { isKindOpen: true, isTokenInherited: hasToken(api), tls: tlsOf(api) });
    },
  };
}

/** Remembered with the pool, because the next window may have no variables. */
function tlsOf(api: AttachRequest["api"]): KnownTls {
  if (api?.kind !== "consulHttp" || api.tlsFiles === undefined) return {};
  const { ca, clientCertificate, clientKey } = api.tlsFiles;
  const { serverName } = api.tls;
  return {
    ...(ca && { caFile: resolve(ca) }),
    ...(clientCertificate && { clientCertFile: resolve(clientCertificate) }),
    ...(clientKey && { clientKeyFile: resolve(clientKey) }),
    ...(serverName && { serverName }),
  };
}

function seedRows(seed: FoundSeed): SourceRow[] {
  const choice = seedChoice(seed);
  if (choice === undefined) return [];
  return [
    {
      ...typedRow(seed.address, choice),
      label: `$(file-code) ${seed.address}`,
      description: `${seedKind(seed)} · ${seed.lane}`,
      detail: t`join address in ${seed.location}`,
    },
  ];
}

function rememberedRow(pool: KnownPool, sessions: Sessions): SourceRow {
  return {
    label: `$(history) ${sessions.stored.nameOf(pool)}`,
    description: [seedText(pool), ...(pool.via === undefined ? [] : [formatVia(pool.via)])].join(" · "),
    detail: t`observed before`,
    take: (draft) => void Object.assign(draft, resumeDraft(pool, sessions)),
  };
}

function typedRow(address: string, choice: SourceChoice): SourceRow {
  const { label, location, detail, source, pool, asksVia = false, isStepByStep = false } = choice;
  const take = (draft: ObserveDraft): void => {
    setSource(draft, address, source);
    draft.asksVia = asksVia;
    if (!asksVia) draft.via = undefined;

    // Clear default ranges that the user never saw.
    if (draft.isAtOnce) draft.cidrs = "";
    const isGossip = source.kind === "gossip";
    draft.isAtOnce = isGossip && !isStepByStep && !asksVia;
    draft.isKindOpen = !isGossip || (draft.isAtOnce && pool === undefined);
    draft.choice = pool ?? draft.choice;
  };
  return { label, description: location, detail, take };
}
