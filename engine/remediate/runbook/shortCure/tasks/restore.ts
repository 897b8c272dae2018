/** The tasks of steps 6 and 7, which give the side that left a Raft of its own. The script stays English, like all commands. */
import type { RaftProduct } from "../../../../base/products.ts";
import { stopLine } from "../../agentText.ts";
import { DIALECTS } from "./dialect.ts";

/** It sorts last in the config folder, so it overrides the old key. */
export const KEY_FILE = "zz-gossip-key.hcl";

export function resetTask({ program, commands, files }: RaftProduct): string {
  const { keySetting, runsTasks } = DIALECTS[program];
  return `# reset SIDE [--again]: sets this agent's Raft and gossip state aside, and gives it the new key.
reset() {
  if is_reset && has_data && [ "\${2:-}" != --again ]; then
    refuse "$name was reset before, and has data again." \\
      "Keep it running, and continue with step 8. To start over and LOSE all writes since the restore, add --again."
  fi
  if grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") " /proc/net/udp /proc/net/udp6; then
    ! is_reset || refuse "$name was reset, and runs." "Continue with step 7. To give it another key, stop it first."
    [ "$rpc" = - ] || refuse "the agent still runs, and may be in Raft again." "$leave_again"
    refuse "the agent still runs." "Stop whatever restarts it, and run: ${stopLine(program)}"
  fi
  key_advice="Export the same NEW_KEY on every host. To make one: ${commands.keygen}"
  case $(printf %s "\${NEW_KEY:-}" | base64 -d 2>/dev/null | wc -c) in
    16 | 24 | 32) ;;
    *) refuse "NEW_KEY isn't a gossip key." "$key_advice" ;;
  esac
  keyring=$work/old.keyring
  [ -e "$keyring" ] || keyring=$data/${files.keyring}
  if printf %s "$NEW_KEY" | grep -qsFf - "$keyring"; then refuse "NEW_KEY is the old key." "$key_advice"; fi
  with_config

  ignore_interrupts
  claim_folder
  [ -e "$work/old.keyring" ] || cat "$keyring" >"$work/old.keyring" 2>/dev/null || :
  printf '${keySetting}\\n' "$NEW_KEY" >"$config/${KEY_FILE}"
  give_to_agent "$config/${KEY_FILE}"${runsTasks ? "\n  pause" : ""}
  rm -f "$work/restored"
  old=$(mktemp -d "$work/old-$(date +%s)-XXXXXX")
  # With serf, the agent counts as reset, so it goes last.
  for each in "$data/raft" "$data"/serf?* "$data/serf"; do [ ! -e "$each" ] || mv "$each" "$old"; done
  # The agent joins these when it starts, even if its config names no server.
  mkdir "$data/serf"
  members | awk -v side="$side" '$1 == side && $5 != "-" { print "alive:", $6, $4 }' >"$data/${files.serfSnapshot}"
  give_to_agent "$data/serf"
}

give_to_agent() { chown -R "$(stat -c %u:%g "$data")" "$1"; }`;
}

export function restoreTask({ program, api, raft }: RaftProduct): string {
  return `# restore SIDE FILE [--backup]: restores the file once, into a new Raft that has only this side's servers.
restore() {
  file=\${2:-}
  instead="On $holder, run: sh cure.sh restore $leaves $snapshot"
  [ -s "$file" ] || refuse "there is no file $file on $name." "$instead"
  [ "$name" = "$holder" ] || refuse "$name isn't the server with this side's newest snapshot." "$instead"
  cmp -s "$file" "$snapshot" || [ "\${3:-}" = --backup ] || refuse "$file isn't the file that step 2 chose." "$instead
If you are sure that it has this side's data, add --backup."
  is_reset || refuse "$name wasn't reset." "If it is stopped, do step 6. If it runs, it may be in Raft again. $leave_again"
  answer=$(${raft.snapshot} inspect "$file" 2>&1) || refuse "$file is damaged: $answer" "Name another file, and add --backup."
  exec 9<"$work"
  flock -n 9 || refuse "another restore is running here." "Wait for it, and run this again."
  if [ -e "$work/restored" ]; then
    say "the data was restored on $(date -u -r "$work/restored"). Nothing was changed. Continue with the next command."
    return
  fi
  wait_for 120 try_restore || fail "the restore didn't pass: $answer
Check that $(server_names "$side") were reset with one NEW_KEY, run, and have the right bootstrap_expect. Then run this again."
  touch "$work/restored"
  rm -f "$work/token"
  echo "Restored snapshot"
}

try_restore() {
  if ! has_data; then
    # With ACLs, the empty cluster gives out one token, once. The restore brings back the old ones, and ends this one.
    (ignore_interrupts; unset ${api.tokenVariable}; ${program} acl bootstrap 2>/dev/null >>"$work/token") || :
    use_token "$(awk '/^Secret ?ID/ || /^[0-9a-f-]+$/ { token = $NF } END { print token }' "$work/token")"
    # A server that lists itself has also received the cluster's snapshot, if there is one.
    ask ${raft.listPeers} -stale || :
    peers=$answer
    { in_peers leader && in_peers "$rpc"; } || not_yet "a leader among $(server_names "$side")" || return
    strangers=$(echo "$peers" | awk -v own="$(servers_of "$side")" '$3 ~ /:[0-9]+$/ && !index(own, " " $3 " ") { printf " %s", $1 }')
    [ -z "$strangers" ] || refuse "Raft has servers that aren't of this side:$strangers." \\
      "Stop no server. The sides have merged again, so start a new runbook, and offer $file as a backup."
  fi
  if has_data; then
    # An interrupted restore may have passed.
    for state in "$data"/raft/snapshots/*/state.bin; do
      if tar xzOf "$file" state.bin 2>/dev/null | cmp -s - "$state"; then return; fi
    done
    refuse "this cluster has data already, which a restore would erase." \\
      "If it is the right data, run 'touch $work/restored', and continue. If not, stop this side, and repeat step 6."
  fi
  ask ${raft.snapshot} restore "$file" || not_yet "the restore to pass: $answer"
}`;
}
