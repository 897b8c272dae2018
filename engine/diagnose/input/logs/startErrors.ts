/**
 * Recognizes the fatal errors that an agent prints before it has a logger, and so without a time or a level:
 * `==> Error parsing /etc/consul.d/server.hcl: …`, or `flag provided but not defined: -bnd`. `logLine.ts` turns them
 * into ERROR messages. Such errors often echo a value from the config, which may be a key or a token, so this file also
 * hides those values.
 */
import { HIDDEN, isSecretName } from "../../../base/hideSecrets.ts";

const FAILURE = String.raw`.{0,200}\b(?:[Ee]rror|[Ff]ailed|[Ii]nvalid|[Uu]nknown|[Uu]nable|[Cc]annot|denied)\b`;

/**
 * The `==> ` lines that are not errors. Consul, Nomad and Serf print that arrow before both progress messages and
 * errors, and errors have no fixed wording. So every such line counts as an error unless it matches here. Source:
 * command/agent of all three.
 */
const PROGRESS = new RegExp(
  [
    String.raw`^(?:Starting|Loaded|Reloading|Joining|Gracefully|Caught|Log data|View and|Newer|Usage)\b`,
    String.raw`^(?:WARNING|Warning|DEPRECAT\w+|No configuration files|Config enable_syslog|Failed to (?:check for updates|reload))\b`,
    String.raw`^(?:Consul|Nomad|Serf) agent (?:running|started|configuration)\b|^Vault \w+ (?:configuration|started|triggered)`,
    // Other commands, the script of Consul's image, and `tail`.
    String.raw`^(?:Saved|Using|Found|Created|Monitoring|Evaluation|Downloading|Installing)\b|^\d{4}-| saved to\b|(?:\.{3}| <==)$`,
    // Vagrant and Packer name a machine (`web: Booting VM`), and Homebrew prints headings. An agent's error may begin
    // with a name too: `config: Open failed on …`, `bind_addr: No addresses found`.
    String.raw`^(?!Error|\S*(?:config|_addr))[\w.-]+:(?:$| +(?!${FAILURE})[^a-z'"\d])|^(?:default|[a-z-]+\d+): |^[A-Z][a-z]+!?$`,
  ].join("|"),
);

/** Errors without the arrow: Loki, Tempo or Mimir rejects its config, or any agent rejects a command-line flag. */
const REFUSAL =
  /^(?:(?:failed|error) (?:parsing|loading|validating) config\b|flag (?:provided but not defined|needs an argument): |invalid (?:boolean )?value ".*" for (?:flag )?-|[\w-]*alertmanager: error: )/;

/** A quick pre-check on a raw line, which spares most lines the removal of prefixes that `isStartError` needs. */
export const MAY_BE_START_ERROR = /==(?:>|\\u003e) |ing config|flag |invalid boolean|alertmanager: error/;

/** Whether the text is such an error. Any prefix of syslog or a container runtime must have been removed. */
export function isStartError(text: string): boolean {
  const [first = ""] = text.split("\n", 1);
  return first.startsWith("==> ") ? !PROGRESS.test(first.slice("==> ".length)) : REFUSAL.test(first);
}

/** Whether the message may echo values from a config, and so needs `hideRefusedValues` before it is shown. */
export function mayRepeatConfig(message: string): boolean {
  return (
    isStartError(message) || /[Ee]rror starting agent|startup error|configuration file failed/.test(message)
  );
}

/** A word that a parser didn't expect. It may be a key or a token that lacks its quotes. */
const STRAY_WORD = /(?<=\b(?:IDENT|STRING|ILLEGAL) |!!\w+ `|extra arguments: \[)[^\s`\]]+/g;
/** A long word with letters and digits, and without the dots or slashes of a name or a path. */
const RANDOM_WORD = /(?<![\w./+-])(?=[\w+/-]*\d)(?=[\w+/-]*[a-z])\w[\w+/-]{15,}=*(?![\w.+/-])/gi;
const REFUSED_VALUE = /(?<=\bvalue:? )(?:'.*'|".*?")/g;

/**
 * Hides the values that a config error echoes. The usual hiding needs a name such as `token=` directly before a secret,
 * which these errors often lack. So this hides words that the parser didn't expect, random-looking words, and, if the
 * text names a secret setting anywhere, the quoted text after `value`.
 */
export function hideRefusedValues(text: string): string {
  const isAboutSecret = text.match(/[\w.-]+/g)?.some(isSecretName) === true;
  const shown = text
    .replace(STRAY_WORD, HIDDEN)
    .replace(RANDOM_WORD, (word) => (isName(word) ? word : HIDDEN));
  return isAboutSecret ? shown.replace(REFUSED_VALUE, HIDDEN) : shown;
}

/** Whether a long word is a harmless name, made of words and numbers: `consul-server-12`, `data/raft/snapshots2`. */
function isName(word: string): boolean {
  return word.split(/[_/-]/).every((part) => /^(?:[A-Z]?[a-z]*|[A-Z]+)\d{0,4}$/.test(part));
}
