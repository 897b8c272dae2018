import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { httpRefusal, leaderUnknown } from "../../../../engine/observe/client/connection/apiProblems.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

it.each([
  ["east-c1", "No known Consul servers", true],
  ["east-c1", "something else", false],
  ["east-c1 east-s1:failed", "No known Consul servers", false],
])("a client that lists `%s` and answers `%s` has joined no server: %s", (members, answer, isAlone) => {
  const problem = leaderUnknown("", httpRefusal("http://east-c1:8500", "/v1/status/leader", 500, answer));
  const { problems } = reportOn({ ...poolOf("lan", { east: members }), problems: [problem] });

  const errors = problems.filter(({ status }) => status === "error");
  expect(errors.some(({ sentence }) => textOf(sentence).includes("joined no server"))).toBe(isAlone);
});
