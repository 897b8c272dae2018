/**
 * `lanekeeper collect`: prints a script that gathers input for `lanekeeper diagnose` on a host without Node.
 * The script writes each command with a prompt above its output, which is how `diagnose` separates hosts and
 * lists.
 */
import type { Command } from "commander";
import { AWK_SCRIPT, SED_SCRIPT } from "../../base/hideSecretsInShell.ts";
import { generatedFile } from "../../io/files/generatedFiles.ts";
import { writeFiles } from "../../io/files/writeFiles.ts";
import { exitWith } from "../terminal.ts";
import { verbatim } from "../secretGuard.ts";

/**
 * POSIX `sh`, tested with busybox too. GNU, busybox and the BSDs all have `timeout`, `awk`, and `sed -E` with `I`.
 */
export const COLLECT_SCRIPT = String.raw`#!/bin/sh
# Gathers what "lanekeeper diagnose" can use on a host of Consul, Nomad, Serf, Loki, Tempo, Mimir or Alertmanager, in one
# text file. It changes nothing, and hides keys and tokens. Each program finds its agent and its token by its own
# variables, such as CONSUL_HTTP_ADDR and CONSUL_HTTP_TOKEN; "sudo -E" keeps them.
#
#   sh collect.sh [-] [WHAT...]
#
# WHAT is more to read: a log file, a data directory, a systemd unit, or a page such as http://localhost:3100/memberlist
# (Alertmanager: http://localhost:9093/api/v2/status). With "-", the text goes to standard output instead of a file.

host=$(uname -n)
log_lines=20000

has() { command -v "$1" >/dev/null 2>&1; }

# One command that hangs must not keep the others from being read.
if timeout 5 true 2>/dev/null; then
  run() { timeout 30 "$@" </dev/null; }
else
  run() { "$@" </dev/null; }
fi

not_read() {
  printf '# not read: %s: %s\n\n' "$1" "$2"
  return 1
}

show() {
  text=$(run "$@" 2>/dev/null)
  code=$?
  # While a region has no leader, Nomad prints the whole list and then fails.
  case "$code $*:$text" in '1 nomad server members'*:Name*) code=0 ;; esac
  if [ "$code" -eq 0 ] && [ -n "$text" ]; then
    printf '[%s]$ %s\n%s\n\n' "$host" "$*" "$text"
  elif [ "$code" -eq 124 ]; then
    not_read "$*" 'no answer within 30 s'
  else
    why=$(run "$@" 2>&1 | tr -s ' \t\n' ' ' | cut -c 1-300)
    case $why in
      '') why='it printed nothing' ;;
      *Usage:*) why='this version has no such command' ;;
    esac
    not_read "$*" "$why"
  fi
}

log_of() {
  if ! has journalctl || ! show journalctl -u "$1" --no-pager -q -o short-iso -n "$log_lines"; then
    not_read "log of $1" 'if it is in a file, name that: sh collect.sh FILE'
  fi
}

page() {
  if has curl; then show curl -sSf "$1"; else show wget -q -O - "$1"; fi
}

# Lists file names only. The names of Raft's snapshots show how old a cluster is.
snapshots_in() {
  if ! ls "$1" >/dev/null 2>&1; then not_read "snapshots in $1" 'permission denied'; fi
  for snapshot in "$1"/*snapshot "$1"/serf/*snapshot "$1"/raft/snapshots/* "$1"/server/serf/*snapshot "$1"/server/raft/snapshots/*; do
    [ ! -e "$snapshot" ] || printf '# snapshot: %s\n' "$snapshot"
  done
}

data_directories() {
  printf '%s\n' /opt/consul /consul/data /var/lib/consul /opt/nomad/data /nomad/data /var/lib/nomad
  sed -n 's/^.*data_dir"\{0,1\} *[=:] *"\([^"]*\)".*$/\1/p' /etc/consul.d/* /etc/nomad.d/* 2>/dev/null
}

gather() {
  if has consul; then
    show consul members -detailed
    show consul members -wan -detailed
    show consul operator raft list-peers -stale
    show consul operator autopilot state
    show consul info
    log_of consul
  fi
  if has nomad; then
    show nomad server members -verbose
    # With ACLs, the first needs a management token.
    show nomad operator raft list-peers -stale || show nomad agent-info
    log_of nomad
  fi
  if has serf; then
    show serf members
    show serf info
    log_of serf
  fi
  for unit in loki tempo mimir alertmanager prometheus-alertmanager; do
    if has systemctl && run systemctl is-active --quiet "$unit" 2>/dev/null; then log_of "$unit"; fi
  done
  for what in "$@"; do
    case $what in
      http://* | https://*) page "$what" ;;
      *) if [ -f "$what" ]; then show tail -n "$log_lines" "$what"; elif [ ! -d "$what" ]; then log_of "$what"; fi ;;
    esac
  done
  { data_directories; printf '%s\n' "$@"; } | sort -u | while read -r folder; do
    if [ -d "$folder" ]; then snapshots_in "$folder"; fi
  done
}

secrets_below_names() {
  cat <<'AWK'
${AWK_SCRIPT}
AWK
}

secrets_in_lines() {
  cat <<'SED'
${SED_SCRIPT}
SED
}

hide_secrets() { LC_ALL=C awk "$(secrets_below_names)" | LC_ALL=C sed -E "$(secrets_in_lines)"; }

main() {
  if ! has awk; then
    echo 'Nothing was read, because awk is needed to hide keys and tokens. Install it, and run this again.' >&2
    return 1
  fi
  if [ "$1" = - ]; then
    shift
    gather "$@" | hide_secrets
    return
  fi
  folder=$(pwd)
  [ -w "$folder" ] || folder=/tmp
  name=lanekeeper-$host.txt
  # An earlier file may be the only record from before a merge.
  count=1
  while [ -e "$folder/$name" ] || [ -L "$folder/$name" ]; do
    count=$((count + 1))
    name=lanekeeper-$host-$count.txt
  done
  file=$folder/$name
  # The file is new and its owner's alone, also in a folder where others can write.
  umask 077
  set -C
  if ! gather "$@" | hide_secrets >"$file"; then
    echo "$file is incomplete. Run this in a folder with free space." >&2
    return 1
  fi
  if ! grep -q '^\[.*\]\$ ' "$file"; then
    cat "$file" >&2
    rm -f "$file"
    echo 'Nothing could be read here. Run this where consul, nomad or serf runs, or name a log file or a page.' >&2
    return 1
  fi
  # So that whoever used sudo can copy it.
  [ -z "$SUDO_UID" ] || chown "$SUDO_UID" "$file"
  sed -n 's/^# not read: /Not read: /p' "$file"
  printf '\nAll else is in %s. Do the same on a server of each other side.\n' "$file"
  printf 'Then, where Lanekeeper is installed, with the files of all hosts:\n\n'
  printf '  scp %s:%s . && lanekeeper diagnose %s\n' "$host" "$file" "$name"
}

main "$@"
`;

export function addCommand(program: Command): void {
  program
    .command("collect")
    .description(
      "print a shell script that gathers on a server what `diagnose` can use, without keys and tokens",
    )
    .option("-o, --output <file>", "write it to this file; PowerShell's > would break the script")
    .action(({ output }: { output?: string }) => {
      if (output === undefined) return void process.stdout.write(verbatim(COLLECT_SCRIPT));
      const written = writeFiles([generatedFile(output, COLLECT_SCRIPT)]);
      if (!written.ok) process.exitCode = exitWith(2, written.error.message);
    });
}
