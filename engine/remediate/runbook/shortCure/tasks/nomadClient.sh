# --- Protecting the tasks on a server that is a client too.
# A client ends each task that its servers don't know, and deletes its disk, so it must start against neither the
# merged nor the empty Raft. No config file can turn off a client that another has turned on, so it runs in empty
# folders, without drivers, until the restore.

# A client's state_dir may be elsewhere, so 'save' asks the agent, and notes the answer for later.
is_client() {
  if [ "$task" = save ] && nomad operator api /v1/agent/health </dev/null 2>&1 | grep -q '"client"'; then
    touch "$work/client"
  fi
  [ -e "$work/client" ] || [ -d "$DATA_DIR/client" ]
}

# pause SIDE: keeps this server's client away from its tasks, from the next start on. leave and reset do so too.
pause() {
  is_client || return 0
  with_config
  cat >"$config/zz-paused-client.hcl" <<END
client {
  state_dir = "$data/paused-client/state"
  alloc_dir = "$data/paused-client/alloc"
  options { "driver.allowlist" = "none" }
}
END
  give_to_agent "$config/zz-paused-client.hcl"
  echo "The client of $name is paused. After the restore, run here: sh cure.sh resume $side && systemctl restart nomad"
}

# Until its restart, the agent holds a lock on the paused client's state.
is_paused() {
  set -- "$data/paused-client/state/state.db"
  [ -e "$config/zz-paused-client.hcl" ] || { [ -e "$1" ] && ! flock -n "$1" true; }
}

# resume SIDE: gives this server's client its tasks back, from the next start on.
resume() {
  { is_reset && wait_for 10 has_data; } || refuse "$name has no restored data, so its client would end its tasks." \
    "After step 6, start the servers. $restore_advice"
  with_config
  find_leader || no_leader
  await_followers
  rm -f "$config/zz-paused-client.hcl"
}
