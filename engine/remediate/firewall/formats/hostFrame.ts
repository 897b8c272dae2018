/**
 * The part of a script that every format shares: finding the side, the guard, the rollback timer, the five tasks. It
 * calls these functions, defined before it: `dry_run`, `load`, `unload`, `list_rules`, `loaded_rules`, `dropped`,
 * `own_ports`, `expected`, `flush_flows`.
 */
import { shellWord } from "../../../base/shell.ts";
import { lineText } from "../plainText.ts";
import type { Policy } from "../policy.ts";
import { fn } from "./header.ts";

export function hostFrame(policy: Policy, needs: readonly string[], isRouter: boolean): string[] {
  return [
    ...fn("say", [`printf 'lanekeeper: %s\\n' "$*" >&2`]),
    ...fn("refuse", ['say "$*"', "exit 1"]),
    ...(isRouter ? FINDING_A_ROUTER : findingTheSide(policy)),
    ...fn("need", [
      ...needs.map(
        (program) => `command -v ${program} >/dev/null 2>&1 || refuse "${program} is not installed"`,
      ),
      '[ "$(id -u)" = 0 ] || refuse "must run as root"',
    ]),
    ...fn("in_place", ['[ "$(list_rules | wc -l)" -eq "$(expected)" ]']),
    ...GUARD,
    ...rollbackTimer(isRouter),
    ...TASKS,
    "",
    ...readingOfArguments(isRouter),
  ];
}

function findingTheSide({ a, b }: Policy): string[] {
  const names = `A (${lineText(a.name, 40)}) or B (${lineText(b.name, 40)})`;
  return [
    ...fn("is_listed", [
      "wanted=$1",
      "shift",
      'for each; do [ "$each" != "$wanted" ] || return 0; done',
      "return 1",
    ]),
    ...fn("own_addresses", [`ip -o addr show | awk '{ split($4, part, "/"); print part[1] }'`]),
    ...fn("detect_side", [
      "for address in $(own_addresses); do",
      "  # shellcheck disable=SC2086",
      '  if is_listed "$address" $addresses_A; then found=A',
      '  elif is_listed "$address" $addresses_B; then found=B',
      "  else continue; fi",
      '  [ -z "$side" ] || [ "$side" = "$found" ] || refuse "this host has addresses of both sides; name one with --side"',
      "  side=$found",
      "done",
      `[ -n "$side" ] || refuse ${shellWord(`this host has no address of side ${names}; nothing was changed`)}`,
    ]),
    ...fn("find_side", ['[ -n "$side" ] || detect_side', 'here="side $side"']),
  ];
}

/**
 * Refuses a machine that forwards nothing: its rules would never match, and the script would report success.
 */
const FINDING_A_ROUTER = fn("find_side", [
  'forwards() { [ "$(cat "/proc/sys/net/$1" 2>/dev/null)" = 1 ]; }',
  'forwards ipv4/ip_forward || forwards ipv6/conf/all/forwarding || refuse "this machine forwards neither IPv4 nor IPv6, so it is not a router; nothing was changed"',
  'here="this router"',
]);

/**
 * Refuses to open a port that the loaded revision blocks. It reads the firewall itself, so it also knows rules that were
 * loaded by hand or by an earlier release, or that have outlasted a reboot.
 */
const GUARD = [
  ...fn("loaded_ports", [
    `loaded_rules | awk '{ sub(/comment .*/, "") }`,
    `  !match($0, /dports? [{ ]*[0-9][0-9, ]*/) { print "all"; next }`,
    `  { ports = substr($0, RSTART, RLENGTH); gsub(/[^0-9]+/, "\\n", ports); print ports }' | sort -u`,
  ]),
  "# script_of REVISION: prints the path of a script that loads it, if there is one.",
  ...fn("script_of", [
    'for script in "$(cat "$applied" 2>/dev/null)" "$(dirname "$0")"/*.sh; do',
    '  if grep -qs "^# Lanekeeper rule set $set_id, revision $1," "$script"; then echo "$script"; return 0; fi',
    "done",
  ]),
  ...fn("guard", [
    "# The timer may go back to the revision that was confirmed.",
    'if [ -n "$open_ports" ] || [ "$0" = "$kept" ]; then return 0; fi',
    "opened=''",
    "for port in $(loaded_ports); do",
    '  case " $(own_ports) " in " all " | *" $port "*) ;; *) opened="${opened:+$opened, }$port" ;; esac',
    "done",
    '[ -n "$opened" ] || return 0',
    'case "$opened" in all) opened="all other ports" ;; *,*) opened="ports $opened" ;; *) opened="port $opened" ;; esac',
    `stricter=$(loaded_rules | sed -n 's/.* rev=\\([0-9a-f]*\\).*/\\1/p' | sed -n 1p)`,
    'script=$(script_of "$stricter")',
    'say "$here: this script would open $opened, which the loaded rules block; nothing was changed"',
    'say "use ${script:-the script that has these rules}${stricter:+ (revision $stricter)} instead"',
    'refuse "only if you mean to open $opened, add --open-ports"',
  ]),
];

/**
 * The timer restores the last confirmed revision from a saved copy of its script, or removes the rules if no revision
 * was confirmed. `undo` doesn't need that copy.
 */
const rollbackTimer = (isRouter: boolean): string[] => [
  "# arm SECONDS: outlives this shell and the connection that started it; a newer apply or a confirm disarms it.",
  ...fn("arm", [
    'token="$$.$(date +%s).$1"',
    `echo "$token" >"$pending" || refuse "cannot write $pending; set LANEKEEPER_RUN to a folder of root's"`,
    "(",
    "  trap '' HUP INT TERM",
    '  sleep "$1"',
    "  # Some tools load slowly: don't roll back before they are done.",
    '  while kill -0 "$$" 2>/dev/null; do sleep 1; done',
    '  if [ "$(cat "$pending" 2>/dev/null)" = "$token" ]; then roll_back; fi',
    ") </dev/null >/dev/null 2>&1 &",
  ]),
  ...fn("roll_back", [
    'if [ -f "$kept" ] && [ "$0" != "$kept" ]; then',
    `  if sh "$kept" apply --confirm-within 0${isRouter ? "" : ' --side "$side"'}; then return 0; fi`,
    "fi",
    "unload || return 1",
    'rm -f "$pending"',
  ]),
  ...fn("back_out", [
    'if roll_back; then refuse "$*; this machine is as it was before"; fi',
    'refuse "$*, and so did the rollback: run undo"',
  ]),
  ...fn("keep", [
    'rm -f "$pending"',
    'if [ ! -f "$0" ]; then rm -f "$kept"; elif [ "$0" != "$kept" ]; then cat "$0" >"$kept"; fi',
  ]),
];

/** A person needs longer than this to check anything between `apply` and `confirm`. */
const PASTED_WITHIN_SECONDS = 3;

const TASKS = [
  ...fn("check", [
    "find_side",
    "guard",
    'dry_run || refuse "the rules do not pass the dry run"',
    'if in_place; then say "$here: the rules pass the dry run; this revision is in place already"',
    'else say "$here: the rules pass the dry run; $(expected) rules would be loaded"; fi',
  ]),
  ...fn("apply", [
    "find_side",
    "# Run again by whatever keeps hosts as they should be, it must not start a timer over rules that were confirmed.",
    'if in_place && [ ! -e "$pending" ]; then say "$here: this revision is in place and confirmed; nothing was changed"; return 0; fi',
    "guard",
    'dry_run || refuse "the rules do not pass the dry run; nothing was changed"',
    "# In case loading drops the connection to this host. The time starts again when loading is done.",
    'if [ "$within" -gt 0 ]; then arm "$within"; fi',
    'load || back_out "loading failed"',
    "flush_flows",
    'in_place || back_out "loading left out rules"',
    'if [ "$0" != "$kept" ]; then readlink -f "$0" >"$applied" || :; fi',
    'if [ "$within" -gt 0 ]; then arm "$within"; fi',
    'say "$here: $(expected) rules in place"',
    'if [ "$within" -eq 0 ]; then keep; return 0; fi',
    'if [ -f "$kept" ]; then say "to keep them, run within $within s: sh $0 confirm. Otherwise the revision that was confirmed before comes back"',
    'else say "to keep them, run within $within s: sh $0 confirm. Otherwise they are removed"; fi',
  ]),
  ...fn("confirm", [
    "find_side",
    'in_place || refuse "nothing to confirm: revision $revision is not in place"',
    "# In a terminal, a confirm right after apply was pasted with it, so nothing was checked in between.",
    `if [ -t 0 ] && [ -f "$pending" ] && [ $(($(date +%s) - $(cut -d. -f2 "$pending"))) -le ${PASTED_WITHIN_SECONDS} ]; then`,
    '  refuse "NOT confirmed: this came right after apply. Check that you can still log in, then run again: sh $0 confirm"',
    "fi",
    "keep",
    'say "$here: kept until undo"',
  ]),
  ...fn("verify", [
    "find_side",
    "list_rules",
    'in_place || refuse "$here: revision $revision is NOT in place ($(list_rules | wc -l) of $(expected) rules)"',
    'say "$here: $(expected) rules in place, $(dropped) packets dropped so far"',
    'if [ "$(dropped)" = 0 ]; then say "no packet was dropped yet. If the other side still gossips with this host, its packets come from other addresses (IPv6, NAT)"; fi',
    'if [ -e "$pending" ]; then say "the rollback timer is running: run confirm to keep the rules"; fi',
  ]),
  ...fn("undo", [
    'rm -f "$pending" "$kept" "$applied"',
    "unload",
    'say "set $set_id is removed from this host"',
  ]),
  ...fn("usage", [`sed -n '2,/^set -eu/{s/^# \\{0,1\\}//p;}' "$0" >&2`, "exit 2"]),
];

function readingOfArguments(isRouter: boolean): string[] {
  return [
    "task=${1:-}",
    "open_ports=''",
    "[ $# -eq 0 ] || shift",
    "while [ $# -gt 0 ]; do",
    '  case "$1" in',
    "    --confirm-within) within=${2:-}; shift ;;",
    "    --open-ports) open_ports=yes ;;",
    ...(isRouter ? [] : ["    --side) side=${2:-}; shift ;;"]),
    "    *) usage ;;",
    "  esac",
    "  [ $# -eq 0 ] || shift",
    "done",
    `case "$within" in '' | *[!0-9]*) refuse "--confirm-within needs a number of seconds" ;; esac`,
    ...(isRouter ? [] : [`case "$side" in '' | A | B) ;; *) refuse "--side needs A or B" ;; esac`]),
    'case "$task" in',
    '  apply | check | confirm | verify | undo) need; "$task" ;;',
    "  *) usage ;;",
    "esac",
  ];
}
