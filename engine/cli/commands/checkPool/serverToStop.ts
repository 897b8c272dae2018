/** Finds the URL that `--ok-to-stop` asks for a named cluster. No other server may stand in for the one that is stopped. */
import { parseHostPort } from "../../../base/address.ts";
import { looksLikeIp, withPort } from "../../../base/hostPort.ts";
import { listed, t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { apiOf } from "../../../io/network/access/apiAccess.ts";
import { parseClusterAccess, requestsOf, type PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { resolveHost } from "../../../io/network/transport/addresses.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import type { ClusterArguments } from "../../../service/watch/namedClusters.ts";
import { serversOf } from "../../../view/cluster/linkedPools.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import { isActive } from "../../../view/members/memberStates.ts";
import { memberName, type MemberRow, type PoolView } from "../../../view/pool/poolView.ts";
import { askOnce } from "../../input/askOnce.ts";

/** `member` is set if the user gave a server's name, and is that name as its pool lists it. */
type ServerToStop<Options> = ClusterArguments<Options> & { readonly member?: string };

/** `server` is the value of `--server`. */
export async function serverToStop<Options extends PoolAccess>(
  given: ClusterArguments<Options>,
  server: string | undefined,
): Promise<Result<ServerToStop<Options>, string>> {
  const { options } = given;
  const { named } = options;
  if (named === undefined)
    return server === undefined
      ? ok(given)
      : fail(t`--server is for a named cluster. Without a name, give that server's URL`);

  const urls = named.addresses.filter((address) => apiOf(address)?.http !== undefined);
  const [first] = urls;
  const at = (url: Result<string, string>, member?: string) =>
    url.ok ? ok({ options, addresses: [url.value], ...(member && { member }) }) : url;
  if (server !== undefined && apiOf(server) !== undefined) return at(ok(server));
  if (first === undefined)
    return fail(
      t`${named.name} has no URL. Add one with \`lanekeeper connect ${named.words} URL\`, or give one to --server`,
    );

  if (server === undefined) {
    const command = `lanekeeper check-pool ${named.words} --ok-to-stop --server SERVER`;
    return urls.length === 1
      ? at(ok(first))
      : fail(t`${named.name} has several URLs. Name the server that you want to stop: \`${command}\``);
  }

  // An empty value is a loop's variable that isn't set.
  const typed = parseHostPort(server, 1);
  if (server === "" || !typed.ok) return fail(t`give --server the name, the host or the URL of a server`);
  const { host, port } = typed.value;
  if (port !== 1) return at(ok(urlAt(first, withPort(host, port))));
  if (looksLikeIp(host)) return at(urlOn(host, urls));

  const servers = await serversAt(first, options);
  if (!servers.ok) return servers;
  const alike = servers.value.filter(({ name, datacenter }) =>
    [server, `${server}.${datacenter}`].includes(name),
  );
  const found = alike.find(({ state }) => isActive(state)) ?? alike[0];
  if (found !== undefined) return at(urlOn(found.ip, urls), found.name);

  const names = listed(
    servers.value.map(({ name }) => name),
    10,
  );
  const isHost = options.via !== undefined || (await resolveHost(host)).ok;
  return isHost
    ? at(urlOn(host, urls))
    : fail(t`${server} isn't a server of ${named.name} or a known host. Its servers are ${names}`);
}

/** Those of the entry's own datacenter or region, as any of its URLs lists them. */
async function serversAt(url: string, options: PoolAccess): Promise<Result<MemberRow[], string>> {
  const access = await parseClusterAccess([url], { ...options, plane: "lan" });
  if (!access.ok) return access;
  const [request] = requestsOf(access.value);
  const view = request && (await askOnce(request));
  if (!view?.ok) return fail(view ? problemText(view.error) : t`${url} can't be read`);
  return ok(serversOf(view.value).filter(({ datacenter }) => datacenter === ownDatacenter(view.value)));
}

/** The entry's URL at this host, or else one like its first. Fails if several agents share the host. */
function urlOn(host: string, urls: readonly string[]): Result<string, string> {
  const [url, another] = urls.filter((each) => URL.parse(each)?.hostname.replaceAll(/[[\]]/g, "") === host);
  if (another !== undefined) return fail(t`several URLs are at ${host}. Give one of them to --server`);

  const [first = ""] = urls;
  const port = URL.parse(first)?.port ?? "";
  return ok(url ?? urlAt(first, withPort(host, Number(port)).replace(/:0$/, "")));
}

function urlAt(like: string, hostAndPort: string): string {
  return like.replace(/(?<=:\/\/)[^/]*/, () => hostAndPort);
}

/** Why the answer of `view` isn't about `member`. Several servers may share a host, and addresses are reused. */
export function whyAnotherServer(
  view: PoolView | undefined,
  member: string | undefined,
  isYes: boolean,
): string | undefined {
  const { address = "", member: id } = view?.reporters[0] ?? {};
  const name = view && id !== undefined ? memberName(view, id) : undefined;
  return member === undefined || name === member || (name === undefined && !isYes)
    ? undefined
    : t`${address} doesn't answer as ${member}. Give that server's URL to --server`;
}
