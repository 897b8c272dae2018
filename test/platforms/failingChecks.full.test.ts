/** In `alerts.yml`, each lasting error of the report pages, and `GossipCheckFails` doubles no other page. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { countedKind, KINDS } from "../../engine/view/kinds/findingKinds.ts";
import { toPublicKind } from "../../engine/view/kinds/publicNames.ts";
import { CHECKS } from "../../engine/view/kinds/reportParts.ts";
import { ask, isMissing } from "./programs.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-rules-"));
afterAll(() => rmSync(folder, { recursive: true }));

const PAGES = 'ALERTS{alertstate="firing", severity="critical", alertname=~"Gossip.*"}';
const CHECK_FAILS = 'ALERTS{alertstate="firing", alertname="GossipCheckFails"}';

/** There is a value every 30 s. */
function series(name: string, labels: string, values = "1x30"): object {
  return { series: `lanekeeper_${name}{instance="desk",${labels}}`, values };
}

function found(kind: string, { pool = "lan", certainty = "likely", values = "1x30" } = {}): object {
  return series(
    "findings",
    `pool="${pool}",kind="${toPublicKind(countedKind({ kind }))}",certainty="${certainty}"`,
    values,
  );
}

function failing(check: string, { pool = "lan", dc = "fra", values = "1x30" } = {}): object[] {
  const row = `pool="${pool}",check="${check}",status="error"`;
  return [series("check", row, values), series("problem", `${row},subject="members",dc="${dc}"`, values)];
}

function error(kind: string, severity: string): object {
  return series("error", `pool="lan",check="network",kind="${kind}",severity="${severity}"`);
}

/** Expects that exactly one of `alerts` has fired in 15 minutes for each of `wanted`, which are values of `label`. */
function expectFired(
  input: readonly object[],
  alerts: string,
  label: string,
  wanted: readonly string[],
): void {
  const query = {
    expr: `count by (${label}) (max_over_time(${alerts}[15m]))`,
    eval_time: "15m",
    exp_samples: wanted.map((value) => ({ labels: `{${label}="${value}"}`, value: 1 })),
  };
  const tests = [{ interval: "30s", input_series: input.flat(), promql_expr_test: [query] }];
  const rules = path.resolve("engine/service/deploy/alerts.yml");
  const file = path.join(folder, "test.json");
  writeFileSync(file, JSON.stringify({ rule_files: [rules], evaluation_interval: "30s", tests }));

  const { code, stdout, stderr } = ask("promtool", ["test", "rules", file]);
  expect(code, stdout + stderr).toBe(0);
}

describe.skipIf(isMissing("promtool"))("a row that fails", () => {
  it.each(["likely", "possible"])("pages once for each kind of finding that is %s", (certainty) => {
    const input = Object.entries(KINDS).flatMap(([kind, { check }]) => [
      found(kind, { pool: kind, certainty }),
      failing(check, { pool: kind, dc: kind }),
    ]);
    expectFired(input, PAGES, "pool", Object.keys(KINDS));
  });

  it.each([
    { kind: "raft", rows: ["merges"] },
    { kind: "serversDown", rows: ["servers"] },
    { kind: "quorumLost", rows: ["servers", "leader"] },
    { kind: "noLeader", rows: ["leader"] },
    { kind: "wanUnreachable", rows: ["wan"] },
    { kind: "cutOff", rows: ["network"] },
    { kind: "udpBlocked", rows: [] },
  ])(
    "hides behind the alert for $kind only if it is one of $rows",
    ({ kind, rows }: { kind: string; rows: string[] }) => {
      const others = CHECKS.filter((check) => !rows.includes(check));
      expectFired([found(kind), ...CHECKS.map((check) => failing(check))], CHECK_FAILS, "check", others);
    },
  );

  it("pages once in each of several clusters that only a label of the target tells apart", () => {
    const inNamespace = (namespace: string, input: object[]): object[] =>
      JSON.parse(
        JSON.stringify(input).replaceAll("{instance", `{namespace='${namespace}',instance`),
      ) as object[];
    const input = [
      ...Object.entries(KINDS).map(([kind, { check }]) =>
        inNamespace(kind, [found(kind), ...failing(check)]),
      ),
      ...CHECKS.map((check) => inNamespace(`only-${check}`, failing(check))),
    ];
    expectFired(input, PAGES, "namespace", [
      ...Object.keys(KINDS),
      ...CHECKS.map((check) => `only-${check}`),
    ]);
  });

  it.each([
    { when: "it has no finding", input: [failing("leader")], pages: ["GossipCheckFails"] },
    {
      when: "one client's UDP is blocked, and another is cut off",
      input: [
        failing("network"),
        found("udpBlocked"),
        found("cutOff"),
        error("udpBlocked", "warning"),
        error("cutOff", "warning"),
      ],
      pages: [],
    },
    {
      when: "a client and a server flap",
      input: [
        failing("network"),
        found("flapping"),
        error("flapping", "warning"),
        error("flapping", "critical"),
      ],
      pages: ["GossipCheckFails"],
    },
    { when: "it is good after two minutes", input: [failing("leader", { values: "1x4 0x25" })], pages: [] },
    {
      when: "its finding never lasts long enough for its own rule",
      input: [failing("servers"), found("serversDown", { values: "1 1 stale ".repeat(10).trim() })],
      pages: ["GossipCheckFails"],
    },
    {
      when: "another datacenter has no leader",
      input: [failing("wan"), found("noLeader")],
      pages: ["GossipQuorumLost"],
    },
    {
      when: "a server that is cut off is also off the WAN",
      input: [
        series("pool_info", 'pool="wan",plane="wan"'),
        found("cutOff", { pool: "wan" }),
        failing("wan", { pool: "wan" }),
      ],
      pages: ["GossipPoolSplit"],
    },
    {
      when: "the WAN pool repeats it",
      input: [failing("servers"), found("notFollowing"), failing("servers", { pool: "wan" })],
      pages: ["GossipServerDown"],
    },
    {
      when: "it fails in another datacenter too",
      input: [failing("servers"), found("notFollowing"), failing("servers", { pool: "wan", dc: "ams" })],
      pages: ["GossipServerDown", "GossipCheckFails"],
    },
    {
      when: "another cluster of that name has a trouble of its own",
      input: [
        failing("servers"),
        found("notFollowing"),
        failing("servers", { pool: "other" }),
        found("splitRaft", { pool: "other" }),
      ],
      pages: ["GossipServerDown", "GossipCheckFails"],
    },
  ])("raises $pages if $when", ({ input, pages }) => expectFired(input, PAGES, "alertname", pages));
});

describe.skipIf(isMissing("promtool"))("Lanekeeper itself", () => {
  const OWN = 'ALERTS{alertstate="firing", alertname=~"Lanekeeper.*"}';
  const target = (instance: string, values: string): object => ({
    series: `up{instance="${instance}"}`,
    values,
  });
  const running = [series("up", 'pool="lan"'), target("desk", "1x30")];
  const dead = [series("up", 'pool="lan"', "1x5 stale"), target("desk", "1x5 0x25")];
  const other = { series: 'lanekeeper_up{instance="ops",pool="lan"}', values: "1x30" };

  it.each([
    { when: "it runs, and another target is down", input: [running, target("database", "0x30")], fired: [] },
    { when: "it has died", input: [dead], fired: ["LanekeeperGone"] },
    { when: "one of two has died", input: [dead, other], fired: ["LanekeeperGone"] },
    {
      when: "its target has vanished",
      input: [series("up", 'pool="lan"', "1x5 stale")],
      fired: ["LanekeeperGone"],
    },
    {
      when: "a receiver refuses",
      input: [running, series("alerts_undelivered", 'receiver="webhook 2",severity="critical"')],
      fired: ["LanekeeperAlertsUndelivered"],
    },
  ])("raises $fired if $when", ({ input, fired }) => expectFired(input, OWN, "alertname", fired));
});
