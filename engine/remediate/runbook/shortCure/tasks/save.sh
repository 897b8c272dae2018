# --- Saving the data.

# save MARK_A MARK_B [BACKUP...]: saves this server's data, and reports which snapshots hold whose.
save() {
  { [ -n "${1:-}" ] && [ -n "${2:-}" ] && [ "$1" != "$2" ]; } ||
    refuse "two different marks are needed." "Set MARK_A and MARK_B, and run this again."
  mark_a=$1 mark_b=$2
  shift 2
  for file in "$@"; do [ -s "$file" ] || refuse "there is no file $file on $name." "Run this where the backup is."; done

  claim_folder
  now=$work/saved-$(date +%s)
  keep_old_snapshots
  read_log_end
  take_snapshot
  pack_old_snapshots
  report_saved "$@"
}

keep_old_snapshots() {
  # A new snapshot deletes an old one. Hard links keep it, and take no space.
  cp -al "$data/raft/snapshots" "$now.before" || [ -d "$now.before" ]

  # Step 1 was skipped.
  if ! exists "$data"/raft.copy-*; then
    copy_keystore
    cp -a "$data/raft" "$now.raft" || { rm -rf "$now.raft"; fail "Raft has no copy here. Do step 1, and run this again."; }
    mv "$now.raft" "$data/raft.copy-$(date +%s)"
  fi
}

# Sets $log_end to TERM-INDEX, which shows whether the data is frozen. A frozen leader continues its log from its newest
# snapshot, and then looks healthy. So this comes before the snapshot, and is kept for later reports.
read_log_end() {
  # From 124 on, the exit code is that of a timeout.
  info=$(agent_info 2>/dev/null) || [ $? -lt 124 ] ||
    fail "The agent on $name hangs. Its data may be only in its memory, so first save on another server of its side.
Once that has passed, restart this agent only, and run this again. Raft may have no leader until it is back."

  log_end=$(echo "$info" | awk '$1 == "last_log_index" { last = $3 } $1 == "last_log_term" { print $3 "-" last }')
  echo "$log_end" >"$now.log-end"
}

# Sets $outcome. After servers were added, Raft takes no snapshot until something is written.
take_snapshot() {
  outcome=stalled
  for _ in 1 2 3 4 5 6; do
    if answer=$(raft_snapshot save -stale "$now.snap" 2>&1); then outcome=saved; break; fi
    if is_denied; then outcome=refused; break; fi
    case $answer in
      *"cannot take snapshot now"*) ask harmless_write || :; sleep 3 ;;
      *certificate* | *tls:* | *HTTPS* | *"connection refused"*) fail "$answer
If the API uses TLS, export $address_variable with https://, and $tls_variables." ;;
      *) fail "$answer" ;;
    esac
  done
}

# Turns the snapshots in the copies of Raft into files that can be restored.
pack_old_snapshots() {
  for folder in "$data"/raft.copy-*/snapshots/*[0-9] "$work"/*.before/*[0-9]; do
    file=$work/${folder##*/}.snap
    [ ! -e "$file" ] || continue
    # The copy may have been interrupted, or Raft may have been deleting the snapshot meanwhile.
    grep -qsE "\"Size\": ?$(stat -c %s "$folder/state.bin" 2>/dev/null)[,}]" "$folder/meta.json" || continue
    (cd "$folder" && sha256sum meta.json state.bin) >"$work/SHA256SUMS"
    # Without -b1, tar pads the archive, which Raft's reader refuses.
    tar -b1 -czf "$file.part" -C "$folder" meta.json state.bin -C "$work" SHA256SUMS
    mv "$file.part" "$file"
  done
}

# Prints whose mark and whose servers a snapshot has. Nothing for a file that can't be restored.
describe() {
  raft_snapshot inspect "$2" >/dev/null || return 0
  meta=$(tar xzOf "$2" meta.json)

  marks=
  if tar xzOf "$2" state.bin 2>/dev/null | grep -qaF -e "$mark_a"; then marks=a; fi
  if tar xzOf "$2" state.bin 2>/dev/null | grep -qaF -e "$mark_b"; then marks=${marks}b; fi

  servers=
  for each in a b; do
    for address in $(servers_of $each); do
      case $meta in *\""$address"\"*) servers=$servers$each; break ;; esac
    done
  done

  id=$(echo "$meta" | grep -oE '"[0-9]+-[0-9]+-[0-9]+"' | tr -d '"')
  echo "$1 $id marks=$marks servers=$servers $(readlink -f "$2")"
  if [ "$1" = file ] && [ -s "${2%.snap}.log-end" ]; then echo "earlier data ${id%-*} log $(cat "${2%.snap}.log-end")"; fi
}

report_saved() {
  begin_report save
  if is_client; then echo "also a client"; fi
  for file in "$work"/*.snap saved-*.snap "$@"; do
    if [ "$file" = "$now.snap" ]; then describe now "$file"; elif [ -s "$file" ]; then describe file "$file"; fi
  done

  if [ "$outcome" = refused ]; then
    echo "token refused"
  else
    [ -z "$log_end" ] || echo "log $log_end"
    list_tags 2>/dev/null | awk '/[ ,](nonvoter|read_replica)=1/ { print "replica", $1 }'
    peers=$(show "$program" operator raft list-peers -stale) || echo "no peers"
    echo "== lists"
    echo "$peers"
    show_servers
  fi
  echo "== end"
}
