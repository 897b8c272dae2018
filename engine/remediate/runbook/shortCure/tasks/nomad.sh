# --- Nomad's files and commands.

program=nomad
tasks='save, leave, pause, drop, remove, reset, restore, resume, check, review'
config=${CONFIG_DIR:-/etc/nomad.d}
subfolder=/server keyring_file=serf.keyring serf_file=serf/snapshot
address_variable=NOMAD_ADDR token_variable=NOMAD_TOKEN
tls_variables='NOMAD_CACERT, NOMAD_CLIENT_CERT and NOMAD_CLIENT_KEY'
keygen='nomad operator gossip keyring generate'
start_line="sh cure.sh pause $leaves && systemctl start nomad"
# The column of a member's state in the list of members.
state_column=4

agent_info() { timeout 60 nomad agent-info; }
list_members() { nomad server members; }
list_tags() { nomad server members -verbose; }
show_servers() { show nomad server members; }
show_pools() { show_servers; }
force_leave() { nomad server force-leave "$1"; }
remove_peer() { nomad operator raft remove-peer -peer-id "$1"; }
raft_snapshot() { nomad operator snapshot "$@"; }
harmless_write() { nomad system reconcile summaries; }
key_setting() { printf 'server { encrypt = "%s" }\n' "$1"; }

leave_raft() { ask remove_peer "$(peer_id "$rpc")" || fail "$answer"; }

# review: lists what the other side may have written. Changes nothing.
review() {
  nomad namespace list
  nomad job status -namespace='*'
  nomad var list -namespace='*'
}

# Before Nomad 1.9, variables can't be read without it.
copy_keystore() { [ ! -d "$data/keystore" ] || cp -a "$data/keystore" "$data/keystore.copy-$(date +%s)"; }

# Nomad has one port for HTTP and HTTPS, and no CA for services.
default_address() { :; }
needs_restart() { false; }
