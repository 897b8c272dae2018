/**
 * Shell lines that look for a rule which drops the traffic that a script has just allowed. They stay English.
 *
 * A rule counts only if all its conditions are understood. One that depends on an interface, a mark or a named set is
 * passed over.
 */

/** A source range, a protocol, and a port. */
export type AllowedTraffic = readonly [from: string, protocol: string, port: number];

/**
 * `first_drop PROGRAM TABLE CHAIN` follows each new connection in `$admitted` through iptables' chains, and prints the
 * first rule that drops one.
 *
 * `bits` writes a range as its leading bits, so that one range holds another if it begins it. IPv6 ranges count only if
 * they are equal. A rule that lets packets pass must hold our whole range, while any other needs only to overlap it.
 */
export const FIRST_DROP =
  String.raw`first_drop() { "$1" -w -t "$2" -S 2>/dev/null | awk -v first="$3" -v admitted="$admitted" '
  function bits(range,  p, i, all) { if (split(range, p, /[.\/]/) < 5) return "+" range ";"
    for (i = 0; i < p[5]; i++) all = all int(p[int(i / 8) + 1] / 2 ^ (7 - i % 8)) % 2; return "+" all }
  function has(ports,  p, ends, n, last) {
    for (n = split(ports, p, ","); n; n--) { last = split(p[n], ends, ":"); if (ends[1] <= port && port <= ends[last]) return 1 } }
  function fits(key, value) { return key == "-m" || key value == "--dst-typeLOCAL" || key value == "-p" protocol ||
    key ~ /^--dports?$/ && has(value) || key ~ /^--(ct)?state$/ && value ~ /NEW/ }
  function walk(chain,  k, w, n, i, source, found) { for (k = 1; k <= count[chain]; k++) {
    n = split(rule[chain, k], w, " "); source = "+"
    for (i = 3; i < n && (w[i] == "-s" || fits(w[i], w[i + 1])); i += 2) if (w[i] == "-s") source = bits(w[i + 1])
    if (w[i] !~ /^-[jg]$/ || index(from, source) != 1 && index(source, from) != 1) continue
    found = w[i + 1] ~ /^(DROP|REJECT)$/ ? rule[chain, k] : w[i + 1] ~ /^(ACCEPT|RETURN)$/ ? w[i + 1] : walk(w[i + 1])
    if (found ~ /^-/ || found && index(from, source) == 1) return found == "RETURN" ? "" : found } }
  { gsub(/ -m comment --comment ("[^"]*"|[^ ]+)/, "") } $1 == "-A" { rule[$2, ++count[$2]] = $0 } $0 == "-P " first " DROP" { policy = $0 }
  END { for (n = split(admitted, word, " "); n; n -= 3) { from = bits(word[n - 2]); protocol = word[n - 1]; port = word[n] + 0
    if (!(found = walk(first))) found = policy; if (found ~ /^-/) { print found; exit } } }'; }`.split("\n");

/** A pattern for a line of `nft -s list` that drops one of these ports, from any address. */
export function portDropIn(admitted: readonly AllowedTraffic[]): string {
  const matches = [...Map.groupBy(admitted, ([, protocol]) => protocol)].map(([protocol, each]) => {
    const ports = [...new Set(each.map(([, , port]) => port))].join("|");
    return `(${protocol}|th) dport ([{] ([0-9-]+, )*)?(${ports})((, [0-9-]+)* [}])?`;
  });
  return `\\t(meta l4proto [{] tcp, udp [}] )?(${matches.join("|")}) (counter )?(log.* )?(drop|reject)`;
}

/** Sets `drop` to a rule that comes before any input chain of a filter, so that no accept there can overrule it. */
export function findEarlyDrop(program: string, admitted: readonly AllowedTraffic[]): string[] {
  return [
    `[ "$drop" ] || drop=$({ first_drop ${program} raw PREROUTING; first_drop ${program} mangle PREROUTING; first_drop ${program} mangle INPUT`,
    `  nft -s list ruleset 2>/dev/null | awk '$1 == "chain" { early = 0 } /hook (prerouting|ingress)/ { early = 1 }`,
    `    early && /${portDropIn(admitted)}/ { $1 = $1; print }'; } | head -n 1)`,
  ];
}
