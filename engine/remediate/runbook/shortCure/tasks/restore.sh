# --- Giving that side its data back.

# restore SIDE FILE [--backup]: restores the file once, into a new Raft that has only this side's servers.
restore() {
  file=${2:-}
  instead="On $holder, run: sh cure.sh restore $leaves $snapshot"
  [ -s "$file" ] || refuse "there is no file $file on $name." "$instead"
  [ "$name" = "$holder" ] || refuse "$name isn't the server with this side's newest snapshot." "$instead"
  cmp -s "$file" "$snapshot" || [ "${3:-}" = --backup ] || refuse "$file isn't the file that step 2 chose." "$instead
If you are sure that it has this side's data, add --backup."
  is_reset || refuse "$name wasn't reset." "If it is stopped, do step 6. If it runs, it may be in Raft again. $leave_again"
  answer=$(raft_snapshot inspect "$file" 2>&1) || refuse "$file is damaged: $answer" "Name another file, and add --backup."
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
    (ignore_interrupts; unset "$token_variable"; "$program" acl bootstrap 2>/dev/null >>"$work/token") || :
    use_token "$(awk '/^Secret ?ID/ || /^[0-9a-f-]+$/ { token = $NF } END { print token }' "$work/token")"
    # A server that lists itself has also received the cluster's snapshot, if there is one.
    ask list_peers -stale || :
    peers=$answer
    { in_peers leader && in_peers "$rpc"; } || not_yet "a leader among $(server_names "$side")" || return
    strangers=$(echo "$peers" | awk -v own="$(servers_of "$side")" '$3 ~ /:[0-9]+$/ && !index(own, " " $3 " ") { printf " %s", $1 }')
    [ -z "$strangers" ] || refuse "Raft has servers that aren't of this side:$strangers." \
      "Stop no server. The sides have merged again, so start a new runbook, and offer $file as a backup."
  fi
  if has_data; then
    # An interrupted restore may have passed.
    for state in "$data"/raft/snapshots/*/state.bin; do
      if tar xzOf "$file" state.bin 2>/dev/null | cmp -s - "$state"; then return; fi
    done
    refuse "this cluster has data already, which a restore would erase." \
      "If it is the right data, run 'touch $work/restored', and continue. If not, stop this side, and repeat step 6."
  fi
  ask raft_snapshot restore "$file" || not_yet "the restore to pass: $answer"
}
