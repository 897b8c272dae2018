# --- Refusing a task on the wrong host or at the wrong step. Nothing here asks an agent.

# An agent's error may quote a token, so every message goes through here.
say() {
  printf 'cure.sh: %s\n' "$*" | awk -v names="TOKEN_A TOKEN_B NEW_KEY $token_variable" '
    function hide(text, secret, at) {
      at = length(secret) > 5 ? index(text, secret) : 0
      return at ? substr(text, 1, at - 1) "(hidden)" hide(substr(text, at + length(secret)), secret) : text
    }
    { for (n = split(names, name); n; n--) $0 = hide($0, ENVIRON[name[n]]); print }' >&2
}

fail() { say "$@"; exit 1; }

# refuse WHY WHAT_TO_DO
refuse() { fail "$1 Nothing was changed.
$2"; }

members() { echo "$hosts" | grep .; }

# The RPC addresses of a side's servers, with a blank on both ends of each.
servers_of() { members | awk -v side="$1" '$1 == side && $5 != "-" { printf " %s ", $5 }'; }

server_names() { members | awk -v side="$1" '$1 == side && $5 != "-" { printf "%s%s", n++ ? ", " : "", $6 }'; }

from_step() {
  [ "$step" -ge "$1" ] || refuse "this copy of the script is from before step $1." \
    "When the runbook asks for $task, copy cure.sh here again."
}

on_server() { [ "$rpc" != - ] || refuse "$name is not a server." "Run $task on the servers that the runbook names."; }

on_leaving() {
  [ "$side" = "$leaves" ] || refuse "$name stays, and must keep running." \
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

# sockets udp|tcp PORT [STATE]: prints the inode of each socket on that local port. One that listens has the state 0A.
sockets() {
  cat "/proc/net/$1" "/proc/net/${1}6" 2>/dev/null |
    awk -v port=":$(printf %04X "$2")$" -v state="${3:-}" '$2 ~ port && (state == "" || $4 == state) { print "socket", $10 }'
}

# The table of sockets always has a heading. Without the table, an agent that runs would look stopped.
with_sockets() {
  grep -qs . /proc/net/udp || refuse "can't tell whether the agent runs, because /proc/net/udp can't be read here." \
    "Run $task on the agent's own Linux host, with /proc mounted. On other systems, follow cure.txt by hand."
}

# A server in a container has sockets of its own, but its lock on Raft's log shows from outside too.
is_running() { [ -n "$(sockets udp "$port")" ] || is_locked "$data/raft/raft.db" || is_locked "$data/raft/wal/wal-meta.db"; }

is_locked() { [ -e "$1" ] && command -v flock >/dev/null && ! flock -n "$1" true; }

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
  [ "$1" = "${awaited:-}" ] || say "waiting for $1"
  awaited=$1
  return 1
}
