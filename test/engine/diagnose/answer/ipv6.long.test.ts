/** A text says the same whether its addresses are IPv4 or IPv6. */
import { expect, it } from "vitest";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { CAUSES } from "../../../../engine/diagnose/catalog/causes.ts";
import { readMessage } from "../../../../engine/diagnose/input/logs/logMessage.ts";
import { diagnose, fixtureLogs } from "./answer.ts";

const IPV4 = /(?<![\w.-])10\.(\d+)\.(\d+)\.(\d+)(?![\w/-]|\.\w)(:\d)?/g;

/** `10.1.0.3:8301` becomes `[fd10:f:a1:a0::3]:8301`, as Go prints it. */
function inIpv6(text: string): string {
  return text.replace(IPV4, (_, a: string, b: string, c: string, port?: string) => {
    const ip = `fd10:f:a${a}:a${b}::${c === "0" ? "a" : c}`;
    return port === undefined ? ip : `[${ip}]${port}`;
  });
}

function meaningOf(message: string): string {
  const { match, causes, facts, symptom, turns, peer, ownAddress, mentioned, isUnread } =
    readMessage(message);
  const ids = [match, ...causes].map((each) => each?.of.id);
  return JSON.stringify({ ids, facts, symptom, turns, peer, ownAddress, mentioned, isUnread }, undefined, 1);
}

function answerTo(text: string): string {
  const diagnosis = diagnose([{ name: "paste", text }]);
  diagnosisText(diagnosis);
  const findings = diagnosis.findings.map(({ kind, certainty, step }) => `${kind} ${certainty} ${step}`);
  return [diagnosis.verdict, ...findings].join(", ");
}

const EXAMPLES = [...CATALOG, ...CAUSES].filter(({ example }) => inIpv6(example) !== example);

it.each(EXAMPLES)("the example of $id", ({ example }) => {
  expect(meaningOf(inIpv6(example))).toBe(inIpv6(meaningOf(example)));
  const log = `2026-05-04T11:20:00.140Z [WARN]  ${example}\n`.repeat(3);
  expect(answerTo(inIpv6(log))).toBe(answerTo(log));
});

// Longer addresses would make the lines of a wrapped table longer than its screen.
const TEXTS = [...fixtureLogs(8_000), ...fixtureLogs(2_000, ".txt")].filter(
  ([file, text]) => inIpv6(text) !== text && !file.includes("nomad-80-columns"),
);

it.each(TEXTS)("%s", (_, text) => {
  expect(answerTo(inIpv6(text))).toBe(answerTo(text));
});

it("a table that is wrapped at 80 columns", () => {
  const table = (network: string): string => {
    const width = network.length + 1;
    const rows = [1, 2, 3].map(
      (at) =>
        `plan-${at}.global  ${network}${at}  4648  alive   ${at === 1 ? "true " : "false"}   3             1.7.5  uppsala     global`,
    );
    const header = `Name           ${"Address".padEnd(width)}  Port  Status  Leader  Raft Version  Build  Datacenter  Region`;
    return [header, ...rows].map((line) => `${line.slice(0, 80).trimEnd()}\n${line.slice(80)}\n`).join("");
  };
  expect([table("10.50.1.2"), table("fd10:f:a50:a1::2")].map(answerTo)).toEqual(["apart", "apart"]);
});

it.each(["2001:db8:xxxx::1", "[fd00::1", "fd00:::1", "fe80::1%eth0", "::ffff:10.1.0.1"])(
  "an address such as %s ends no diagnosis",
  (ip) => {
    const lines = EXAMPLES.map(({ example }) => `2026-05-04T11:20:00.140Z [WARN]  ${example}`);
    expect(answerTo(lines.join("\n").replace(/10\.1\.0\.[13]\b/g, ip))).toMatch(/^(?:mix|problem)/);
  },
);
