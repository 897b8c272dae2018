import { describe, expect, it } from "vitest";
import { isErrorOrWarning, type LintFinding } from "../../../../engine/lint/finding.ts";
import { NO_SETTINGS } from "../../../../engine/lint/model/facts.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";
import { KEY, OTHER_KEY, textOf, type Config } from "../../../support/lint/slips/deployments.ts";

interface Cluster {
  readonly product: string;
  readonly folder: string;
  readonly net: number;
  readonly name: string;
  readonly key: string;
  readonly showsAddresses: boolean;
  /** More addresses for the first server's LAN list, all servers' WAN lists, and the client's list. */
  readonly lan?: string[];
  readonly wan?: string[];
  readonly client?: string[];
}

/** Three servers, and a client as host 9. */
function filesOf({
  product,
  folder,
  net,
  name,
  key,
  showsAddresses,
  lan = [],
  wan = [],
  client = [],
}: Cluster): [string, string][] {
  return [1, 2, 3, 9].map((host) => {
    const retry_join = [1, 2, 3]
      .map((seed) => `10.${net}.0.${seed}`)
      .concat(host === 1 ? lan : [], host === 9 ? client : []);
    const role = { enabled: true, server_join: { retry_join } };
    const nomad = host === 9 ? { client: role } : { server: { ...role, bootstrap_expect: 3, encrypt: key } };
    const consul = host === 9 ? {} : { server: true, bootstrap_expect: 3, retry_join_wan: wan };

    const config: Config = {
      data_dir: "/opt/data",
      bind_addr: showsAddresses ? `10.${net}.0.${host}` : "0.0.0.0",
      ...(product === "nomad"
        ? { region: name, ...nomad }
        : { datacenter: name, encrypt: key, retry_join, ...consul }),
    };
    return [`${folder}/node-${host}/${product}.hcl`, textOf(config, "hcl")];
  });
}

function problemsIn(clusters: readonly Cluster[], federations: string[][] = []): LintFinding[] {
  return lintFleet(clusters.flatMap(filesOf), {
    rules: RULES,
    settings: { ...NO_SETTINGS, federations },
  }).filter(isErrorOrWarning);
}

describe.each([true, false])("with addresses in the files: %s", (showsAddresses) => {
  const prod = { product: "consul", folder: "prod", net: 1, name: "fra", key: KEY, showsAddresses };
  const staging = { ...prod, folder: "staging", net: 2, name: "lon" };

  describe.each([
    ["consul", "lan"],
    ["consul", "wan"],
    ["consul", "client"],
    ["nomad", "lan"],
    ["nomad", "client"],
  ])("%s, %s list", (product, list) => {
    it.each([
      ["fra", KEY],
      ["fra", OTHER_KEY],
      ["lon", KEY],
      ["lon", OTHER_KEY],
    ])("one rule reports a join into production, in staging (%#)", (name, key) => {
      const found = problemsIn([
        { ...prod, product },
        { ...staging, product, name, key, [list]: ["10.1.0.1"] },
      ]);
      const aboutJoins = found.filter(({ message }) => /10\.\d\.0\./.test(message));

      expect(aboutJoins.map(({ path }) => path.split("/")[0])).toEqual(
        Array(list === "wan" ? 3 : 1).fill("staging"),
      );
      // The key is the last barrier, so nothing may advise sharing it.
      expect(found.filter(({ code }) => code === "GM402" || code === "GM404")).toEqual([]);
    });
  });

  it.each([
    ["consul", "wan"],
    ["nomad", "lan"],
  ])("a declared federation of %s is quiet", (product, list) => {
    expect(
      problemsIn(
        [
          { ...prod, product },
          { ...staging, product, [list]: ["10.1.0.1"] },
        ],
        [["fra", "lon"]],
      ),
    ).toEqual([]);
  });

  it("all servers may join one hub", () => {
    const wan = ["10.1.0.1"];
    expect(
      problemsIn([
        { ...prod, folder: "fra", wan },
        { ...staging, folder: "lon", wan },
      ]),
    ).toEqual([]);
  });

  it.each(["lon", "fra"])(
    "a neighbor's address is reported only in the list where it is foreign (%s)",
    (name) => {
      const found = problemsIn([
        { ...prod, folder: "one" },
        { ...staging, folder: "two", name, key: OTHER_KEY, lan: ["10.1.0.1"] },
      ]);
      expect(found.map(({ path }) => path)).toEqual(["two/node-1/consul.hcl"]);
    },
  );
});
