/** Files for other platforms, each read by the platform's own program. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { exportCluster } from "../../engine/simulate/testCluster/export.ts";
import { CI_SNIPPETS } from "../../extension/help/ciSnippets.ts";
import { specOf } from "../engine/simulate/testCluster/clusters.ts";
import { ask, findProgram, isMissing } from "./programs.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-platforms-"));
afterAll(() => rmSync(folder, { recursive: true }));

it.skipIf(isMissing("docker-compose")).each(["consul", "serf"] as const)(
  "Compose reads an exported cluster of %s",
  (product) => {
    const text = exportCluster(specOf({ product, isEncrypted: true }), "compose");
    const args = ["--file=-", "config", "--services"];
    const { code, stdout, stderr } = ask("docker-compose", args, text.ok ? text.value : text.error);
    expect({ code, stderr, services: stdout.trim().split("\n").length }).toEqual({
      code: 0,
      stderr: "",
      services: 7,
    });
  },
);

it.skipIf(isMissing("actionlint"))("actionlint finds nothing in the workflow that is offered", () => {
  const text = CI_SNIPPETS.find(({ id }) => id === "githubActions")?.text ?? "";
  expect(ask("actionlint", ["-"], text)).toEqual({ code: 0, stdout: "", stderr: "" });
});

it.skipIf(isMissing("pre-commit"))(
  "pre-commit runs the hook that is offered, whatever file was changed",
  () => {
    const cwd = path.join(folder, "fleet");
    mkdirSync(cwd);
    const hook = CI_SNIPPETS.find(({ id }) => id === "preCommit")?.text ?? "";
    writeFileSync(path.join(cwd, ".pre-commit-config.yaml"), hook);
    writeFileSync(path.join(cwd, "user-data.sh"), "#!/bin/sh\nconsul agent -retry-join=10.1.0.1:8302\n");
    const lines = [
      `git init --quiet && git add . && mv "${ask("node", ["test/buildScripts/packCli.mjs", `${cwd}/tools`]).stdout.trim()}" tools/lanekeeper.tgz`,
      `"${findProgram("pre-commit")}" run --files user-data.sh`,
    ];
    const env = { ...process.env, PRE_COMMIT_HOME: path.join(folder, "hooks") };
    expect(spawnSync("sh", ["-c", lines.join(" && ")], { cwd, env, encoding: "utf8" })).toMatchObject({
      status: 1,
      stdout: expect.stringContaining("lan-join-wan-port") as string,
    });
  },
);

it.skipIf(isMissing("promtool"))(
  "Prometheus fires the alert of a pool that is mixed, failing or unwatched",
  () => {
    const series = (name: string, labels: string, values: number | string): object => ({
      series: `lanekeeper_${name}{${labels}}`,
      values: typeof values === "string" ? values : `${values}x20`,
    });
    const firing = (alertname: string, severity: string, pool: string, more = ""): object => ({
      labels: `ALERTS{alertname="${alertname}",alertstate="firing",severity="${severity}",pool="${pool}"${more}}`,
      value: 1,
    });
    const test = {
      interval: "1m",
      input_series: [
        series("findings", 'pool="sure",kind="P",certainty="certain"', 1),
        series("mixed", 'pool="sure"', 1),
        series("findings", 'pool="blocked",kind="P",certainty="likely"', "1 1 stale"),
        series("mixed", 'pool="blocked"', 1),
        series("findings", 'pool="undone",kind="P",certainty="likely"', "1 1 stale"),
        series("mixed", 'pool="undone"', "1x5 0x15"),
        series("mixed", 'pool="unsure"', 1),
        series("mixed", 'pool="fine"', 0),
        series("members", 'pool="fine",dc="dc1",state="failed"', 1),
        series("members", 'pool="fine",dc="dc1",state="alive"', 100),
        series("problem", 'pool="sick",dc="dc1",check="members",status="error",subject="members"', 1),
        series("findings", 'pool="sick",kind="clientsDown",certainty="likely"', 1),
        series("members", 'pool="leftovers",dc="dc1",state="failed"', 1),
        series("members", 'pool="leftovers",dc="dc1",state="alive"', 3),
        series("up", 'pool="silent"', 0),
        series("findings", 'pool="next",kind="reusedAddress",certainty="likely"', 1),
        series("findings", 'pool="idle",kind="reusedAddress",certainty="possible"', 1),
        series("seen_whole", 'pool="tenant"', 0),
        series("findings", 'pool="headless",kind="quorumLost",certainty="likely"', 1),
        series("findings", 'pool="short",kind="serversDown",certainty="likely"', 1),
      ],
      promql_expr_test: [
        {
          expr: 'ALERTS{alertstate="firing"}',
          eval_time: "10m",
          exp_samples: [
            firing("GossipPoolsMixed", "critical", "sure"),
            firing("GossipPoolsMixed", "critical", "blocked"),
            firing("GossipPoolsPerhapsMixed", "warning", "unsure"),
            firing("GossipMembersFailed", "critical", "sick", ',dc="dc1"'),
            firing("GossipPoolsMayMerge", "critical", "next", ',kind="reusedAddress"'),
            firing("GossipPoolSeenInPart", "warning", "tenant"),
            firing("GossipPoolUnwatched", "critical", "silent"),
            firing("GossipQuorumLost", "critical", "headless"),
            firing("GossipServerDown", "critical", "short"),
          ],
        },
      ],
    };
    const file = path.join(folder, "alerts.json");
    const rules = path.resolve("engine/service/deploy/alerts.yml");
    writeFileSync(file, JSON.stringify({ rule_files: [rules], evaluation_interval: "1m", tests: [test] }));
    const { code, stdout, stderr } = ask("promtool", ["test", "rules", file]);
    expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: "" });
  },
);

it.skipIf(isMissing("actionlint")).each(["ci.yml", "nightly.yml", "release.yml"])(
  "actionlint finds nothing in our own %s",
  (file) => {
    expect(ask("actionlint", ["-"], readFileSync(`.github/workflows/${file}`, "utf8"))).toEqual({
      code: 0,
      stdout: "",
      stderr: "",
    });
  },
);

it.skipIf(isMissing("promtool"))("Prometheus reads every query of the dashboard", () => {
  const { panels } = JSON.parse(readFileSync("engine/service/deploy/grafana.json", "utf8")) as {
    readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[];
  };
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  // Grafana fills these in.
  const rules = queries.map((expr, at) => ({
    record: `panel:${at}`,
    expr: expr.replaceAll("$pool", ".*").replaceAll("$__rate_interval", "5m"),
  }));
  const file = path.join(folder, "dashboard.json");
  writeFileSync(file, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
  expect(ask("promtool", ["check", "rules", file])).toMatchObject({ code: 0, stderr: "" });
});
