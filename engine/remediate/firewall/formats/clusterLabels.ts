/**
 * A label for each side of a ring pool (Loki, Tempo, Mimir): the only setting that separates merged pools by
 * itself. Tested on Loki and Tempo. Without `rejoin_interval`, members that don't verify labels yet accept
 * the failure reports of those that do, and lose their own peers. The last part is needed because the rings
 * keep the other side's instances, and writes to them fail.
 */
import { chunks } from "../../../base/collections.ts";
import { t } from "../../../base/message.ts";
import { isAlertmanager, RING_PAGES } from "../../../view/members/ringRoles.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { mayRun } from "../roster.ts";
import { lineText } from "../plainText.ts";
import type { RuleFile } from "../format.ts";
import type { Policy, Side } from "../policy.ts";
import { header } from "./header.ts";

const TRIED =
  "these steps were followed by hand once, on two merged pools of Loki 3.7.8 that received writes";

const NOTES = [
  "Members with a label ignore members with another label or without one.",
  "Each round restarts all members of both sides, one at a time. Don't begin a round before the check of the previous one passes.",
  "In Helm values, the memberlist block belongs below loki.structuredConfig, mimir.structuredConfig or tempo.structuredConfig.",
];

export const ALERTMANAGER_NOTES = [
  "Until all peers of a cluster have its label, you may get a notification twice.",
  "`--cluster.label` needs Alertmanager 0.26 or later. With an older one, stop all peers of both clusters before you start any again. No notifications are sent during that time.",
];

/**
 * The Helm charts that merge `NAME.structuredConfig` over all other values. A `memberlist` block at the top is
 * ignored by those of Loki and Mimir. Source: `calculatedConfig` in their _helpers.tpl.
 */
export const CHARTS: Readonly<Record<string, string>> = {
  loki: "loki",
  mimir: "mimir-distributed",
  tempo: "tempo-distributed",
};

export function clusterLabels(policy: Policy): RuleFile {
  const sides = [policy.a, policy.b];
  const labels = labelsOf({ a: policy.a.name, b: policy.b.name });
  const title = "a cluster label for each side";
  const file = (tried: string, notes: readonly string[], steps: readonly string[]): RuleFile => {
    const head = header(policy, { title, isTested: false, tried, runsOn: undefined, notes });
    return {
      name: "cluster-labels.txt",
      languageId: "plaintext",
      text: `${[...head, ...steps].join("\n")}\n`,
    };
  };

  if (isAlertmanager(policy.a.members))
    return file(
      "these steps separated two clusters of Alertmanager 0.28 on one machine",
      ALERTMANAGER_NOTES,
      [
        "",
        "Restart one peer at a time, with --cluster.peer for its own side only, and",
        ...sides.map(({ key }) => `    on side ${key.toUpperCase()}: --cluster.label=${labels[key]}`),
        "  Check: /api/v2/status of every peer lists all peers of its side and no others.",
        "",
        "Last step: each side has the silences of the other. Expire them with amtool.",
      ],
    );

  const check = [
    "  Check: the page /memberlist of every member lists, as alive,",
    ...sides.map((side) => `    on side ${side.key.toUpperCase()}: ${allOf(side)}`),
  ];
  const steps = [
    "",
    "Round 1: in the memberlist block of every member",
    "    join_members: names of its own side only (rejoin_seed_nodes too, if it is there)",
    "    rejoin_interval: 20s",
    "    cluster_label_verification_disabled: true",
    ...check,
    "  The other side is still listed too. Then continue.",
    "",
    "Round 2: the same, and",
    ...sides.map(({ key }) => `    on side ${key.toUpperCase()}: cluster_label: ${labels[key]}`),
    ...check,
    "  The other side is still listed too. Then continue.",
    "",
    "Round 3: the same, but without cluster_label_verification_disabled",
    "  Alternate between the sides, and do the last step right after the last restart, or writes begin to fail.",
    ...check,
    "  and, two minutes after the last restart, no member of the other side. Then continue.",
    "",
    "Last step, forget: the rings still have the other side's instances and send writes to them.",
    "  On each side, open each of these pages that your product has, on any member that has it:",
    ...chunks(RING_PAGES, 5).map((pages) => `    ${pages.join("  ")}`),
    '  Press "Forget" for each instance with an address of the other side, or run, with the page and the instance\'s name:',
    "    curl -d forget=NAME http://MEMBER:PORT/PAGE",
    "  Check: a minute later, no ring page of either side lists an instance of the other, and writes succeed.",
  ];

  return file(TRIED, NOTES, steps);
}

function allOf({ name, members }: Side): string {
  // Counted by address, because each restart gives a member another name.
  const count = new Set(mayRun(members).map(({ ip, port }) => `${ip} ${port}`)).size;
  return t`all ${count}{one member|# members} of ${lineText(name, 40)}`;
}

/**
 * Two labels that need no quotes in YAML. They always differ, because one label for both sides would keep
 * them one pool.
 */
export function labelsOf({ a, b }: Readonly<Record<SideKey, string>>): Readonly<Record<SideKey, string>> {
  const label = (word: string, key: SideKey): string => (isPlainYamlString(word) ? word : `side-${key}`);
  const labels = { a: label(dashed(a), "a"), b: label(dashed(b), "b") };
  return labels.a === labels.b ? { a: `${labels.a}-a`, b: `${labels.b}-b` } : labels;
}

function dashed(name: string): string {
  return name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/-$/, "");
}

function isPlainYamlString(word: string): boolean {
  return /^[a-z][a-z0-9-]*[a-z0-9]$/.test(word) && !/^(?:yes|no|on|off|true|false|null)$/.test(word);
}
