/**
 * Helps to restart a runbook that turns out to be of the wrong kind, which can happen because gossip doesn't
 * show Raft.
 */
import { formatCidr } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { coverAddresses } from "../../../remediate/firewall/cidrs.ts";
import type { SideKey } from "../../../remediate/firewall/sides.ts";
import { accessArguments, hasAddress } from "../../../remediate/runbook/access.ts";
import type { Journal } from "../../../remediate/runbook/journal.ts";
import { isMerged, ownPeersOnly } from "../../../remediate/runbook/raftChecks.ts";
import type { Context } from "../../../remediate/runbook/step.ts";
import { confirmedAccess } from "./access.ts";

/** Undefined if the readings agree with the runbook's kind, or if its rules are in place already. */
export function correctedKind(context: Context): "raft" | "pools" | undefined {
  const { case: runbookCase, verified, stepSinceMs } = context.journal;
  if (verified.isolate !== undefined) return undefined;
  if (runbookCase.kind === "pools") return isMerged(context, 0) ? "raft" : undefined;
  const isSeparate = (["a", "b"] as const).every((side) => ownPeersOnly(context, side, stepSinceMs).isDone);
  return runbookCase.kind === "raft" && verified.survivor === undefined && isSeparate ? "pools" : undefined;
}

/** What was found, and the `unmix plan` to start over with; undefined if the kind is right. */
export function replanAdvice(folder: string, context: Context): [text: string, command: string] | undefined {
  const kind = correctedKind(context);
  if (kind === undefined) return undefined;
  const finding = kind === "raft" ? t`Raft has servers of both sides.` : t`Each side has a Raft of its own.`;
  const output = quoteIfNeeded(`${folder.replace(/\/+$/, "")}-${kind}`);
  return [
    t`${finding} Continue with the runbook for that case:`,
    `lanekeeper unmix plan ${planArguments(context.journal)} --kind ${kind} -o ${output}`,
  ];
}

function planArguments(journal: Journal): string {
  const { members, poolType, firewallFormat } = journal.case;
  // `unmix plan` reads one source, and has no --cidr.
  const { gossip = [], http = [], cidr: _cidr, rpc: _rpc, ...files } = confirmedAccess(journal);
  const source = gossip.length > 0 ? { gossip: gossip.slice(0, 1) } : { http: http.slice(0, 1) };
  const side = (key: SideKey): string => {
    const ips = members.flatMap((member) => (member.side === key && member.ip !== "" ? [member.ip] : []));
    return `--${key} ${quoteIfNeeded(coverAddresses(ips).map(formatCidr).join(","))}`;
  };
  const neither = members.filter((member) => member.side === "apart");
  return [
    hasAddress(source) ? accessArguments({ ...files, ...source }) : "--from FILE",
    side("a"),
    side("b"),
    ...neither.map(({ name }) => `--assign ${quoteIfNeeded(`${name}=apart`)}`),
    ...(poolType === "wan" ? ["--plane wan"] : []),
    `--firewall ${firewallFormat}`,
  ].join(" ");
}
