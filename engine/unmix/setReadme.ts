/** The README that is saved with a rule set. */
import type { Dialect } from "../firewall/dialect.ts";
import { markdownText } from "../base/markdown.ts";
import { lineText } from "../firewall/plainText.ts";
import { trafficText } from "../firewall/ports.ts";
import type { Policy, Side } from "../firewall/policy.ts";
import { agentCount } from "../firewall/sides.ts";
import { failureWindow, waitText } from "./windows.ts";

export function setReadme(policy: Policy, dialect: Dialect): string {
  const { a, b, id, revision, pool, warnings } = policy;
  return `${[
    `# Rule set \`${id}\``,
    "",
    `Keeps **${markdownText(a.name)}** (side A) and **${markdownText(b.name)}** (side B) of the pool ${markdownText(pool)} from gossiping with each other. Firewall format: ${dialect.title}${dialect.isMeasured ? "" : ", **not tested**"}. Revision \`${revision}\`.`,
    "",
    ...(dialect.isScript
      ? steps(dialect, policy.confirmWithinSeconds)
      : ["The header of the file says where it belongs and what it can't do."]),
    "",
    "| # | on the hosts of | incoming packets that are dropped | why |",
    "| - | --- | --- | --- |",
    ...policy.statements.map(
      ({ number, on, family, from, traffic, reason }) =>
        `| ${number} | ${markdownText(policy[on].name)} | IPv${family} ${trafficText(traffic)} from ${from.length} range${from.length === 1 ? "" : "s"} | ${markdownText(reason)} |`,
    ),
    "",
    ...(warnings.length === 0
      ? []
      : ["## Know before you apply", "", ...warnings.map((each) => `- ${markdownText(each)}`), ""]),
    "## How to know that the pools are isolated",
    "",
    "The pools are isolated when **every** agent on both sides shows **every** member of the other side as `failed`. A ping from your machine or a firewall tool's exit code doesn't prove it.",
    failureText(policy),
    "If a member of the other side stays `alive` or comes back, the rules don't isolate the pools. If a member becomes `failed` on its own side, the rules block too much: undo them at once.",
    "",
    ...sideTable(a),
    ...sideTable(b),
  ].join("\n")}\n`;
}

/** The larger side comes first: it is done first, and a force-leave begins there. */
function failureText({ a, b, kind, plane }: Policy): string {
  const sides = [a, b].map(({ name, members }) => ({ name: markdownText(name), count: agentCount(members) }));
  const [more, fewer] = sides.sort((one, other) => other.count - one.count);
  if (more === undefined || fewer === undefined) return "";
  const within = (own: number, others: number): string => waitText(failureWindow(own, others, plane).toMs);
  const next = kind === "ring" ? "" : ` Begin a force-leave on ${more.name}.`;
  return more.count === fewer.count
    ? `That takes up to ${within(more.count, fewer.count)}.`
    : `That takes up to ${within(more.count, fewer.count)} on ${more.name}, and up to ${within(fewer.count, more.count)} on ${fewer.name}: the fewer agents a side has, the longer they need to find all others.${next}`;
}

function steps({ group }: Dialect, confirmWithinSeconds: number): string[] {
  const isTimed = confirmWithinSeconds > 0;
  return [
    group === "Router"
      ? "The same file goes to every router between the two sides. A single missing router, or another path between the sides, keeps the pools connected:"
      : "The same file goes to every host of both sides, and finds its side by itself:",
    "",
    "1. `sh rules.sh check` on all of them: dry run, loads nothing.",
    `2. \`sh rules.sh apply\` on all of them${isTimed ? `: in force for ${confirmWithinSeconds} s, then undone unless confirmed (\`--confirm-within 600\` gives you longer)` : ""}.`,
    "3. Check that your shell still works, and that an agent of each side still lists its own members as `alive`.",
    "4. `sh rules.sh confirm` on all of them: keeps the rules.",
    "5. `sh rules.sh verify` on all of them: shows whether the rules are in place and drop packets.",
    "6. When the pools are separate for good, or if anything looks wrong, run `sh undo.sh`. It works without any files from `apply`.",
    "",
    "With most tools, the rules are gone after a reboot (the header says which). Apply them again before the agent starts.",
  ];
}

function sideTable({ key, name, members }: Side): string[] {
  return [
    `## Side ${key.toUpperCase()}: ${markdownText(name)}`,
    "",
    "| member | address | port | state |",
    "| --- | --- | --- | --- |",
    ...members.map(
      (member) =>
        `| ${markdownText(lineText(member.name, 60))} | ${member.ip === "" ? "unknown" : member.ip} | ${member.port} | ${member.state} |`,
    ),
    "",
  ];
}
