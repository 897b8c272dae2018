/** Every form of comment with which users switch rules off and on, in files that one run lints. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as v from "valibot";
import { afterAll, beforeAll, expect, it } from "vitest";
import { offered } from "./offered.ts";
import { User } from "./user.ts";

const user = new User();
const comments = offered("comment");
let found: readonly { readonly path: string; readonly rule: string }[] = [];

beforeAll(async () => {
  write("seed/agent.hcl", 'datacenter = "dc1"\nserver = true\nbind_addr = "10.1.0.10"\n');
  write("none/agent.hcl", config("", 250));
  comments.forEach((comment, at) =>
    write(`${at}/${comment.startsWith(";") ? "consul.service" : "agent.hcl"}`, config(comment, at + 1)),
  );
  const { out } = await user.run("lanekeeper lint configs --format json");
  found = v.parse(
    v.object({ findings: v.array(v.object({ path: v.string(), rule: v.string() })) }),
    JSON.parse(out),
  ).findings;
});
afterAll(() => user.leave());

it("finds both rules where no comment stands", () => {
  expect(rulesIn("none")).toEqual(
    expect.arrayContaining(["lan-join-other-datacenter", "rejoin-after-leave"]),
  );
});

it.each(comments.map((comment, at) => [comment, at] as const))("%s", (comment, at) => {
  const rules = rulesIn(String(at));
  expect(rules).not.toContain("invalid-suppression");
  expect(rules.includes("lan-join-other-datacenter")).toBe(comment.includes("-enable"));
  expect(rules.includes("rejoin-after-leave")).toBe(!/rejoin-after-leave|GM702/.test(comment));
});

function rulesIn(folder: string): string[] {
  return found.flatMap((finding) => (finding.path.startsWith(`${folder}/`) ? [finding.rule] : []));
}

function write(name: string, text: string): void {
  const file = path.join(user.folder, "configs", name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** An agent that joins dc1, with the comment at its place. Each has its own datacenter: copies within one are one finding. */
function config(comment: string, host: number): string {
  if (comment.startsWith(";"))
    return `[Service]\n${comment}\nExecStart=/usr/bin/consul agent -datacenter=site${host} -bind=10.2.0.${host} -rejoin -retry-join=10.1.0.10\n`;
  const join = 'retry_join = ["10.1.0.10"]';
  const places: readonly (readonly [form: string, text: string])[] = [
    ["-disable-next-line", `${comment}\n${join}`],
    ["-disable-line", `${join} ${comment}`],
    ["-enable", `# lanekeeper-disable lan-join-other-datacenter\n${comment}\n${join}`],
  ];
  const [, placed] = places.find(([form]) => comment.includes(form)) ?? ["", `${comment}\n${join}`];
  return `datacenter = "site${host}"\nbind_addr = "10.2.0.${host}"\n${placed}\nrejoin_after_leave = true\n`;
}
