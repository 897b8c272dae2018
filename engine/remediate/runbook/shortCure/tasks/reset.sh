# --- Emptying an agent of the side that left.

# reset SIDE [--again]: sets this agent's Raft and gossip state aside, and gives it the new key.
reset() {
  if is_reset && has_data && [ "${2:-}" != --again ]; then
    refuse "$name was reset before, and has data again." \
      "Keep it running, and continue with step 8. To start over and LOSE all writes since the restore, add --again."
  fi
  if is_running; then
    ! is_reset || refuse "$name was reset, and runs." "Continue with step 7. To give it another key, stop it first."
    [ "$rpc" = - ] || refuse "the agent still runs, and may be in Raft again." "$leave_again"
    refuse "the agent still runs." "Stop whatever restarts it, and run: systemctl stop $program"
  fi

  key_advice="Export the same NEW_KEY on every host. To make one: $keygen"
  case $(printf %s "${NEW_KEY:-}" | base64 -d 2>/dev/null | wc -c) in
    16 | 24 | 32) ;;
    *) refuse "NEW_KEY isn't a gossip key." "$key_advice" ;;
  esac
  keyring=$work/old.keyring
  [ -e "$keyring" ] || keyring=$data/$keyring_file
  if printf %s "$NEW_KEY" | grep -qsFf - "$keyring"; then refuse "NEW_KEY is the old key." "$key_advice"; fi
  with_config

  ignore_interrupts
  claim_folder
  [ -e "$work/old.keyring" ] || cat "$keyring" >"$work/old.keyring" 2>/dev/null || :
  key_setting "$NEW_KEY" >"$config/zz-gossip-key.hcl"
  give_to_agent "$config/zz-gossip-key.hcl"
  pause

  rm -f "$work/restored"
  old=$(mktemp -d "$work/old-$(date +%s)-XXXXXX")
  # With serf, the agent counts as reset, so it goes last.
  for each in "$data/raft" "$data"/serf?* "$data/serf"; do [ ! -e "$each" ] || mv "$each" "$old"; done

  # The agent joins these when it starts, even if its config names no server.
  mkdir "$data/serf"
  members | awk -v side="$side" '$1 == side && $5 != "-" { print "alive:", $6, $4 }' >"$data/$serf_file"
  give_to_agent "$data/serf"
}

give_to_agent() { chown -R "$(stat -c %u:%g "$data")" "$1"; }
