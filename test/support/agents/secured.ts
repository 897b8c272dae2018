/**
 * Consul and Nomad as people run them: a gossip key, mutual TLS, an API on HTTPS only, and ACLs that deny. Consul also has
 * Connect, from which its clients get their certificates.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { appendFileSync, chmodSync, copyFileSync, existsSync, mkdirSync } from "node:fs";
import path from "node:path";
import { eventually, isConsulFrom } from "./agents.ts";
import { makeCertificates } from "./certificates.ts";
import { curl, type HttpAnswer } from "./curl.ts";
import type { Config } from "./options.ts";

export const READING_RULES =
  'agent_prefix "" { policy = "read" } node_prefix "" { policy = "read" } operator = "read"';

export const PROTECTIONS = ["acls", "key", "tls"] as const;
export type Protection = (typeof PROTECTIONS)[number];

export interface SecurityOptions {
  readonly product: "consul" | "nomad";
  /** For the certificates. Clusters that name the same folder share a CA. */
  readonly folder: string;
  /** The datacenters or regions, the primary one first. By default `dc1` or `global`. */
  readonly datacenters?: readonly string[];
  /** What this cluster lacks. Connect goes with `tls`. */
  readonly without?: readonly Protection[];
  /** Base64. */
  readonly gossipKey?: string;
  readonly apiPort?: number;
}

/** How one agent differs from the rest of its cluster. */
export interface Flaws {
  readonly hasExpiredCertificate?: boolean | undefined;
  /** An empty Consul server then knows no token. */
  readonly lacksInitialToken?: boolean;
}

/** Where an agent answers. */
export interface Api {
  readonly ip: string;
  /** The network namespace to ask from; absent on loopback. */
  readonly namespace?: string | undefined;
}

/** Waits for a leader, makes the tokens, and trusts Connect. It comes after the servers' start, and before the clients'. */
export async function bootstrap(security: Security, api: Api): Promise<void> {
  const isConsul = security.product === "consul";
  await untilLeaderAt(security, api);

  if (security.has("acls") && !isConsul) await bootstrapNomad(security, api);
  if (security.has("acls") && isConsul)
    await makeConsulToken(security, api, READING_RULES, security.readingToken);
  if (security.has("tls") && isConsul) await trustConnect(security, api);
}

export async function untilLeaderAt(security: Security, api: Api): Promise<void> {
  await untilAnswer(security, api, "/v1/status/leader", /^"[^"]+:\d+"/);
}

/** One cluster's secrets, the settings that use them, and the way in. */
export class Security {
  readonly product: SecurityOptions["product"];
  readonly datacenters: readonly string[];
  readonly gossipKey: string;
  readonly apiPort: number;
  readonly managementToken: string = randomUUID();
  /** Nomad chooses its own, so there it is known only after `bootstrap`. */
  readingToken: string = randomUUID();
  /** A Consul agent accepts it without asking a server. */
  readonly recoveryToken: string = randomUUID();

  constructor(private readonly options: SecurityOptions) {
    const isConsul = options.product === "consul";
    const consulPort = this.has("tls") ? 8501 : 8500;
    this.product = options.product;
    this.datacenters = options.datacenters ?? [isConsul ? "dc1" : "global"];
    this.gossipKey = options.gossipKey ?? randomBytes(32).toString("base64");
    this.apiPort = options.apiPort ?? (isConsul ? consulPort : 4646);
  }

  has(protection: Protection): boolean {
    return this.options.without?.includes(protection) !== true;
  }

  /** A file of `makeCertificates`, or `ca-and-connect.pem`, which verifies Consul's clients too. */
  file(name: string): string {
    return path.join(this.options.folder, name);
  }

  /** As with `consul tls cert create`, a server's certificate has this name, and no address but 127.0.0.1. */
  get serverName(): string {
    return `server.${this.datacenters[0] ?? ""}.${this.product}`;
  }

  url(ip: string): string {
    return `${this.has("tls") ? "https" : "http"}://${ip}:${this.apiPort}`;
  }

  /** The variables of a shell on an agent's own host, without a token. */
  localVariables(role: "server" | "client"): Record<string, string> {
    const isFromConnect = this.product === "consul" && role === "client";
    return this.variablesFor("127.0.0.1", isFromConnect ? "ca-and-connect.pem" : "ca.pem");
  }

  /** The variables of a shell that asks the server at `ip`. */
  variables(ip: string, token = this.readingToken): Record<string, string> {
    return {
      ...this.variablesFor(ip, "ca.pem"),
      ...(this.has("tls") && { [`${this.product.toUpperCase()}_TLS_SERVER_NAME`]: this.serverName }),
      ...(this.has("acls") && { [this.product === "consul" ? "CONSUL_HTTP_TOKEN" : "NOMAD_TOKEN"]: token }),
    };
  }

  /** The same for a client of Consul, whose certificate is from Connect. */
  clientVariables(ip: string, token?: string): Record<string, string> {
    return {
      ...this.variables(ip, token),
      ...this.variablesFor(ip, "ca-and-connect.pem"),
      ...(this.has("tls") && { CONSUL_TLS_SERVER_NAME: "localhost" }),
    };
  }

  /** The words with which curl gets into any agent of the cluster. It doesn't verify the agent. */
  curlWords(token = this.managementToken): string[] {
    const certificate = ["--insecure", "--cert", this.file("client.pem"), "--key", this.file("client.key")];
    return [
      ...(this.has("tls") ? certificate : []),
      ...(this.has("acls") ? ["--header", `Authorization: Bearer ${token}`] : []),
    ];
  }

  /** A GET, or with a body a PUT; by default with the management token. */
  ask(api: Api, route: string, { token, body }: { token?: string; body?: object } = {}): Promise<HttpAnswer> {
    return curl(this.url(api.ip) + route, {
      words: this.curlWords(token),
      namespace: api.namespace,
      body,
    });
  }

  /** Adds the protections to an agent's config. The first call makes the certificates. */
  protect(config: Config, { hasExpiredCertificate, lacksInitialToken }: Flaws = {}): Config {
    if (this.has("tls") && !existsSync(this.file("ca.pem"))) makeAuthority(this);
    const certificates = this.certificates(hasExpiredCertificate ? "expired" : "server");

    if (this.product === "nomad") return this.protectNomad(config, certificates);
    return {
      ...config,
      ...(this.has("key") && { encrypt: this.gossipKey }),
      ...(this.has("acls") && this.consulAcls(!lacksInitialToken)),
      ...(this.has("tls") && this.consulTls(config, certificates)),
    };
  }

  private consulAcls(hasInitialToken: boolean): Config {
    const hasNewNames = isConsulFrom(1, 11);
    const tokens = {
      agent: this.managementToken,
      replication: this.managementToken,
      [hasNewNames ? "agent_recovery" : "agent_master"]: this.recoveryToken,
      ...(hasInitialToken && { [hasNewNames ? "initial_management" : "master"]: this.managementToken }),
    };
    return {
      primary_datacenter: this.datacenters[0],
      acl: { enabled: true, default_policy: "deny", enable_token_replication: true, tokens },
    };
  }

  private consulTls(config: Config, certificates: Config): Config {
    const isServer = config["server"] === true;
    const hasTlsBlock = isConsulFrom(1, 12);
    const defaults = {
      ...(isServer ? certificates : { ca_file: this.file("ca.pem") }),
      // An old client can demand a certificate only if its own is in a file.
      verify_incoming: isServer || hasTlsBlock,
      verify_outgoing: true,
    };
    const rpc = { verify_server_hostname: true };

    return {
      ...(hasTlsBlock ? { tls: { defaults, internal_rpc: rpc } } : { ...defaults, ...rpc }),
      ports: { ...(config["ports"] as Config | undefined), http: -1, https: this.apiPort },
      auto_encrypt: isServer ? { allow_tls: true } : { tls: true },
      connect: { enabled: true },
    };
  }

  private protectNomad(config: Config, certificates: Config): Config {
    const server = config["server"] as Config | undefined;
    const tls = { http: true, rpc: true, verify_server_hostname: true, verify_https_client: true };
    return {
      ...config,
      ports: { http: this.apiPort },
      server: server && {
        ...server,
        authoritative_region: this.datacenters[0],
        ...(this.has("key") && { encrypt: this.gossipKey }),
      },
      ...(this.has("acls") && { acl: { enabled: true, replication_token: this.managementToken } }),
      ...(this.has("tls") && { tls: { ...tls, ...certificates } }),
    };
  }

  private certificates(name: string): Config {
    return {
      ca_file: this.file("ca.pem"),
      cert_file: this.file(`${name}.pem`),
      key_file: this.file(`${name}.key`),
    };
  }

  private variablesFor(ip: string, authority: string): Record<string, string> {
    const prefix = this.product.toUpperCase();
    return {
      [this.product === "consul" ? "CONSUL_HTTP_ADDR" : "NOMAD_ADDR"]: this.url(ip),
      ...(this.has("tls") && {
        [`${prefix}_CACERT`]: this.file(authority),
        [`${prefix}_CLIENT_CERT`]: this.file("client.pem"),
        [`${prefix}_CLIENT_KEY`]: this.file("client.key"),
      }),
    };
  }
}

function makeAuthority(security: Security): void {
  const { datacenters, product } = security;
  const folder = security.file(".");
  const names = datacenters.map((datacenter) => `DNS:server.${datacenter}.${product}`);
  mkdirSync(folder, { recursive: true });
  makeCertificates(folder, false, [...names, "DNS:localhost", "IP:127.0.0.1"]);

  copyFileSync(security.file("ca.pem"), security.file("ca-and-connect.pem"));
  // Nomad's clients use it too, and don't run as root.
  chmodSync(security.file("server.key"), 0o644);
}

/** Makes a token with these rules, and returns its secret. */
export async function makeConsulToken(
  security: Security,
  api: Api,
  rules: string,
  secret: string = randomUUID(),
): Promise<string> {
  const policy = { Name: `policy-${randomUUID()}`, Rules: rules };
  const token = { SecretID: secret, Policies: [{ Name: policy.Name }] };
  // A request that timed out may still have been carried out.
  await untilAnswer(security, api, "/v1/acl/policy", /"ID"|already exists/, policy);
  await untilAnswer(security, api, "/v1/acl/token", /"AccessorID"|already in use/, token);
  return secret;
}

async function bootstrapNomad(security: Security, api: Api): Promise<void> {
  const secret = { BootstrapSecret: security.managementToken };
  await untilAnswer(security, api, "/v1/acl/bootstrap", /"AccessorID"|already done/, secret);

  const Rules = ["agent", "node", "operator"].map((part) => `${part} { policy = "read" }`).join("\n");
  await untilAnswer(security, api, "/v1/acl/policy/reading", /^$/, { Name: "reading", Rules });
  const token = await untilAnswer(security, api, "/v1/acl/token", /"SecretID"/, {
    Type: "client",
    Policies: ["reading"],
    Global: true,
  });
  security.readingToken = (JSON.parse(token) as { SecretID: string }).SecretID;
}

async function trustConnect(security: Security, api: Api): Promise<void> {
  const answer = await untilAnswer(security, api, "/v1/connect/ca/roots", /BEGIN CERTIFICATE/);
  const { Roots } = JSON.parse(answer) as { Roots: { RootCert: string }[] };
  for (const { RootCert } of Roots) appendFileSync(security.file("ca-and-connect.pem"), `${RootCert}\n`);
}

function untilAnswer(
  security: Security,
  api: Api,
  route: string,
  wanted: RegExp,
  body?: object,
): Promise<string> {
  let last = "";
  return eventually(
    () => `${route} at ${api.ip}, which last said: ${last}`,
    async () => {
      last = (await security.ask(api, route, body && { body })).body;
      return wanted.test(last) && last;
    },
  );
}
