# --- Taking one side out of the shared Raft.

# leave SIDE: takes this server out of Raft. Two that were out and still ran could elect a leader, so
# they take turns. The leader goes last, so that there is one election.
leave() {
  ! $recovers_stray || refuse "no server has to leave Raft." "Only stop it: systemctl stop $program"
  ! $skips_leave || refuse "a lone server would elect itself once it is out of Raft." "Only stop it: systemctl stop $program"
  [ "$name" != "$holder" ] || [ -s "$snapshot" ] ||
    refuse "$snapshot is gone, which has this side's data." "Run 'save' on this side again, add its output, and copy cure.sh again."
  wait_for 30 is_own_turn || refuse "it is the turn of $turn." \
    "Run this there first. If it is already stopped, run 'sh cure.sh drop $side' on one of $(server_names "$stays")."
  in_peers "$rpc" || { say "$name is out of Raft already."; return; }
  has_quorum "$rpc" || refuse "Raft would lose its quorum without $name." "Start $down, and run this again."

  pause
  leave_raft
}

is_own_turn() {
  find_leader || { [ -n "$peers" ] && ! in_peers "$rpc"; } || no_leader
  in_peers "$rpc" || return 0
  turn=$(echo "$peers" | awk -v own="$(servers_of "$side")" 'index(own, " " $3 " ") { server = $1 " at " $3
    if ($4 == "leader") last = server; else if (!first) first = server } END { print first ? first : last }')
  [ "${turn##* }" = "$rpc" ] || not_yet "$turn to leave first"
}

# recover: makes this stopped server the only one in its Raft, from its next start on.
recover() {
  $recovers_stray || refuse "this runbook recovers no server." "Run the command that the runbook shows."
  ! is_running || refuse "the agent runs." "If it has a leader, continue with the next command. If not, stop it, and run this again."
  exists "$data"/raft.copy-* || refuse "Raft has no copy here." "Do step 1 on $name, and run this again."
  for address in $(servers_of "$leaves"); do
    ! is_listening "$address" || refuse "the server at $address still runs." "Stop it, as in step 4, and run this again."
  done

  id=${NODE_ID:-$(cat "$data/node-id" 2>/dev/null || :)}
  echo "$id" | grep -qxE '[0-9a-f-]{36}' ||
    refuse "the node ID isn't in $data/node-id." "Export the node_id of the agent's config as NODE_ID, and run this again."

  printf '[{"id": "%s", "address": "%s"}]\n' "$id" "$rpc" >"$data/raft/peers.json"
  give_to_agent "$data/raft/peers.json"
  say "$name will start as the only server of its Raft."
}

# Whether IP:PORT takes a connection. Without bash, this can't tell, and says no.
is_listening() { timeout 3 bash -c ": </dev/tcp/$(echo "${1%:*}" | tr -d '[]')/${1##*:}" 2>/dev/null; }

# drop SIDE: force-leaves the failed members of that side, and prints its members that haven't left.
drop() {
  find_leader || no_leader
  drop_failed
}

drop_failed() {
  rows=$(show_pools 2>&1) || fail "$rows"
  # Names in the WAN pool end in the datacenter.
  { members; echo; echo "$rows"; } | awk -v side="$leaves" -v state="$state_column" '
    !NF { listed = 1 }
    !listed { if ($1 == side) known[$6]; next }
    { name = $1; if (!(name in known)) sub(/\.[^.]*$/, "", name) }
    name in known && $state != "left" { print name, $state }' | sort -u | while read -r member state; do
    [ "$state" != failed ] || force_leave "$member" >/dev/null
    echo "$member $state"
  done
}

# remove SIDE: drops the members of that side as they fail, for up to three minutes, and reports.
remove() {
  wait_for 180 is_removal_over || :
  report_state
}

is_removal_over() {
  find_leader || return 0
  rest=$(drop_failed) || return 1
  if [ -n "$rest" ]; then
    if $skips_leave; then remedy='stop it'; else remedy='do step 4 there'; fi
    not_yet "$(echo "$rest" | cut -d ' ' -f 1 | uniq | head -n 10 | paste -s -d ' ' -) to be gone. If one still runs, $remedy"
  else
    for address in $(servers_of "$leaves"); do drop_peer "$address" || return; done
  fi
}

# drop_peer ADDRESS: removes a server that has left the pool, if the leader has not. Passes once Raft no longer lists it.
drop_peer() {
  in_peers "$1" || return 0
  ask remove_peer "$(peer_id "$1")" || :
  not_yet "Raft to drop $1: $answer"
}
