/**
 * What `hideSecrets.ts` does, for a host without Node: `awk` hides a value below its name, and then `sed` hides what
 * a line shows by itself. They have no lookaround, so these rules are coarser. Both ways are tested with the same
 * examples, in `test/support/secretPlaces.ts`.
 */

/** A secret word and the rest of the name that has it. */
const NAME =
  String.raw`(token|secret|passw|passphrase|passcode|_pass|pwd|secret id|(consul|nomad|vault)_license|credential|authorization|cookie|` +
  String.raw`(api|access|private|auth|account|gossip|master|shared|signing|serf|routing|service|license|recovery|unseal|encryption)[ _-]?key|` +
  String.raw`(rpc|http|basic)[_-]?auth)[a-z0-9_.-]*`;

/** `\"a\"`, `"a"`, `'a'`, `[a, b]`, or a bare word as in `Bearer a`. The line may end before a quote is closed. */
const VALUE = String.raw`(\\"[^"\\]*(\\")?|"([^"\\]|\\.)*"?|'[^']*'?|\[[^]]*\]|((Bearer|Basic|Digest|Token) +)?[^] "',;&)}]+)`;

/**
 * For any POSIX `awk`. It hides only lines that look like a value, so that a log goes on after a message that ends
 * with `token:`. `below` says where the values of the last secret name are.
 */
export const AWK_SCRIPT = String.raw`BEGIN {
  name = "(${NAME}|encrypt|[_-]auth|[^a-z](pass|pw))[\\\\\"']*"
  word = "(\".*\"|'.*'|[^ \t]*[^] \t:{}[,])[ ,\\\\]*$"
}

function hide_after(start, value) {
  if (!match(text, "^" start) || substr(text, RLENGTH + 1) !~ "^" value) return 0
  shown = substr(text, 1, RLENGTH) "•••"
  return 1
}

# Hides the line's value, and returns whether more can follow.
function hide_below() {
  if (below == "value") {
    hide_after("(- +)?\"?value\"? *[:=] *", ".")
  } else if (below == "argument") {
    if (!hide_after("- +", "[\"']?[^-\"']") && text ~ /^["']?[^-"']/ && (was_continued || text ~ "^" word))
      sub(/^("[^"]*"|'[^']*'|[^ \t]+)/, "•••", shown)
  } else if (below == "heredoc") {
    return text != last_line && hide_after("", word)
  } else if (below == "text") {
    return indent > name_indent && hide_after("", ".")
  } else if (text !~ /^[]}]/ && indent >= name_indent) {
    is_inside = indent > name_indent || below == "brackets"
    if (tolower(text) ~ /^(- +)?"?((node|raft)[_-]?)?id"? *[:=]/) return is_inside
    if (hide_after("- +", word)) return 1
    if (hide_after("", word)) return is_inside
    if (is_inside && hide_after("(- +)?\"?[A-Za-z_][A-Za-z0-9_.-]*\"?( *= *|: +)", "[^{[ ]")) return 1
    return indent > name_indent
  }
  return 0
}

function place_below(line) {
  if (line ~ name " *[:=] *<<[-~]?[\"']?[a-z_]+[\"']?$" || line ~ /-----begin [a-z ]*private key-----$/) return "heredoc"
  if (line ~ name " *: *[|>][-+0-9]*$") return "text"
  if (line ~ name " *[:=]? *[{[]$") return "brackets"
  if (line ~ name "( is| was)? *(:|=>?)$" || line ~ "^[a-z0-9_.-]*" name "$") return "indented"
  if (line ~ "(^|[ \"'[])--?[a-z0-9_.-]*" name ",?$" || line ~ name "[ =]*\\\\$") return "argument"
  if (line ~ "(name|key)\"? *[:=] *[\"']?[a-z0-9_.-]*" name ",?$") return "value"
  return ""
}

{
  # The journal, syslog and container runtimes put the time and the source before each line.
  match($0, /^(([A-Z][a-z][a-z] +[0-9]+ |[0-9][-0-9]+T)[0-9][0-9]:[-0-9:.,+Z]+ ([^ ]+ [^ ]+: |std(out|err) [FP] )?|[A-Za-z0-9_.-]+ +[|] )?/)
  source_length = RLENGTH > 0 ? RLENGTH : 0
  text = substr($0, source_length + 1)
  indent = match(text, /[^ \t\r]/) - 1
  if (indent < 0) { print; next }

  text = substr(text, indent + 1)
  sub(/[ \t\r]+$/, "", text)
  shown = text
  if (below != "" && !hide_below()) below = ""
  print (shown == text ? $0 : substr($0, 1, source_length + indent) shown)

  place = tolower(text) ~ name "|private key" ? place_below(tolower(text)) : ""
  is_nested = below != "" && place != "heredoc" && (below != "brackets" || indent > name_indent)
  if (place != "" && !is_nested) {
    below = place
    name_indent = indent
    was_continued = text ~ /\\$/
    last_line = text
    gsub(/.*<<[-~]?|["']/, "", last_line)
  }
}`;

/** For `sed -E`. */
export const SED_SCRIPT = String.raw`# In URLs and logins.
s#(://[^ /@:"']*:)([^ /"']+|[A-Za-z0-9_/+=%@-]+)@#\1•••@#g
s#://[A-Za-z0-9_-]{20,}@#://•••@#g
s#([a-z0-9_]:)[^ "']+(@(tcp|unix)\()#\1•••\2#gI
s#(hooks\.slack\.com/services/|/api/webhooks/|/webhookb2/|telegram\.org/bot|/module/httptrap/|/v1/acl/(info|clone|destroy)/)[^ "'\\]+#\1•••#gI
s#([?&](key|sig|[a-z0-9_-]*signature)=|(token|secret|password)%3D)[^ "'&\\]+#\1•••#gI
s#([ "'](-u|--user)[ =]["']?[a-z0-9_.@-]+:)[^ "']+#\1•••#gI
# After a secret's name.
s#(cookie: *)[^[ "'\\][^"']*#\1•••#gI
s#((${NAME}|encrypt|auth|[^a-z](pass|pw))\\?["']? *(=>|[=:]) *)${VALUE}#\1•••#gI
s#([ "']--?([a-z0-9_.-]*(token|secret|passw|credential|[_-]key|auth)|encrypt)["',]* +["']?)[^ "',]+#\1•••#gI
s#((token|secret|agent|default|dns|master|recovery|replication|management|registration)[^a-z0-9]{1,5})[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}#\1•••#gI
s#(bearer +)[a-z0-9_.~+/=-]{20,}#\1•••#gI
s#^([[:blank:]]*[a-z0-9_.-]*${NAME}[[:blank:]]+)("[^"]*"|[^[:blank:]]{8,})[[:blank:]]*$#\1•••#I
# The rest of the line, where it is unclear where the secret ends: changed values, markup, code, and commands.
s#•••( *[-=]>| *→|;[^ ]).*#•••#
s#(${NAME}["']?:? (changed|updated) ).* to .*#\1•••#I
s#(<[a-z0-9_.-]*${NAME}>|${NAME}(\\{2,}"|&quot;|&.34;|%22|\\u0022) ?(:|%3A)).*#\1•••#I
s#(${NAME}["']?(\] ?=|, ?"?value"?:)|tokens *\{|(env|setx)(\(["']| +)[a-z0-9]+_[a-z0-9_]*${NAME}["' ]).*#\1•••#I
s#((set-agent-token|vault login|operator unseal|identified by|login [^ ]+ password) |password '|--from-literal[= ]).*#\1•••#I
s#((sshpass|htpasswd) -|(mysql|mariadb).* -p|redis-cli.* -a |openssl.* -k |:\$([1256y]|2[aby]|apr1)\$).*#\1•••#
s#((echo|printf) ).*\|.*(stdin|passwd|sudo -S).*#\1•••#
# By their format. <%> is put into long hex strings for a moment, so that they aren't taken for gossip keys.
s#(^|[^A-Za-z0-9_.])s\.[A-Za-z0-9]{24}([^A-Za-z0-9_]|$)#\1•••\2#g
s#[0-9a-f]{16}#&<%>#g
:key
s#(^|[^A-Za-z0-9+/])([A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{32})([^A-Za-z0-9+/=]|$)#\1•••\3#g
t key
s#<%>##g
# A gossip key that is escaped for a URL, JSON or HTML.
s#[a-z0-9+/%\\&;]{22,}(%(25)?3D|\\u003d)#•••#gI
s#([a-z0-9+/]*(\\+/|&.(43|x2F);))+[a-z0-9+/]*=#•••#gI
s#(eyJ[A-Za-z0-9_-]{10,}\.[A-Za-z0-9_-]+\.|hv[sb]\.|gh[pousr]_|github_pat_|glpat-|xox[abprs]-|AKIA|ASIA|0[12]MV4UU43BK5)[A-Za-z0-9_-]{16,}#•••#g
s#-----BEGIN [A-Z ]*PRIVATE KEY.*#•••#
s#^[A-Za-z0-9+/]{60,}=*$#•••#`;
