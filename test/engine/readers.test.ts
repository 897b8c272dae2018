/**
 * What holds for every reader of texts that people wrote or saved, whatever is in them: it ends, in a time that grows
 * with the text and no faster, and Windows' line ends change nothing. The seed is fixed, so that a failure can be repeated.
 */
import vm from "node:vm";
import { describe, expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { explain } from "../../engine/diagnose/explain/explain.ts";
import { RULES } from "../../engine/lint/rules/index.ts";
import { lintFleet } from "../support/lint/lintFleet.ts";
import { itInFullRun } from "../support/fullRun.ts";
import { runsOf } from "../support/longRun.ts";

interface Reader {
  /** What the text begins with, so that the reader goes on to the rest. */
  readonly lead: string;
  /** Characters of a long text: explaining a line costs more than reading it. */
  readonly long: number;
  readonly read: (text: string) => unknown;
}

function linter(name: string, lead: string): Reader {
  const options = { rules: RULES, named: new Set([name]) };
  const read = (text: string): unknown =>
    lintFleet([[name, text]], options).map(({ code, line, column, message }) => [
      code,
      line,
      column,
      message,
    ]);
  return { lead, read, long: 40_000 };
}

const LIST =
  "Node  Address  Status  Type  Build  Protocol  DC  Segment\na 10.0.0.1:8301 alive server 1.8.7 2 dc1 <all>\n";
const LOG = "2026-12-01T10:00:00.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: a 10.0.0.1\n";
const pasted = (lead: string): Reader => ({ lead, long: 40_000, read: (text) => readPaste(text, "pasted") });

const READERS: Readonly<Record<string, Reader>> = {
  HCL: linter("agent.hcl", 'datacenter = "dc1"\nretry_join = ["10.1.0.1"]\n'),
  "a template of HCL": linter("agent.hcl.j2", 'server = {{ server }}\nnode_name = "a"\n'),
  JSON: linter("agent.json", '{"datacenter": "dc1", "retry_join": ["10.1.0.1"], '),
  YAML: linter("loki.yaml", "memberlist:\n  join_members: [a:7946]\n"),
  "a unit": linter("consul.service", "[Service]\nExecStart=/usr/bin/consul agent -datacenter=dc1 "),
  "a script": linter("start.sh", "#!/bin/sh\nconsul agent -datacenter=dc1 "),
  "a heredoc": linter("user-data", '#!/bin/sh\ncat > /etc/consul.d/a.hcl <<EOF\ndatacenter = "dc1"\n'),
  "a Compose file": linter(
    "docker-compose.yml",
    "services:\n  consul:\n    image: consul\n    command: agent -datacenter=dc1 ",
  ),
  "a member list": pasted(LIST),
  "members as JSON": pasted('[{"Name": "a", "Addr": "10.0.0.1"}, '),
  "a row": pasted("a 10.0.0.1:8301 alive "),
  "a log": pasted(LOG),
  "a line of a log": pasted(`oak ${LOG.trimEnd()}`),
  "an explained log": { lead: LOG, long: 10_000, read: explain },
};

const PIECES = [
  "\\", "\\\r", "\r", "\\\n", "\n", "\n\n", '"', "'", '\\"', "{", "}", "[", "(", "$", "${", "$(", "{{", "{%", "%{", "<%",
  "#", "# ", "//", "/*", "<<EOF\n", "a", "a ", " ", "\t", "=", "a=", "a = {\n", "- a\n", "a:\n", ";", "|", "^\n", "`\n",
  "consul agent ", "-node=a ", "\u2028", "10.0.0.1:8301 alive\n", "] ", "\\n",
]; // prettier-ignore

/** Processor time for a long text. If a reader takes more, its growth decides, because the machine may be slow. */
const UNSUSPICIOUS_MS = 1_500;

/** Gives up on a reader that does not end. Each call starts a thread that watches it. */
function inTime(read: () => void): void {
  Object.assign(globalThis, { readersTest: read });
  new vm.Script("readersTest()").runInThisContext({ timeout: 300_000 });
}

function msOf({ read }: Reader, text: string): number {
  const before = process.cpuUsage();
  read(text);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

describe.each(Object.entries(READERS))("%s", (_, reader) => {
  itInFullRun(
    "is read in time, however often a piece comes again",
    () => {
      inTime(() => {
        for (const piece of PIECES) {
          const msFor = (chars: number): number =>
            msOf(reader, reader.lead + piece.repeat(Math.ceil(chars / piece.length)));
          if (msFor(reader.long) < UNSUSPICIOUS_MS) continue;
          // Four times the text takes a reader that starts over at each character sixteen times as long.
          expect(msFor(reader.long) / msFor(reader.long / 4), JSON.stringify(piece)).toBeLessThan(10);
        }
      });
    },
    600_000,
  );

  it("means the same with the line ends of Windows, wherever it breaks off", () => {
    const random = new SeededRandom(20_261_223);
    inTime(() => {
      for (let i = 0; i < runsOf(100); i += 1) {
        let text = reader.lead;
        for (let pieces = random.below(12); pieces >= 0; pieces -= 1)
          text += PIECES[random.below(PIECES.length)] ?? "";
        reader.read(text);
        const lines = text.replaceAll("\r", "");
        expect(reader.read(lines.replaceAll("\n", "\r\n")), JSON.stringify(text)).toEqual(reader.read(lines));
      }
    });
  }, 600_000);
});
