/** The tasks that only read. The script stays English, like all commands. */
import type { RaftProduct } from "../../../../base/products.ts";
import { DIALECTS, memberLists } from "./dialect.ts";

export function checkTasks({ program, files, raft }: RaftProduct): string {
  const { review, runsTasks } = DIALECTS[program];
  const lists = memberLists(program).map(
    (list) => `show ${list} 2>/dev/null || ! $has_leader || fail "'${list}' failed. Run this again."`,
  );
  return `begin_report() { echo "== $1 report $runbook/$number $name"; }

# Prints a command and its output. Nomad prints all members, and then fails if any region has no leader.
show() {
  echo "\\$ $*"
  if { errors=$("$@" 2>&1 >&3); } 3>&1; then return; fi
  case $errors in
    *"Error determining leaders"*) ;;
    *) say "$errors"; return 1 ;;
  esac
}

# check: reports the members and peers of this server, also without a leader.
check() {
  find_leader || :
  report_state
}

report_state() {
  begin_report check
  if [ -e "$work/old.keyring" ] && [ -s "$data/${files.keyring}" ] && ! cmp -s "$work/old.keyring" "$data/${files.keyring}"; then
    echo "new gossip key"
  fi
  [ ! -e "$work/restored" ] || echo restored${runsTasks ? '\n  if is_paused; then echo "client paused"; fi' : ""}
  $has_leader || echo "no leader"
  echo "== lists"
  [ -z "$peers" ] || printf '%s\\n' '$ ${raft.listPeers}' "$peers"
  ${lists.join("\n  ")}
  echo "== end"
  $has_leader || no_leader
}

# review INDEX: lists what the other side may have written. Changes nothing.
review() {
  ${review}
}`;
}
