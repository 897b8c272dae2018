/** Lists as people copy them from a terminal: whatever stands around them, their answer stays the same. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnoseRead } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { inOneWord } from "../answer/answer.ts";

const LISTS = {
  "consul members": `Node       Address          Status  Type    Build   Protocol  DC       Partition  Segment
oak-1      10.50.1.11:8301  alive   server  1.15.4  2         uppsala  default    <all>
oak-2      10.50.1.12:8301  alive   server  1.15.4  2         uppsala  default    <all>
oak-web-1  10.50.1.31:8301  alive   client  1.15.4  2         uppsala  default    <default>`,
  "serf members": `oak-1   10.50.1.11:7946  alive  dc=uppsala,role=web
oak-2   10.50.1.12:7946  alive  dc=uppsala,role=web
oak-10  10.50.1.13:7946  left   dc=uppsala,role=web`,
  "nomad server members": `Name          Address     Port  Status  Leader  Raft Version  Build  Datacenter  Region
oak-1.global  10.50.1.11  4648  alive   true    3             1.6.1  uppsala     global
oak-2.global  10.50.1.12  4648  alive   false   3             1.6.1  uppsala     global`,
} as const;
/** The same with a member of another lane in the last row. */
const MERGED = {
  "consul members": `${LISTS["consul members"]}
fir-1      10.60.1.11:8301  alive   server  1.15.4  2         tartu    default    <all>`,
} as const;

const PROMPTS = [
  "[root@oak-1 ~]#",
  "ubuntu@oak-1:~$",
  "ops@oak-1 ~ %",
  "PS C:\\Users\\ops>",
  "PS /home/ops>",
  "C:\\consul>",
  "[oak-1]: PS C:\\>",
  "$",
  "#",
  ">",
  "%",
  "➜  ~",
  "➜  infra git:(main) ✗",
  "❯",
  "oak-1%",
  "oak-1:~ #",
  "oak-1 ~ #",
  "oak-1:~ ops$",
  "bash-5.1$",
  "/ #",
  "/opt/consul $",
  "~ $",
  "(venv) ops@oak-1:~/infra$",
  "[12:31:09] root@oak-1:/etc/consul.d#",
  "└─$",
  "root@consul-server-0:/#",
  "CORP\\ops@oak-1:~$",
] as const;
const TYPED = ["", " ", " exit", " ls -la", " consul force-leave oak-9", " vim /etc/hosts"] as const;
const AROUND = [
  "",
  "exit",
  "logout",
  "```",
  "```console",
  "{noformat}",
  "[/code]",
  "</pre>",
  "Last login: Tue May 14 09:12:44 2024 from 10.0.0.9",
  "Connection to oak-1 closed.",
  "command terminated with exit code 137",
  'Defaulted container "consul" out of: consul, sidecar (init)',
  "Script done on 2024-05-14 09:12:44+00:00 [<not executed on terminal>]",
  "real\t0m0.051s\nuser\t0m0.042s\nsys\t0m0.011s",
  "consul members  0.05s user 0.02s system 95% cpu 0.071 total",
  "0.05user 0.02system 0:00.07elapsed 95%CPU (0avgtext+0avgdata 5120maxresident)k",
] as const;

/** What stands before each line. A list without a header needs its rows alone to tell the mark. */
const MARKS: readonly ((line: string, at: number) => string)[] = [
  (line) => line,
  (line) => `> ${line}`,
  (line) => `>> ${line}`,
  (line) => `    ${line}`,
  (line) => `| ${line}`,
  (line) => `│ ${line}`,
  (line) => `# ${line}`,
  (line, at) => `${String(at + 1).padStart(6)}\t${line}`,
  (line, at) => `${at + 8} ${line}`,
  (line, at) => `${at + 8}: ${line}`,
  (line, at) => `${at + 1}\n${line}`,
  (line, at) => `[2024-05-14 09:12:${10 + at}] ${line}`,
  (line, at) => `09:12:${10 + at}.${100 + 7 * at} ${line}`,
  (line, at) => `2024-05-14T09:12:${10 + at}.331Z ${line}`,
  (line, at) => `May 14 09:12:${10 + at} ${line}`,
];

function answer(text: string): unknown {
  const paste = readPaste(text, "x");
  const { evidence } = paste;
  const diagnosis = inOneWord(diagnoseRead([{ name: "x", ...paste }]));
  return {
    members: evidence.lists.map(({ members }) => members.map((member) => ({ ...member, row: undefined }))),
    coverage: evidence.lists.map(({ coverage }) => coverage),
    isPartial: evidence.lists.map(({ isPartial }) => isPartial),
    findings: diagnosis.findings.map(({ kind, certainty, step }) => [kind, certainty, step]),
    verdict: diagnosis.verdict,
  };
}

describe.each(
  Object.entries({ ...LISTS, "consul members -status=alive,failed,left": MERGED["consul members"] }),
)("what `%s` printed", (command, list) => {
  const plain = answer(`$ ${command}\n${list}\n`);

  it("keeps its answer before each prompt", () => {
    for (const prompt of PROMPTS)
      for (const typed of TYPED)
        expect(answer(`${prompt} ${command}\n${list}\n${prompt}${typed}\n`), prompt + typed).toEqual(plain);
  });

  it("keeps its answer between any two prompts and remarks", async () => {
    const around = fc.array(fc.constantFrom(...AROUND), { maxLength: 3 });
    const prompt = fc.constantFrom(...PROMPTS);
    await fc.assert(
      fc.property(around, prompt, around, prompt, fc.constantFrom(...TYPED), (a, above, b, below, typed) => {
        const text = [...a, `${above} ${command}`, list, ...b, `${below}${typed}`, ""].join("\n");
        expect(answer(text), text).toEqual(plain);
      }),
      { numRuns: 400, seed: 116 },
    );
  });

  it.each(MARKS.map((mark) => [mark("…", 0), mark] as const))("keeps its answer behind %j", (_, mark) => {
    const lines = `$ ${command}\n${list}\n$ `.split("\n");
    expect(answer(lines.map(mark).join("\n"))).toEqual(plain);
  });
});
