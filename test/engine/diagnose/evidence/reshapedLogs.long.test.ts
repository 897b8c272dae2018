/** Logs of real agents in the shapes that shippers, viewers, mails and people give them. No shape turns a merge into an all-clear. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { diagnose } from "../answer/answer.ts";

type Shape = (lines: readonly string[]) => string;

function linesOf(file: string): string[] {
  return readFileSync(`test/fixtures/${file}`, "utf8").trimEnd().split("\n");
}

const MERGED = ["R-as1.log", "R-ac1.log", "P-serf-a1.log", "M-s11.log", "H-cidrs-closed.log"].map(
  (file) => [file, linesOf(`outputs/${file}`)] as const,
);
/** The same client before the other cluster came. */
const HEALTHY = linesOf("outputs/R-ac1.log").filter((line) => !line.includes("127.85.33."));

function each(change: (line: string, at: number) => string): Shape {
  return (lines) => lines.map(change).join("\n");
}

/** Lines with a date, put together anew from `time`, `level` and the rest. */
function rebuilt(form: string): Shape {
  return each((line) => line.replace(/^\s*(?<time>\d\S+(?: [\d:]+)?) \[(?<level>\w+)\] +/, form));
}

function brokenAtWords(width: number, mark: string): Shape {
  const part = new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S+`, "g");
  return (lines) =>
    lines
      .flatMap((line) => line.match(part) ?? [])
      .map((line) => mark + line)
      .join("\n");
}

const KEEPING: Readonly<Record<string, Shape>> = {
  "grep's context": each((line, at) => `/var/log/consul.log-${at + 10}-${line}`),
  "a request's id before each line": each((line, at) => `req-${(at * 7_919).toString(16)} ${line}`),
  "Windows' event viewer": each(
    (line, at) => `${at % 2 === 0 ? "Information" : "Warning"}\t3/1/2026 10:00:00 AM\tconsul\t${line}`,
  ),
  "a frame": each((line) => `│ consul ${line}`.padEnd(230) + "│"),
  "a pane beside it": each((line) => `${line.padEnd(260)}│top - 10:00:01 up 3 days`),
  "a table of Markdown": each((line) => `| srv1 | ${line} |`),
  "Markdown's escapes": each((line) => line.replace(/[[\]_]/g, "\\$&")),
  "a page's source": each((line) => `${line.replaceAll('"', "&quot;")}<br>`),
  "arrows behind lines": each((line) => (line.includes("Join") ? `${line}   <-- here` : line)),
  "remarks above its joins": (lines) =>
    lines
      .filter((line) => /^\s*20/.test(line))
      .map((line, at) => (at > 0 && line.includes("Join") ? `# look\n${line}` : line))
      .join("\n"),
  "two rotated files": (lines) =>
    ["==> consul.log.1 <==", ...lines.slice(0, 25), "", "==> consul.log <==", ...lines.slice(25)].join("\n"),
  "one line": (lines) => lines.map((line) => line.trim()).join(" "),
  "Python's list": (lines) => `['${lines.map((line) => line.replaceAll("'", "\\'")).join("', '")}']`,
  "one field of JSON": (lines) => JSON.stringify({ rc: 0, stdout: lines.join("\n") }),
  "line ends written out": (lines) => lines.join("\\n"),
  "carriage returns alone": (lines) => lines.join("\r"),
  "a quote in a mail": brokenAtWords(72, "> "),
  "a narrow editor": brokenAtWords(60, ""),
  "a mail's source": each((line) => (line.replaceAll("=", "=3D").match(/.{1,75}/g) ?? []).join("=\n")),
  "levels without brackets": rebuilt("$<time> $<level> "),
  "syslog's date alone": each((line) =>
    line.replace(/^\s*\d{4}\S\d\d\S\d\d.([\d:]{8})\S* \[\w+\] +/, "Mar  1 $1 srv1 consul[77]: "),
  ),
  "the time of day alone": each((line) => line.replace(/^\s*\d{4}\S\d\d\S\d\d./, "")),
  "fields between tabs": rebuilt("$<time>\t$<level>\t"),
  "quotes around each line": each((line) => `"${line}"`),
  "the same remark again and again": each((line, at) => (at % 11 === 10 ? `# odd\n${line}` : line)),
};

const LOSING: Readonly<Record<string, Shape>> = {
  "Python's bytes": (lines) => `b${JSON.stringify(lines.join("\n"))}`,
  "no dates": rebuilt("[$<level>] "),
  "neither dates nor levels": rebuilt(""),
  "one time for all lines": rebuilt("Mar  1 10:00:00 srv1 consul[77]: "),
  "120 columns": each((line) => line.slice(0, 120)),
  "100 columns": each((line) => line.slice(0, 100)),
};

function verdictOf(text: string): string {
  return diagnose([{ name: "log", text }]).verdict;
}

describe.each(Object.entries(KEEPING))("with %s", (_, shape) => {
  it.each(MERGED)("%s shows its merge", (_file, lines) => {
    expect(verdictOf(shape(lines))).toBe("mix");
  });

  it("a healthy log shows none", () => {
    expect(verdictOf(shape(HEALTHY))).toBe("apart");
  });
});

describe.each(Object.entries(LOSING))("with %s", (_, shape) => {
  it.each(MERGED)("%s gives no all-clear", (_file, lines) => {
    expect(verdictOf(shape(lines))).not.toBe("apart");
  });

  it("a healthy log raises no alarm", () => {
    expect(["apart", "unknown"]).toContain(verdictOf(shape(HEALTHY)));
  });
});

describe.each(MERGED)("of %s", (_file, lines) => {
  it("no end gives an all-clear while it speaks of members that it doesn't show", () => {
    const ends = lines.map((_, at) => lines.slice(at));
    const speaking = ends.filter(
      (end) => !end.some((line) => /EventMemberJoin|dding (?:LAN )?server/.test(line)),
    );
    expect(speaking.map((end) => verdictOf(end.join("\n")))).not.toContain("apart");
  });
});

it("reads the servers of Consul 0.6, whose addresses have no protocol", () => {
  const added = (name: string, ip: string, datacenter: string): string =>
    `2016/08/17 15:20:41 [INFO] consul: adding LAN server ${name} (Addr: ${ip}:8300) (DC: ${datacenter})\n`;
  const own = added("oak-1", "10.50.1.11", "uppsala");
  expect(verdictOf(own + added("oak-2", "10.50.1.12", "uppsala"))).toBe("apart");
  expect(verdictOf(own + added("fir-1", "10.60.1.11", "tartu"))).toBe("mix");
});
