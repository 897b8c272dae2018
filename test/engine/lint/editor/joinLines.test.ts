import { expect, it } from "vitest";
import { LintService } from "../../../../engine/workers/lintService.ts";
import type { EditorJoinLine, LintReply } from "../../../../engine/lint/editor/lintProtocol.ts";
import { mergedPool, type JoinLines } from "../../../../engine/view/separation/mergedPool.ts";
import { samplePool } from "../../../webview/samplePool.ts";

/** dc1 has srv-1 at 10.1.0.0 and so on; edge-1 of dc2 is at 10.2.0.9. */
const view = samplePool(10);

async function linesIn(
  files: Readonly<Record<string, string>>,
  pool = mergedPool(view),
): Promise<JoinLines<EditorJoinLine>> {
  if (pool === undefined) throw new Error("the sample is merged");
  const replies: LintReply[] = [];
  const service = new LintService((reply) => replies.push(reply));
  for (const [path, text] of Object.entries(files))
    await service.handle({ kind: "text", path, text, version: 1 });
  const found = await service.joinLines(pool);
  if (found === undefined) throw new Error(JSON.stringify(replies));
  return found;
}

const config = (datacenter: string, ...lines: string[]): string =>
  [`datacenter = "${datacenter}"`, 'data_dir = "/opt/consul"', ...lines, ""].join("\n");

it("names the address that leads to the other side, and removes only that", async () => {
  const join = 'retry_join = ["10.2.0.9", "10.1.0.1"]';
  const found = await linesIn({
    "dc1/consul.hcl": config("dc1", 'retry_join = ["10.1.0.1"]'),
    "dc2/consul.hcl": config("dc2", join),
  });
  const sentence = "retry_join of dc2 has 10.1.0.1, which is srv-2 of dc1.";
  expect(found).toMatchObject({
    lines: [{ path: "dc2/consul.hcl", line: 3, sentence }],
    uncheckedCount: 0,
    unseenSides: [],
  });
  const removal = found.lines[0]?.removal;
  expect(join.slice(0, (removal?.column ?? 1) - 1) + join.slice((removal?.endColumn ?? 1) - 1)).toBe(
    'retry_join = ["10.2.0.9"]',
  );
});

it("blames a WAN join only if it has the LAN pool's port", async () => {
  const wan = (address: string) =>
    linesIn({ "consul.hcl": config("dc2", "server = true", `retry_join_wan = ["${address}"]`) });
  expect((await wan("10.1.0.1")).count).toBe(0);
  expect((await wan("10.1.0.1:8301")).count).toBe(1);
});

it("says what it could not check", async () => {
  const joins = 'retry_join = ["consul.internal", "provider=aws tag_key=a tag_value=b"]';
  expect(await linesIn({ "consul.hcl": config("dc2", joins) })).toEqual({
    lines: [],
    count: 0,
    uncheckedCount: 2,
    unseenSides: ["dc1"],
  });
});

it("tells two pools of one name apart by the agent's address, and doesn't guess without one", async () => {
  const side = (name: string, ip: string) => ({
    name,
    members: [{ name: `${name}-1`, ip, port: 8301, datacenter: "dc1" }],
  });
  const pool = { kind: "consul", sides: [side("blue", "10.1.0.1"), side("green", "10.2.0.1")] } as const;
  const join = 'retry_join = ["10.1.0.1"]';
  const bound = (ip: string) => linesIn({ "consul.hcl": config("dc1", `bind_addr = "${ip}"`, join) }, pool);
  expect((await bound("10.2.0.1")).count).toBe(1);
  expect((await bound("10.1.0.1")).count).toBe(0);
  expect(await linesIn({ "consul.hcl": config("dc1", join) }, pool)).toMatchObject({
    count: 0,
    uncheckedCount: 1,
  });
});

it("has no question about a pool that isn't merged", () => {
  expect(mergedPool(samplePool(3))).toBeUndefined();
});
