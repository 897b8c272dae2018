/** A real API server takes every manifest that we write, without a warning. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { exportCluster } from "../../engine/simulate/testCluster/export.ts";
import { specOf } from "../engine/simulate/testCluster/clusters.ts";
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

  it("the watcher's deployment, in a namespace that allows only restricted pods", () => {
    const metadata = { name: "strict", labels: { "pod-security.kubernetes.io/warn": "restricted" } };
    expect(server.apply(JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata }))).toBe("");
    const manifest = readFileSync("engine/service/deploy/kubernetes.yaml", "utf8");
    expect(server.apply(manifest, "--namespace=strict")).toBe("");
    const lax = manifest.replace("allowPrivilegeEscalation: false", "allowPrivilegeEscalation: true");
    expect(server.apply(lax, "--namespace=strict")).toContain("would violate PodSecurity");
  });
});
