/** Recognizes the errors that an agent prints before it has a logger, and hides the values that they repeat. */
import { HIDDEN, isSecretName } from "../../../base/hideSecrets.ts";

/**
 * Consul, Nomad and Serf print `==> ` before their progress and before any error, and an error has no fixed words.
 * So each such line is one, unless it is among these. Source: command/agent of all three.
 */
const PROGRESS = new RegExp(
  [
    String.raw`^(?:Starting|Loaded|Reloading|Joining|Gracefully|Caught|Log data|View and|Newer|Usage)\b`,
    String.raw`^(?:WARNING|Warning|DEPRECAT\w+|No configuration files|Config enable_syslog|Failed to (?:check for updates|reload))\b`,
    String.raw`^(?:Consul|Nomad|Serf) agent (?:running|started|configuration)\b|^Vault \w+ (?:configuration|started|triggered)`,
    // Other commands, the script of Consul's image, and `tail`.
    String.raw`^(?:Saved|Using|Found|Created|Monitoring|Evaluation|Downloading|Installing)\b|^\d{4}-| saved to\b|(?:\.{3}| <==)$`,
    // Vagrant and Packer name a machine, and Homebrew prints headings.
    String.raw`^(?!Error)[\w.-]+:(?:$| +(?!Error|Failed|Invalid|Unknown|Unable|Cannot)[^a-z'"\d])|^(?:default|[a-z-]+\d+): |^[A-Z][a-z]+!?$`,
  ].join("|"),
);

/** A config that a ring's member refuses, and a flag that any agent refuses. */
const REFUSAL =
  /^(?:(?:failed|error) (?:parsing|loading|validating) config\b|flag (?:provided but not defined|needs an argument): |invalid (?:boolean )?value ".*" for (?:flag )?-|[\w-]*alertmanager: error: )/;

/** Much quicker to test than opening a line's envelope. */
export const MAY_BE_START_ERROR = /==(?:>|\\u003e) |ing config|flag |invalid boolean|alertmanager: error/;

/** `text` is a line without its envelope. */
export function isStartError(text: string): boolean {
  const [first = ""] = text.split("\n", 1);
  return first.startsWith("==> ") ? !PROGRESS.test(first.slice("==> ".length)) : REFUSAL.test(first);
}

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

/** An error about a config repeats the value that it refuses, but not always behind the name that marks a secret. */
export function hideRefusedValues(text: string): string {
  const isAboutSecret = text.match(/[\w.-]+/g)?.some(isSecretName) === true;
  const shown = text
    .replace(STRAY_WORD, HIDDEN)
    .replace(RANDOM_WORD, (word) => (isName(word) ? word : HIDDEN));
  return isAboutSecret ? shown.replace(REFUSED_VALUE, HIDDEN) : shown;
}

/** Such as `consul-server-12` or `data/raft/snapshots2`: its parts are words or numbers. */
function isName(word: string): boolean {
  return word.split(/[_/-]/).every((part) => /^(?:[A-Z]?[a-z]*|[A-Z]+)\d{0,4}$/.test(part));
}
