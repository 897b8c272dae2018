/** A real API server takes every manifest that we write, without a warning. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { exportCluster } from "../../engine/simulate/testCluster/export.ts";
import { buildPolicy, CAREFUL } from "../../engine/remediate/firewall/buildPolicy.ts";
import { kubernetes } from "../../engine/remediate/firewall/formats/kubernetes.ts";
import { datacenterSides } from "../../engine/remediate/firewall/sides.ts";
import { specOf } from "../engine/simulate/testCluster/clusters.ts";
import { member, roster } from "../engine/remediate/firewall/rosters.ts";
import { ApiServer } from "./apiServer.ts";
import { isMissing } from "./programs.ts";

describe.skipIf(isMissing("etcd", "kube-apiserver", "kubectl"))("a Kubernetes API server accepts", () => {
  const server = new ApiServer();
  beforeAll(() => server.start());
  afterAll(() => server.stop());

  it.each([
    { product: "consul", isEncrypted: false },
    { product: "consul", isEncrypted: true },
    { product: "serf", isEncrypted: false },
    { product: "serf", isEncrypted: true },
  ] as const)("an exported cluster of $product, encrypted $isEncrypted", (kind) => {
    const name = `${kind.product}-${kind.isEncrypted ? "encrypted" : "plain"}`;
    const manifest = exportCluster(specOf({ ...kind, name }), "kubernetes");
    expect(server.apply(manifest.ok ? manifest.value : manifest.error)).toBe("");
  });

  it("the NetworkPolicy that was reviewed", () => {
    const file = "test/fixtures/rulesets/kubernetes-networkpolicy/networkpolicy.yaml";
    expect(server.apply(readFileSync(file, "utf8"))).toBe("");
  });

  it("the watcher's deployment", () => {
    expect(server.apply(readFileSync("engine/observe/metrics/kubernetes.yaml", "utf8"))).toBe("");
  });

  it.each([{ everything: false }, { everything: true }])(
    "a NetworkPolicy for a thousand members, whole addresses $everything",
    ({ everything }) => {
      const members = Array.from({ length: 1_000 }, (_, id) => {
        const [side, place] = [1 + (id % 2), Math.floor(id / 2)];
        const ip = place % 5 === 0 ? `fd00:${side}::${place}` : `10.${side}.${place % 8}.${1 + (place >> 2)}`;
        return member({ id, name: `m${id}`, ip, datacenter: `dc${side}` });
      });
      const ports = { ...CAREFUL.ports, everything };
      const policy = buildPolicy(roster(members), datacenterSides("dc1", "dc2"), { ...CAREFUL, ports });
      if (!policy.ok) throw new Error(textOf(policy.error.message));
      for (const { text } of kubernetes.render(policy.value)) expect(server.apply(text)).toBe("");
    },
  );
});
