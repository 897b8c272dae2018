import { describe, expect, it } from "vitest";
import { gapsOf } from "../../../../engine/lint/coverage.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";

/** Each join with its line, and `?` for what prevents an all-clear. */
function joinsOf(text: string, path = "consul.sh"): string[] {
  const session = createSession([[path, text]], { rules: RULES });
  const { fleet } = session;
  const joins = fleet.agents
    .flatMap((agent) => agent.joins)
    .filter(({ target }) => target.kind !== "unknown");
  const gaps = gapsOf(session.coverage()).length > 0 ? ["?"] : [];
  return [...joins.map((join) => `${join.text}@${fleet.describe(join.at).replace(/.*:/, "")}`), ...gaps];
}

const CONFIG = '{"datacenter":"dc1","data_dir":"/x","retry_join":["10.0.0.1"]}';
const FILE = "/etc/consul.d/join.json";
const AGENT = "consul agent -data-dir=/x -retry-join";

describe("what a shell doesn't run joins nothing", () => {
  it.each([
    ["a comment", `# echo '${CONFIG}' > ${FILE}`],
    ["a comment after a command", `true # echo '${CONFIG}' > ${FILE}`],
    ["flags in a comment", "systemctl start consul # was: -retry-join=10.0.0.1"],
    ["a heredoc that is thrown away", `: <<'OLD'\n${AGENT} 10.0.0.1\necho '${CONFIG}' > ${FILE}\nOLD`],
    ["a heredoc in a comment", `true # cat > ${FILE} <<EOF\n# ${CONFIG}\n# EOF`],
    ["a message", "echo next: consul join 10.0.0.1 >&2"],
    ["a usage text", "cat <<EOF\nconsul join 10.0.0.1\nEOF"],
  ])("%s", (_, text) => expect(joinsOf(text)).toEqual([]));
});

describe("what it runs is read", () => {
  it.each([
    ["after an apostrophe in a heredoc", `cat > /etc/issue <<EOF\nDon't log in\nEOF\n${AGENT} 10.0.0.1`, 4],
    ["after a unit that it writes", `cat > a.service <<EOF\n[Service]\nEOF\n${AGENT} 10.0.0.1`, 4],
    ["after a # in quotes", `echo "# start"; ${AGENT} 10.0.0.1`, 1],
    ["with the file before the text", `echo > ${FILE} '${CONFIG}'`, 1],
    ["through a pipe on the next line", `cat <<EOF |\n${CONFIG}\nEOF\n  sudo tee ${FILE} > /dev/null`, 2],
    ["through another shell", `sudo sh -c "cat > ${FILE}" <<EOF\n${CONFIG}\nEOF`, 2],
    ["in a container called echo", `docker run --name echo ${AGENT} 10.0.0.1`, 1],
    ["in a substitution", `ID=$(docker run -d ${AGENT} 10.0.0.1)`, 1],
    ["on another machine", `ssh a <<'EOF'\nSEED=10.0.0.1\n${AGENT} $SEED\nEOF`, 2],
  ])("%s", (_, text, line) => expect(joinsOf(text)).toEqual([`10.0.0.1@${line}`]));

  it("in a list of commands of Terraform", () => {
    const command = JSON.stringify(`echo '${CONFIG}' | sudo tee ${FILE}`);
    const text = `resource "a" "b" {\n  // it's here\n  inline = [\n    ${command},\n  ]\n}\n`;
    expect(joinsOf(text, "main.tf")).toContain("10.0.0.1@4");
  });
});

describe("a variable", () => {
  it.each([
    ["from another one", `NET=10.0.0\nSEED="$NET.1"\n${AGENT} "$SEED"`, 1],
    ["set again", `SEED=10.0.0.9\nSEED=10.0.0.1\n${AGENT} $SEED`, 2],
    ["with several flags", 'FLAGS="-data-dir /x -retry-join 10.0.0.1"\nconsul agent $FLAGS', 1],
    [
      "with quotes in it",
      `L='["10.0.0.1"]'\necho "{\\"data_dir\\": \\"/x\\", \\"retry_join\\": $L}" > ${FILE}`,
      1,
    ],
    ["in its own branch", `if a; then\n  SEED=10.0.0.1\n  ${AGENT} $SEED\nfi`, 2],
  ])("%s is known, and stands where it is set", (_, text, line) =>
    expect(joinsOf(text)).toEqual([`10.0.0.1@${line}`]),
  );

  it.each([
    ["set in a branch", `if [ -z "$SEED" ]; then SEED=10.0.0.1; fi\n${AGENT} $SEED`],
    ["set after a test", `[ -z "$SEED" ] && SEED=10.0.0.1\n${AGENT} $SEED`],
    ["set again by a command", `SEED=10.0.0.1\nSEED=$(dig +short a)\n${AGENT} $SEED`],
    ["set by a function", `f() { SEED=$1; }\nSEED=10.0.0.1\nf a\n${AGENT} $SEED`],
    ["before another script is read", `SEED=10.0.0.1\n[ -r /etc/a ] && . /etc/a\n${AGENT} $SEED`],
    ["read from the user", `SEED=10.0.0.1\nread -r SEED\n${AGENT} $SEED`],
    ["set in a heredoc", `cat > a.env <<EOF\nSEED=10.0.0.1\nEOF\n${AGENT} $SEED`],
    ["in single quotes", `SEED=10.0.0.1\n${AGENT} '$SEED'`],
  ])("%s is unknown", (_, text) => expect(joinsOf(text)).toEqual(["?"]));
});

it("a join list that isn't understood prevents an all-clear, even beside one that is", () => {
  expect(joinsOf(`${AGENT} 10.0.0.1\njq '.retry_join += ["10.0.0.2"]' | store`)).toEqual(["10.0.0.1@1", "?"]);
});

it.each([
  ["a.sh", "ssh a <<A\nssh b <<B\nssh c <<C\nssh d <<D\nssh e <<E\nconsul join 10.0.0.1\nE\nD\nC\nB\nA\n"],
  ["a.tf", `a = ${"{ a = ".repeat(200)}{ consul_retry_join = ["10.0.0.1"] }`],
  ["b.tf", `a = ${"{ a = ".repeat(200)}{ retryJoin = ["10.0.0.1"] }`],
  ["c.tf", `a = ${"{ a = ".repeat(200)}{ additionalPeers = ["10.0.0.1:9094"] }`],
  ["d.tf", `a = ${"{ a = ".repeat(200)}{ ha_peers = "10.0.0.1:9094" }`],
])("what is nested too deeply in %s prevents an all-clear", (path, text) => {
  expect(joinsOf(text, path)).toEqual(["?"]);
});
