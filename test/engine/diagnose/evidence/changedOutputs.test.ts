/**
 * What four commands print of a pool, changed on its way to us: harmless changes keep the answer, and those that take a part of
 * the text away may make it "can't tell", but never the opposite.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeText } from "../../../../engine/io/files/decodeText.ts";
import { parseLane, type Lane } from "../../../../engine/diagnose/census/sides.ts";
import { diagnose } from "../answer/answer.ts";
import { runsOf } from "../../../support/longRun.ts";

const LANES = ["10.1.0.0/16", "10.2.0.0/16"].flatMap((range): Lane[] => {
  const lane = parseLane(range);
  return lane.ok ? [lane.value] : [];
});

interface Host {
  readonly name: string;
  readonly ip: string;
  readonly dc: string;
  readonly isServer: boolean;
}

const id = (ip: string): string => `5b16bff1-42f1-af14-463a-${ip.replaceAll(".", "").padStart(12, "0")}`;
/** The header, if the command prints one, and the cells of each row. */
const COMMANDS: Readonly<
  Record<string, { readonly head: readonly string[]; readonly row: (host: Host, at: number) => string[] }>
> = {
  "consul members": {
    head: ["Node", "Address", "Status", "Type", "Build", "Protocol", "DC", "Partition", "Segment"],
    row: ({ name, ip, dc, isServer }) => [
      name,
      `${ip}:8301`,
      "alive",
      isServer ? "server" : "client",
      "1.20.2",
      "2",
      dc,
      "default",
      isServer ? "<all>" : "<default>",
    ],
  },
  "serf members": {
    head: [],
    row: ({ name, ip, dc }) => [name, `${ip}:7946`, "alive", `dc=${dc},role=web`],
  },
  "nomad server members": {
    head: ["Name", "Address", "Port", "Status", "Leader", "Raft Version", "Build", "Datacenter", "Region"],
    row: ({ name, ip, dc }) => [`${name}.global`, ip, "4648", "alive", "false", "3", "1.11.1", dc, "global"],
  },
  "consul operator raft list-peers": {
    head: ["Node", "ID", "Address", "State", "Voter", "RaftProtocol"],
    row: ({ name, ip }, at) => [name, id(ip), `${ip}:8300`, at === 0 ? "leader" : "follower", "true", "3"],
  },
};

function printed(command: string, hosts: readonly Host[]): string[] {
  const { head, row } = COMMANDS[command] ?? expect.fail(command);
  const rows = [...(head.length === 0 ? [] : [head]), ...hosts.map(row)];
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((cells) => cells[column]?.length ?? 0)),
  );
  return rows.map((cells) =>
    cells
      .map((cell, column) => cell.padEnd((widths[column] ?? 0) + 2))
      .join("")
      .trimEnd(),
  );
}

const hosts = (net: number, dc: string): fc.Arbitrary<Host[]> =>
  fc.uniqueArray(fc.integer({ min: 1, max: 99 }), { minLength: 2, maxLength: 7 }).map((numbers) =>
    numbers.map((number, index) => ({
      name: `${dc}-${number}`,
      ip: `10.${net}.0.${number}`,
      dc,
      isServer: index < 3,
    })),
  );
const pool = fc.record({
  command: fc.constantFrom(...Object.keys(COMMANDS)),
  own: hosts(1, "leeds"),
  others: hosts(2, "hull"),
});

const encoded = (text: string, encoding: BufferEncoding, mark: string): string =>
  decodeText(Buffer.from(`${mark}${text}`, encoding));
/** Changes that leave all of the text there. */
const HARMLESS: Readonly<Record<string, (lines: readonly string[]) => string>> = {
  sorted: (lines) => lines.toSorted().join("\n"),
  indented: (lines) => lines.map((line) => `    ${line}`).join("\n"),
  quoted: (lines) => lines.map((line) => `> ${line}`).join("\n"),
  "in a comment": (lines) => lines.map((line) => `# ${line}`).join("\n"),
  numbered: (lines) => lines.map((line, at) => `${String(at + 1).padStart(4)}  ${line}`).join("\n"),
  "with times": (lines) => lines.map((line, at) => `[2026-05-14 09:12:${10 + at}] ${line}`).join("\n"),
  "from Windows": (lines) => encoded(`${lines.join("\r\n")}\r\n`, "utf16le", "\ufeff"),
  "in UTF-8 with a mark": (lines) => encoded(lines.join("\n"), "utf8", "\ufeff"),
  "in Windows-1252": (lines) => encoded(`Hôtes\n\n${lines.join("\n")}`, "latin1", ""),
};
/** Changes that may take something away. */
const HARMFUL: Readonly<Record<string, (lines: readonly string[], width: number) => string>> = {
  wrapped: (lines, width) =>
    lines.flatMap((line) => line.match(new RegExp(`.{1,${width}}`, "g")) ?? [""]).join("\n"),
  "cut at the right": (lines, width) => lines.map((line) => line.slice(0, width)).join("\n"),
  "cut at the end": (lines, width) =>
    lines.join("\n").slice(0, -Math.min(width, lines.at(-1)?.length ?? 0) + 1),
};

function verdict(text: string): string {
  return diagnose([{ name: "x", text }], LANES).verdict;
}

const RUNS = { numRuns: runsOf(60), seed: 24 };

describe.each(Object.entries(HARMLESS))("output that is %s", (_, change) => {
  it("keeps its answer", async () => {
    await fc.assert(
      fc.property(pool, ({ command, own, others }) => {
        expect(verdict(change(printed(command, own)))).toBe("apart");
        expect(verdict(change(printed(command, [...own, ...others])))).toBe("mix");
      }),
      RUNS,
    );
  });
});

describe.each(Object.entries(HARMFUL))("output that is %s", (_, change) => {
  it("never gets the opposite answer", async () => {
    await fc.assert(
      fc.property(pool, fc.integer({ min: 45, max: 130 }), ({ command, own, others }, width) => {
        expect(["apart", "unknown"]).toContain(verdict(change(printed(command, own), width)));
        expect(["mix", "unknown"]).toContain(verdict(change(printed(command, [...own, ...others]), width)));
      }),
      RUNS,
    );
  });
});

it("keeps two outputs apart that were joined without a newline", async () => {
  await fc.assert(
    fc.property(hosts(1, "dc1"), hosts(2, "dc1"), (own, others) => {
      const text = [own, others].map((pool) => printed("consul members", pool).join("\n")).join("");
      expect(["apart", "unknown"]).toContain(verdict(text));
    }),
    RUNS,
  );
});
