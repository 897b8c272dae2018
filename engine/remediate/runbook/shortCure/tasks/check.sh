# --- Reporting. Nothing here changes any data.

begin_report() { echo "== $1 report $runbook/$number $name"; }

# Prints a command and its output. Nomad prints all members, and then fails if any region has no leader.
show() {
  echo "\$ $*"
  if { errors=$("$@" 2>&1 >&3); } 3>&1; then return; fi
  case $errors in
    *"Error determining leaders"*) ;;
    *) say "$errors"; return 1 ;;
  esac
}

# check: reports the members and peers of this server, also without a leader. Once it passes, a restart is safe.
check() {
  if find_leader && is_reset; then await_followers; fi
  report_state
}

report_state() {
  begin_report check
  if [ -e "$work/old.keyring" ] && [ -s "$data/$keyring_file" ] && ! cmp -s "$work/old.keyring" "$data/$keyring_file"; then
    echo "new gossip key"
  fi
  if [ -e "$work/restored" ]; then
    echo restored
    sed 's/^/from /' "$work/restored"
    if needs_restart; then echo "not restarted"; fi
  fi
  if is_paused; then echo "client paused"; fi
  $has_leader || echo "no leader"

  echo "== lists"
  [ -z "$peers" ] || printf '%s\n' "\$ $program operator raft list-peers" "$peers"
  show_pools 2>/dev/null || ! $has_leader || fail "the members couldn't be listed. Run this again."
  echo "== end"
  $has_leader || no_leader
}
