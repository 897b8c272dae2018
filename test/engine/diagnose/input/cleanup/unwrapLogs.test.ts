import { expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { diagnose } from "../../../../../engine/diagnose/answer/diagnosis.ts";
import { repeating } from "../../answer/answer.ts";

const MESSAGES = {
  logfmt:
    'ts=2026-03-02T12:00:00.010697792Z caller=memberlist_logger.go:74 level=warn msg="Failed to resolve logs-memberlist.obs.svc.cluster.local:7946: lookup logs-memberlist.obs.svc.cluster.local on 10.96.0.10:53: no such host"',
  "a failed join":
    '2026-03-02T12:00:00.010Z [WARN]  agent: (LAN) couldn\'t join: number_of_nodes=0 error="1 error occurred:\n\t* Failed to join 10.1.0.3:8301: dial tcp 10.1.0.3:8301: connect: connection refused\n\n"',
  "a heartbeat":
    '2026-03-02T12:00:00.010Z [ERROR] agent.server.raft: failed to heartbeat to: peer=10.1.0.3:8300 error="dial tcp 10.1.0.1:0->10.1.0.3:8300: i/o timeout"',
};

function answerTo(text: string): string[] {
  return diagnose([{ name: "a.log", text: repeating(text).join("\n") }]).findings.map(({ sentence }) =>
    textOf(sentence),
  );
}

it.each(Object.entries(MESSAGES))("%s has one answer, at whichever word it is wrapped", (_, text) => {
  const answer = answerTo(text);
  const wrap = (width: number): string =>
    text.replace(new RegExp(`(?=.{${width + 1}})(.{1,${width}}) `, "g"), "$1\n");
  const widths = Array.from({ length: 70 }, (_unused, at) => 60 + at);
  expect(answer).not.toEqual([]);
  expect(widths.filter((width) => answerTo(wrap(width)).join() !== answer.join())).toEqual([]);
});
