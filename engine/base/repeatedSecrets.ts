/**
 * Finds secrets that one line of a log names and another line repeats without a name, as the trace of `set
 * -x` does. The repetition may come first, so lines that were kept for the output are hidden after the whole
 * log was read.
 */
import { HIDDEN, hideSecrets } from "./hideSecrets.ts";
import { detached } from "./json.ts";

/**
 * A word that may be a secret. It needs a digit and a letter, or "token: permission denied" would hide
 * "permission".
 */
const CANDIDATE = /(?<![\w-])(?=[\w-]{0,200}\d)(?=[\w-]{0,200}[a-z])[\w-]{8,200}/gi;

/**
 * A cheap test for where `hideSecrets` is worth running: from a secret's name to the end of its line. If the
 * line ends there, as in `tokens {` or `password: |`, the value is in the lines below.
 */
const NAMED_PART =
  /(?:token|secret|passw|encrypt|credential|bearer|[a-z][_-]key)(?:(?=(?<below>[^\n]{0,10}(?:\n[^\n]{0,300}){1,8}))|[^\n]{8,300})/gi;
/** Enough to include the beginning of the name. */
const CHARS_BEFORE = 60;

/** Beyond this many different secrets, a new one is hidden only where it is named or has a secret's form. */
const SECRETS_MAX = 2_000;
const CHECKED_MAX = 10_000;

export class RepeatedSecrets {
  private readonly secrets = new Set<string>();
  /** Logs repeat their lines, and each is checked once. */
  private readonly checked = new Set<string>();

  get isEmpty(): boolean {
    return this.secrets.size === 0;
  }

  /** Remembers the secrets that these lines name. */
  collect(lines: string): void {
    for (const { 0: named, index, groups } of lines.matchAll(NAMED_PART)) {
      const part = named + (groups?.["below"] ?? "");
      if (this.secrets.size >= SECRETS_MAX) return;
      if (this.checked.has(part) || part.search(CANDIDATE) < 0) continue;
      if (this.checked.size >= CHECKED_MAX) this.checked.clear();
      this.checked.add(detached(part));
      const before = lines.slice(Math.max(0, index - CHARS_BEFORE), index);
      const line = before.slice(before.lastIndexOf("\n") + 1) + part;
      const hidden = hideSecrets(line);
      for (const word of part.match(CANDIDATE) ?? [])
        if (hidden.split(word).length < line.split(word).length) this.secrets.add(detached(word));
    }
  }

  /** Hides all secrets collected so far, also one that is truncated by the end of the text. */
  readonly hide = (text: string): string => {
    const secrets = [...this.secrets];
    return text.replace(CANDIDATE, (word, at: number) => {
      const isLast = at + word.length === text.length;
      const isSecret = secrets.some((secret) => word.includes(secret) || (isLast && secret.startsWith(word)));
      return isSecret ? HIDDEN : word;
    });
  };
}
