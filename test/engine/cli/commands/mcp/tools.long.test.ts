/** Each tool against the built command that it stands for. */
import { expect, it } from "vitest";
import { callTool, TOOLS } from "../../../../../engine/cli/commands/mcp/tools.ts";
import { mergedMembers, ShellFolder } from "../../../../support/shell.ts";
import { runBuilt, serveApi, serveConsul } from "../../../../support/standInApi.ts";

const access = { plane: "lan", cidr: [] } as const;
const withoutTimes = (text: string): string => text.replace(/\d+ s\b/g, "").trim();

it("every tool answers with what its command prints, also while the others run", async () => {
  const pool = await serveConsul("dc1");
  const to = await serveConsul("dc2");
  const text = `${mergedMembers(4)}[INFO] memberlist: Suspect n3 has failed, no acks received\n`;
  const folder = `${new ShellFolder().path}/unmix`;
  await runBuilt([..."unmix plan --a dc1 --b dc2 --from - -o".split(" "), folder], { input: text });
  const paths = ["test/fixtures/workspace"];
  const rows = [
    ["lint_configs", { paths }, ["lint", ...paths, "--format", "json"]],
    ["list_members", { pool }, ["observe", pool, "--once"]],
    ["find_sick_members", { pool }, ["check-pool", pool]],
    ["diagnose_output", { text }, ["diagnose", "-", "--verbose"]],
    ["explain_log", { text }, ["explain"]],
    ["check_join", { from: pool, to }, ["check-join", pool, to]],
    ["runbook_step", { folder }, ["unmix", "status", folder, "--why"]],
  ] as const;
  expect(rows.map(([name]) => name)).toEqual(TOOLS.map(({ name }) => name));
  const answers = await Promise.all(
    rows.map(([name, given]) => callTool(name, given, { addresses: [pool, to], access })),
  );
  for (const [at, [name, , words]] of rows.entries()) {
    const { out, err } = await runBuilt(words, { input: text });
    expect(answers[at]?.isError, name).toBe(false);
    expect(withoutTimes(answers[at]?.text ?? ""), name).toBe(withoutTimes(out + err));
  }
});

it("check_join sends the token only to the side that would join", async () => {
  const tokens = { from: [], to: [] };
  const from = await serveConsul("dc1", tokens.from);
  const to = await serveConsul("dc2", tokens.to);
  const tokenFile = `${new ShellFolder({ token: "of-dc1" }).path}/token`;
  await callTool("check_join", { from, to }, { addresses: [from, to], access: { ...access, tokenFile } });
  expect(tokens.from).toContain("of-dc1");
  expect(tokens.to).toEqual([]);
});

it("a pool is named without its login, and asked with it", async () => {
  const logins: unknown[] = [];
  const pool = await serveApi(({ headers }, response) => {
    logins.push(headers.authorization);
    response.end();
  });
  await callTool("list_members", { pool }, { addresses: [pool.replace("//", "//a:b@")], access });
  expect(logins).toContain(`Basic ${btoa("a:b")}`);
});
