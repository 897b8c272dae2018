# --- Finding this host's agent, and running the task.

# Sets $side, $number, $ip, $port, $rpc and $name from this host's row of the table.
find_agent() {
  here=$(ip -o address 2>/dev/null | awk '{ sub("/.*", "", $4); printf " %s ", $4 }')
  row=$(members | awk -v node="${AGENT_NAME:-}" -v here="$here" 'node ? $6 == node : index(here, " " $3 " ")')
  [ "$(echo "$row" | wc -w)" -eq 6 ] ||
    refuse "can't tell which agent runs here." "Run this on a host that the runbook names. If this is one, set AGENT_NAME."
  read -r side number ip port rpc name <<END
$row
END
  port=${port##*:}
}

# Commands go to this host's agent, with its own side's token. Sets $other_token.
find_api() {
  case $(printenv "$address_variable") in
    "") default_address ;;
    unix:* | *localhost* | *127.0.0.1* | *"[::1]"* | *"/$ip:"* | "$ip:"* | *"[$ip]"*) ;;
    *) fail "$address_variable must name this host's own agent, such as 127.0.0.1 with its port" ;;
  esac

  if [ "$side" = a ]; then
    use_token "${TOKEN_A:-}"; other_token=${TOKEN_B:-}
  else
    use_token "${TOKEN_B:-}"; other_token=${TOKEN_A:-}
  fi
}

# Sets $data, which has raft and serf, and $work, where this script keeps its files.
find_folders() {
  data=${DATA_DIR:?}$subfolder
  [ -d "$data/serf" ] || [ -d "$data/lanekeeper-$runbook" ] ||
    refuse "there is no $data/serf." "Set DATA_DIR to this agent's data_dir."
  data=$(readlink -f "$data")
  work=$data/lanekeeper-$runbook

  # AGENT_NAME may have been pasted from another host.
  [ ! -s "$work/agent" ] || [ "$(cat "$work/agent")" = "$name" ] ||
    refuse "$data belongs to $(cat "$work/agent"), not to $name." "Correct AGENT_NAME or DATA_DIR. If both are right, delete $work/agent."
}

claim_folder() { mkdir -p "$work"; echo "$name" >"$work/agent"; }

# When and where each task may run. Only from step 4 on is it known which side leaves. The letter is checked last, so
# that a user on the wrong host isn't told to change it.
guard_task() {
  # Few runbooks have recover, so it isn't offered.
  case ", $tasks, recover," in *", $task,"*) ;; *) fail "name a task: $tasks" ;; esac
  case $task in
    save) on_server; before_reset ;;
    leave) from_step 4; on_leaving; on_server; before_reset; with_letter ;;
    pause) from_step 4; on_leaving; before_reset; with_letter ;;
    recover) from_step 5; on_staying ;;
    drop | remove) from_step 4; on_staying; on_server; with_letter ;;
    reset | restore | resume) from_step 4; on_leaving; from_step 6; with_letter ;;
    check) on_server ;;
  esac

  # A server that can't be reset shouldn't leave either.
  case $task in leave | recover | reset | restore) with_sockets ;; esac
}

# Advice that several tasks give.
leave_line="systemctl stop $program"
$skips_leave || leave_line="sh cure.sh leave $leaves && $leave_line"
start_again="Start each server of side $leaves that was stopped without 'leave': $start_line"
! $recovers_stray || start_again="Start no server of side $leaves."
leave_again="On each running server of this side that wasn't reset, in turn: $leave_line
Then run 'sh cure.sh remove $leaves' on one of $(server_names "$stays"), and do step 6."
restore_advice="On $holder, run: sh cure.sh restore $leaves $snapshot"
[ -z "$clean_holder" ] || restore_advice="$restore_advice
Or, for the clean snapshot, on $clean_holder: sh cure.sh restore $leaves $clean_snapshot"

main() {
  task=${1:-} letter=${2:-}
  find_agent
  find_api
  find_folders
  guard_task
  "$@"
}

main "$@"
