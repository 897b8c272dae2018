/** People paste a line or two, often truncated or without a level. Such a text gets what it shows, and no more. */
import { expect, it } from "vitest";
import { LINES_MAX } from "../../../../engine/diagnose/input/cleanup/decode.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { inOneWord, repeating } from "./answer.ts";

const diagnosed = (text: string) => inOneWord(diagnose([{ name: "paste", text }]));

const bothBootstrap = (one: string, other: string): string =>
  `2016/03/01 10:00:00 [ERR] consul: '${one}' and '${other}' are both in bootstrap mode. Only one node should be in bootstrap mode, not adding Raft peer.\n`;
const NO_SERVICE = "rpc error: code = Unimplemented desc = unknown service tempopb.Querier";
const HEADER = "Node  Address  Status  Type  Build  Protocol  DC\n";
const OAK = "oak-1  10.1.0.1:8301  alive  server  1.18.0  2  oslo\n";

it.each([
  ["two servers in bootstrap mode", bothBootstrap("oak", "fir"), ["pools likely"]],
  ["three of them", bothBootstrap("s1", "s2") + bothBootstrap("s3", "s2"), ["splitRaft likely"]],
  [
    "a missing service",
    `level=error msg="push error" err="10.1.0.4:9095: ${NO_SERVICE}"`,
    ["pools possible"],
  ],
  [
    "a missing service at the caller's own address",
    `level=error msg="push error" err="[::]:9095: ${NO_SERVICE}"`,
    ["loggedError likely"],
  ],
  [
    "a message whose closing quote is missing",
    repeating(
      String.raw`level=warn caller=logging.go:86 msg="GET /api (500) Response: \"empty ring\" ws: false; Acc`,
    ).join("\n"),
    ["ringUnusable likely"],
  ],
  [
    "a lasting cause at the debug level",
    "[DEBUG] memberlist: Failed to join 10.1.0.2: received invalid msgType (72), expected pushPullMsg (6) from=10.1.0.2:9093",
    ["loggedError likely"],
  ],
  ["a passing one", "[DEBUG] memberlist: Failed to join 10.1.0.2: dial tcp 10.1.0.2:7946: i/o timeout", []],
])("%s", (_, text, findings) => {
  expect(diagnosed(text).findings.map(({ kind, certainty }) => `${kind} ${certainty}`)).toEqual(findings);
});

it("a command's error about the leader takes the all-clear away", () => {
  expect(diagnosed(HEADER + OAK).verdict).toBe("apart");
  expect(diagnosed(`${HEADER}${OAK}\nError getting peers: 500 (No cluster leader)`).verdict).toBe("problem");
});

it("the all-clear of a WAN pool names the datacenters that are federated", () => {
  const rows = ["oslo", "riga"].map(
    (dc, at) => `s1.${dc}  10.${at}.0.1:8302  alive  server  1.18.0  2  ${dc}\n`,
  );
  expect(diagnosisText(diagnose([{ name: "paste", text: HEADER + rows.join("") }]))).toMatch(
    /is healthy.* oslo and riga are federated/s,
  );
});

it("a WAN list without datacenters isn't taken for a second LAN pool", () => {
  const header = HEADER.replace("  DC", "");
  const lan = `$ consul members\n${header}oak-1  10.1.0.1:8301  alive  server  0.4.1  2\n`;
  const wan = `$ consul members -wan\n${header}oak-1.oslo  10.1.0.1:8302  alive  server  0.4.1  2\n`;
  expect(diagnosed(lan + wan).censuses.map(({ pool }) => pool.plane)).toEqual(["lan", "wan"]);
});

it.each([
  ["an empty row", "Node,Address,Status,Type,Build,Protocol,DC\n\n", [0, 1, 2, 3, 4, 5, 6]],
  ["other columns first", "dc,type,node,status,address\n", [6, 3, 0, 2, 1]],
])("a spreadsheet's list with %s shows its merge", (_, header, order) => {
  const rows = [OAK, "fir-1  10.2.0.1:8301  alive  server  1.18.0  2  riga"]
    .map((row) => row.trim().split("  "))
    .map((cells) => order.map((at) => cells[at]).join());
  expect(diagnosed(header + rows.join("\n")).verdict).toBe("mix");
});

it("a log that `jq -s` printed as a list shows its merge", () => {
  const records = ["oslo", "riga"].map((dc, at) => ({
    "@level": "info",
    "@message": "Adding LAN server",
    "@module": "agent.server",
    server: `s${at} (Addr: tcp/10.${at}.0.1:8300) (DC: ${dc})`,
  }));
  expect(diagnosed(JSON.stringify(records, null, 2)).verdict).toBe("mix");
});

it("a text with too many lines isn't read, and says so", () => {
  const { read, cutOff, gaps } = diagnosed(HEADER + OAK + "\n".repeat(LINES_MAX));
  expect([read.lists, cutOff, gaps.length]).toEqual([0, ["paste"], 1]);
});
