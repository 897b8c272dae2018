/** What the tasks of `cure.sh` check before they change anything. The script stays English. */
import type { RaftProduct } from "../../../../base/products.ts";
import { stopLine } from "../../agentText.ts";
import { DIALECTS } from "./dialect.ts";

/** Shell functions that refuse a task on the wrong host or at the wrong step. They ask no agent. */
export const HOST_GUARDS = `say() { printf 'cure.sh: %s\\n' "$*" >&2; }

fail() { say "$@"; exit 1; }

# refuse WHY WHAT_TO_DO
refuse() { fail "$1 Nothing was changed.
$2"; }

# The RPC addresses of a side's servers, with a blank on both ends of each.
servers_of() { members | awk -v side="$1" '$1 == side && $5 != "-" { printf " %s ", $5 }'; }

server_names() { members | awk -v side="$1" '$1 == side && $5 != "-" { printf "%s%s", n++ ? ", " : "", $6 }'; }

from_step() {
  [ "$step" -ge "$1" ] || refuse "this copy of the script is from before step $1." \\
    "Follow the runbook up to step $1, then copy cure.sh here again."
}

on_server() { [ "$rpc" != - ] || refuse "$name is not a server." "Run $task on the servers that the runbook names."; }

on_leaving() {
  [ "$side" = "$leaves" ] || refuse "$name stays, and must keep running." \\
    "Run $task on the side that leaves, whose servers are $(server_names "$leaves")."
}

on_staying() {
  [ "$side" = "$stays" ] || refuse "$name is on the side that leaves." "Run $task on one of $(server_names "$stays")."
}

with_letter() {
  [ "$letter" = "$leaves" ] || refuse "side $leaves leaves, and side $stays stays." "Run it as: sh cure.sh $task $leaves"
}

before_reset() { ! is_reset || refuse "$name was reset, so it is past this step." "Continue with step 7 or 8."; }

with_config() { [ -d "$config" ] || refuse "there is no folder $config." "Set CONFIG_DIR to the agent's config folder."; }

exists() { [ -e "$1" ]; }

is_reset() { exists "$work"/old-*/serf; }

# A new Raft has no snapshot. A restore leaves one on every server.
has_data() { exists "$data"/raft/snapshots/*; }

# For changes that must not stop halfway.
ignore_interrupts() { trap '' HUP INT TERM; }

# wait_for SECONDS CONDITION
wait_for() {
  set -- $(($(date +%s) + $1)) "$2"
  until "$2"; do
    [ "$(date +%s)" -lt "$1" ] || return 1
    sleep 2
  done
}

# Ends a condition that isn't met yet, and says each new reason once.
not_yet() {
  [ "$1" = "\${awaited:-}" ] || say "waiting for $1"
  awaited=$1
  return 1
}`;

/**
 * Shell functions that ask the agent about Raft. The awk of `has_quorum` reads the member list, a line `==`, and
 * then the peers, whose columns are Node ($1), Address ($3) and Voter ($5).
 */
export function raftGuards({ program, api, commands, raft }: RaftProduct): string {
  return `use_token() {
  [ -z "$1" ] || { unset ${api.tokenVariable}_FILE; export ${api.tokenVariable}="$1"; }
}

is_denied() { case $answer in "" | *"ACL not found"* | *"ermission denied"* | *"token not found"*) ;; *) return 1 ;; esac; }

# Sets $answer. The leader may know only the other side's token.
ask() { answer=$("$@" 2>&1) || { is_denied && answer=$(use_token "$other_token"; "$@" 2>&1); }; }

in_peers() { case $peers in *" $1 "*) ;; *) return 1 ;; esac; }

# Sets $peers and $has_leader. Without a leader, the peers are those that this server knew last.
read_raft() {
  peers='' has_leader=false
  if ask ${raft.listPeers}; then
    peers=$answer
    if in_peers leader; then has_leader=true; fi
  elif is_denied; then
    fail "the token was refused. Export each side's management token here, as TOKEN_A and TOKEN_B, and run this again."
  elif ask ${raft.listPeers} -stale; then
    peers=$answer
  elif ! echo "$answer" | grep -q 'response code: 5'; then
    fail "$name doesn't answer: $answer
If 'leave' has passed here, keep it stopped: ${stopLine(program)}. If not, start it or correct ${api.addressVariable}, and run this again."
  fi
}

# has_quorum ADDRESS: whether most voters are alive, not counting the one at that address. Sets $down.
has_quorum() {
  ask ${commands.members} || :
  down=$(printf '%s\\n' "$answer" == "$peers" | awk -v without="$1" '$0 == "==" { raft = 1 }
    !raft && $${DIALECTS[program].stateColumn} == "alive" { alive[$1] }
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
  fail "Raft has no leader\${down:+, because it still counts $down}. Stop and reset nothing now.
Start the servers of side $stays that are down. $start_again
Then, on each one of side $leaves in turn: $leave_line"
}`;
}
