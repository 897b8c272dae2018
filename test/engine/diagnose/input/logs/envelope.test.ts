/** What shippers and viewers put around a line of a log changes neither the facts in it nor its explanation. */
import { describe, expect, it } from "vitest";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";
import { explain } from "../../../../../engine/diagnose/explain/explain.ts";

const SAID =
  "2026-04-02T08:11:09.204Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: elm-2 10.40.1.12";

describe("a joined member is seen", () => {
  it.each([
    ["journalctl -o short-full", `Thu 2026-04-02 08:11:09 UTC elm-1 consul[77]: ${SAID}`],
    ["journalctl -o short-unix", `1775117469.204113 elm-1 consul[77]: ${SAID}`],
    ["journalctl -o short-monotonic", `[ 8123.204113] elm-1 consul[77]: ${SAID}`],
    ["journalctl -o export", `MESSAGE=${SAID}`],
    ["RFC 5424", `<30>1 2026-04-02T08:11:09.204Z elm-1 consul 77 - - ${SAID}`],
    ["kubectl --prefix --timestamps", `[pod/consul-0/consul] 2026-04-02T08:11:09.204113Z ${SAID}`],
    [
      "Loki's API",
      JSON.stringify({ data: { result: [{ stream: { pod: "consul-0" }, values: [["1", SAID]] }] } }),
    ],
    ["CloudWatch", JSON.stringify({ events: [{ timestamp: 1, message: SAID }] })],
    ["JSON over several lines", `      "message": ${JSON.stringify(SAID)},`],
    ["another program's logfmt", `time="2026-04-02T08:11:09Z" level=info msg=${JSON.stringify(SAID)}`],
  ])("in %s", (_, line) => {
    const facts = readPaste(`${line}\n`, "x").evidence.logs.flatMap((log) => log.facts);
    expect(facts).toMatchObject([{ kind: "memberJoined", name: "elm-2", ip: "10.40.1.12", line: 1 }]);
    expect(explain(line)).toMatchObject({ messages: 1, unknown: 0 });
  });
});

it("keeps the logs of hosts apart whose lines alternate", () => {
  const text = ["elm-1", "oak-1", "elm-1"].map((host) => `${host}  | ${SAID}`).join("\n");
  const { logs } = readPaste(text, "x").evidence;
  expect(logs.map(({ reporter, facts }) => [reporter, facts.length])).toEqual([
    ["elm-1", 2],
    ["oak-1", 1],
  ]);
});

describe("a line of memberlist in a ring's log is explained, with its names", () => {
  const PING = "Got ping for unexpected node 'elm-2' from=10.40.1.12:7946";
  const inCluster = `level=debug caller=cluster.go:306 component=cluster memberlist=${JSON.stringify(`2026/04/02 08:11:09 [WARN] memberlist: ${PING}\n`)}`;
  it.each([
    ["behind go-kit's adapter", `ts=2026-04-02T08:11:09Z caller=log.go:245 level=warn msg="${PING}"`],
    ["as JSON", JSON.stringify({ caller: "log.go:245", level: "warn", msg: PING })],
    ["without quotes", `2026-04-02 08:11:09.204\tmsg=${PING}`],
    ["without quotes, before other fields", `level=warn msg=${PING} component=cluster`],
    ["in Alertmanager's field", inCluster],
    ["in Docker's file", JSON.stringify({ log: `${inCluster}\n`, stream: "stderr" })],
  ])("%s", (_, line) => {
    expect(readPaste(line, "x").messages.groups).toMatchObject([
      {
        match: { of: { id: "unexpected-ping" }, names: { member: "elm-2", from: "10.40.1.12:7946" } },
        first: { product: "ring" },
      },
    ]);
  });
});
