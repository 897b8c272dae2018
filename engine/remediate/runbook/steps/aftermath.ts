/**
 * Warnings and commands for the last screen of a runbook, the guided procedure that separates two merged clusters (the
 * sides). They are about what the separation doesn't repair: foreign or missing data, secrets that the other side has seen,
 * and a gossip key that both still share. For example: "The data of stage froze at the merge. Its later writes are only in
 * prod."
 *
 * What each side holds comes from `data` in the runbook's saved state (`Journal`), which `../shortCure/sideData.ts` has
 * judged. A mark is a KV key or job that only one side had, and a clean snapshot is one from before the merge.
 */
import { joinMessages, msg, t, type Message } from "../../../base/message.ts";
import { agentProductOf, hasForceLeave, raftProductOf } from "../../../base/products.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { onEach } from "../commands/agentText.ts";
import { otherSide, SIDES, type RunbookCase } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import type { Journal } from "../state/journal.ts";
import { serversOf } from "../readings/raftChecks.ts";
import { holderOf } from "../shortCure/members.ts";
import { dataTime } from "../shortCure/snapshots.ts";
import type { ActionCommands } from "../state/step.ts";

export const SECRETS_SEEN = msg`Each side may have seen the other's secrets. Review the data before deleting *.copy-* and lanekeeper-*.`;

/** What the merge did to each side whose data isn't known to be its own, and where its clean snapshot is. */
export function damageNotes(journal: Journal): Message[] {
  return SIDES.flatMap((side) => {
    const damage = damageText(journal, side);
    return damage === undefined ? [] : joinMessages([damage, cleanFileText(journal, side)]);
  });
}

function damageText({ case: { names }, data }: Journal, side: SideKey): Message | undefined {
  const own = names[side];
  const other = names[otherSide(side)];

  switch (data?.[side].state) {
    case undefined:
    case "own":
      return undefined;
    case "mixed":
      return msg`The merge gave ${own} data of ${other}, and may have overwritten or dropped its own writes, also earlier ones. ${other} may have writes of ${own} too.`;
    case "frozen":
      return msg`The data of ${own} froze at the merge. Its later writes are only in ${other}.`;
    case "replaced":
      return msg`The merge replaced all data of ${own} with that of ${other}. ${other} may have writes of ${own} too.`;
    case "unknown":
      return msg`The marks didn't show whose data ${own} holds. It may have data of ${other}, and lack its own.`;
  }
}

function cleanFileText(journal: Journal, side: SideKey): Message {
  const file = journal.data?.[side].cleanFile;
  if (file === undefined) return msg`No snapshot from before the merge was found: look for a backup.`;

  const restore = `${raftProductOf(journal.case.poolKind).raft.snapshot} restore`;
  const host = memberNames(holderOf(journal, file));
  return msg`Its clean snapshot is \`${quoteIfNeeded(file.path)}\` on ${host}. \`${restore}\` of that file loses all writes after ${dataTime(file)}.`;
}

/** Commands that list the data on one server of each side, for the user to review. `more` are further lines to run there. */
export function reviewCommands(journal: Journal, more: readonly string[]): ActionCommands {
  const servers = SIDES.flatMap((side) => serversOf({ journal }, side).slice(0, 1));
  const lines = [...onEach(servers), ...raftProductOf(journal.case.poolKind).raft.review, ...more];
  return { title: t`List the data to review`, where: "", files: [], lines, notes: [] };
}

export function sharedKeyNote(runbookCase: RunbookCase): Message {
  const { isEncrypted } = runbookCase;
  const same = isEncrypted
    ? msg`Both sides still have the same gossip key.`
    : msg`Both sides still have the same gossip key, or none.`;
  return joinMessages([
    isEncrypted === false ? msg`Neither side has a gossip key.` : same,
    msg`One join merges them again, until one side has a new key.`,
    rotationText(runbookCase),
  ]);
}

/** How to give one side a new key. An agent without a key has no keyring to change. */
export function rotationText({ poolKind, isEncrypted }: RunbookCase): Message {
  if (!hasForceLeave(poolKind)) return "";
  const { commands, settings } = agentProductOf(poolKind);
  const rotate = msg`Rotate it with \`${commands.keyring}\` while all agents run: install a new key, use it, and remove the old one. Then update the configs.`;
  const firstKey = msg`make one with \`${commands.keygen}\`, set it as \`${settings.gossipKey}\` on each agent of one side, and restart those together. Agents with and without the key can't gossip.`;

  if (isEncrypted === undefined) return msg`${rotate} If there is no key, ${firstKey}`;
  return isEncrypted ? rotate : msg`For a first key, ${firstKey}`;
}
