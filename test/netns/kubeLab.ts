/**
 * A real API server on a lab's router, whose pods have the addresses of the lab's hosts. There is no kubelet: the
 * test writes each pod's status and starts its agent.
 */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { ApiServer } from "../platforms/apiServer.ts";
import { findProgram } from "../platforms/programs.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent } from "../support/agents/start.ts";
import { pod, type Chart, type PodOptions } from "../support/pods.ts";
import { Lab, labObstacle, type Outcome } from "./lab.ts";

const NAMESPACES = ["prod", "dev", "secure"];
const RBAC = "rbac.authorization.k8s.io";

/** Why the lab can't be built here; undefined when it can. */
export function kubeObstacle(): string | undefined {
  const missing = ["etcd", "kube-apiserver", "kubectl"].find((name) => findProgram(name) === undefined);
  return labObstacle(["consul", "alertmanager"], []) ?? (missing && `${missing} is not installed`);
}

export class KubeLab {
  readonly lab = new Lab("lkk");
  readonly server = new ApiServer(["ip", "netns", "exec", this.lab.namespace("rt")]);
  private readonly folder = path.join(this.lab.folder, "rt");

  /** The user `oncall` has the rights that the manual names, `tenant` has them in `prod` only, and `viewer` may only list pods. */
  async start(hosts: readonly string[]): Promise<void> {
    await this.lab.build(hosts);
    await this.lab.exec("rt", "ip", ["link", "set", "lo", "up"]);
    cpSync("dist", `${this.folder}/dist`, { recursive: true });
    const program = `#!/bin/sh\nexec "${process.execPath}" "${this.folder}/dist/lanekeeper.cjs" "$@"\n`;
    this.lab.write("rt", "lanekeeper", program);
    const policy = { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] };
    await this.server.start(
      ...["--authorization-mode=RBAC", "--disable-admission-plugins=ServiceAccount"],
      `--audit-policy-file=${this.lab.write("rt", "audit.yaml", JSON.stringify(policy))}`,
      `--audit-log-path=${this.folder}/audit.log`,
    );
    const list = { apiGroups: [""], resources: ["pods"], verbs: ["list"] };
    const proxy = { apiGroups: [""], resources: ["pods/proxy"], verbs: ["get"] };
    const endpoints = { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list"] };
    const role = (name: string, rules: readonly object[]): object => ({
      ...{ apiVersion: `${RBAC}/v1`, kind: "ClusterRole" },
      ...{ metadata: { name }, rules },
    });
    const binding = (user: string, name: string, namespace?: string): object => ({
      apiVersion: `${RBAC}/v1`,
      kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
      metadata: { name: user, namespace },
      roleRef: { apiGroup: RBAC, kind: "ClusterRole", name },
      subjects: [{ apiGroup: RBAC, kind: "User", name: user }],
    });
    this.apply([
      { apiVersion: "v1", kind: "Node", metadata: { name: "node-1" } },
      ...NAMESPACES.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
      ...[role("lanekeeper", [list, proxy, endpoints]), role("pod-lister", [list])],
      ...[binding("oncall", "lanekeeper"), binding("tenant", "lanekeeper", "prod")],
      binding("viewer", "pod-lister"),
    ]);
  }

  /** Creates a pod with the address of a host. `name` is `namespace/name`. */
  addPod(chart: Chart, name: string, host: string, options: PodOptions = {}): void {
    const { metadata, status, ...rest } = pod(chart, name, this.lab.ip(host), options);
    this.apply([{ ...rest, metadata: { ...metadata, creationTimestamp: undefined } }]);
    const patch = ["--subresource=status", "--type=merge", `--patch=${JSON.stringify({ status })}`];
    this.kubectl("patch", "pod", metadata.name, `--namespace=${metadata.namespace}`, ...patch);
  }

  /** Creates or changes a headless Service for gossip. `name` is `namespace/name`. */
  setService(name: string, selector: Readonly<Record<string, string>>): void {
    const [namespace, own] = name.split("/");
    const spec = { clusterIP: "None", selector, ports: [{ name: "tcp", port: 7946 }] };
    const metadata = { namespace, name: own, labels: { "app.kubernetes.io/instance": "loki" } };
    this.apply([
      { apiVersion: "v1", kind: "Service", metadata, spec: { ...spec, publishNotReadyAddresses: true } },
    ]);
  }

  /** The pod's process ends without a word, as when its node fails. */
  async losePod(name: string, host: string): Promise<void> {
    const [namespace = "", own = ""] = name.split("/");
    await this.lab.stop(host);
    this.kubectl("delete", "pod", own, `--namespace=${namespace}`, "--force", "--grace-period=0");
  }

  /** For `startAgent`. A pod keeps no data, and the API server must reach its API. */
  place(host: string): AgentOptions {
    return { ...this.lab.place(host), folder: undefined, apiIp: "0.0.0.0", hasDefaults: true };
  }

  /** With `expect`, a server. The lab knows it by its host, because pods of two namespaces can have one name. */
  async startConsul(host: string, name: string, join: string, expect = 0, more: object = {}): Promise<void> {
    const extra = { node_name: name, retry_interval: "1s", ports: { serf_wan: -1 }, ...more };
    const role = { server: expect > 0, bootstrapExpect: expect, join: this.lab.ip(join) };
    await startAgent("consul", { ...this.place(host), ...role, extra });
  }

  async startAlertmanager(host: string, peers: readonly string[], ...args: readonly string[]): Promise<void> {
    await startAgent("alertmanager", {
      ...this.place(host),
      join: peers.map((peer) => this.lab.ip(peer)),
      args,
    });
  }

  /** Runs a shell's command line on the router, as that user of the cluster. */
  run(user: string, command: string): Promise<Outcome> {
    return this.lab.exec("rt", "sh", ["-c", this.script(user, command)]);
  }

  /** The same for a command that goes on. Its output is in `lab.log(name)`. */
  watch(name: string, command: string): void {
    this.lab.start("rt", name, "sh", ["-c", this.script("oncall", `exec ${command}`)]);
  }

  /** The verb and the URL of each request of these users. */
  requestsOf(...users: readonly string[]): string[] {
    return readFileSync(`${this.folder}/audit.log`, "utf8")
      .split("\n")
      .slice(0, -1)
      .map(
        (line) =>
          JSON.parse(line) as { verb: string; requestURI: string; impersonatedUser?: { username: string } },
      )
      .filter(({ impersonatedUser }) => users.includes(impersonatedUser?.username ?? ""))
      .map(({ verb, requestURI }) => `${verb} ${requestURI}`);
  }

  async remove(): Promise<void> {
    this.server.stop();
    await this.lab.remove();
  }

  private script(user: string, command: string): string {
    const folders = `${this.folder}:${path.dirname(findProgram("kubectl") ?? "")}`;
    const kubeconfig = this.server.kubeconfig(user, user === "stranger" ? "expired" : undefined);
    return `export HOME=${this.folder} KUBECONFIG=${kubeconfig} PATH=${folders}:$PATH; ${command}`;
  }

  private apply(items: readonly object[]): void {
    const said = this.server.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    if (said !== "") throw new Error(said);
  }

  private kubectl(...args: readonly string[]): void {
    const { code, stderr } = this.server.kubectl(args);
    if (code !== 0) throw new Error(stderr);
  }
}
