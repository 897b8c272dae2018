/** Says on a terminal what the first reading of a cluster is waiting for. With a cut link, that takes half a minute. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";
import { listed, t } from "../../base/message.ts";
import { requestsOf, type ClusterAccess } from "../../io/network/access/clusterAccess.ts";
import { resumeProgress, showProgress } from "../progress.ts";

/** Node announces each HTTP request here. */
const REQUESTS = "http.client.request.start";

export async function whileReading<Read>(
  access: ClusterAccess,
  read: () => Read | Promise<Read>,
): Promise<Read> {
  const ways = requestsOf(access);
  const first = t`Waiting for ${listed(ways.map(({ poolName }) => poolName))} to answer`;
  // An API is left alone only to be read again, as when an election may still end.
  const between = ways.every(({ api }) => api?.kind === "consulHttp")
    ? t`Waiting to ask again, to see whether this lasts`
    : first;

  const open = new Set<ClientRequest>();
  const show = (): void => {
    const [oldest] = open;
    showProgress(oldest === undefined ? between : waitingFor(oldest));
  };
  const onRequest = (message: unknown): void => {
    const { request } = message as { request: ClientRequest };
    open.add(request.once("close", () => open.delete(request) && show()));
    show();
  };

  resumeProgress();
  showProgress(first);
  subscribe(REQUESTS, onRequest);
  try {
    return await read();
  } finally {
    unsubscribe(REQUESTS, onRequest);
    open.clear();
  }
}

/** An agent forwards a request with `?dc=ams` to that datacenter, which is then the one that is slow. */
function waitingFor({ host, path }: ClientRequest): string {
  const query = new URLSearchParams(path.split("?")[1]);
  const place = query.get("dc") ?? query.get("region");
  return place === null
    ? t`Waiting for ${host} to answer`
    : t`Waiting for ${place} to answer, through ${host}`;
}
