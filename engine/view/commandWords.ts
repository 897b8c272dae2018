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
  verbose: term(" with --verbose"),
  wholeFinding: term("`--verbose`"),
  onePool: term(" with --one-pool"),
  cidr: term("--cidr"),
  ringOrNot: term("Below, add --ring for Loki, Tempo, or Mimir, and --no-ring for Serf."),
  ringRunbook: term("`lanekeeper unmix plan --ring`"),
  noRing: term(": run the same command with --no-ring"),
} as const;

/** The editor's wording for `CLI`, without flags. Add it to the user's translation bundle after that is set. */
export function editorWords(): Bundle {
  return {
    ...Object.fromEntries(Object.values(CLI).map(({ pattern }) => [pattern, ""])),
    [CLI.checkPool.pattern]: t`“Check Pool Health”`,
    [CLI.diagnose.pattern]: t`“Diagnose Pasted Output”`,
    [CLI.wholeFinding.pattern]: t`The failed check above`,
    [CLI.ringOrNot.pattern]: t`Serf agents need firewall rules, and Loki, Tempo, and Mimir need labels.`,
    [CLI.cidr.pattern]: t`the servers' IP ranges included`,
    [CLI.ringRunbook.pattern]: t`the runbook of “Separate Pools”`,
    [CLI.runbook.pattern]: t`the runbook of “Separate Pools”`,
  };
}
