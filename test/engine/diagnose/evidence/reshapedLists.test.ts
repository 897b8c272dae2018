/** A list keeps its answer in whatever shape a tool or a person gives it, and a list with rows missing gives no all-clear. */
import { describe, expect, it } from "vitest";
import { answerTo } from "../answer/answer.ts";
import { diagnose } from "../answer/answer.ts";

type Table = readonly (readonly string[])[];

const HEADER = ["Node", "Address", "Status", "Type", "Build", "Protocol", "DC"];

function consul(name: string, ip: string, datacenter: string): string[] {
  return [name, `${ip}:8301`, "alive", "server", "1.15.4", "2", datacenter];
}

const OAKS = [consul("oak-1", "10.50.1.11", "uppsala"), consul("oak-2", "10.50.1.12", "uppsala")];
const FIRS = [consul("fir-1", "10.60.1.11", "tartu"), consul("fir-2", "10.60.1.12", "tartu")];

function lines(table: Table): string[] {
  return table.map((cells) =>
    cells
      .map((cell) => cell.padEnd(17))
      .join("")
      .trimEnd(),
  );
}

function serf(table: Table): string[] {
  return lines(
    table.map(([name = "", address = "", state = "", ...rest]) => [
      name,
      address,
      state,
      `dc=${rest[3] ?? ""}`,
    ]),
  );
}

function commented(rows: readonly string[]): string {
  return [...rows.slice(0, -1), "# look here:", ...rows.slice(-1)].join("\n");
}

function verdictOf(text: string | readonly string[]): string {
  return diagnose([{ name: "paste", text: typeof text === "string" ? text : text.join("\n") }]).verdict;
}

const SHAPES: Readonly<Record<string, (table: Table) => string>> = {
  "in one line": (table) => table.flat().join(" "),
  "in one line, from Serf": (table) => serf(table.slice(1)).join(" "),
  "with line ends written out": (table) => lines(table).join("\\n"),
  "with each cell in a line": (table) => table.flat().join("\n"),
  "as CSV": (table) => table.map((cells) => cells.join(",")).join("\n"),
  "as CSV with semicolons and quotes": (table) => table.map((cells) => `"${cells.join('";"')}"`).join("\n"),
  "in a frame": (table) =>
    `┌───┐\n${table.map((cells) => `│ ${cells.join(" │ ")} │`).join("\n├───┤\n")}\n└───┘`,
  "with three columns from awk": (table) =>
    table.map((cells) => [cells[0], cells[1], cells[6]].join(" ")).join("\n"),
  "with a comment before the last row": (table) => commented(lines(table)),
  "with a comment, from Serf": (table) => commented(serf(table.slice(1))),
};

describe.each(Object.entries(SHAPES))("a list %s", (_, shape) => {
  it("is merged or separate as before", () => {
    expect(verdictOf(shape([HEADER, ...OAKS, ...FIRS.slice(0, 1)]))).toBe("mix");
    expect(verdictOf(shape([HEADER, ...OAKS]))).toBe("apart");
  });
});

describe.each(["HOST: ", "HOST  | ", "[HOST] out: ", "HOST\t"])(
  "lines of several hosts behind %j",
  (prefix) => {
    const mingled = (one: readonly string[], other: readonly string[]): string[] =>
      one.flatMap((line, at) => [
        prefix.replace("HOST", "h1") + line,
        prefix.replace("HOST", "h2") + (other[at] ?? ""),
      ]);

    it("are a list for each host", () => {
      expect(verdictOf(mingled(lines([HEADER, ...OAKS]), lines([HEADER, ...FIRS])))).toBe("apart");
      expect(verdictOf(mingled(serf(OAKS), serf(FIRS)))).toBe("apart");
      expect(verdictOf(mingled(lines([HEADER, ...OAKS, ...FIRS]), lines([HEADER, ...FIRS, ...OAKS])))).toBe(
        "mix",
      );
    });
  },
);

describe.each([
  "...",
  "--- snip ---",
  "# 40 more",
  "(and about 200 more rows)",
  "[output truncated]",
  "<many more clients like this>",
  "etc.",
  "--More--(12%)",
  "lines 1-23",
])("a list with %j", (remark) => {
  it("can't be called separate", () => {
    expect(verdictOf([...lines([HEADER, ...OAKS]), remark])).toBe("unknown");
    expect(verdictOf([...serf(OAKS), remark])).toBe("unknown");
  });

  it("goes on below it", () => {
    expect(verdictOf([...lines([HEADER, ...OAKS]), remark, ...lines(FIRS)])).toBe("mix");
    expect(verdictOf([...serf(OAKS), remark, ...serf(FIRS)])).toBe("mix");
  });
});

it("takes a sentence below a list for no missing rows", () => {
  expect(verdictOf([...lines([HEADER, ...OAKS]), "", "I tried some other things too."])).toBe("apart");
});

it("knows that head and grep show a part of a saved list", () => {
  const list = lines([HEADER, ...OAKS]);
  expect(verdictOf(["$ head -3 members.txt", ...list])).toBe("unknown");
  expect(verdictOf(["$ cat members.txt | grep -v tartu", ...list])).toBe("unknown");
  expect(verdictOf(["$ cat members.txt", ...list])).toBe("apart");
});

it("finds one merged list among those of two hundred hosts, or says that it didn't read all", () => {
  const hosts = (list: (host: number) => Table): string[] =>
    Array.from({ length: 200 }, (_, host) => [
      `h${host} | CHANGED | rc=0 >>`,
      ...lines([HEADER, ...list(host)]),
    ]).flat();
  expect(verdictOf(hosts(() => OAKS))).toBe("apart");
  expect(verdictOf(hosts((host) => (host === 199 ? [...OAKS, ...FIRS] : OAKS)))).toBe("mix");
  expect(verdictOf(hosts((host) => [consul(`lone-${host}`, `10.70.${host}.1`, `dc${host}`)]))).toBe(
    "unknown",
  );
});

it("asks about the environments of a plain Serf pool, by tags or by names", () => {
  expect(answerTo("a  10.1.0.1:7946  alive  env=prod\nb  10.2.0.1:7946  alive  env=staging")).toBe(
    "question",
  );
  expect(answerTo("a  10.1.0.1:7946  alive  env=prod\nb  10.2.0.1:7946  alive  env=production")).toBe(
    "apart",
  );
  expect(answerTo("web-prod  10.1.0.1:7946  alive\nweb-qa    10.2.0.1:7946  alive")).toBe("question");
  expect(answerTo("web-prod  10.1.0.1:7946  alive\ndb        10.2.0.1:7946  alive")).toBe("apart");
});

it.each([
  [
    "agent.client: server has joined the wrong cluster: wrong datacenter: server=fir-1 datacenter=tartu",
    "mix",
  ],
  ["consul: server fir-1 for datacenter tartu has joined wrong cluster", "mix"],
  ["agent.router: Non-server in server-only area: non_server=web-1 area=wan", "mix"],
  ["agent.router: Non-server in server-only area: non_server=web-1 area=lan", "apart"],
  ["nomad: non-server in gossip pool: member=web-1", "mix"],
  ["serf: Name conflict for 'oak-1' both 10.50.1.11:8301 and 10.60.1.11:8301 are claiming", "problem"],
  ['agent.server: Member has a conflicting expect value.: member="{fir-1 10.60.1.11 8301}"', "unknown"],
])("takes the warning %j as evidence", (warning, verdict) => {
  expect(verdictOf(["[INFO] serf: EventMemberJoin: oak-1 10.50.1.11", `[WARN] ${warning}`])).toBe(verdict);
});
