/** GM605: an advertised address at which peers can't reach the agent. */
import { isLoopback } from "../../base/address.ts";
import { msg, t } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { BRIDGED } from "../sources/containers.ts";
import { RING_ADDRESS } from "../sources/memberlist.ts";
import { setValue } from "../fixes/edits.ts";
import { endsIn, TEMPLATE_ENDINGS } from "../fileNames.ts";
import { gossips, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { advertisedAddress, boundAddress, gossipAddress, ipOfSetting } from "../model/gossip.ts";
import { isLoopbackHost, isUnspecified } from "../model/host.ts";
import type { Join, JoinList } from "../model/join.ts";
import { known, type Located } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

export const gossipAdvertiseUnreachable: Rule = {
  code: "GM605",
  id: "gossip-advertise-unreachable",
  summary: msg`The agent advertises an address that other members can't reach`,
  severity: "warning",
  scope: "joins",
  *check(agent, fleet) {
    yield* ownReports(agent, fleet);
    yield* seedReports(agent, fleet);
  },
};

function* ownReports(agent: Agent, texts: Texts): Iterable<RuleReport> {
  if (!gossips(agent)) return;
  const advertised = advertisedAddress(agent);
  // A ring often has a single member, which joins itself by its service's name.
  const hasPeer =
    agent.system === "alertmanager" &&
    agent.joins.some(({ target }) => target.kind === "host" && !target.isName);
  if (agent.product === "memberlist" && agent.joins.length < 2 && !hasPeer) return;

  if (!isLoopback(ipOfSetting(gossipAddress(agent)) ?? "")) yield* requestReports(agent, texts);
  if (agent.product === "memberlist" && advertised === undefined) return;

  if (advertised === undefined) yield* bridgedReports(agent);
  yield* reportsOf(agent, advertised ?? boundAddress(agent), advertised !== undefined, ["lan"], texts);
  if (!hasWanPool(agent.product)) return;
  const wan =
    agent.settings.scalar("advertise_addr_wan") ?? agent.settings.scalar("advertise_addrs.serf_wan");
  const wanBound = advertised === undefined ? agent.settings.scalar("serf_wan") : undefined;
  yield* reportsOf(agent, asText(wan ?? wanBound), wan !== undefined, ["wan", "lan"], texts);
}

/** The first server often joins no other, so only the containers that join it show that it isn't alone. */
function* seedReports(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  if (!gossips(agent) || !agent.nameScope.startsWith("compose:")) return;

  const seeds = fleet.contacts
    .of(agent)
    .flatMap(({ join, owners }) => (leavesTheHost(join, agent) ? owners : []));
  for (const seed of seeds.filter(({ joins }) => joins.length === 0)) {
    const address = advertisedAddress(seed);
    const ip = ipOfSetting(address) ?? "";
    if (address === undefined || !isLoopback(ip)) continue;
    yield report(
      seed,
      address,
      t`This agent advertises ${ip}, so the containers that join it would contact themselves instead. Advertise an address that they can reach.`,
      fleet,
    );
  }
}

/** Where Nomad, Consul before 1.0, and rings advertise an address for requests, beside the one for gossip. */
const REQUEST_ADDRESSES = ["advertise.rpc", "advertise_addrs.rpc", RING_ADDRESS];

function* requestReports(agent: Agent, texts: Texts): Iterable<RuleReport> {
  const [address] = REQUEST_ADDRESSES.flatMap((key) => asText(agent.settings.scalar(key)) ?? []);
  const ip = ipOfSetting(address) ?? known(address) ?? "";
  if (address === undefined || !agent.isClosed || !(isLoopback(ip) || ip === "localhost")) return;

  const isOwn = ({ target }: Join): boolean =>
    target.kind === "host" && agent.addresses.some(({ host }) => host === target.host);
  if (!agent.joins.some((join) => join.list === "lan" && leavesTheHost(join, agent) && !isOwn(join))) return;
  yield report(
    agent,
    address,
    t`This agent joins other hosts, but advertises ${ip} for requests, so other hosts would send them to themselves. Advertise an address that they can reach.`,
    texts,
  );
}

/** Other containers on the default bridge. */
const DOCKERS_OWN = /^172\.17\.0\./;

/** By default Consul advertises the container's address, which only its own host can reach. */
function* bridgedReports(agent: Agent): Iterable<RuleReport> {
  const port = agent.settings.history(BRIDGED).at(-1);
  if (port === undefined || !agent.isClosed) return;
  const outside = agent.joins.find(({ target }) =>
    target.kind === "host"
      ? !target.isName && !isLoopbackHost(target.host) && !DOCKERS_OWN.test(target.host)
      : target.kind === "autoJoin",
  );
  if (outside === undefined) return;
  const peers = outside.target.kind === "host" ? outside.text : t`Other machines`;
  yield {
    at: port.at,
    message: t`${peers} can't reach this agent: it advertises its container's own address. Set \`-advertise\` to the host's address, or use the host's network.`,
  };
}

function* reportsOf(
  agent: Agent,
  address: Located<string | number | boolean> | undefined,
  isAdvertised: boolean,
  planes: readonly JoinList[],
  texts: Texts,
): Iterable<RuleReport> {
  const ip = ipOfSetting(asText(address));
  if (address === undefined || ip === undefined) return;

  if (isAdvertised && isUnspecified(ip)) {
    yield report(
      agent,
      address,
      t`This agent advertises ${ip}, which other members can't reach. Advertise an address of this machine.`,
      texts,
    );
  }

  if (!isLoopbackHost(ip)) return;
  const elsewhere = agent.joins.find((join) => planes.includes(join.list) && leavesTheHost(join, agent));
  if (elsewhere === undefined) return;
  const joins = elsewhere.target.kind === "autoJoin" ? t`machines found by a provider` : elsewhere.text;
  yield report(
    agent,
    address,
    t`This agent advertises ${ip} but joins ${joins}. Other members would contact their own host instead. Advertise an address that they can reach.`,
    texts,
  );
}

function report(agent: Agent, address: Located<unknown>, message: string, texts: Texts): RuleReport {
  const { at } = address;
  if (!["consul", "nomad"].includes(agent.product) || isRendered(address)) return { at, message };
  const edits = [setValue(address, "{{ GetPrivateIP }}", texts)];
  return { at, message, fix: { title: t`Advertise the machine's private address`, edits, isSafe: false } };
}

/**
 * Whether another program reads the braces first: a template engine, or Helm, which renders `extraConfig`.
 */
function isRendered({ at: { path }, written }: Located<unknown>): boolean {
  return endsIn(TEMPLATE_ENDINGS).test(path) || written.includes("extraConfig");
}

function leavesTheHost({ target }: Join, { nodeName }: Agent): boolean {
  if (target.kind === "autoJoin") return true;
  return (
    target.kind === "host" && !isLoopbackHost(target.host) && target.host !== known(nodeName)?.toLowerCase()
  );
}

function asText(address: Located<string | number | boolean> | undefined): Located<string> | undefined {
  return address?.known === true ? { ...address, value: String(address.value) } : address;
}
