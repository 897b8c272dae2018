# --- Consul's files and commands.

program=consul
tasks='save, leave, drop, remove, reset, restore, check, review'
config=${CONFIG_DIR:-/etc/consul.d}
subfolder='' keyring_file=serf/local.keyring serf_file=serf/local.snapshot
address_variable=CONSUL_HTTP_ADDR token_variable=CONSUL_HTTP_TOKEN
tls_variables='CONSUL_CACERT, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY'
keygen='consul keygen'
start_line='systemctl start consul'
# The column of a member's state in the lists of members.
state_column=3

agent_info() { timeout 60 consul info; }
list_members() { consul members; }
list_tags() { consul members -detailed; }
show_servers() { show consul members -wan; }
show_pools() { show consul members && show_servers; }
force_leave() { consul force-leave "$1"; }
remove_peer() { consul operator raft remove-peer -id "$1"; }
raft_snapshot() { consul snapshot "$@"; }
harmless_write() { consul kv delete lanekeeper-no-such-key; }
key_setting() { printf 'encrypt = "%s"\n' "$1"; }

leave_raft() {
  agent_info >/dev/null 2>&1 || use_token "$other_token"
  answer=$(timeout 90 consul leave 2>&1) || case $answer in
    # The agent may end before it has answered, or hang in its shutdown once it has left.
    *EOF* | *"connection reset"*) ;;
    *) (is_out_of_raft) >/dev/null 2>&1 ||
      fail "${answer:-consul leave hangs, and $name may still be in Raft. Leave it running, and run this again.}" ;;
  esac
}

is_out_of_raft() {
  read_raft
  [ -n "$peers" ] && ! in_peers "$rpc"
}

# Without an address, consul speaks plain HTTP, also to an agent that offers only HTTPS.
default_address() {
  if [ -z "$(sockets tcp 8500 0A)" ] && [ -n "$(sockets tcp 8501 0A)" ]; then
    export CONSUL_HTTP_ADDR=https://127.0.0.1:8501
  fi
}

# An agent that has run since before the restore remembers the CA of the empty cluster.
needs_restart() { [ -s "$work/socket" ] && [ "$(sockets udp "$port")" = "$(cat "$work/socket")" ]; }

# review INDEX: lists what the other side may have written. Changes nothing.
review() {
  keys=$(consul kv get -recurse -detailed -base64)
  echo "Keys, the last changed first. The numbers are Raft indexes, which can't be compared between the sides:"
  echo "$keys" | awk -v since="$1" '
    $1 == "Key" { sub(/^Key +/, ""); key = $0 }
    $1 == "ModifyIndex" && $2 > since { print $2, key }' | sort -rn
  echo "Services:"
  consul catalog services
}

# Consul has no keystore, and its servers run no tasks.
copy_keystore() { :; }
pause() { :; }
is_client() { false; }
is_paused() { false; }
