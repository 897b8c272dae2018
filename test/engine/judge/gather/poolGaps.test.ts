import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { httpRefusal, leaderUnknown } from "../../../../engine/observe/client/connection/apiProblems.ts";
import { OUTDATED_KEY } from "../../../../engine/observe/client/connection/problems.ts";
import type { PoolProblem } from "../../../../engine/view/pool/poolView.ts";
import { askedAt, poolOf } from "../../../webview/overview/scenes.ts";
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

it.each([
  ["wrongKey", "ownKey"],
  ["timeout", undefined],
] as const)("beside a pool that refuses our old key, a lone server's %s has the cause %s", (kind, cause) => {
  const failing = (name: string, problem: PoolProblem) => {
    const view = askedAt(poolOf("lan", { [name]: `${name}-s1` }), `${name}-s1`);
    return {
      view: { ...view, reporters: view.reporters.map((each) => ({ ...each, problem })) },
      isFailing: true,
    };
  };
  const { problems } = reportOn(
    poolOf("lan", { east: "east-s1" }),
    failing("west", { kind, message: "It failed.", advice: "" }),
    failing("north", OUTDATED_KEY),
  );

  const west = problems.find(({ label }) => textOf(label).includes("west LAN")) ?? expect.fail();
  expect(west.cause?.cause).toBe(cause);
});
