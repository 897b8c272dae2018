import { expect, it, onTestFinished, vi } from "vitest";
import { runCommand } from "../../../engine/cli/cli.ts";
import { mergedMembers, ShellFolder } from "../../support/shell.ts";
import { runBuilt, serveApi, serveConsul } from "../../support/standInApi.ts";

const KEY = "/2FzZTU1MkNhc2U1NTJDYXNlNTUyQ2FzZTU1MkNhc2U=";
const TOKEN = "55255255-aaaa-4bbb-8ccc-552552552552";

it.each([
  ["check-join http://admin:SECRET@127.0.0.1:1 127.0.0.1:1 --format json", "pw1"],
  ["lint test/fixtures/workspace --against 127.0.0.1:1 --key-file SECRET", KEY],
  ["decode package.json --key-file=SECRET", KEY],
  ["observe --http 127.0.0.1:1 --token-file SECRET", TOKEN],
  ["observe --rpc 127.0.0.1:1 --auth-file SECRET", "hunter2"],
  ["observe --format http://admin:SECRET@127.0.0.1:1", "Made%2Fup-552"],
])("%s doesn't print the secret", async (line, secret) => {
  const { out, err } = await runBuilt(line.replace("SECRET", secret).split(" "));
  expect(out + err).toMatch(/127\.0\.0\.1:1|cannot read/);
  expect(out + err).not.toContain(secret);
});

it.each([TOKEN, "root"])(
  "hides the token %s in a server's error, also where that is cut off",
  async (token) => {
    const url = await serveApi((_, response) => response.writeHead(500).end(`${"no ".repeat(60)}${token}`));
    const { err } = await runBuilt(["observe", "--http", url], {
      env: { CONSUL_HTTP_ADDR: url, CONSUL_HTTP_TOKEN: token },
    });
    expect(err).toContain("no •••");
  },
);

it("hides a token from a file wherever it comes back, and leaves the JSON valid", async () => {
  const file = `${new ShellFolder({ token: TOKEN }).path}/token`;
  const url = await serveConsul(TOKEN);
  const { out } = await runBuilt([
    "observe",
    "--http",
    url,
    "--token-file",
    file,
    "--once",
    "--format",
    "json",
  ]);
  expect(JSON.parse(out)).toMatchObject({ pool: { datacenters: [{ name: "•••" }] } });
});

it("leaves a script as it is", async () => {
  const words = "firewall --a dc1 --b dc2 --from -".split(" ");
  const { out } = await runBuilt(words, { input: mergedMembers(4), env: { NOMAD_TOKEN: "10.2.0.2" } });
  expect(out).toContain("10.2.0.2");
  expect(out).not.toContain("•••");
});

it("forgets a run's secrets and exit code when it has ended", async () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(await runCommand(["decode", "package.json", "--key-file", "no-rule-1"])).toBe(2);
  await runCommand(["rules", "no-rule-1"]);
  expect(write).toHaveBeenLastCalledWith(expect.stringContaining("no-rule-1"));
  expect(process.exitCode).toBeUndefined();
});
