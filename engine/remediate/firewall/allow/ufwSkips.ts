/**
 * Shell lines that find out whether ufw's rules let our traffic in. ufw skips a new rule if it has one with the same
 * addresses, port and protocol, wherever that stands and even if it denies, and still exits with 0. For example, after
 * `ufw deny 8301` and then `ufw allow from 10.1.0.0/16 to any port 8301 proto tcp`, the port stays closed.
 * The lines stay English (they aren't translated), because they are shell code.
 */
import type { AllowedTraffic } from "./visibleDrops.ts";

/**
 * Sets `obstacle` to the first rule that refuses some of this traffic before a rule allows exactly it. The lines read
 * what ufw has loaded into the kernel, because `ufw status` is translated, and hides the ports of a profile. They compare
 * ranges with Python, in which ufw is written.
 */
export function findUfwObstacle(
  program: string,
  chain: string,
  admitted: readonly AllowedTraffic[],
): string[] {
  const overlap = `python3 -c 'import sys; from ipaddress import ip_network as n; sys.exit(not n(sys.argv[1]).overlaps(n(sys.argv[2])))'`;
  return [
    `[ "$obstacle" ] || obstacle=$(printf '%s %s %s\\n' ${admitted.flat().join(" ")} | while read -r from protocol port; do`,
    `  ${program} -w -S ${chain} 2>/dev/null | awk -v from="$from" -v protocol="$protocol" -v port="$port" '`,
    `    $0 == "-A ${chain} -s " from " -p " protocol " -m " protocol " --dport " port " -j ACCEPT" { allowed = 1; exit }`,
    `    / -j (DROP|REJECT|ufw6?-user-limit( |$))/ { split("", o); for (i = 3; i < NF; i++) o[$i] = $(i + 1)`,
    `      n = split(o["--dport"] o["--dports"], ports, ","); hit = !n`,
    `      for (i = 1; i <= n; i++) { last = split(ports[i], ends, ":"); if (ends[1] <= port && port <= ends[last]) hit = 1 }`,
    `      if (hit && (!o["-p"] || o["-p"] == protocol)) print (o["-s"] ? o["-s"] : from), $0 }`,
    `    END { if (NR && !allowed) print from, "its default, until you run ufw reload" }' |`,
    `    while read -r source rule; do ${overlap} "$source" "$from" && echo "$rule"; done`,
    "done | head -n 1)",
  ];
}
