/** A watcher doesn't read runbooks, and rarely reaches both sides. So it must be told that a merge is undone. */
import { paragraph, script } from "../../../base/document.ts";
import { t } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { toTerminal, type Terminal } from "../../../base/terminal.ts";
import { withRunbooks } from "../../../incidents/merges.ts";
import { FolderStore } from "../../../io/files/stateFolder.ts";
import { DECISION_WORDS } from "../../../observe/monitor/decision.ts";
import type { StoredParts } from "../../../observe/monitor/store.ts";
import type { RunbookState } from "../../../remediate/runbook/driver.ts";
import { runbookMerge } from "../../../remediate/runbook/screens/runbookMerge.ts";
import { clustersFolder, storedNames, warnOnce } from "../../../service/state/folderIndex.ts";

/** "" unless the runbook is finished, and a watcher of this user still remembers its merge. */
export function toTellWatchers(state: RunbookState, terminal: Terminal): string {
  const undone = state.status.current === undefined ? runbookMerge(state) : undefined;
  if (undone === undefined) return "";

  const remembersIt = (folder: string): boolean => {
    const store = new FolderStore<StoredParts>(folder, { mayWrite: () => false, warn: warnOnce });
    const open = Object.values(store.read("stories") ?? {})
      .flatMap(({ tracking }) => tracking.merges ?? [])
      .filter(({ isSaidClean }) => isSaidClean !== true);
    return open.some((merge) => withRunbooks([merge], [undone]).length === 0);
  };
  const commands = storedNames(clustersFolder(undefined), remembersIt).map(
    (name) => `lanekeeper accept ${quoteIfNeeded(name)} ${DECISION_WORDS.bothClean}`,
  );
  if (commands.length === 0) return "";

  const lead = paragraph(t`A watcher still reports this merge. To end its alert:`);
  return `\n${toTerminal([[lead, script(commands)]], terminal)}`;
}
