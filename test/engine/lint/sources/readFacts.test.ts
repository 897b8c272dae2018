/** A fault is found in each form that people write it in, and what only looks like an agent raises no alarm. */
import { describe, expect, it } from "vitest";
import { isErrorOrWarning } from "../../../../engine/lint/finding.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { rehearse } from "../../../../engine/simulate/rehearse/rehearse.ts";

type Files = Readonly<Record<string, string>>;

function found(files: Files, seed = ""): string[] {
  const texts = Object.entries(files).map(([path, text]) => [path, text.replace("SEED", seed)] as const);
  const findings = createSession(texts, { rules: RULES }).findings().filter(isErrorOrWarning);
  return findings.map(({ code, path }) => `${code} ${path}`);
}

const SERVICE = "services:\n  a:\n    ";

const JOINS: readonly (readonly [path: string, text: string])[] = [
  [
    "upstart/consul.conf",
    'description "agent"\nrespawn\nscript\ndatacenter=fen\ndata_dir=/srv\nexec consul agent -join SEED\nend script\n',
  ],
  ["cloud-init.cfg", "#cloud-config\nruncmd:\n  - consul agent -retry-join=SEED\n"],
  ["user-data.txt", "#!/bin/sh\nconsul agent -retry-join=SEED\n"],
  ["Makefile", "up:\n\t@consul agent -data-dir=$(DATA) \\\n\t  -retry-join=SEED\n"],
  ["justfile", "up:\n  consul agent -retry-join=SEED\n"],
  ["supervisord.ini", "[program:agent]\ncommand=consul agent -retry-join=SEED\n"],
  ["etc/default/consul", 'CONSUL_FLAGS="-server -retry-join=SEED"\n'],
  ["consul.env", "OPTIONS=-server -retry-join=SEED\n"],
  ["options.sh", 'FLAGS="-node=$1 -retry-join=SEED"\nconsul agent $FLAGS\n'],
  ["program-in-a-variable.sh", '"$CONSUL_BIN" agent -retry-join=SEED\n'],
  ["old-image.sh", "docker run -d fen/consul -server -join SEED\n"],
  ["own-image.sh", "docker run -d fen/discovery:3 agent -datacenter=fen -retry-join=SEED\n"],
  ["redirected.sh", "consul join SEED > /dev/null 2>&1\n"],
  ["through-the-api.sh", "consul join -http-addr http://10.7.0.9:8500 -token-file /run/token SEED\n"],
  ["array.sh", 'args=(agent -server\n -retry-join=SEED)\nconsul "${args[@]}"\n'],
  ["subshell.sh", "(consul agent -retry-join=SEED)\n"],
  [
    "environment.service",
    '[Service]\nEnvironment="FLAGS=-server -retry-join=SEED"\nExecStart=/bin/consul agent $FLAGS\n',
  ],
  ["built.yml", `${SERVICE}build: .\n    command: agent -retry-join SEED -log-level=debug -domain=fen\n`],
  ["local-image.yml", `${SERVICE}image: consul-server\n    command: agent -retry-join SEED\n`],
  ["flags-alone.yml", `${SERVICE}image: fen/consul\n    command: -server -join SEED\n`],
  [
    "entrypoint.yml",
    `${SERVICE}image: consul\n    command: [sh, -c, docker-entrypoint.sh agent -join=SEED]\n`,
  ],
  [
    "options.yml",
    `${SERVICE}image: fen/agent\n    environment:\n      - CONSUL_OPTS=-rejoin -retry-join=SEED\n`,
  ],
  ["first-format.yml", "a:\n  image: consul\n  command: agent -join SEED\n"],
  ["task.json", '{"containerDefinitions":[{"image":"consul","command":["agent","-retry-join=SEED"]}]}'],
  ["packer.json", '{"provisioners":[{"type":"shell","inline":[\n"consul join SEED",\n"sync"]}]}'],
  ["roles/agent.json", '{"default_attributes":{"consul":{"config":{"retry_join":["SEED"]}}}}'],
  [
    "inline.tf",
    'resource "null_resource" "a" {\n provisioner "remote-exec" {\n inline = [\n "consul join SEED",\n ]\n }\n}\n',
  ],
  [
    "continued.tf",
    'resource "aws_instance" "a" {\n user_data = <<EOF\nconsul agent \\\n-server \\\n-retry-join=SEED\nEOF\n}\n',
  ],
  [
    "state.sls",
    '{% set a = 1 %}\n/etc/consul.d/a.hcl:\n  file.managed:\n    - contents: |\n        node_name = "{{ a }}"\n        retry_join = ["SEED"]\n',
  ],
  [
    "play.yml",
    '- copy:\n    dest: /etc/consul.d/a.hcl\n    content: |\n      server = {{ leads }}\n      retry_join = ["SEED"]\n',
  ],
  [
    "map.yaml",
    'apiVersion: v1\nkind: ConfigMap\ndata:\n  a.hcl: |\n    server = {{ .Values.leads }}\n    retry_join = ["SEED"]\n',
  ],
  ["bare-echo.sh", 'echo { \\"retry_join\\": [\\"SEED\\"] } | tee /etc/consul.d/a.json\n'],
  ["Dockerfile", `FROM debian\nRUN echo '{\\n\\\n "retry_join": ["SEED"]\\n\\\n}' > /etc/consul.d/a.json\n`],
  ["target-in-a-variable.sh", 'cat > "$1" <<EOF\nretry_join = ["SEED"]\nEOF\n'],
  ["values.yaml", 'global:\n  name: consul\nclient:\n  enabled: true\n  join: ["SEED"]\n'],
];

describe("the WAN port in a LAN join", () => {
  it.each(JOINS)("is found in %s", (path, text) => {
    expect(found({ [path]: text }, "10.7.0.2:8302")).toEqual([`GM201 ${path}`]);
    expect(found({ [path]: text }, "10.7.0.2:8301")).toEqual([]);
  });
});

const server = (name: string, ip: string): string =>
  `consul agent -server -datacenter=${name} -bind=${ip} -encrypt=$KEY`;
const nomad = (ip: string): string =>
  `data_dir = "/srv"\nbind_addr = "${ip}"\nserver {\n enabled = true\n bootstrap_expect = 1\n}\n`;

const lone = `datacenter = "fen"
data_dir = "/srv"
server = true
bootstrap_expect = 1
retry_join = ["10.7.0.9"]
encrypt = "LfS0OlMy/2cmoU3bP+6oKVCQrAH8KRtdhXVnDHfmTKU="
`;

const HEALTHY: Readonly<Record<string, Files>> = {
  "a join that another container runs": {
    "up.sh": `${server("fen", "10.7.0.2")}\n${server("moor", "10.8.0.2")}\ndocker exec fen-2 consul join 10.7.0.2\n`,
  },
  "a join through another agent's API": {
    "up.sh": `${server("fen", "10.7.0.2")}\n${server("moor", "10.8.0.2")}\nconsul join -http-addr=10.7.0.3:8500 10.7.0.2\n`,
  },
  "a template of cloud-init that is YAML only when it is filled in": {
    "init.yml": "runcmd:\n  - consul agent -server\nwrite_files:\n  - content: | ${CA}\n",
  },
  "a role whose region is in the base file": {
    "servers/a.hcl": `region = "fen"\n${nomad("10.7.0.2")}`,
    "workers/base.hcl": 'region = "fen"\ndata_dir = "/srv"\n',
    "workers/client.hcl": 'client {\n enabled = true\n servers = ["10.7.0.2"]\n}\n',
  },
  "a client in the snapshot of its own datacenter": {
    "a/up.sh": server("fen", "10.7.0.2"),
    "b/up.sh": "consul agent -datacenter=fen -bind=10.7.0.3 -encrypt=$KEY -retry-join=seed",
    "a/serf/local.snapshot": "alive: a 10.7.0.2:8301\nalive: b 10.7.0.3:8301\n",
  },
  "a list in the variables of an inventory": {
    "roles/consul/templates/a.hcl.j2": "retry_join = {{ seeds | to_json }}\n",
    "inventories/fen/hosts": '[all:vars]\nseeds=["10.7.0.2", "10.7.0.3"]\n',
    "inventories/moor/hosts": '[all:vars]\nseeds=["10.8.0.2"]\n',
  },
  "parts of one application with one mDNS name": {
    "web/serf.json": '{"discover":"shop"}',
    "web-demo/serf.json": '{"discover":"shop"}',
    "db/serf.json": '{"discover":"shop"}',
  },
  "a WAN join to an unknown server with a port of its own": {
    "up.sh": `${server("fen", "10.7.0.2")} -retry-join-wan=10.8.0.2:8304`,
  },
  "words that tell people what to fill in": {
    "a.hcl": 'encrypt = "c2VjcmV0 make a new one"\nretry_join = ["ip of server 2", "server 3>"]\n',
  },
  "a config and its older copy": {
    "agent.hcl": `node_name = "fen"\n${lone}`,
    "agent-old.hcl": `node_name = "fen"\n${lone}`,
  },
  "one key in two labs with machines of their own": {
    "one/Vagrantfile": "",
    "one/a.hcl": lone,
    "two/Vagrantfile": "",
    "two/a.hcl": lone,
  },
  "a WAN list that a template may leave empty": {
    "a.hcl.tpl": "server = false\nretry_join_wan = ${servers}\n",
  },
  "a container that joins another one on its bridge": {
    "up.sh": "docker run -p 8301:8301 consul agent -datacenter=fen -join=172.17.0.2\n",
  },
  "a command that is only printed": { "help.sh": 'echo "Next: consul join [address]/[name]"\n' },
  "lone servers in one folder that join nothing": { "a.hcl": nomad("10.7.0.2"), "b.hcl": nomad("10.8.0.2") },
  "one label for programs that can't gossip with each other": {
    "a.sh":
      "alertmanager --cluster.peer=a:9094 --cluster.label=fen\nalloy run --cluster.join-addresses=b --cluster.name=fen\n",
  },
  "two rings on one machine, with ports of their own": {
    "loki.yaml": 'memberlist:\n  cluster_label: a\n  join_members: ["10.7.0.2:7946"]\n',
    "tempo.yaml": 'memberlist:\n  cluster_label: b\n  bind_port: 7947\n  join_members: ["10.7.0.2:7947"]\n',
  },
  "a branch of a script for each size of the cluster": {
    "up.sh":
      "if [ -z $1 ]; then\nconsul agent -server -bootstrap\nelse\nconsul agent -server -bootstrap-expect=3 -join=$1\nfi\n",
  },
};

it.each(Object.entries(HEALTHY))("no alarm for %s", (_, files) => {
  expect(found(files)).toEqual([]);
  expect(rehearse(createSession(Object.entries(files), { rules: [] })).merges).toEqual([]);
});

it("finds one node name in the files of two numbered machines", () => {
  const text = `node_name = "fen"\n${lone.replace("= 1", "= 3")}`;
  expect(found({ "server-1.hcl": text, "server-2.hcl": text })).toEqual(["GM303 server-2.hcl"]);
});

it.each([
  ["up.sh", "docker run NETWORK -p 8301:8301 consul agent -datacenter=fen -join=10.7.0.2\n", "--net=host"],
  [
    "task.json",
    '{ NETWORK "containerDefinitions": [{ "image": "consul:0.8.5", "portMappings": [{ "containerPort": 8301 }],' +
      '"command": ["agent", "-datacenter=fen", "-retry-join-ec2-tag-key=pool", "-retry-join-ec2-tag-value=fen"] }] }',
    '"networkMode": "host",',
  ],
])("finds an agent that hides behind Docker's bridge in %s", (path, text, network) => {
  expect(found({ [path]: text.replace("NETWORK", "") })).toEqual([`GM605 ${path}`]);
  expect(found({ [path]: text.replace("NETWORK", network) })).toEqual([]);
});

describe("a config that a Dockerfile copies in", () => {
  const start = "serf agent -config-dir=/etc/gossip";
  const STARTS: Readonly<Record<string, Files>> = {
    "its command": {
      "web/Dockerfile": `FROM debian\nCOPY --chown=1:1 parts/a.json /etc/gossip/\nCMD ${start}\n`,
    },
    "a command that names it otherwise": {
      "web/Dockerfile":
        'FROM debian\nADD ["parts/a.json", "/etc/b.json"]\nCMD ["serf", "agent", "-config-file=/etc/b.json"]\n',
    },
    "a command that names one file of a folder": {
      "web/Dockerfile": "FROM debian\nADD parts /srv\nCMD serf agent -config-file=/srv/a.json\n",
    },
    "a program of supervisord": {
      "web/Dockerfile": "FROM debian\nADD run/all.conf /etc/supervisor/conf.d/\nADD parts /etc/gossip\n",
      "web/run/all.conf": `[program:gossip]\ncommand=${start}\n`,
    },
  };

  it.each(Object.entries(STARTS))("is read as Serf's by %s", (_, files) => {
    const codes = (text: string): string[] =>
      found({ ...files, "web/parts/a.json": text }).map((each) => each.slice(0, 5));
    expect(codes('{"discover":"shop"}')).toEqual(["GM401"]);
    expect(codes('{"discover":"shop","encrypt_key":"LfS0OlMy/2cmoU3bP+6oKVCQrAH8KRtdhXVnDHfmTKU="}')).toEqual(
      [],
    );
    // By its keys alone, this one would be Consul's.
    expect(codes('{"retry_join":["10.7.0.2:8301"]}').sort()).toEqual(["GM401", "GM803"]);
  });

  it.each([
    [
      "an entry point, which may get a key later",
      `FROM debian\nCOPY parts /etc/gossip\nENTRYPOINT ${start}\n`,
    ],
    ["a copy in an earlier stage", `FROM debian\nCOPY parts /etc/gossip\nFROM debian\nCMD ${start}\n`],
    ["a copy from another stage", `FROM debian\nCOPY --from=build parts /etc/gossip\nCMD ${start}\n`],
  ])("raises no alarm with %s", (_, text) => {
    expect(found({ "web/Dockerfile": text, "web/parts/a.json": '{"discover":"shop"}' })).toEqual([]);
  });
});

it("takes no provider of Terraform for an agent", () => {
  const text = 'provider "consul" {\n datacenter = "fen"\n ca_file = "ca.pem"\n}\n';
  expect(createSession([["a.tf", text]], { rules: RULES }).fleet.agents).toEqual([]);
});

it.each(["put 'retry_join = [\"10.7.0.2\"]'", "curl -X PUT localhost:8500/v1/agent/join/$SEED"])(
  "names a join that no reader understands: %s",
  (line) => {
    const text = `#!/bin/sh\n# retry_join = [\n${line}\n`;
    const session = createSession([["a.sh", text]], { rules: RULES });
    expect(session.coverage().unread.map(({ at }) => session.fleet.describe(at))).toEqual(["a.sh:3"]);
  },
);

describe("a chart's ring without a label", () => {
  const tempo = { "tempo.yaml": "memberlist:\n  cluster_label: traces\n  join_members: [tempo]\n" };

  it.each([
    ["install.sh", "helm upgrade --install metrics \\\n  grafana/mimir-distributed -n watch\n"],
    [
      "Chart.yaml",
      "apiVersion: v2\ndependencies:\n  - name: mimir-distributed\n    repository: https://charts.example.org\n",
    ],
    [
      "values.yaml",
      "mimir:\n  config: |\n    memberlist:\n      {{- toYaml .Values.memberlist | nindent 2 }}\n      join_members:\n        - {{ .Release.Name }}\n",
    ],
    ["metrics.yaml", "mimir:\n  structuredConfig: {}\ningester:\n  replicas: 3\n"],
    [
      "noted.yaml",
      "# helm install metrics grafana/mimir-distributed -f noted.yaml\nminio:\n  enabled: true\n",
    ],
    ["umbrella.yaml", "mimir:\n  ingester:\n    replicas: 3\n"],
  ])("is found by %s, unless another file gives the label", (path, text) => {
    const label = "mimir:\n  structuredConfig:\n    memberlist:\n      cluster_label: metrics\n";
    expect(found({ ...tempo, [path]: text })).toEqual([`GM1001 ${path}`]);
    expect(found({ ...tempo, [path]: text, "more.yaml": label })).toEqual([]);
  });

  it("is found in a config text with the chart's tags", () => {
    const text =
      'loki:\n  config: |\n    memberlist:\n      join_members:\n        - {{ include "name" . }}-ring\n';
    expect(found({ ...tempo, "values.yaml": text })).toEqual(["GM1001 values.yaml"]);
  });

  it("is found in a release of Terraform whose file of values has none", () => {
    const release =
      'resource "helm_release" "a" {\n chart = "loki"\n values = [file("${path.module}/values.yaml")]\n}\n';
    const files = (values: string): Files => ({
      ...tempo,
      "logs/main.tf": release,
      "logs/values.yaml": values,
    });
    expect(found(files("gateway: {}\n"))).toEqual(["GM1001 logs/main.tf"]);
    expect(found(files("loki:\n  extraMemberlistConfig:\n    cluster_label: logs\n"))).toEqual([]);
  });

  it("is found once in a job's arguments", () => {
    const text =
      'job "a" {\n config {\n image = "grafana/mimir"\n args = ["-target=all", "-memberlist.join=mimir"]\n }\n}\n';
    expect(found({ ...tempo, "a.nomad": text })).toEqual(["GM1001 a.nomad"]);
  });

  it("is Tempo's only in versions of its chart that set none", () => {
    const releases = (version: string): Files => ({
      "loki.yaml": "memberlist:\n  cluster_label: logs\n  join_members: [loki]\n",
      "helmfile.yaml": `releases:\n  - chart: grafana/tempo-distributed\n    version: ${version}\n`,
    });
    expect(found(releases("1.9.4"))).toEqual(["GM1001 helmfile.yaml"]);
    expect(found(releases("1.32.0"))).toEqual([]);
  });
});

describe("one inventory with two datacenters", () => {
  const path = "roles/consul/templates/agent.hcl.j2";
  const role = {
    [path]: 'datacenter = "{{ consul_dc }}"\nretry_join = {{ seeds | to_json }}\n',
    "group_vars/all.yml": "seeds: [10.7.0.2]\n",
  };

  it.each(["group_vars", "host_vars"])("has an agent for each, by %s", (folder) => {
    const files = { ...role, [`${folder}/fen.yml`]: "consul_dc: fen\n" };
    const moor = `${folder}/moor.yml`;
    expect(found({ ...files, [moor]: "consul_dc: moor\n" })).toContain("GM102 group_vars/all.yml");
    expect(found({ ...files, [moor]: "consul_dc: moor\nseeds: [10.8.0.2]\n" })).toEqual([]);
  });
});

it("follows a join to another Compose project only over a network that both are on", () => {
  const project = (name: string, network: string): string =>
    `services:\n  ${name}:\n    image: consul\n    command: agent -datacenter=${name} -join=fen\n    networks: [${network}]\nnetworks:\n  ${network}: { external: true }\n`;
  const fen = { "fen/compose.yml": project("fen", "mesh") };
  expect(found({ ...fen, "moor/compose.yml": project("moor", "mesh") })).toEqual(["GM101 moor/compose.yml"]);
  expect(found({ ...fen, "moor/compose.yml": project("moor", "own") })).toEqual([]);
});

function joinsIn(files: Files): string[] {
  const { fleet } = createSession(Object.entries(files), { rules: RULES });
  return fleet.agents.flatMap(({ joins }) => joins.map(({ text }) => text));
}

const JOINS_VARIABLE = `${SERVICE}image: consul\n    command: agent -retry-join=\${PEER}\n`;

it("Compose reads .env although Helm values are beside it", () => {
  const files = { "compose.yml": `${JOINS_VARIABLE}# loki values\n`, "values.yaml": "a: 1\n" };
  expect(joinsIn({ ...files, ".env": "PEER=10.7.0.2\n" })).toEqual(["10.7.0.2"]);
});

it.each([
  ["10.7.0.2 # main", "10.7.0.2"],
  ['"10.7.0.2" # the "main"', "10.7.0.2"],
  ['"a # b"', "a # b"],
  ["a#b", "a#b"],
])("the value %s in .env is %s", (written, value) => {
  const compose = `${SERVICE}image: consul\n    command:\n      - agent\n      - '-retry-join=\${PEER}'\n`;
  expect(joinsIn({ "compose.yml": compose, ".env": `PEER=${written}\n` })).toEqual([value]);
});

it("the rest of an unquoted password in an auto-join string isn't shown", () => {
  const text = 'datacenter = "fen"\nretry_join = ["provider=vsphere password=correct horsebattery"]\n';
  const findings = createSession([["consul.hcl", text]], { rules: RULES }).findings();
  expect(findings.map(({ code }) => code)).toContain("GM501");
  expect(findings.map(({ message }) => message).join()).not.toContain("horsebattery");
});

it.each(["CONSUL_RETRY_JOIN_WAN_ADDRESS", "CONSUL_RETRY_JOIN_WAN"])("%s is a join", (name) => {
  const compose = `${SERVICE}image: bitnami/consul\n    environment: [CONSUL_DATACENTER=fen, ${name}=10.7.0.2]\n`;
  expect(joinsIn({ "compose.yml": compose })).toEqual(["10.7.0.2"]);
  expect(found({ "compose.yml": compose })).toEqual(found({ "compose.yml": compose.replace(name, "A") }));
});
