import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it } from "vitest";
import { MergeAlarm, parseWebhook } from "../../../../../engine/cli/commands/observe/mergeAlarm.ts";
import { postJson } from "../../../../../engine/io/network/webhook.ts";
import type { FindingRow } from "../../../../../engine/view/view.ts";
import { samplePool } from "../../../../webview/samplePool.ts";

const MERGE: FindingRow = {
  id: "mix/P/dc1/dc2",
  kind: "pools",
  certainty: "likely",
  sentence: "3 members of dc2 are in the LAN pool of dc1.",
  evidence: [],
  toBeCertain: "",
  firstStep: "Remove the join.",
  members: [],
  sinceMs: 0,
};
const view = samplePool(20);

/** What was posted after each of these findings was seen, 5 s apart. */
function posted(...seen: readonly (readonly FindingRow[])[]): string[] {
  const texts: string[] = [];
  const post: typeof postJson = (_, body) => {
    texts.push((body as { readonly text: string }).text);
    return Promise.resolve({ ok: true, value: undefined });
  };
  const alarm = new MergeAlarm(new URL("http://127.0.0.1:1/"), "dc1", () => undefined, post);
  seen.forEach((findings, at) => alarm.check({ ...view, findings }, at * 5_000));
  return texts;
}

it("a merge is reported once, and once more when it is certain", () => {
  const certain = { ...MERGE, certainty: "certain" } as const;
  expect(posted([], [MERGE], [MERGE], [certain], [certain])).toEqual(
    Array(2).fill("dc1: 3 members of dc2 are in the LAN pool of dc1. First safe step: Remove the join."),
  );
});

it("a merge that is only possible, and findings that are no merge, call nobody", () => {
  expect(
    posted([
      { ...MERGE, certainty: "possible" },
      { ...MERGE, kind: "nameConflict" },
    ]),
  ).toEqual([]);
});

it("a merge that comes back within a minute is no new one, later it is", () => {
  const away = Array<readonly FindingRow[]>(13).fill([]);
  expect(posted([MERGE], [], [MERGE])).toHaveLength(1);
  expect(posted([MERGE], ...away, [MERGE])).toHaveLength(2);
});

it("a receiver that is overloaded is asked again; one that refuses is not, and no error shows the address", async () => {
  const answers = [503, 204, 404];
  const server = createServer((_, response) => response.writeHead(answers.shift() ?? 500).end());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const url = new URL(`http://127.0.0.1:${port}/services/T0KEN`);
  expect(await postJson(url, {}, [0, 0])).toEqual({ ok: true, value: undefined });
  expect(await postJson(url, {}, [0, 0])).toEqual({
    ok: false,
    error: `127.0.0.1:${port}: it answered with status 404`,
  });
  server.close();
  expect(JSON.stringify(parseWebhook("T0KEN"))).not.toContain("T0KEN");
});
