/**
 * The commands that separate two merged gossip pools, the sides, of Loki, Tempo, Mimir or Alertmanager. A runbook, the
 * guided procedure in `../steps/labels.ts`, shows them; its `RunbookCase` lists the members of each side. Each side gets its
 * own cluster label, so that memberlist drops the other's packets. For Loki, Tempo and Mimir, that takes three rounds of
 * restarts:
 *
 *     acceptLabels  members accept packets with any label
 *     setLabels     each side sends its own label, such as cluster_label: prod
 *     verifyLabels  members drop packets with another label
 *
 * `restartCommands` gives the settings of a round; Alertmanager only needs `--cluster.label`. `forgetCommands` writes the
 * script that then removes the other side's instances from a side's hash rings.
 */
import { t } from "../../../base/message.ts";
import { ALERTMANAGER_NOTES, CHARTS, labelsOf } from "../../firewall/formats/clusterLabels.ts";
import { shellWord } from "../../../base/shell.ts";
import { commentText, lineText } from "../../firewall/plainText.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { isAlertmanager, RING_PAGES } from "../../../view/members/ringRoles.ts";
import { otherSide, type RunbookCase } from "../state/case.ts";
import type { ActionCommands, RestartRound } from "../state/step.ts";

/** Default HTTP ports. */
const HTTP_PORTS: Readonly<Record<string, number>> = { loki: 3100, tempo: 3200, mimir: 8080 };

export function restartCommands({ names, members }: RunbookCase, round: RestartRound): ActionCommands {
  const labels = labelsOf(names);
  const isPeers = isAlertmanager(members);

  // Stays English (isn't translated), because these are configuration keys.
  const settings = (key: SideKey): string[] =>
    isPeers
      ? [`--cluster.label=${labels[key]}`]
      : [
          "memberlist:",
          "  rejoin_interval: 20s",
          ...(round === "acceptLabels" ? [] : [`  cluster_label: ${labels[key]}`]),
          `  cluster_label_verification_disabled: ${round !== "verifyLabels"}`,
        ];
  const chartValues = (key: SideKey): string[] => {
    const system = systemOf(members, key);
    const chart = CHARTS[system];
    if (chart === undefined) return [];
    return [
      `# ${t`or, in the Helm values of ${commentText(names[key])} (chart ${chart})`}`,
      `${system}:`,
      "  structuredConfig:",
      ...settings(key).map((line) => `    ${line}`),
    ];
  };

  return {
    title: t`Restart with these settings`,
    where: t`Add them to the settings that each member has.`,
    files: [],
    lines: (["a", "b"] as const).flatMap((key) => [
      `# ${t`every member of ${commentText(names[key])}`}`,
      ...settings(key),
      ...chartValues(key),
    ]),
    notes: [
      isPeers
        ? t`\`--cluster.peer\` must lead only to members of the same side.`
        : t`\`join_members\` and \`rejoin_seed_nodes\` must lead only to members of the same side.`,
      ...(isPeers
        ? []
        : [
            t`In Helm values, the block belongs below \`loki.structuredConfig\`, \`mimir.structuredConfig\` or \`tempo.structuredConfig\`. The charts of Loki and Mimir ignore it at the top.`,
          ]),
      t`By hand: restart a member, and wait until it is ready before the next one.`,
      t`In Kubernetes: deploy the change, and wait for \`kubectl rollout status\` of each StatefulSet and Deployment. If only a ConfigMap changed, run \`kubectl rollout restart\` first.`,
      t`That status fails for the update strategy OnDelete, as in Mimir's zones. There, the rollout-operator replaces the pods, or you delete them one at a time. Wait until the three numbers are equal: \`kubectl get statefulset -o custom-columns=NAME:.metadata.name,ALL:.spec.replicas,UPDATED:.status.updatedReplicas,READY:.status.readyReplicas\``,
      ...(round === "verifyLabels"
        ? [t`In VS Code, observe one member of each side again afterwards, with its label.`]
        : []),
      ...(isPeers ? ALERTMANAGER_NOTES : []),
    ],
  };
}

export function forgetCommands(
  { names, members }: RunbookCase,
  on: SideKey,
  instances: readonly string[],
): ActionCommands {
  const name = `forget-on-${on}.sh`;
  const text = `#!/bin/sh
# Makes the rings of side ${on.toUpperCase()} forget the instances of the other side. You can run it again.
[ $# -gt 0 ] || { echo "usage: sh $0 http://MEMBER:PORT..." >&2; exit 2; }
status=0
for member in "$@"; do
  found=no
  for page in ${RING_PAGES.join(" ")}; do
    ring=$(curl -fs -m 10 -H 'Accept: application/json' "\${member%/}$page") || continue
    case $ring in *'"shards"'*) found=yes ;; *) continue ;; esac
    while IFS= read -r id; do
      case $ring in *"\\"id\\":\\"$id\\""*) ;; *) continue ;; esac
      if curl -fsS -m 10 -o /dev/null --data-urlencode "forget=$id" "\${member%/}$page"; then
        printf '%s: forgot %s\\n' "$page" "$id"
      else
        status=1
      fi
    done <<'END OF INSTANCES'
${instances.filter(isPlain).join("\n")}
END OF INSTANCES
  done
  [ $found = yes ] || { echo "A member shows no ring page. Check its address and HTTP port." >&2; status=1; }
done
exit $status
`;

  return {
    title: t`Make ${names[on]} forget ${names[otherSide(on)]}`,
    where: t`After the last restart, with the HTTP address of one member of each role of ${names[on]}, a distributor first.`,
    files: [{ name, languageId: "shellscript", text }],
    lines: [`sh ${name} http://MEMBER:${HTTP_PORTS[systemOf(members, on)] ?? "PORT"}`],
    notes: [
      t`Don't give it a member of ${names[otherSide(on)]}: that side would forget its own instances.`,
      ...instances
        .filter((id) => !isPlain(id))
        .map(
          (id) =>
            t`Forget ${shellWord(lineText(id, 60))} on the ring's page. The script leaves out such names.`,
        ),
    ],
  };
}

/** The product of a side; "" if it isn't known. */
function systemOf(members: RunbookCase["members"], side: SideKey): string {
  return members.find((member) => member.side === side && member.system !== undefined)?.system ?? "";
}

/** Whether an id is safe to put in a script. Ids come from the network. */
function isPlain(id: string): boolean {
  return /^[\w.:@/-]+$/.test(id);
}
