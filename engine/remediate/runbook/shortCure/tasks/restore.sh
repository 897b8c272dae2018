# --- Giving that side its data back.

# restore SIDE FILE [--backup]: restores the file once, into a new Raft that has no server of the other side.
restore() {
  file=${2:-}
  identify_file "${3:-}"
  is_reset || refuse "$name wasn't reset." "If it is stopped, do step 6. If it runs, it may be in Raft again. $leave_again"
  answer=$(raft_snapshot inspect "$file" 2>&1) || refuse "$file is damaged: $answer" "Name another file, and add --backup."

  exec 9<"$work"
  flock -n 9 || refuse "another restore is running here." "Wait for it, and run this again."
  if [ -e "$work/restored" ]; then
    earlier=$(cat "$work/restored")
    [ "${earlier:-$source}" = "$source" ] || refuse "the $earlier snapshot was restored already." \
      "To keep it, continue with the next command. For this one instead, stop this side, and repeat step 6."
    say "the data was restored on $(date -u -r "$work/restored"). Nothing was changed. Continue with the next command."
    return
  fi

  wait_for 120 try_restore || fail "the restore didn't pass. It waited for $awaited
Check that $(server_names "$side") were reset with one NEW_KEY, run, and have the right bootstrap_expect. Then run this again."
  echo "$source" >"$work/restored"
  rm -f "$work/token"
  echo "Restored the $source snapshot"
}

# Sets $source: newest, clean, or backup.
identify_file() {
  [ -s "$file" ] || refuse "there is no file $file on $name." "$restore_advice"
  [ "$name" = "$holder" ] || [ "$name" = "$clean_holder" ] || [ "$1" = --backup ] ||
    refuse "$name isn't the server with this side's snapshot." "$restore_advice"

  if [ "$name" = "$holder" ] && cmp -s "$file" "$snapshot"; then
    source=newest
  elif [ "$name" = "$clean_holder" ] && cmp -s "$file" "$clean_snapshot"; then
    source=clean
  elif [ "$1" = --backup ]; then
    source=backup
  else
    refuse "$file isn't a file that the runbook names for $name." "$restore_advice
If you are sure that it has this side's data, add --backup."
  fi
}

try_restore() {
  has_data || is_new_raft_ready || return

  if has_data; then
    # An interrupted restore may have passed.
    for state in "$data"/raft/snapshots/*/state.bin; do
      if tar xzOf "$file" state.bin 2>/dev/null | cmp -s - "$state"; then return; fi
    done
    refuse "this cluster has data already, which a restore would erase." \
      "If it is the right data, run 'touch $work/restored', and continue. If not, stop this side, and repeat step 6."
  fi

  # A restart gives the agent another socket, by which 'check' knows of it.
  sockets udp "$port" >"$work/socket"
  ask raft_snapshot restore "$file" || not_accepted "the restore to pass"
}

is_new_raft_ready() {
  # With ACLs, the empty cluster gives out one token, once. The restore brings back the old ones, and ends this one.
  bootstrap_error=$(ignore_interrupts; unset "$token_variable"; { "$program" acl bootstrap >>"$work/token"; } 2>&1) || :
  new_token=$(awk '/^Secret ?ID/ || /^[0-9a-f-]+$/ { token = $NF } END { print token }' "$work/token")
  use_token "$new_token"

  # A server that lists itself has also received the cluster's snapshot, if there is one.
  ask list_peers -stale || not_accepted "$name to list its peers" || return
  peers=$answer
  { in_peers leader && in_peers "$rpc"; } || not_yet "a leader among $(server_names "$side")" || return

  strangers=$(echo "$peers" | awk -v other="$(servers_of "$stays")" 'index(other, " " $3 " ") { printf " %s", $1 }')
  [ -z "$strangers" ] || refuse "Raft has servers that aren't of this side:$strangers." \
    "Stop no server. The sides have merged again, so start a new runbook, and offer $file as a backup."
}

# not_accepted WHAT: like not_yet, with the agent's errors. Gives up if waiting will bring no token.
not_accepted() {
  { is_denied && [ -z "$new_token" ]; } || not_yet "$1: $answer" || return

  errors="$answer
'$program acl bootstrap' said: $bootstrap_error"
  # A token from the config may need a moment to reach this server.
  case $bootstrap_error in *"no longer allowed"* | *"already done"*) denials=$((${denials:-0} + 1)) ;; esac
  [ "${denials:-0}" -lt 3 ] || fail "the token was refused: $errors
The empty cluster has a management token already: initial_management in its config, or one from an earlier bootstrap.
Export that one as TOKEN_$(echo "$side" | tr ab AB), and run this again. Nothing was restored."
  not_yet "$1: $errors"
}

# A restore returns once most servers have the snapshot. If one is restarted before it has acknowledged the first entries
# after that, the leader sends it the snapshot again and again. That empties a write-ahead log, but Raft still counts the
# entries, and so panics under the next leader (hashicorp/raft#697).
await_followers() {
  wait_for 120 have_caught_up || fail "it still waits for $awaited
Restart no server yet. Start those that are stopped, and run this again.
If the log of one keeps saying 'Installed remote snapshot', restart only that one."
}

# Whether this server has twice applied entries past its snapshot, and the others have them too, if the peers show that.
have_caught_up() {
  earlier=${position:-0 0} position=''
  { ask harmless_write && ask agent_info; } || not_yet "$name to take a write: $answer" || return
  position=$(echo "$answer" | awk '$1 == "applied_index" { applied = $3 } $1 == "last_snapshot_index" { print $3, applied }')
  read_raft
  behind=$(echo "$peers" | awk -v own="$name" -v indexes="$earlier $position" '
    BEGIN { split(indexes, at); if (!(at[1] == at[3] && at[1] < at[2] && at[2] < at[4])) { print own; exit } }
    $7 ~ /^[0-9]+$/ && $7 < at[2] { printf "%s%s", n++ ? ", " : "", $1 }')
  [ -z "$behind" ] || not_yet "$behind to catch up with the leader"
}
