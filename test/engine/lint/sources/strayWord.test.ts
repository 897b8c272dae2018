import { expect, it } from "vitest";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";

function invalid(path: string, text: string): { word: string; message: string }[] {
  return lintFleet([[path, text]], { rules: RULES })
    .filter(({ rule }) => rule === "setting-invalid")
    .map(({ span, message }) => ({ word: text.slice(span.start, span.end), message }));
}

it.each([
  ["consul agent -retry-join one two", "two", "its own `-retry-join`"],
  ["consul agent -bind=$IP -retry-join 10.1.0.1 10.1.0.2 -server", "10.1.0.2", "won't start"],
  ["consul agent -data-dir=/opt/consul server -ui", "server", "won't start"],
  ["consul agent -retry-join provider=aws tag_key=mesh", "tag_key=mesh", "in quotes"],
  ["nomad agent -server true -region=fra -node=a", "true", "ignores `-region` and `-node`"],
  ["serf agent -join 10.1.0.1 10.1.0.2", "10.1.0.2", "ignores this word"],
  ["consul agent -server -datacenter=fen oops", "oops", "won't start"],
  ["exec /usr/bin/consul agent oops -server", "oops", "put its flag before it"],
  ["sudo sh -c 'consul agent -server -ui oops'", "oops", "won't start"],
  ["cat > consul.service <<EOF\n[Service]\nExecStart=/bin/consul agent -ui oops\nEOF", "oops", "won't start"],
  ["nomad agent server -region=fra", "server", "ignores `-region`"],
  ["consul agent -server=yes", "yes", "true or false"],
  ["consul agent -server -bootstrap-expect=three", "three", "a number"],
])("marks the slip in `%s`", (command, word, said) => {
  expect(invalid("start.sh", `${command}\n`)).toEqual([{ word, message: expect.stringContaining(said) }]);
});

it.each([
  ["consul.service", "[Service]\nExecStart=/usr/bin/consul agent -server -node=a oops"],
  ["compose.yaml", "services:\n  a:\n    image: hashicorp/consul\n    command: agent -node=a oops"],
  ["compose.yaml", "services:\n  a:\n    image: hashicorp/consul\n    command: [agent, oops, -node=a]"],
])("marks a word beside the flags in %s: %j", (path, text) => {
  expect(invalid(path, `${text}\n`)).toMatchObject([{ word: "oops" }]);
});

it("doesn't repeat a stray word, which may be a key", () => {
  const [found] = invalid("start.sh", "consul agent -encrypt= c2VjcmV0\n");
  expect(found?.word).toBe("c2VjcmV0");
  expect(found?.message).not.toContain("c2VjcmV0");
});

it.each([
  ["start.sh", 'consul agent -server $OPTIONS "$@" -ui'],
  ["start.sh", "consul agent -server $FLAG value -ui"],
  ["start.sh", "nohup consul agent -server < /dev/null > agent.log 2>&1 &"],
  ["start.sh", "consul agent -server -ui && sleep 5 | tee agent.log # a note"],
  ["start.sh", "consul agent -bind `ip route get 1.1.1.1` -server"],
  ["start.sh", "consul agent -bind $(pick $(hostname) eth0) -server"],
  ["start.sh", 'die "consul agent -server has failed"'],
  ["start.sh", 'die "nomad agent -config /etc/nomad.d failed"'],
  ["start.sh", 'usage "run consul agent -dev or -server"'],
  ["start.sh", 'die "consul agent needs -server"'],
  ["start.sh", "warn consul agent -server -ui failed"],
  ["start.sh", "consul agent $MODE -server"],
  ["start.sh", "pgrep -f consul agent -server running"],
  ["tasks/main.yml", "- name: Start consul agent in -dev mode\n- name: Run consul agent -server again"],
  ["main.tf", 'variable "a" {\n  description = "consul agent -server flags"\n}'],
  ["README.md", "consul agent -dev works"],
  ["start.sh", "docker run fen/consul agent -server eth0 -ui"],
  ["start.sh", "consul agent -server MORE_FLAGS"],
  ["tasks/main.yml", "- shell: consul agent -data-dir=/opt/consul chdir=/opt creates=/opt/consul/raft"],
  ["Dockerfile", "FROM hashicorp/consul\nCMD consul agent -node=a & exec ./app 8080"],
  [
    "compose.yaml",
    "services:\n  a:\n    image: hashicorp/consul\n    command: [agent, -bootstrap-expect, 3, -node, a]",
  ],
])("is quiet in %s about %j", (path, text) => {
  expect(invalid(path, `${text}\n`)).toEqual([]);
});
