import { expect, it } from "vitest";
import { fleetOf, inWords, joinsInWords } from "../model/fleetOf.ts";

const SCRIPT = `#!/bin/bash
cat > /etc/consul.d/consul.hcl <<EOF
datacenter = "dc1"
data_dir = "/opt/consul"
EOF
echo '{ "retry_join": ["10.0.0.1"], "server": true }' > /tmp/unread.json
sudo tee /etc/consul.d/server.json > /dev/null <<-'JSON'
  { "server": true, "retry_join": ["10.0.0.2"] }
  JSON
`;
const ONE_SERVER = "consul dc1 server closed";

function agentsIn(path: string, text: string): { agents: string[]; joins: string[] } {
  const { agents } = fleetOf({ [path]: text });
  return { agents: agents.map(inWords), joins: agents.flatMap(joinsInWords) };
}

it("a script's heredocs for one directory are one agent's config", () => {
  expect(agentsIn("user-data.sh", SCRIPT)).toEqual({
    agents: [`user-data.sh ${ONE_SERVER}`],
    joins: ["lan 10.0.0.2"],
  });
});

it("the command line in the same script reads what it wrote", () => {
  const unit = "cat > /etc/systemd/system/consul.service <<EOF\n[Service]\nExecStart=/usr/bin/consul agent";
  const text = `${SCRIPT}${unit} -config-dir=/etc/consul.d/ -retry-join=10.0.0.3\nEOF\n`;
  expect(agentsIn("user-data.sh", text)).toEqual({
    agents: [`user-data.sh ${ONE_SERVER}`],
    joins: ["lan 10.0.0.3 by flag", "lan 10.0.0.2"],
  });
});

it.each([
  ["main.tf", 'resource "aws_instance" "a" {\n  user_data = <<-END\n', "}\n"],
  ["Vagrantfile", "$setup = <<-'END'\n", "Vagrant.configure('2') { |config| 1 }\n"],
])("a heredoc of %s may hold such a script", (path, before, after) => {
  expect(agentsIn(path, `${before}${SCRIPT}  END\n${after}`).agents).toEqual([`${path} ${ONE_SERVER}`]);
});

it("a template says by its text what it makes, if its name does not", () => {
  const unit = "# Consul\n[Service]\nExecStart=/usr/bin/consul agent -server -datacenter=dc1 -data-dir=/x\n";
  const cloudInit = `#cloud-config\nwrite_files:\n  - { path: /etc/consul.d/a.hcl, content: 'datacenter = "dc1"\n\n      server = true\n\n      data_dir = "/x"' }\n`;
  expect(agentsIn("user_data.tpl", SCRIPT).agents).toEqual([`user_data.tpl ${ONE_SERVER}`]);
  expect(agentsIn("consul.systemd.erb", unit).agents).toEqual([`consul.systemd.erb ${ONE_SERVER}`]);
  expect(agentsIn("node.tftpl", cloudInit).agents).toEqual([`node.tftpl ${ONE_SERVER}`]);
  const onWindows = cloudInit.replace("\n", "\n\n").replaceAll("\n", "\r\n");
  expect(agentsIn("node.tftpl", onWindows).agents).toEqual([`node.tftpl ${ONE_SERVER}`]);
});

it("cloud-init writes files too, and says where in them a join stands", () => {
  const text = `#cloud-config
write_files:
  - path: /etc/consul.d/consul.hcl
    content: |
      datacenter = "dc1"
      data_dir = "/opt/consul"
      server = true
      retry_join = ["10.0.0.1"]
  - { path: /etc/motd, content: "consul agent" }
`;
  const fleet = fleetOf({ "user-data.yaml": text });
  expect(fleet.agents.map(inWords)).toEqual([`user-data.yaml ${ONE_SERVER}`]);
  const joins = fleet.agents.flatMap((agent) => agent.joins);
  expect(joins.map(({ at }) => fleet.describe(at))).toEqual(["user-data.yaml:8"]);
});

it("Ansible's copy and Butane's files are read as well", () => {
  const config = 'datacenter = "dc1"\\nserver = true\\ndata_dir = \\"/x\\"'.replaceAll('"dc1"', '\\"dc1\\"');
  const copy = `- hosts: consul\n  tasks:\n    - copy: { dest: /etc/consul.d/a.hcl, content: "${config}" }\n`;
  expect(agentsIn("site.yml", copy).agents).toEqual([`site.yml ${ONE_SERVER}`]);
  const butane = `storage:\n  files:\n    - path: /etc/consul.d/a.hcl\n      contents: { inline: "${config}" }\n`;
  expect(agentsIn("node.bu.yaml", butane).agents).toEqual([`node.bu.yaml ${ONE_SERVER}`]);
});

it("the place that a file is written to says whose it is, not the script's name", () => {
  const text = 'cat <<EOF> /etc/consul.d/a.hcl\ndatacenter = "dc1"\ndata_dir = "/x"\nencrypt = "$KEY"\nEOF\n';
  expect(agentsIn("nomad_client.sh", text).agents).toEqual(["nomad_client.sh consul dc1 client closed"]);
});

it("two variants of one file are two agents", () => {
  const variant = (name: string): string =>
    `cat > /etc/consul.d/a.hcl <<EOF\ndatacenter = "${name}"\ndata_dir = "/x"\nEOF\n`;
  const text = `if [ "$1" = a ]; then\n${variant("dc1")}else\n${variant("dc2")}fi\n`;
  expect(agentsIn("setup.sh", text).agents).toHaveLength(2);
});

// With a pattern that can read an option in two ways, this line takes longer than any test may.
it("a line of a hundred options is read at once", () => {
  expect(agentsIn("setup.sh", `tee${" --a".repeat(100)} <<EOF\nx\nEOF\n`).agents).toEqual([]);
});
