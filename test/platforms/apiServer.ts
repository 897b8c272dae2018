/** A Kubernetes API server on loopback, without nodes: it checks and keeps objects as any cluster would. */
import { spawn, type ChildProcess } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { eventually } from "../support/agents/agents.ts";
import { ask, findProgram } from "./programs.ts";

const TOKEN = "test";

export class ApiServer {
  private readonly folder = mkdtempSync(path.join(tmpdir(), "lk-kubernetes-"));
  private readonly children: ChildProcess[] = [];
  url = "";
  /** Its certificate and key, without `.crt` and `.key`. */
  readonly tlsFiles = path.join(this.folder, "apiserver");

  /** `launcher` is put in front of every command, such as `ip netns exec NAME`. */
  constructor(private readonly launcher: readonly string[] = []) {}

  async start(...flags: readonly string[]): Promise<void> {
    const [store, peers, port] = [await freePort(), await freePort(), await freePort()];
    const [storeUrl, peersUrl] = [`http://127.0.0.1:${store}`, `http://127.0.0.1:${peers}`];
    this.url = `https://127.0.0.1:${port}`;
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
    const key = this.write("key.pem", privateKey.export({ type: "pkcs8", format: "pem" }).toString());
    const tokens = this.write("tokens.csv", `${TOKEN},admin,1,system:masters\n`);
    this.run("etcd", [
      ...[`--data-dir=${this.folder}/etcd`, "--unsafe-no-fsync"],
      ...[`--listen-client-urls=${storeUrl}`, `--advertise-client-urls=${storeUrl}`],
      ...[`--listen-peer-urls=${peersUrl}`, `--initial-advertise-peer-urls=${peersUrl}`],
      `--initial-cluster=default=${peersUrl}`,
    ]);
    this.run("kube-apiserver", [
      ...[`--etcd-servers=${storeUrl}`, "--bind-address=127.0.0.1", `--secure-port=${port}`],
      ...["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", `--cert-dir=${this.folder}`],
      ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
      ...["--service-account-issuer=https://localhost", "--service-cluster-ip-range=10.96.0.0/16"],
      `--token-auth-file=${tokens}`,
      ...flags,
    ]);
    const isReady = (): boolean => this.kubectl(["get", "--raw=/readyz"]).stdout === "ok";
    await eventually("the API server", () => Promise.resolve(isReady()));
  }

  /** From now on, Services get their endpoints as in any cluster. */
  startEndpoints(): void {
    this.run("kube-controller-manager", [
      `--kubeconfig=${this.kubeconfig("admin")}`,
      ...["--controllers=endpointslice", "--leader-elect=false", "--secure-port=0"],
    ]);
  }

  /** Applies a manifest as it stands; gives back what the server finds wrong with it, or "". */
  apply(manifest: string, ...flags: readonly string[]): string {
    // On a busy machine, the server needs more than kubectl's 32 s to build its schema.
    const apply = ["apply", "--validate=strict", "--request-timeout=3m", "--filename=-"];
    return this.kubectl([...apply, ...flags], manifest).stderr;
  }

  /** Writes a kubeconfig for a user who has only the rights that RBAC gives that name. Returns its path. */
  kubeconfig(name: string, token = TOKEN): string {
    const config = {
      clusters: [{ name: "lab", cluster: { server: this.url, "insecure-skip-tls-verify": true } }],
      users: [{ name, user: name === "admin" ? { token } : { token, as: name } }],
      contexts: [{ name: "lab", context: { cluster: "lab", user: name } }],
      "current-context": "lab",
    };
    // A command that still runs may be reading it.
    const file = path.join(this.folder, `${name}.kubeconfig`);
    return existsSync(file) ? file : this.write(`${name}.kubeconfig`, JSON.stringify(config));
  }

  stop(): void {
    for (const child of this.children) child.kill("SIGKILL");
    rmSync(this.folder, { recursive: true, force: true });
  }

  kubectl(args: readonly string[], input?: string): ReturnType<typeof ask> {
    const server = [`--server=${this.url}`, `--token=${TOKEN}`, "--insecure-skip-tls-verify"];
    const own = [`--cache-dir=${this.folder}/cache`, "--kubeconfig=/dev/null"];
    return ask(...this.command("kubectl", [...server, ...own, ...args]), input);
  }

  private write(name: string, text: string): string {
    const file = path.join(this.folder, name);
    writeFileSync(file, text, { mode: 0o600 });
    return file;
  }

  private run(name: string, args: readonly string[]): void {
    this.children.push(spawn(...this.command(name, args), { stdio: "ignore" }));
  }

  private command(name: string, args: readonly string[]): [program: string, args: string[]] {
    const [program = name, ...rest] = [...this.launcher, findProgram(name) ?? name, ...args];
    return [program, rest];
  }
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
