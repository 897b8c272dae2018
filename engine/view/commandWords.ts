/**
 * The commands and flags that advice names. The editor shows the same advice, but has commands of its own, so it
 * translates these.
 */
import { t, term, type Bundle } from "../base/message.ts";

/** Each stays English. */
export const CLI = {
  checkPool: term("`lanekeeper check-pool`"),
  diagnose: term("`lanekeeper diagnose`"),
  runbook: term("`lanekeeper unmix plan`"),
  label: term(" (`--label`)"),
  ring: term(" (`--ring`, kind `ring`)"),
  kindPools: term(" (`--kind=pools`)"),
  kindRaft: term(" (`--kind=raft`)"),
} as const;

/** The editor's wording for `CLI`, without flags. Add it to the user's translation bundle after that is set. */
export function editorWords(): Bundle {
  return {
    ...Object.fromEntries(Object.values(CLI).map(({ pattern }) => [pattern, ""])),
    [CLI.checkPool.pattern]: t`“Check Pool Health”`,
    [CLI.diagnose.pattern]: t`“Diagnose Pasted Output”`,
    [CLI.runbook.pattern]: t`the runbook of “Separate Pools”`,
  };
}
