/** What a terminal shows around an output: prompts, and remarks of shells, `ssh`, `kubectl` and `time`. */
import { hasColumns } from "./cells.ts";
import type { Line } from "./line.ts";

/** What the line has besides its prompt. */
export interface Prompt {
  /** The host that the prompt names, "" if it names none. */
  readonly host: string;
  readonly typed: string;
  /** A `#` or `>` alone may also begin a heading, a comment or a quote. */
  readonly isSure: boolean;
}

/** A Python environment, the time, or the frame of a prompt of two lines. */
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
  // `host%`, `bash-5.1$`; but `default>` is the rest of a row that was broken
  String.raw`(?<host>(?=[\w.-]*[A-Za-z])[\w.-]+)[$#%]`,
  // `➜  ~ git:(main) ✗`, `❯`
  String.raw`[➜❯λ»▶](?:\s+(?:${PATH}|[\w.-]+(?=\s+git:)))?(?:\s+git:\(\S*\))?(?:\s+[✗✔])?`,
  String.raw`[$%]`,
].map((form) => new RegExp(String.raw`^\s{0,12}${BEFORE}${form}(?:\s+(?<typed>.*))?$`));
/** The first line of two, as Git Bash, Kali and Starship write it. */
const UPPER_LINE =
  /^\s{0,12}(?:[┌╭]─|[\w.-]+@[\w.-]+ (?:MINGW|MSYS|UCRT|CLANG)\w* |\S.{0,80} in [~/]\S*|\S+ (?:on|via) .*\bv\d[\d.]*$)/;
/** Any other prompt: a sign at the end, and no columns before it. */
const OTHER =
  /^(?!.*(?:\t| {3}))\s*\S.{0,120}?[\s\w~)\]*}>][$#%❯»λ](?:\s+(?<typed>(?:sudo |\S*\/)?(?:consul|serf|nomad) .*|exit|logout))?$/;
const UNSURE = /^\s{0,12}[#>](?:(?:\s+|(?=(?:curl|consul|nomad|serf) ))(?<typed>.*))?$/;

/** A quick pre-check: every prompt contains one of these, and most other lines don't. */
const ANY_SIGN = /[$#%>❯➜λ»▶┌╭@]| (?:in|on|via) /;

/** A command that asks for members or Raft, and what stands before it, however odd. */
const COMMAND = /(?:consul|serf|nomad) (?:members|server members|operator raft|catalog|info)\b/;
const BEFORE_COMMAND = new RegExp(String.raw`^(\s{0,12}\S.{0,120}?[^\w\s./=-]\s*)(?=${COMMAND.source})`);

const UNKNOWN_PROMPTS_MAX = 20;

/** Replaces an unknown prompt by `$`. It is recognized by standing before one of our commands. */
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

/** Whether the line is only about the terminal, or marks where its text begins and ends. */
export function isRemark(line: string): boolean {
  return REMARKS.some((remark) => remark.test(line));
}
