/** If a mistake was a config's only one, Consul accepts the config after each quick fix for it. */
import { describe, expect, it } from "vitest";
import { applyFixes } from "../../engine/lint/fixes/edits.ts";
import { alternativesOf, FixVerifier } from "../../engine/lint/fixes/verifyFixes.ts";
import { RULES } from "../../engine/lint/rules/index.ts";
import { createSession } from "../../engine/lint/session.ts";
import { examplesOf } from "../engine/lint/ruleExamples.ts";
import { findAgent, isConsulFrom, skip } from "../support/agents/agents.ts";
import { consulValidate } from "../support/lint/askConsul.ts";
import { EXAMPLES } from "../support/lint/slips/examples.ts";

const consul = findAgent("consul");
const isSkipped = skip(
  "interop",
  consul !== undefined && process.platform === "linux",
  "needs Consul on Linux",
);

/** Consul works out an address template as it validates, so it runs in a network namespace with one private address. */
const WITH_ETH0 = [
  ...["unshare", "--net", "--map-root-user", "sh", "-c"],
  'ip link add eth0 type veth peer name other && ip address add 10.77.1.13/24 dev eth0 && ip link set eth0 up && exec "$@"',
  "sh",
];

/** The files of each Consul agent that a fix edits, and in which the linter then finds no error. */
function fixedAgents(files: Readonly<Record<string, string>>) {
  const session = createSession(Object.entries(files), { rules: RULES });
  const offered = new FixVerifier(session, (_, findings) => findings).each(
    session.findings().flatMap(alternativesOf),
  );

  return [...offered].flatMap(({ fix }) => {
    const { texts } = applyFixes([fix], (name) => files[name]);
    const after = createSession([...Object.entries(files), ...texts], { rules: RULES });
    const isSound = (name: string): boolean =>
      /\.(?:hcl|json)$/.test(name) &&
      !after.findings().some(({ path, severity }) => path === name && severity === "error");
    return after.fleet.agents
      .filter(
        (agent) =>
          agent.product === "consul" &&
          agent.files.some((name) => texts.has(name)) &&
          agent.files.every(isSound),
      )
      // Only Consul Enterprise accepts these.
      .filter(({ settings }) => !settings.has("segment") && !settings.has("segments"))
      .map((agent) => ({
        title: fix.title,
        texts: new Map(agent.files.map((name) => [name, texts.get(name) ?? files[name] ?? ""])),
      }));
  });
}

describe.skipIf(isSkipped)("consul validate", () => {
  const isOld = isSkipped || !isConsulFrom(1, 18);
  const workspaces = [
    ...RULES.map(({ id }) => ({ title: id, files: examplesOf(id).wrong })),
    ...EXAMPLES.filter(({ needsCurrentConsul }) => !(isOld && needsCurrentConsul)).map(
      ({ title, edited }) => ({ title, files: edited.files }),
    ),
  ];
  const fixed = workspaces.flatMap(({ title, files }) =>
    fixedAgents(files).map((agent) => [title, agent.title, agent.texts] as const),
  );

  it("has fixes to judge", () => expect(fixed.length).toBeGreaterThan(30));

  it.each(fixed)("accepts %s after: %s", (_example, _fix, texts) => {
    const { isAccepted, remarks } = consulValidate([...WITH_ETH0, consul ?? ""], texts);
    expect(isAccepted, remarks).toBe(true);
  });
});
