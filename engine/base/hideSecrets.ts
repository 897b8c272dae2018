/** Recognizes secrets in configs, logs and tags, by the name in front of a value and by its format. */
import { escapeRegExp } from "./escape.ts";

export const HIDDEN = "•••";

/** Words in the name of a setting, flag, variable or header whose value is secret. */
const SECRET_WORD =
  "token|secret|passw|passphrase|passcode|(?<![a-z])(?:pass|pwd?)(?![a-z])|encrypt|credential|authorization|cookie|" +
  "(?:api|access|private|auth|account|gossip|serf|master|shared|signing|routing|service|license)[_-]?key|(?:rpc|http|basic)[_-]?auth|(?<![a-z])auth(?![\\w-])|sas[_-]?url|(?:consul|nomad|vault)_license";
const WITH_SECRET_WORD = String.raw`(?=[\w.-]{0,60}?(?:${SECRET_WORD}))[\w.-]{1,100}`;
const SECRET_NAME = `(?<name>${WITH_SECRET_WORD})`;

/** Name endings whose value is no secret despite a secret word: a file, a switch, a name, a count. */
const HARMLESS_ENDING =
  "file|file-b|path|dir|name|names|ref|verify\\w*|incoming|outgoing|ttl|type|policy|policies|enabled?|disabled?|count|length|format|header|mount|role|accessor|accessor_?id|persistence|replication|encryption|encrypted|url|endpoint|addr|address|existing[_-]?secret";
const HARMLESS_NAME = new RegExp(`(?:${HARMLESS_ENDING})$`, "i");

/**
 * Values that are no secrets even after a secret name: switches, short numbers, paths, and placeholders of
 * templates or shells. The whole value has to match, since a password may begin the same way.
 */
const HARMLESS_VALUES: readonly RegExp[] = [
  /^(?:true|false|null|none|nil|yes|no|on|off|\d{0,3}|•.*)$/is,
  /^[.~]{0,2}(?:\/[a-z0-9_.@-]{0,40})+$/,
  /^(?:\$(?:\d|[A-Z_][A-Z0-9_]*)|%[A-Z_][A-Z0-9_]*%|<[\w .-]+>)$/,
  /^(?:\$?\$[{(]|[%#][{(]|\{[{%]|\[\[|\(\(|<%)/,
  // The beginning of a sentence about a file or folder that is called `secret`.
  /^(?:it|there|the|a|line)$/,
  // The beginning of a block or list.
  /^(?:[{[(]+|\{[\w-]+[:=].*)$/s,
];

/** A value: `[a, b]`, `\"a\"`, `"a"`, `'a'`, a quote that is never closed, or a bare word as in `Bearer a`. */
const VALUE = String.raw`\[[^\][{}]{0,4000}\]|\\"[^"\\]{0,4000}\\"|"(?:[^"\\\n]|\\.){0,4000}"|'[^'\n]{0,4000}'|["'][^"'\n]{1,4000}|(?:(?:Bearer|Basic|Digest|Token)[ \t]+)?[^\s"',;&)}\]]{1,4000}`;

/** The new value of a secret that changed, as Terraform, Puppet and Chef log it: `token: 'old' => 'new'`. */
const CHANGED = new RegExp(
  String.raw`(?<![\w.-])${SECRET_NAME}` +
    String.raw`(?<between>\\?["']?(?: {0,80}[=:] {0,80}(?:${VALUE}) {0,20}(?:[-=]>|→)|:? (?:changed|updated) (?:from )?(?:${VALUE}) to) {0,20})` +
    `(?<value>${VALUE})`,
  "gi",
);
/** In a sentence, no separator marks the old value. */
const CHANGED_FROM = new RegExp(
  String.raw`(?<![\w.-])${SECRET_NAME}(?<between>\\?["']?:? (?:changed|updated) (?:from )?)(?<value>${VALUE})(?= to )`,
  "gi",
);

/** A secret name, its separator, and its value: `token = a`, `-token a`, or `token "a"` at the start of a line. */
const NAMED = new RegExp(
  String.raw`(?<![\w.-])${SECRET_NAME}` +
    String.raw`(?<between>\\?["']?[ \t]{0,20}(?::=|=>|[=:])[ \t]{0,20}|(?<=(?<![\w.-])-[\w.-]{1,100})["']?,?[ \t]{1,20}|(?<=^[ \t]*[\w.-]{1,100})[ \t]{1,20}(?=["']))` +
    `(?<value>${VALUE})`,
  "gim",
);

/**
 * A secret whose value is on a line or in an entry of its own: `name: API_TOKEN` with `value: …`,
 * `variable "token" { default = … }`, or an indented line below `token: |`.
 */
const NAMED_ON_OTHER_LINE = new RegExp(
  String.raw`(?<![\w.-])${SECRET_NAME}` +
    String.raw`(?<between>["']?(?:,?\s{1,60}["']?value|[ \t]{0,20}\{[^{}]{0,400}?\bdefault)["']?[ \t]{0,20}[:=][ \t]{0,20}|["']?[ \t]{0,20}[:=][ \t]{0,20}(?:[|>][+-]?)?[ \t]{0,20}\n[ \t]{1,60}(?:-[ \t]{1,20})?(?![\w.-]{1,100}["']?[ \t]{0,20}[:=]))` +
    String.raw`(?<value>"[^"\n]{0,4000}"|'[^'\n]{0,4000}'|[^\s"',}\]]{1,4000})`,
  "gi",
);

const NAMED_FORMS = [CHANGED, CHANGED_FROM, NAMED_ON_OTHER_LINE, NAMED];

const UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

/**
 * Gossip keys are standard base64 of 16, 24 or 32 bytes. 32 hex digits are taken for a digest, and 32
 * characters without a capital letter for part of a path: only one key in 40 million looks like that.
 */
export const GOSSIP_KEY =
  /(?<![A-Za-z0-9+/])(?:[A-Za-z0-9+/]{22}==|(?![0-9a-z/]{32}|[0-9A-F]{32})[A-Za-z0-9+/]{32}|[A-Za-z0-9+/]{43}=)(?![A-Za-z0-9+/=])/g;

/** Secrets that are recognized by their format alone. */
const FORMS: readonly RegExp[] = [
  /-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----[\s\S]{0,10000}?(?:-----END [A-Z ]{0,30}PRIVATE KEY-----|$)/g,
  GOSSIP_KEY,
  // A gossip key encoded in base64 again, as in a Kubernetes Secret, with or without a newline.
  /(?<![A-Za-z0-9+/])(?:[A-Za-z0-9+/]{58}0[K=]|[A-Za-z0-9+/]{32}Cg==)(?![A-Za-z0-9+/=])/g,
  /(?<![\w-])eyJ[\w-]{10,4000}\.[\w-]{10,4000}\.[\w-]{10,4000}/g,
  /(?<![\w.])(?:hv[sb]\.|s\.(?=\w{24}\b))[\w-]{20,300}/g,
  /(?<=\b(?:recovery|unseal|encryption|gossip|private|access|secret) key(?: \d{1,2})?:\s{1,20})\S{1,400}/gi,
  // A license of HashiCorp.
  /(?<!\w)0[12]MV4UU43BK5\w{20,}/g,
  /(?<!\w)(?:AKIA|ASIA)[A-Z0-9]{16}(?!\w)/g,
  /(?<!\w)(?:gh[pousr]_|github_pat_|glpat-|xox[abprs]-)[\w-]{16,300}/g,
  // Node IDs are UUIDs too and must stay, so a UUID is hidden only after a token's name or alone on a line.
  new RegExp(
    String.raw`(?<=secret[ _-]?id\W{1,40}|(?:token|secret|agent|default|dns|master|recovery|replication|management|registration)\W{1,5})${UUID}(?![\w-])`,
    "gi",
  ),
  new RegExp(
    String.raw`(?<=\b(?:token|secret)(?: (?:is|was|now|here|used|to be)){1,3}\W{1,5})${UUID}(?![\w-])`,
    "gi",
  ),
  new RegExp(String.raw`(?<=^[ \t]*(?:-[ \t]+)?["']?)${UUID}(?=["']?[ \t\r]*$)`, "gim"),
];

/** A quote as it is escaped in HTML, in a URL, or in JSON within JSON. */
const ESCAPED_QUOTE = String.raw`(?:\\{2,8}"|&quot;|&#34;|%22|\\u0022)`;

/** Secrets that are recognized by their context: pairs of the text before and the secret itself. */
const CONTEXTS: readonly RegExp[] = [
  // In URLs. A password may contain `@` and `/`, so it ends at the last `@`. A number before a slash is a port.
  [String.raw`://[^\s/@:"'[]{0,200}:`, String.raw`(?!\d{1,5}/)[^\s"']{1,400}(?=@)`],
  // A login in front of a host, without a scheme. An image's digest follows its tag in the same way.
  [String.raw`(?<![\w.+/:@-])[\w.+-]{1,100}:`, String.raw`(?!//)[^\s"'/]{1,400}(?=@(?!sha\d)[\w[])`],
  ["://", String.raw`[\w-]{20,300}(?=@)`],
  [String.raw`\b\w{1,100}:`, String.raw`[^\s"']{1,400}(?=@(?:tcp|unix)\()`],
  // All the rest of a query, because a secret may look like a path, or have an unescaped `&`.
  [
    String.raw`(?:[?&]|%3F|%26)(?:key|sig|[\w-]{0,20}signature|${WITH_SECRET_WORD}(?<!${HARMLESS_ENDING}))(?:=|%3D)`,
    String.raw`[^\s"'\x60]{1,4000}(?<![,;:.)\\])`,
  ],
  [
    String.raw`hooks\.slack\.com/services/|/api/webhooks/|/webhookb2/|telegram\.org/bot|/module/httptrap/`,
    String.raw`[^\s"']{1,400}`,
  ],
  // Before Consul 1.4, the id of a token was its secret.
  ["/v1/acl/(?:info|clone|destroy)/", String.raw`[^\s"'?]{1,400}`],
  // In commands: a flag's value on the next line, and the default of a shell variable.
  [String.raw`(?<![\w.-])-${SECRET_NAME}[ =]{0,20}\\\r?\n[ \t]{0,60}["']?`, String.raw`(?!-)[^\s"']{1,400}`],
  [String.raw`\$\{${SECRET_NAME}:?[-=]["']?`, String.raw`[^\s"'}]{1,400}`],
  [String.raw`\s(?:-u|--user)[ =]?["']?[\w.@-]{1,100}:|sshpass\s{1,5}-p\s?["']?`, String.raw`[^\s"']{1,400}`],
  [
    String.raw`\b(?:set-agent-token(?: +-\S{1,200}){0,9} +\w{1,40}|vault login|operator unseal) +["']?`,
    String.raw`(?!-)[^\s"']{1,400}`,
  ],
  [
    String.raw`\b(?:env|setx|setenv|set -\w{1,3}) +(?=[a-z]{1,40}_)${SECRET_NAME} +["']?`,
    String.raw`[^\s"']{8,400}`,
  ],
  // `mysql -pX`, `redis-cli -a X`, `openssl -k X`, `--from-literal=name=X`, `htpasswd -b FILE USER X`
  [
    String.raw`\b(?:mysql\w{0,9}|mariadb)\b[^\n|;]{0,200}? -p|\b(?:redis-cli\b[^\n|;]{0,200}? -a|openssl\b[^\n|;]{0,200}? -k) |--from-literal[= ][\w.-]{1,100}=|\bhtpasswd -\w{0,4}b\w{0,4} \S{1,200} \S{1,100} `,
    String.raw`"[^"\n]{1,400}"|'[^'\n]{1,400}'|[^\s"']{1,400}`,
  ],
  [
    String.raw`\b(?:echo|printf) (?:-n )?["']?`,
    String.raw`[^\s"'$]{1,400}(?=["']? ?\|[^\n]{0,200}(?:stdin|passwd|sudo -S))`,
  ],
  // In SQL, .netrc, /etc/shadow, and connection strings, whose password may have a semicolon.
  [String.raw`\b(?:identified by|password) '`, String.raw`[^\n']{1,400}`],
  [String.raw`\blogin \S{1,100} password `, String.raw`\S{1,400}`],
  [String.raw`:(?=\$(?:[1256y]|2[aby]|apr1)\$)`, String.raw`[^\s:]{8,400}`],
  [String.raw`;(?:password|pwd)=`, String.raw`(?:(?!;[\w ]{1,40}=)[^\s"']){1,400}`],
  // In headers and printed records.
  [String.raw`\bcookie:[ \t]{0,20}`, String.raw`(?![ \t]|\[?\\?["'])[^\n"']{1,4000}`],
  [String.raw`\bbearer +`, String.raw`[\w.~+/=-]{20,4000}`],
  [String.raw`\bsecret id {0,40}[=:] {0,40}`, String.raw`\S{1,400}`],
  // In tables of keys and values, as Vault prints them. A member's row has more columns.
  [
    String.raw`^[ \t]{0,60}${SECRET_NAME}(?: {2,60}|\t{1,9})`,
    String.raw`[^\s=:"'[{]\S{7,4000}(?=[ \t]{0,60}$)`,
  ],
  // In programs and markup.
  [
    String.raw`(?:env\w{0,20}\(|\[)["']${SECRET_NAME}["'](?:(?<=\(.{3,102}),|\] ?=) ?["']`,
    String.raw`[^\n"']{1,4000}`,
  ],
  [`<${SECRET_NAME}>`, String.raw`[^\n<]{1,4000}(?=</)`],
  [
    `${ESCAPED_QUOTE}${SECRET_NAME}${ESCAPED_QUOTE} ?(?::|%3A)(?: |%20)?${ESCAPED_QUOTE}`,
    String.raw`(?:(?!%22)[^\n\\"&]){1,4000}`,
  ],
  // The body of a heredoc.
  [
    String.raw`(?<![\w.-])${SECRET_NAME}"? {0,40}= {0,20}<<[-~]?(?<tag>\w{1,40})\r?\n[ \t]{0,60}`,
    String.raw`[\s\S]{1,4000}?(?=\r?\n[ \t]{0,60}\k<tag>\b)|[^\r\n]{1,4000}`,
  ],
  // A plain value of YAML or of an environment file ends with its line.
  [
    String.raw`^[ \t]{0,60}(?:export )?${SECRET_NAME}(?:: |=)`,
    String.raw`(?![|>[{])[^\s"']{1,4000}(?<![,;\\])$`,
  ],
].map(([before, value]) => new RegExp(`(?<before>${before})(?<value>${value})`, "gim"));

/** Consul's `acl { tokens { agent = "…" } }`, whose entries have names without a secret word. */
const TOKENS_BLOCK =
  /(?<![\w.-])tokens["']?\s{0,20}[=:]?\s{0,20}\{(?:\$\{[^{}]{0,200}\}|\{\{[^{}]{0,200}\}\}|[^{}]){0,2000}/gi;
const BLOCK_VALUE = /(?<=[=:]\s{0,20}["'])[^"'\n]{1,400}/g;

/** A YAML list under a secret name. */
const LIST = new RegExp(
  String.raw`(?<![\w.-])${SECRET_NAME}["']?[ \t]{0,20}:[ \t]{0,20}(?:\n[ \t]{0,60}-[ \t]{1,20}[^\s:][^\n:]{0,4000}){2,200}`,
  "gi",
);
const LIST_VALUE = /(?<=\n[ \t]{0,60}-[ \t]{1,20}["']?)[^\s"'][^\n"']{0,4000}/g;

/** The text with `•••` for whatever could be a gossip key, a token, a password or a credential. */
export function hideSecrets(text: string): string {
  let shown = CONTEXTS.reduce((rest, place) => rest.replace(place, hideAfterContext), text)
    .replace(TOKENS_BLOCK, (block) =>
      block.replace(BLOCK_VALUE, (value) => (isHarmlessValue(value) ? value : HIDDEN)),
    )
    .replace(LIST, (list, name: string) =>
      list.replace(LIST_VALUE, (value) => (isHarmless(name, value) ? value : HIDDEN)),
    );
  shown = hideEscapedForms(shown);
  for (const form of FORMS) shown = shown.replace(form, HIDDEN);
  // The patterns with a name are slow to compile, and most texts need none of them.
  if (!HAS_SECRET_WORD.test(shown)) return shown;
  return NAMED_FORMS.reduce((rest, named) => rest.replace(named, hideNamedValue), shown);
}

/** One character as URLs, JSON or HTML escape it, once or several times. */
const ESCAPE =
  /%(?:25){0,3}(?<url>[0-9a-f]{2})|\\{1,8}(?:(?:u00|x)(?<json>[0-9a-f]{2})|(?<plain>[/nrt]))|&#(?:x(?<html>[0-9a-f]{2})|(?<decimal>\d{2,3}));/gi;

/** Searches the unescaped text for `FORMS`, and hides each match in the original text. */
function hideEscapedForms(text: string): string {
  if (text.search(ESCAPE) < 0) return text;

  const escapes: { readonly at: number; readonly removedAfter: number }[] = [];
  let removed = 0;
  const unescaped = text.replace(ESCAPE, (escape, ...rest: readonly unknown[]) => {
    const at = (rest.at(-3) as number) - removed;
    removed += escape.length - 1;
    escapes.push({ at, removedAfter: removed });
    const { url, json, html, decimal, plain } = rest.at(-1) as Partial<Record<string, string>>;
    if (plain !== undefined) return plain === "/" ? "/" : " ";
    return String.fromCharCode(Number(decimal ?? `0x${url ?? json ?? html ?? ""}`));
  });

  const matches = FORMS.flatMap((form) => [...unescaped.matchAll(form)]).sort((a, b) => a.index - b.index);
  let passed = 0;
  const offsetInText = (offset: number): number => {
    while ((escapes[passed]?.at ?? Infinity) < offset) passed += 1;
    return offset + (escapes[passed - 1]?.removedAfter ?? 0);
  };

  let shown = "";
  let end = 0;
  for (const { 0: secret, index } of matches) {
    if (index >= end) shown += text.slice(offsetInText(end), offsetInText(index)) + HIDDEN;
    end = Math.max(end, index + secret.length);
  }
  return shown + text.slice(offsetInText(end));
}

function hideAfterContext(all: string, ...rest: readonly unknown[]): string {
  const { before, name, value } = rest.at(-1) as { before: string; name?: string; value: string };
  return name !== undefined && isHarmless(name, value) ? all : `${before}${HIDDEN}`;
}

function hideNamedValue(all: string, ...rest: readonly unknown[]): string {
  const { name, between, value } = rest.at(-1) as Record<"name" | "between" | "value", string>;
  return isHarmless(name, value) ? all : `${name}${between}${quotedLike(value)}`;
}

/** Whether a setting of this name holds a secret. */
export function isSecretName(name: string): boolean {
  return HAS_SECRET_WORD.test(name) && !HARMLESS_NAME.test(name);
}

const HAS_SECRET_WORD = new RegExp(SECRET_WORD, "i");

/** Hides the value of a tag or setting. It is fast for short words, since a pool has thousands of tags. */
export function hideIn(name: string, value: string): string {
  if (isSecretName(name)) return isHarmlessValue(value) ? value : HIDDEN;
  return HARMLESS_WORD.test(value) ? value : hideSecrets(value);
}

/** A word too short to be recognized as a secret, Consul's build, or a UUID, which in a tag is a node ID. */
const HARMLESS_WORD = new RegExp(String.raw`^(?:[\w.-]{0,19}|\d[\d.]{1,9}:\w{0,8}|${UUID})$`, "i");

function isHarmless(name: string, value: string): boolean {
  return HARMLESS_NAME.test(name) || isHarmlessValue(value);
}

function isHarmlessValue(value: string): boolean {
  const bare = value.replace(/^\[\s*(.*?)\s*\]$/s, "$1").replace(/^\\?["']|\\?["']$/g, "");
  return HARMLESS_VALUES.some((harmless) => harmless.test(bare));
}

function quotedLike(value: string): string {
  if (value.startsWith("[")) return `["${HIDDEN}"]`;
  const quote = /^(?:\\?"|')/.exec(value)?.[0] ?? "";
  return `${quote}${HIDDEN}${quote}`;
}

/**
 * Returns `hideSecrets` extended by the secrets that `sources` contain, so that a message which quotes one
 * without its name, or truncated, doesn't reveal it.
 */
export function hideSecretsOf(sources: readonly string[]): (text: string) => string {
  return secretHider(sources.flatMap(secretsIn));
}

/** Like `hideSecretsOf`, for secrets that are already known. `hide` may be a memoized `hideSecrets`. */
export function secretHider(found: readonly string[], hide = hideSecrets): (text: string) => string {
  // In this order, a secret comes right after those that begin with it.
  const secrets = [...new Set(found)].sort().reverse();
  if (secrets.length === 0) return hide;
  const starts = secrets.map((secret) => escapeRegExp(secret.slice(0, START_CHARS)) + REST_OF_WORD);
  const whole = secrets.map(
    (secret, i) => escapeRegExp(secret) + (secrets[i - 1]?.startsWith(secret) === true ? REST_OF_WORD : ""),
  );
  const repeated = new RegExp([...whole, ...starts].join("|"), "g");
  return (text) => hide(text.replace(repeated, HIDDEN));
}

/** A shorter secret is hidden only after its name, because elsewhere it may be an ordinary word. */
const START_CHARS = 8;
const REST_OF_WORD = "[^\\s\"'`,;&)}\\]]*";

export function secretsIn(source: string): string[] {
  if (!HAS_SECRET_WORD.test(source)) return [];
  const named = NAMED_FORMS.flatMap((form) => [...source.matchAll(form)]).flatMap(({ groups }) => {
    const { name = "", value = "" } = groups ?? {};
    return isHarmless(name, value)
      ? []
      : [value.replace(/^(?:\\?["']|(?:Bearer|Basic|Digest|Token)[ \t]+)/i, "")];
  });
  const inBlocks = (source.match(TOKENS_BLOCK) ?? []).flatMap((block) => block.match(BLOCK_VALUE) ?? []);
  const inLists = [...source.matchAll(LIST)].flatMap(({ 0: list, groups }) =>
    (list.match(LIST_VALUE) ?? []).filter((value) => !isHarmless(groups?.["name"] ?? "", value)),
  );
  return [...named, ...inBlocks.filter((value) => !isHarmlessValue(value)), ...inLists]
    .map((value) => value.replace(/["']$/, ""))
    .filter((value) => value.length >= START_CHARS);
}

/** Hides these exact values, also as a URL or JSON spells them. A short one counts only as a whole word. */
export function hideValues(text: string, values: readonly string[]): string {
  const patterns = values
    .flatMap((value) => [value, encodeURIComponent(value), JSON.stringify(value).slice(1, -1)])
    .filter((value) => value !== "" && text.includes(value))
    .sort((a, b) => b.length - a.length)
    .map((value) =>
      value.length < START_CHARS ? `(?<!\\w)${escapeRegExp(value)}(?!\\w)` : escapeRegExp(value),
    );
  return patterns.length === 0 ? text : text.replace(new RegExp(patterns.join("|"), "g"), HIDDEN);
}
