import { expect, it } from "vitest";
import { applyEdits } from "../../../../engine/lint/fixes/edits.ts";
import type { TextEdit } from "../../../../engine/lint/finding.ts";
import { SourceText } from "../../../../engine/lint/model/source.ts";
import { alternativesOf, FixVerifier, type Fixable } from "../../../../engine/lint/fixes/verifyFixes.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession, type FleetSession } from "../../../../engine/lint/session.ts";

const SERVER = 'datacenter = "osl"\nretry_join = ["10.1.0.11:8300"] # first\nlog_level = "INFO"\n';

/** The finding about the port, with a fix that writes `to` instead of `from`. */
function withFix(
  session: FleetSession,
  text: string,
  from: string,
  to: string,
  announced = "10.1.0.11:8301",
): Fixable {
  const finding = session.findings().find(({ code }) => code === "GM211");
  if (finding === undefined) throw new Error("the wrong port was not found");
  const start = text.indexOf(from);
  const edit: TextEdit = {
    path: finding.path,
    span: { start, end: start + from.length },
    text: to,
    changes: [{ kind: "values", from: ["10.1.0.11:8300"], to: [announced] }],
  };
  const edits = [new SourceText(finding.path, text).edit(edit)];
  return { ...finding, fix: { title: "Use port 8301", edits, isSafe: true } };
}

function holds(text: string, from: string, to: string, path = "consul.hcl"): boolean {
  const session = createSession([[path, text]], { rules: RULES });
  const finding = withFix(session, text, from, to);
  return new FixVerifier(session, (_, findings) => findings).each([finding]).has(finding);
}

it.each([
  ["the port alone", "8300", "8301", true],
  ["another value than announced", "8300", "8302", false],
  ["a quote too many", '8300"', '8301""', false],
  ["a neighbour as well", '8300"] # first\nlog_level = "INFO"', '8301"] # first\nlog_level = "WARN"', false],
  ["a setting of its own beside it", '8300"]', '8301"]\nserver = true', false],
  ["the finding stays", "INFO", "INFO", false],
])("a fix changes %s: %s → %s", (_, from, to, isRight) => {
  expect(holds(SERVER, from, to)).toBe(isRight);
});

it("what follows an edited command is still a command of its own", () => {
  const script = "consul agent -datacenter=osl -retry-join=10.1.0.11:8300\nsystemctl restart web\n";
  expect(holds(script, "8300", "8301", "start.sh")).toBe(true);
  expect(holds(script, "8300\n", "8301 ", "start.sh")).toBe(false);
});

it("a file that does not parse gets no fix", () => {
  expect(holds(`${SERVER}node_name = "a\n`, "8300", "8301")).toBe(false);
});

it("a fix that may reveal findings doesn't excuse those that another fix causes", () => {
  const session = createSession(
    [
      ["a/consul.hcl", SERVER],
      [
        "b/consul.hcl",
        'datacenter = "ber"\nserver = true\nbootstrap_expect = 3\nretry_joinn = ["10.2.0.1"]\n',
      ],
    ],
    { rules: RULES },
  );
  const harmful = withFix(session, SERVER, "8300", "8302", "10.1.0.11:8302");
  const revealing = session.findings().filter(({ fix }) => fix?.reveals === "any");
  const verifier = new FixVerifier(session, (_, findings) => findings);
  expect(revealing).toHaveLength(1);
  expect([...verifier.each([harmful, ...revealing])]).toEqual(revealing);
  expect(verifier.together([harmful, ...revealing])).toEqual(revealing);
});

it("a trial leaves the session as it was", () => {
  const session = createSession([["consul.hcl", SERVER]], { rules: RULES });
  const before = [session.findings(), session.fleet, session.files()] as const;
  const tried = session.tryOut(new Map([["consul.hcl", "server = true\n"]]), () => session.findings());
  expect(tried).not.toEqual(before[0]);
  expect([session.findings(), session.fleet]).toEqual(before.slice(0, 2));
  expect(session.files().map(({ source }) => source.text)).toEqual([SERVER]);
  session.update();
  expect(session.fleet).toBe(before[1]);
});

it("proves the repairs in the values of Loki's chart", () => {
  const text =
    "deploymentMode: SimpleScalable\nloki:\n  memberlistConfig:\n    join_members:\n      - ring.logs-prod.svc:7946\n";
  const session = createSession(
    [
      ["prod/values.yaml", text],
      ["staging/values.yaml", text],
    ],
    { rules: RULES },
  );
  const own = session.findings().filter(({ path }) => path.startsWith("staging"));
  const proven = new FixVerifier(session, (_, findings) => findings).each(own.flatMap(alternativesOf));
  expect([...proven].map(({ fix }) => fix.title).sort()).toEqual([
    "Prepare the pool for a cluster_label (round 1 of 3)",
    "Remove this address",
    "Use the service in this namespace",
  ]);
});

it.each([
  ["values", "deploymentMode: SimpleScalable\nloki:\n  auth_enabled: false\n"],
  ["Windows", "deploymentMode: SimpleScalable\r\nloki:\r\n  auth_enabled: false\r\n"],
  ["structuredConfig", "ingester: {}\nmimir:\n    structuredConfig:\n        limits: {}\n"],
  ["an umbrella chart", "loki:\n  write: {}\n  loki:\n    auth_enabled: false\n"],
  [
    "Flux",
    "spec:\n  chart:\n    spec:\n      chart: loki\n  values:\n    loki:\n      auth_enabled: false\n",
  ],
])("labels a ring on its chart's defaults in three rounds: %s", (_, first) => {
  let text = first;
  for (const round of [1, 2, 3]) {
    const [fix, ...others] = provenFixes(text);
    expect([fix?.title, others]).toEqual([expect.stringContaining(`round ${round} of 3`), []]);
    text = applyEdits(text, fix?.edits ?? []);
  }
  expect(text).toMatch(/structuredConfig:\s+memberlist:\s+cluster_label: (?:loki|mimir)-prod\s/);
  expect(createSession([["prod/values.yaml", text]], { rules: RULES }).findings()).toEqual([]);
});

it.each([
  ["another maker's chart", "ingester: {}\nloki:\n  overrideConfiguration: {}\n"],
  ["values on one line", "write: {}\nloki: { auth_enabled: false }\n"],
])("offers no label where its place isn't sure: %s", (_, text) => {
  expect(provenFixes(text)).toEqual([]);
});

function provenFixes(text: string) {
  const session = createSession([["prod/values.yaml", text]], { rules: RULES });
  const proven = new FixVerifier(session, (_, findings) => findings).each(session.findings());
  return [...proven].map(({ fix }) => fix);
}

it.each([`${SERVER}acl {\n  enabled = true\n`, `${SERVER.replace("8300", "8302")}ports {\n`])(
  "offers the port fixes of a file with an unclosed brace only while it is typed: %#",
  (text) => {
    const titles = (content: string, isTyping: boolean): string[] => {
      const session = createSession([["consul.hcl", content]], { rules: RULES });
      const ofJoin = session
        .findings()
        .filter(({ line }) => line === 2)
        .flatMap(alternativesOf);
      return [...new FixVerifier(session, (_, all) => all, isTyping).each(ofJoin)].map(
        ({ fix }) => fix.title,
      );
    };
    expect(titles(text, true)).toContainEqual(expect.stringContaining("8301"));
    expect(titles(text, true)).toEqual(titles(`${text}}\n`, false));
    expect(titles(text, false)).toEqual([]);
  },
);

it.each([
  ["grpc = 8502", ["Move it into ports"]],
  ['grpc = "127.0.0.1"', ["Move it into addresses"]],
  ["grpc = true", []],
  ['cert_file = "a.pem"\nkey_file = "a.key"\ngrpc = 8502', []],
  ['log_levl = "info"', ["Change it to log_level"]],
  ['log_levl = "loud"', []],
  ["bootstrap_expct = 3", []],
  ['retry_joinn = ["10.1.0.9:8302"]', []],
])("offers no fix that brings an error: %s", (line, titles) => {
  const session = createSession([["consul.hcl", `datacenter = "osl"\ndata_dir = "/d"\n${line}\n`]], {
    rules: RULES,
  });
  const found = session.findings().filter(({ severity }) => severity === "error");
  expect(found).toHaveLength(1);
  const proven = new FixVerifier(session, (_, findings) => findings).each(found.flatMap(alternativesOf));
  expect([...proven].map(({ fix }) => fix.title)).toEqual(titles);
});
