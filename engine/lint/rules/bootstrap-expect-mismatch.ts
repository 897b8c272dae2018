/** GM305: servers with different values of `bootstrap_expect`, or fewer of them than it asks for. */
import { majorityOf } from "../../base/collections.ts";
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { setValue } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import type { ConfigLane } from "../model/lane.ts";
import type { Known } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { MAY_HAVE_MORE } from "../sources/compose.ts";
import { publishedGossip } from "../sources/containers.ts";

export const bootstrapExpectMismatch: Rule = {
  code: "GM305",
  id: "bootstrap-expect-mismatch",
  summary: msg`Servers of one datacenter expect different numbers of servers`,
  severity: "error",
  scope: "lane",
  *check(lane, fleet) {
    const settings = expectations(lane);
    const majority = majorityOf(settings.map(({ value }) => value));

    for (const setting of settings.filter(({ value }) => value !== majority)) {
      const other = settings.find(({ value }) => value !== setting.value && value === (majority ?? value));
      if (other === undefined) continue;

      yield {
        at: setting.at,
        // Files that name no machine may be alternatives, such as one for a single server and one for three.
        severity: lane.servers.some(isOfOneMachine) ? "error" : "warning",
        message: t`\`bootstrap_expect\` is ${setting.value} here, but ${other.value} in ${fleet.describe(other.at)} (${PRODUCTS[lane.product].clusterNoun} "${lane.name}"). Use one value on all servers.`,
        related: [{ at: other.at, message: t`expects ${other.value}` }],
        ...(majority === undefined
          ? {}
          : {
              fix: {
                title: t`Expect ${majority} servers`,
                edits: [setValue(setting, majority, fleet)],
                isSafe: false,
              },
            }),
      };
    }

    const [first] = settings;
    if (first === undefined) yield* withoutElection(lane);
    if (first === undefined || settings.some(({ value }) => value !== first.value)) return;
    if (lane.servers.length >= first.value || !showsAllServers(lane)) return;
    yield {
      at: first.at,
      severity: "warning",
      message: t`These ${lane.servers.length} servers join only each other, but wait for ${first.value}, so they never elect a leader. Add servers, or set \`bootstrap_expect\` to ${lane.servers.length}.`,
    };
  },
};

/** A cluster that has elected its first leader no longer needs the setting, so this is no alarm. */
function* withoutElection(lane: ConfigLane): Iterable<RuleReport> {
  const at = lane.servers[0]?.serverSetting?.at;
  const mayElect = lane.servers.some(
    ({ bootstrap, bootstrapExpect }) => (bootstrap ?? bootstrapExpect) !== undefined,
  );
  if (at === undefined || mayElect || !showsAllServers(lane)) return;
  yield {
    at,
    severity: "information",
    message: t`None of these servers sets \`bootstrap_expect\`, so a new cluster never elects a leader. Before the first start, set it to ${lane.servers.length} on all of them.`,
  };
}

/**
 * Whether the joins name each server and no other, and no file can stand for several: each server lists its own IP address too,
 * or one Compose file starts them all and opens none to outsiders.
 */
function showsAllServers({ agents, servers }: ConfigLane): boolean {
  const listsItself = (server: Agent): boolean =>
    server.nameScope === "" &&
    server.joins.some(
      ({ target }) =>
        target.kind === "host" &&
        server.addresses.some(({ host, isName }) => !isName && host === target.host),
    );
  const isEnclosed = (server: Agent): boolean =>
    server.nameScope.startsWith("compose:") &&
    server.home.path === servers[0]?.home.path &&
    !server.settings.has(MAY_HAVE_MORE) &&
    publishedGossip(server)?.length === 0;
  // A single service is usually meant for `docker compose up --scale`.
  if (
    servers.length < 2 ||
    !(servers.every(isEnclosed) || servers.every(listsItself)) ||
    !agents.every(({ isClosed }) => isClosed)
  )
    return false;

  const joined = agents
    .flatMap(({ joins }) => joins.filter(({ list }) => list === "lan"))
    .map(({ target }) =>
      servers.find(
        ({ addresses }) => target.kind === "host" && addresses.some(({ host }) => host === target.host),
      ),
    );
  return !joined.includes(undefined) && servers.every((server) => joined.includes(server));
}

/** The servers' `bootstrap_expect` settings. Servers without one are skipped, as later additions to the cluster. */
function expectations({ servers }: ConfigLane): Known<number>[] {
  return servers.flatMap(({ bootstrapExpect }) =>
    bootstrapExpect?.known === true && bootstrapExpect.value > 0 ? [bootstrapExpect] : [],
  );
}

function isOfOneMachine({ nodeName, addresses }: Agent): boolean {
  return nodeName?.known === true || addresses.length > 0;
}
