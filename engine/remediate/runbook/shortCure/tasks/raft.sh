# --- Asking the agent about Raft.

use_token() {
  [ -z "$1" ] || { unset "${token_variable}_FILE"; export "$token_variable=$1"; }
}

is_denied() { case $answer in "" | *"ACL not found"* | *"ermission denied"* | *"token not found"*) ;; *) return 1 ;; esac; }

# Sets $answer. The leader may know only the other side's token.
ask() { answer=$("$@" 2>&1) || { is_denied && answer=$(use_token "$other_token"; "$@" 2>&1); }; }

# Its columns are Node ($1), ID ($2), Address ($3), State ($4) and Voter ($5).
list_peers() { "$program" operator raft list-peers "$@"; }

in_peers() { case $peers in *" $1 "*) ;; *) return 1 ;; esac; }

peer_id() { echo "$peers" | awk -v address="$1" '$3 == address { print $2 }'; }

# Sets $peers and $has_leader. Without a leader, the peers are those that this server knew last.
read_raft() {
  peers='' has_leader=false
  if ask list_peers; then
    peers=$answer
    if in_peers leader; then has_leader=true; fi
  elif is_denied; then
    fail "the token was refused. Export each side's management token here, as TOKEN_A and TOKEN_B, and run this again."
  elif ask list_peers -stale; then
    peers=$answer
  elif ! echo "$answer" | grep -q 'response code: 5'; then
    ! $recovers_stray || is_reset || fail "$name doesn't answer: $answer
If it is stopped, start it only with the runbook's command. If it runs, wait, or correct $address_variable."
    fail "$name doesn't answer: $answer
If 'leave' has passed here, keep it stopped: systemctl stop $program. If not, start it or correct $address_variable, and run this again."
  fi
}

# has_quorum ADDRESS: whether most voters are alive, not counting the one at that address. Sets $down.
# One that is listed as leaving still answers gossip, or it would be left.
has_quorum() {
  ask list_members || :
  down=$(printf '%s\n' "$answer" == "$peers" | awk -v without="$1" -v state="$state_column" '
    $0 == "==" { raft = 1 }
    !raft && ($state == "alive" || $state == "leaving") { alive[$1] }
    raft && $5 == "true" && $3 != without { if ($1 in alive) up++; else printf "%s%s", down++ ? ", " : "", $1 }
    END { exit down && up <= down }')
}

is_election_over() {
  read_raft
  $has_leader || ! has_quorum - || not_yet "a leader. Stop no server now.$(is_reset || echo " $start_again")"
}

# Waits only while enough voters are alive to elect one.
find_leader() { wait_for 30 is_election_over && $has_leader; }

no_leader() {
  ! is_reset || fail "Raft has no leader. Start $(server_names "$side"), and run this again."
  ! $recovers_stray || fail "Raft has no leader. $start_again Stop $name, and follow the runbook's open step from its first command."
  fail "Raft has no leader${down:+, because it still counts $down}. Stop and reset nothing now.
If port ${rpc##*:} is blocked between the sides, open it. Start the servers of side $stays that are down. $start_again
Then, on each one of side $leaves in turn: $leave_line"
}
