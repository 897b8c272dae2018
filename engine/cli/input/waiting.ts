/** Says on a terminal what the first reading of a cluster is waiting for, and what its member list shows meanwhile. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";
import { listed, t } from "../../base/message.ts";
import { requestsOf, type ClusterAccess } from "../../io/network/access/clusterAccess.ts";
import { attachPool } from "../../io/network/attach.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { hasProgressLine, isProgressShown, resumeProgress, showProgress } from "../progress.ts";

/** Node announces each HTTP request here. */
const REQUESTS = "http.client.request.start";
/** A healthy cluster has been read by this time, ms. */
const FIRST_LOOK_MS = 1_000;

export async function whileReading<Read>(
  access: ClusterAccess,
  read: () => Read | Promise<Read>,
): Promise<Read> {
  if (!isProgressShown()) return read();

  const ways = requestsOf(access);
  const first = t`Waiting for ${listed(ways.map(({ poolName }) => poolName))} to answer`;
  // An API is left alone only to be read again, as when an election may still end.
  const between = ways.every(({ api }) => api?.kind === "consulHttp")
    ? t`Waiting to ask again, to see whether this lasts`
    : first;

  const open = new Set<ClientRequest>();
  let soFar = "";
  let isReading = true;
  const show = (): void => {
    const [oldest] = open;
    if (isReading) showProgress(`${soFar}${oldest === undefined ? between : waitingFor(oldest)}`);
  };
  const look = async (): Promise<void> => {
    soFar = ways[0] && hasProgressLine() ? await firstLook(ways[0]) : "";
    show();
  };
  const timer = setTimeout(() => void look(), FIRST_LOOK_MS);
  const onRequest = (message: unknown): void => {
    const { request } = message as { request: ClientRequest };
    // Under `--all`, the reading of each cluster listens to it.
    request.setMaxListeners(0);
    open.add(request.once("close", () => open.delete(request) && show()));
    show();
  };

  resumeProgress();
  showProgress(first);
  subscribe(REQUESTS, onRequest);
  try {
    return await read();
  } finally {
    isReading = false;
    clearTimeout(timer);
    unsubscribe(REQUESTS, onRequest);
  }
}

/** Reads only the member list, which no outage holds up. It is never an all-clear. */
async function firstLook(request: AttachRequest): Promise<string> {
  if (request.api?.kind !== "consulHttp") return "";
  const attached = await attachPool({ ...request, watch: "listOnly" });
  if (!attached.ok) return "";

  const view = attached.value.snapshot();
  await attached.value.detach();
  const { problems, survey } = makeReport({ cluster: new WholeCluster({ view }) }, { isOneLook: true });
  const trouble = problems.find(({ status }) => status !== "unchecked");
  return `${t`So far: ${trouble?.label ?? t`${survey.alive} alive`}.`} `;
}

/** An agent forwards a request with `?dc=ams` to that datacenter, which is then the one that is slow. */
function waitingFor({ host, path }: ClientRequest): string {
  const query = new URLSearchParams(path.split("?")[1]);
  const place = query.get("dc") ?? query.get("region");
  return place === null
    ? t`Waiting for ${host} to answer`
    : t`Waiting for ${place} to answer, through ${host}`;
}
