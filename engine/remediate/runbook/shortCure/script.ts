/**
 * Writes `cure.sh`, which does the steps of the short cure on an agent's host, and `cure.txt` with its bare
 * commands. Tokens and the new gossip key come from the host's environment, and are never printed. The script
 * stays English, like all commands. test/netns/shortCure.ts runs it on real agents.
 */
import { formatAddress } from "../../../base/address.ts";
import {
  membersCommandOf,
  NOMAD,
  raftProductOf,
  type RaftKind,
  type RaftProduct,
} from "../../../base/products.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import type { RuleFile } from "../../firewall/format.ts";
import { rpcPortOf, serverFolder } from "../agentText.ts";
import type { RunbookCase } from "../case.ts";
import { cureMembers } from "./members.ts";

/** The lines of the script that differ by more than a command's name. */
interface Dialect {
  /** The column of a member's state in the lists of members. */
  readonly stateColumn: number;
  /** Takes this server out of Raft: the bare command, and the script's lines. */
  readonly leave: readonly [bare: string, ...lines: string[]];
  readonly keySetting: string;
  readonly review: string;
}

const DIALECTS: Readonly<Record<RaftKind, Dialect>> = {
  consul: {
    stateColumn: 3,
    leave: [
      "consul leave",
      'consul info >/dev/null 2>&1 || use_token "$other_token"',
      "# The agent may end before it has answered.",
      'answer=$(consul leave 2>&1) || case $answer in *EOF* | *"connection reset"*) ;; *) fail "$answer" ;; esac',
    ],
    keySetting: 'encrypt = "%s"',
    review: `keys=$(consul kv get -recurse -detailed -base64)
  echo "Keys, the last changed first:"
  echo "$keys" | awk -v since="$1" '$1 == "Key" { sub(/^Key +/, ""); key = $0 } $1 == "ModifyIndex" && $2 > since { print $2, key }' | sort -rn
  echo "Services:"
  consul catalog services`,
  },
  nomad: {
    stateColumn: 4,
    leave: [
      "nomad operator raft remove-peer -peer-id ID",
      `id=$(echo "$peers" | awk -v rpc="$rpc" '$3 == rpc { print $2 }')`,
      'either nomad operator raft remove-peer -peer-id "$id"',
    ],
    keySetting: 'server { encrypt = "%s" }',
    review: NOMAD.raft.review.join("\n  "),
  },
};

export function cureFiles(runbookCase: RunbookCase): RuleFile[] {
  const product = raftProductOf(runbookCase.poolKind);
  const kind = product.program;
  const dialect = DIALECTS[kind];
  // Only the WAN pool shows other datacenters. A product without one has a single list.
  const wanList = membersCommandOf(kind, "wan");
  const lists = [...new Set([product.commands.members, wanList])];
  const script = [
    opening(runbookCase, product),
    saveTask(product, wanList),
    leaveTasks(product, dialect, lists),
    resetTask(product, dialect),
    restoreTask(product),
    checkTasks(product, dialect, lists),
    closing(runbookCase, product),
  ].join("\n\n");
  return [
    { name: "cure.sh", languageId: "shellscript", text: `${script}\n` },
    { name: "cure.txt", languageId: "plaintext", text: bareCommands(runbookCase, product, dialect) },
  ];
}

function bareCommands({ id }: RunbookCase, product: RaftProduct, dialect: Dialect): string {
  const { program, configFolder, commands, files, raft } = product;
  return `# Lanekeeper cure commands of runbook ${id}: what cure.sh changes, without its checks.

# save, on every server
${raft.snapshot} save -stale FILE

# leave, on each server that leaves
${dialect.leave[0]}

# drop and remove, on a server that stays, for each member of the other side that has failed
${commands.forceLeave} NAME

# reset, on each stopped agent that leaves
cd ${serverFolder(program)}" && mv raft serf* OLD/
printf '${dialect.keySetting}\\n' "$NEW_KEY" >${configFolder}/${KEY_FILE}
echo "alive: NAME ADDRESS" >>${files.serfSnapshot}    # for each server of its own side

# restore, on the server with the file
${program} acl bootstrap    # only with ACLs
${raft.snapshot} restore FILE
`;
}

/** It sorts last in the config folder, so it overrides the old key. */
const KEY_FILE = "zz-gossip-key.hcl";

function opening({ id }: RunbookCase, { configFolder, api }: RaftProduct): string {
  return `#!/bin/sh
# Lanekeeper cure commands of runbook ${id}. cure.txt has them without the checks.
# Run a task as root, when the runbook asks for it. The script reads these variables:
#   DATA_DIR          the agent's data_dir
#   TOKEN_A, TOKEN_B  with ACLs: a management token of each side, as it was before the merge
#   NEW_KEY           for reset: the new gossip key
#   CONFIG_DIR        for reset: the agent's config folder, if it isn't ${configFolder}
#   AGENT_NAME        the agent's name, if this host doesn't have the address that it advertises
set -eu
umask 077

fail() { echo "cure.sh: $*" >&2; exit 1; }

use_token() {
  [ -z "$1" ] || { unset ${api.tokenVariable}_FILE; export ${api.tokenVariable}="$1"; }
}

# The leader may know only the other side's token.
either() { "$@" 2>/dev/null || (use_token "$other_token"; "$@"); }

only_on() { [ "$side" = "$1" ] || fail "$name is on side $side, and this is for side $1. Nothing was changed."; }

# The RPC addresses of a side's servers, with a blank on both ends of each.
servers_of() { members | awk -v side="$1" '$1 == side && $5 != "-" { printf " %s ", $5 }'; }

begin_report() { echo "== $1 report ${id}/$number $name"; }

show() { echo "\\$ $*"; "$@"; }`;
}

function saveTask({ raft }: RaftProduct, wanList: string): string {
  return `# Prints whose mark and whose servers a snapshot has. Nothing for a file that can't be restored.
describe() {
  ${raft.snapshot} inspect "$2" >/dev/null || return 0
  meta=$(tar xzOf "$2" meta.json)
  marks=
  if tar xzOf "$2" state.bin 2>/dev/null | grep -qaF -e "$mark_a"; then marks=a; fi
  if tar xzOf "$2" state.bin 2>/dev/null | grep -qaF -e "$mark_b"; then marks=\${marks}b; fi
  servers=
  for each in a b; do
    for address in $(servers_of $each); do
      case $meta in *\\""$address"\\"*) servers=$servers$each; break ;; esac
    done
  done
  id=$(echo "$meta" | grep -oE '"[0-9]+-[0-9]+-[0-9]+"' | tr -d '"')
  echo "$1 $id marks=$marks servers=$servers $(readlink -f "$2")"
}

# save MARK_A MARK_B [BACKUP...]: saves this server's data, and reports which snapshots hold whose.
save() {
  { [ -n "\${1:-}" ] && [ -n "\${2:-}" ] && [ "$1" != "$2" ]; } || fail "set MARK_A and MARK_B to two different names"
  mark_a=$1 mark_b=$2
  shift 2
  for file in "$@"; do [ -s "$file" ] || fail "there is no file $file"; done
  now=$work/saved-$(date +%s)
  # A new snapshot deletes an old one. Hard links keep it, and take no space.
  cp -al "$data/raft/snapshots" "$now.before" || [ -d "$now.before" ]
  outcome=stalled
  for _ in 1 2 3 4 5 6; do
    if error=$(${raft.snapshot} save -stale "$now.snap" 2>&1); then outcome=saved; break; fi
    case $error in
      *"cannot take snapshot now"*) either ${raft.harmlessWrite} >/dev/null 2>&1 || :; sleep 3 ;;
      *"ACL not found"* | *"ermission denied"* | *"token not found"*) outcome=refused; break ;;
      *) fail "$error" ;;
    esac
  done
  for folder in "$data"/raft.copy-*/snapshots/*[0-9] "$work"/*.before/*[0-9]; do
    file=$work/\${folder##*/}.snap
    [ ! -e "$file" ] || continue
    # Raft may have been deleting it while it was copied.
    (cd "$folder" && sha256sum meta.json state.bin) >"$work/SHA256SUMS" 2>/dev/null || continue
    # Without -b1, tar pads the archive, which Raft's reader refuses.
    tar -b1 -czf "$file.part" -C "$folder" meta.json state.bin -C "$work" SHA256SUMS
    mv "$file.part" "$file"
  done
  begin_report save
  for file in "$work"/*.snap saved-*.snap "$@"; do
    if [ "$file" = "$now.snap" ]; then describe now "$file"; elif [ -s "$file" ]; then describe file "$file"; fi
  done
  if [ $outcome = refused ]; then
    echo "token refused"
  else
    peers=$(show ${raft.listPeers} -stale) || echo "no peers"
    echo "== lists"
    echo "$peers"
    show ${wanList}
  fi
  echo "== end"
}`;
}

function leaveTasks(
  { commands, raft }: RaftProduct,
  { stateColumn, leave }: Dialect,
  lists: string[],
): string {
  return `# leave SIDE: takes this server out of Raft. Two that were out and still ran could elect a leader, so
# they take turns. The leader goes last, so that there is one election.
leave() {
  only_on "$1"
  # An election may be running, or Raft may still list the server that left before this one.
  for _ in 1 2 3 4 5 6 7 8; do
    if peers=$(either ${raft.listPeers} 2>/dev/null); then
      case $peers in *" $rpc "*) [ "$(whose_turn)" != "$rpc" ] || break ;; *" leader "*) break ;; esac
    fi
    sleep 3
  done
  peers=$(either ${raft.listPeers})
  case $peers in *" $rpc "*) ;; *" leader "*) return ;; *) fail "Raft has no leader. Nothing was changed." ;; esac
  [ "$(whose_turn)" = "$rpc" ] || fail "it is the turn of the server at $(whose_turn). Nothing was changed here.
If that server is already stopped, run 'sh cure.sh drop $side' on a server that stays, and try again."
  ${leave.slice(1).join("\n  ")}
}

whose_turn() {
  echo "$peers" | awk -v own="$(servers_of "$side")" 'index(own, " " $3 " ") {
    if ($4 == "leader") last = $3; else if (!first) first = $3 } END { print first ? first : last }'
}

# drop SIDE: force-leaves the failed members of that side, and prints its members that haven't left.
drop() {
  [ "$side" != "$1" ] || fail "run this on a server of the other side. Nothing was changed."
  rows=$(${lists.join(" && ")})
  # Names in the WAN pool end in the datacenter.
  { members; echo; echo "$rows"; } | awk -v side="$1" '!NF { listed = 1 }
    !listed { if ($1 == side) known[$6]; next }
    { name = $1; if (!(name in known)) sub(/\\.[^.]*$/, "", name) }
    name in known && $${stateColumn} != "left" { print name, $${stateColumn} }' | sort -u | while read -r member state; do
    [ "$state" != failed ] || ${commands.forceLeave} "$member" >/dev/null
    echo "$member $state"
  done
}

# remove SIDE: drops the members of that side as they fail, for up to three minutes, and reports.
remove() {
  until=$(($(date +%s) + 180))
  while [ "$(date +%s)" -lt $until ]; do
    rest=$(drop "$1")
    rest=$rest$(${raft.listPeers} -stale | awk -v own="$(servers_of "$1")" 'index(own, " " $3 " ")')
    [ -n "$rest" ] || break
    sleep 2
  done
  check
}`;
}

function resetTask({ configFolder, files }: RaftProduct, { keySetting }: Dialect): string {
  return `# reset SIDE: sets this agent's Raft and gossip state aside, and gives it the new key.
reset() {
  only_on "$1"
  if grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") " /proc/net/udp /proc/net/udp6; then
    fail "the agent still runs. Stop it, and whatever restarts it. Nothing was changed."
  fi
  case $(printf %s "\${NEW_KEY:-}" | base64 -d 2>/dev/null | wc -c) in
    16 | 24 | 32) ;;
    *) fail "set NEW_KEY to a gossip key" ;;
  esac
  [ -e "$work/old.keyring" ] || cat "$data/${files.keyring}" >"$work/old.keyring" 2>/dev/null || :
  if printf %s "$NEW_KEY" | grep -qFf - "$work/old.keyring"; then fail "NEW_KEY is the old key"; fi
  config=\${CONFIG_DIR:-${configFolder}}
  [ -d "$config" ] || fail "there is no folder $config. Set CONFIG_DIR to the agent's config folder."
  old=$work/old-$(date +%s)
  mkdir "$old"
  for each in "$data/raft" "$data"/serf*; do [ ! -e "$each" ] || mv "$each" "$old"; done
  printf '${keySetting}\\n' "$NEW_KEY" >"$config/${KEY_FILE}"
  # The agent joins these when it starts, even if its config names no server.
  mkdir "$data/serf"
  members | awk -v side="$side" '$1 == side && $5 != "-" { print "alive:", $6, $4 }' >"$data/${files.serfSnapshot}"
  chown -R "$(stat -c %u:%g "$data")" "$data/serf" "$config/${KEY_FILE}"
}`;
}

function restoreTask({ program, api, raft }: RaftProduct): string {
  return `# restore SIDE FILE: waits for a leader, and restores the file unless Raft has a server of the other side.
restore() {
  only_on "$1"
  [ -e "$work/old.keyring" ] || fail "this server wasn't reset. Nothing was changed."
  for _ in $(seq 60); do
    # With ACLs, the empty cluster knows no token yet. The restore brings back the old ones, and ends this one.
    token=$(unset ${api.tokenVariable}; ${program} acl bootstrap 2>/dev/null | awk '/^Secret ?ID/ { print $NF }')
    [ -z "$token" ] || echo "$token" >"$work/token"
    [ ! -s "$work/token" ] || use_token "$(cat "$work/token")"
    if answer=$(${raft.listPeers} 2>&1); then
      strangers=$(echo "$answer" | awk -v own="$(servers_of "$side")" 'NR > 1 && NF && !index(own, " " $3 " ")')
      [ -z "$strangers" ] || fail "Raft has servers that aren't of this side. Nothing was restored: $strangers"
      if answer=$(${raft.snapshot} restore "$2" 2>&1); then
        rm -f "$work/token"
        touch "$work/restored"
        echo "$answer"
        return
      fi
    fi
    sleep 2
  done
  fail "$answer"
}`;
}

function checkTasks({ files, raft }: RaftProduct, { review }: Dialect, lists: string[]): string {
  return `# check: reports the members and peers of this server.
check() {
  begin_report check
  if [ -e "$work/old.keyring" ] && [ -s "$data/${files.keyring}" ] && ! cmp -s "$work/old.keyring" "$data/${files.keyring}"; then
    echo "new gossip key"
  fi
  [ ! -e "$work/restored" ] || echo restored
  echo "== lists"
  show ${raft.listPeers}
${lists.map((list) => `  show ${list}`).join("\n")}
  echo "== end"
}

# review INDEX: lists what the other side may have written. Changes nothing.
review() {
  ${review}
}`;
}

function closing(runbookCase: RunbookCase, { program, api }: RaftProduct): string {
  return `# Side, number, IP address, gossip address, RPC address, name.
members() {
  cat <<'END'
${memberTable(runbookCase)}
END
}

here=$(ip -o address 2>/dev/null | awk '{ sub("/.*", "", $4); printf " %s ", $4 }')
row=$(members | awk -v node="\${AGENT_NAME:-}" -v here="$here" 'node ? $6 == node : index(here, " " $3 " ")')
[ "$(echo "$row" | wc -w)" -eq 6 ] || fail "can't tell which agent runs here. Set AGENT_NAME to its name."
read -r side number ip port rpc name <<END
$row
END
port=\${port##*:}
case \${${api.addressVariable}:-localhost} in
  unix:* | *localhost* | *127.0.0.1* | *"[::1]"* | *"/$ip:"* | "$ip:"* | *"[$ip]"*) ;;
  *) fail "${api.addressVariable} must name this host's own agent, such as 127.0.0.1 with its port" ;;
esac
if [ "$side" = a ]; then
  use_token "\${TOKEN_A:-}"; other_token=\${TOKEN_B:-}
else
  use_token "\${TOKEN_B:-}"; other_token=\${TOKEN_A:-}
fi
data=${serverFolder(program)}"
[ -d "$data/serf" ] || fail "DATA_DIR isn't this agent's data_dir: there is no $data/serf"
data=$(readlink -f "$data")
work=$data/lanekeeper-${runbookCase.id}
mkdir -p "$work"

case \${1:-} in
  save | leave | drop | remove | reset | restore | check | review) "$@" ;;
  *) fail "name a task: save, leave, drop, remove, reset, restore, check, or review" ;;
esac`;
}

/** Names come from the network. One that a shell or a URL could misread is left to the user. */
function memberTable(runbookCase: RunbookCase): string {
  const members = cureMembers(runbookCase);
  const inUse = new Set(members.filter(({ state }) => state === "alive").map(({ ip }) => ip));
  return members
    .map((member) => {
      const { side, id, name } = member;
      const ip = /^[\da-f.:]+$/i.test(member.ip) ? member.ip : "?";
      const rpc = isServer(member)
        ? formatAddress({ ip, port: rpcPortOf(member, runbookCase.poolKind) })
        : "-";
      const safeName = /^\w[\w.-]*$/.test(name) ? name : `member-${id}?`;
      // A host finds itself by its address, which a member that is gone may have had before.
      const own = member.state !== "alive" && inUse.has(ip) ? "?" : ip;
      return [side, id, own, formatAddress({ ip, port: member.port }), rpc, safeName].join(" ");
    })
    .join("\n");
}
