/**
 * Recognizes what a terminal shows around a command's output: shell prompts, and "remarks", which are messages of the shell,
 * `ssh`, `kubectl` or `time` such as `Connection to srv-1 closed.` The parsers of pasted text use prompts to see where an
 * output ends and which host it comes from: `[root@srv-1 ~]# consul members` gives the host `srv-1` and the typed command
 * `consul members`.
 */
import { hasColumns } from "./cells.ts";
import type { Line } from "./line.ts";

/** A line that begins with a shell prompt. */
export interface Prompt {
  /** The host that the prompt names, "" if it names none. */
  readonly host: string;
  /** The command after the prompt; "" if there is none. */
  readonly typed: string;
  /** False for a bare `#` or `>`, which may also begin a heading, a comment or a quote. */
  readonly isSure: boolean;
}

/** What may precede a prompt: `(venv) `, a time, or the `└─` of a two-line prompt. */
const BEFORE = String.raw`(?:\([\w.-]+\) ?|\[?\d\d:\d\d(?::\d\d)?\]? |[└╰]─+\s?)*`;
const PATH = String.raw`(?:~|\/|[A-Z]:)[^\s$#%>]*`;
const SIGN = String.raw`[$#%>❯]`;
const PROMPTS: readonly RegExp[] = [
  // `[root@oak-1 ~]#`
  String.raw`\[(?:[\w.\\-]+@)?(?<host>[\w.-]+)(?: [^\]]{0,80})?\] ?${SIGN}`,
  // `user@host:~$`, `user@host ~ %`, `root@pod:/#`
  String.raw`[\w.\\-]+@(?<host>[\w.-]+)(?:[: ][^$#%>❯]{0,80})?${SIGN}`,
  // `PS C:\Users\ops>`, `[oak-1]: PS C:\>`, `C:\consul>`
  String.raw`(?:\[(?<host>[\w.-]+)\]: )?PS(?: [^>]{0,200})?>`,
  String.raw`[A-Z]:\\[^<>|"]{0,200}>`,
  // `oak-1:~ #`, `oak-1:~ ops$`, `oak-1 /etc #`
  String.raw`(?<host>[\w.-]+)[: ]${PATH} ?(?:[\w.-]+)?${SIGN}`,
  // `/ #`, `~ $`, `/opt/consul $`
  String.raw`${PATH} ?${SIGN}`,
  // `host%`, `bash-5.1$`. A `>` doesn't count here: `default>` is the end of a wrapped row with `<default>`.
  String.raw`(?<host>(?=[\w.-]*[A-Za-z])[\w.-]+)[$#%]`,
  // `➜  ~ git:(main) ✗`, `❯`
  String.raw`[➜❯λ»▶](?:\s+(?:${PATH}|[\w.-]+(?=\s+git:)))?(?:\s+git:\(\S*\))?(?:\s+[✗✔])?`,
  String.raw`[$%]`,
].map((form) => new RegExp(String.raw`^\s{0,12}${BEFORE}${form}(?:\s+(?<typed>.*))?$`));
/** The first line of a two-line prompt, as Git Bash, Kali and Starship write it. */
const UPPER_LINE =
  /^\s{0,12}(?:[┌╭]─|[\w.-]+@[\w.-]+ (?:MINGW|MSYS|UCRT|CLANG)\w* |\S.{0,80} in [~/]\S*|\S+ (?:on|via) .*\bv\d[\d.]*$)/;
/** Any other prompt: text without columns that ends in a sign such as `$`, and perhaps a command that we know. */
const OTHER =
  /^(?!.*(?:\t| {3}))\s*\S.{0,120}?[\s\w~)\]*}>][$#%❯»λ](?:\s+(?<typed>(?:sudo |\S*\/)?(?:consul|serf|nomad) .*|exit|logout))?$/;
const UNSURE = /^\s{0,12}[#>](?:(?:\s+|(?=(?:curl|consul|nomad|serf) ))(?<typed>.*))?$/;

/** A quick pre-check: every prompt contains one of these, and most other lines don't. */
const ANY_SIGN = /[$#%>❯➜λ»▶┌╭@]| (?:in|on|via) /;

/** The commands that print members or Raft peers. Text before one that ends in a symbol is taken for a prompt. */
const COMMAND = /(?:consul|serf|nomad) (?:members|server members|operator raft|catalog|info)\b/;
const BEFORE_COMMAND = new RegExp(String.raw`^(\s{0,12}\S.{0,120}?[^\w\s./=-]\s*)(?=${COMMAND.source})`);

const UNKNOWN_PROMPTS_MAX = 20;

/**
 * Replaces custom prompts that `promptOf` doesn't know by `$`. Such a prompt is learned from a line in which it
 * precedes a `COMMAND`: after `prod ⚡ consul members`, the line `prod ⚡ ls` becomes `$ ls` too.
 */
export function normalizePrompts(lines: readonly Line[]): readonly Line[] {
  const before = lines.map(({ text }) =>
    COMMAND.test(text) ? BEFORE_COMMAND.exec(text)?.[1]?.trim() : undefined,
  );
  const prompts = [...new Set(before)]
    .filter((prompt) => prompt !== undefined)
    .filter((prompt) => promptOf(prompt) === undefined)
    .slice(0, UNKNOWN_PROMPTS_MAX);
  return lines.map((line) => {
    const prompt = prompts.find((one) => line.text.startsWith(one) && !hasColumns(line.text));
    return prompt === undefined ? line : { ...line, text: `$ ${line.text.slice(prompt.length).trim()}` };
  });
}

/** Splits a line into its prompt and the typed command; undefined if the line doesn't begin with a prompt. */
export function promptOf(line: string): Prompt | undefined {
  if (!ANY_SIGN.test(line)) return undefined;
  for (const form of PROMPTS) {
    const found = form.exec(line)?.groups;
    if (found !== undefined) return { host: found["host"] ?? "", typed: found["typed"] ?? "", isSure: true };
  }
  const other = OTHER.exec(line);
  if (other !== null || UPPER_LINE.test(line))
    return { host: "", typed: other?.groups?.["typed"] ?? "", isSure: true };
  const unsure = UNSURE.exec(line)?.groups;
  return unsure && { host: "", typed: unsure["typed"] ?? "", isSure: false };
}

const REMARKS: readonly RegExp[] = [
  /^(?:exit|logout|Exiting\.{0,3}|\^[CD]|Terminated|Killed|\(END\)|-+ ?More ?-+.*|lines \d+-\d+.*|\[\d+\][+-]?\s.*)$/,
  /^(?:Last (?:failed )?login:|There (?:was|were) \d+ failed login|You have (?:new )?mail|Welcome to )/,
  /^(?:Shared c|C)onnection to \S+ closed|^Connection (?:closed|to \S+ closed)|^Warning: Permanently added/,
  /^Script (?:started|done)|^Saving session|^\[Process (?:completed|exited)|^asciinema: |^\.\.\.(?:saving|copying|completed)/,
  /^Defaulted container |^Defaulting container |^Unable to use a TTY|^Pseudo-terminal will not|^command terminated with/,
  /^Starting session with SessionId|^Exiting session with|^Cannot perform start session/,
  // `time` of bash, zsh, csh and GNU.
  /^(?:real|user|sys)\s+(?:\d+m)?\d+[.,]\d+s?$|\d[.,]\d+s user \d[.,\d]*s system|^\d[.,\d]*u(?:ser)? \d[.,\d]*s(?:ystem)? /,
  /^(?:-?(?:ba|z|da|k)?sh|\S*\/\w*sh|fish): .*(?:not found|No such file|Permission denied)/,
  /^(?:EOF|\(\d+ rows?\)|Copy(?: code| snippet)?|Copied!?|(?:Show|Read) (?:more|less))$/,
  // Code fences of wikis, trackers and pages.
  /^\s*(?:(?:`{3,}|~{3,})[^`]{0,80}|\{(?:code|noformat)[^}]{0,80}\}|\[\/?(?:code|source)[^\]]{0,80}\]|(?:<\/?(?:pre|code|samp|div|p)\b[^>]{0,200}>)+)\s*$/,
];

/** Whether the line is noise around an output: a message about the terminal session, or a code fence. */
export function isRemark(line: string): boolean {
  return REMARKS.some((remark) => remark.test(line));
}
