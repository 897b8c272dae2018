import { describe, expect, it } from "vitest";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { uncheckedFiles } from "../../../../engine/lint/startAndJoin.ts";

const rules = RULES.filter(({ id }) => id.startsWith("setting"));
const CONSUL = 'datacenter = "moor"\ndata_dir = "/d"\n';
const nomad = (inServer: string, more = ""): string =>
  `data_dir = "/d"\nserver {\nenabled = true\nbootstrap_expect = 1\n${inServer}\n}\n${more}`;

function lint(files: Readonly<Record<string, string>>) {
  const session = createSession(Object.entries(files), { rules });
  return {
    severities: session.findings().map(({ severity }) => severity),
    promisesStart: uncheckedFiles(session.fleet, []).start.length === 0,
  };
}

/** A Compose file that runs the image with `agent.hcl`. */
function compose(...images: string[]): string {
  const service = (image: string, index: number): string => `  agent${index}:
    image: ${image}
    command: agent ${image.includes("nomad") ? "-config" : "-config-dir"} /etc/agent.d
    volumes: ["./agent.hcl:/etc/agent.d/agent.hcl:ro"]
`;
  return `services:\n${images.map(service).join("")}`;
}

it.each([
  ["error", "consul.hcl", `${CONSUL}log_levl = "info"`],
  ["error", "consul.hcl", `${CONSUL}telemetry { disable_hostnme = true }`],
  ["error", "consul.hcl", `${CONSUL}grpc = 8502`],
  ["error", "consul.hcl", `${CONSUL}recursor = "10.1.0.1"`],
  ["error", "consul.hcl", 'retry_join = ["10.1.0.1"]\nlog_levl = "info"'],
  ["error", "consul.hcl.j2", `${CONSUL}log_levl = "{{ level }}"`],
  ["error", "serf.json", '{"rpc_addr": "127.0.0.1:7373", "log_levl": "info"}'],
  ["error", "nomad.hcl", nomad('heartbeat_grce = "10s"')],
  ["error", "nomad.hcl", nomad("", 'authoritative_region = "eu"')],
  ["error", "run.sh", "consul agent -server -log-levl=info\n"],
  // A newer agent may have these.
  ["warning", "consul.hcl", `${CONSUL}frobnicate = true`],
  ["warning", "consul.hcl", `${CONSUL}enable_debug_ui = true`],
  ["warning", "consul.hcl", `${CONSUL}enable_coordinates = true`],
  // Nomad starts with these.
  ["warning", "nomad.hcl", nomad("", 'consul { adress = "127.0.0.1:8500" }')],
  ["warning", "nomad.hcl", nomad("", "ui { enabeld = true }")],
  ["warning", "nomad.hcl", nomad("", 'meta { rack = "a" }')],
  ["warning", "nomad.hcl", nomad("", 'retry_join = ["10.1.0.1"]')],
])("a wrong name has the severity %s: %s %j", (severity, name, text) => {
  expect(lint({ [name]: text }).severities).toEqual([severity]);
});

it("an agent that is older than the table may have a name that the table lacks", () => {
  const files = { "agent.hcl": `${CONSUL}recursor = "10.1.0.1"`, "compose.yaml": compose("consul:0.9.3") };
  expect(lint(files).severities).toEqual(["warning"]);
});

describe("a setting that Nomad 2.1 has dropped", () => {
  const text = nomad('retry_join = ["10.1.0.1"]');

  it.each([
    ["hashicorp/nomad:2.1.1", "error", true],
    ["hashicorp/nomad:2.10", "error", true],
    ["mirror.example.com:5000/hashicorp/nomad:3.0.1-ent@sha256:0a1b", "error", true],
    ["hashicorp/nomad:2.0.7", "information", true],
    ["hashicorp/nomad:1.11.3", "information", true],
    ["hashicorp/nomad:latest", "information", false],
    ["hashicorp/nomad:${VERSION}", "information", false],
    ["orchard/nomad:4.2", "information", false],
  ])("with %s has the severity %s", (image, severity, isDecided) => {
    expect(lint({ "agent.hcl": text, "compose.yaml": compose(image) })).toEqual({
      severities: [severity],
      promisesStart: isDecided,
    });
  });

  it("leaves open whether the agent starts if no version shows", () => {
    expect(lint({ "agent.hcl": text })).toEqual({ severities: ["information"], promisesStart: false });
  });

  it("is an error if only one of the file's agents is new", () => {
    const images = compose("hashicorp/nomad:2.0.7", "hashicorp/nomad:2.1.0");
    expect(lint({ "agent.hcl": text, "compose.yaml": images }).severities).toContain("error");
  });

  it.each([
    [
      "run.sh",
      "docker run -v ./agent.hcl:/etc/agent.d/agent.hcl hashicorp/nomad:2.1.1 agent -config /etc/agent.d\n",
    ],
    [
      "Dockerfile",
      'FROM hashicorp/nomad:2.1.1\nCOPY agent.hcl /etc/agent.d/\nCMD ["agent", "-config", "/etc/agent.d"]\n',
    ],
  ])("is an error by the image in %s", (name, launch) => {
    expect(lint({ "agent.hcl": text, [name]: launch }).severities).toEqual(["error"]);
  });

  it("becomes an error when the image is edited", () => {
    const session = createSession(
      Object.entries({ "agent.hcl": text, "compose.yaml": compose("hashicorp/nomad:2.0.7") }),
      { rules },
    );
    session.open("compose.yaml", compose("hashicorp/nomad:2.1.0"));
    session.update();
    expect(session.findings().map(({ message }) => message)).toEqual([
      "Nomad 2.1 won't start with `retry_join` here. Move it into `server.server_join`.",
    ]);
  });
});

it.each([
  ["hashicorp/consul:1.14.0", "", ["error"]],
  ["hashicorp/consul:1.9.3", "", ["information"]],
  ["hashicorp/consul:1.14.0", "grpc_tls = -1", []],
])("%s with a certificate, the gRPC port and %j gets %j", (image, more, severities) => {
  const text = `${CONSUL}cert_file = "a.pem"\nkey_file = "a.key"\nports {\ngrpc = 8502\n${more}\n}`;
  expect(lint({ "agent.hcl": text, "compose.yaml": compose(image) }).severities).toEqual(severities);
  expect(lint({ "agent.hcl": text }).promisesStart).toBe(more !== "");
});

describe("the settings of 2.1", () => {
  const tls = (lines: string): string => `tls { defaults {\n${lines}\n} }`;

  it.each([
    `${CONSUL}${tls('tls_min_version = "TLSv1_3"\ntls_ecdh_curves = "X25519MLKEM768, X25519"')}`,
    `${CONSUL}limits {\nrpc_max_header_bytes = 512\nhttp_max_request_body_size = 1\n}`,
    `${CONSUL}server = true\nfeature_gates { bootstrap = { localized-dns = true } }`,
    nomad("plan_apply_pipeline = 2", "http_disable_http2 = true\nhttp_disable_websocket_origin_check = true"),
  ])("pass: %j", (text) => {
    expect(lint({ "agent.hcl": text })).toEqual({ severities: [], promisesStart: true });
  });

  it.each([
    "feature_gates { bootstrap = { localized-dns = true } }",
    "server = true\nfeature_gates { bootstrap = { localized_dns = true } }",
    "limits { http_max_request_body_size = 0 }",
    tls('tls_min_version = "TLSv1_1"\ntls_ecdh_curves = "X25519"'),
  ])("are an error where no version of Consul starts: %j", (lines) => {
    expect(lint({ "agent.hcl": CONSUL + lines }).severities).toEqual(["error"]);
  });

  it.each([
    ["2.1.1", "error"],
    ["2.2.0", "warning"],
  ])("an unknown curve in Consul %s has the severity %s", (tag, severity) => {
    const text = CONSUL + tls('tls_ecdh_curves = "X25519,P-512"');
    expect(
      lint({ "agent.hcl": text, "compose.yaml": compose(`hashicorp/consul:${tag}`) }).severities,
    ).toEqual([severity]);
  });
});
