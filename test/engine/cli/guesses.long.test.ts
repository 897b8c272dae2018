/** The built command, tried as a user of `consul` and `kubectl` would. */
import { expect, it } from "vitest";
import { mergedMembers, ShellFolder } from "../../support/shell.ts";
import { runBuilt, serveApi, serveConsul } from "../../support/standInApi.ts";
import { itOnUnix } from "../../support/system.ts";

it.each([
  ["members", /n2 +127.0.0.2:1 +failed/],
  ["status", /n2/],
  ["force-leave n2", /^consul force-leave n2\n$/],
])("%s reads CONSUL_HTTP_ADDR and says so, or takes a URL", async (line, answer) => {
  const url = await serveConsul("dc1");
  const bare = await runBuilt(line.split(" "), { env: { CONSUL_HTTP_ADDR: url } });
  expect(bare.out).toMatch(answer);
  expect(bare.err).toContain(`using CONSUL_HTTP_ADDR (${url})`);
  const named = await runBuilt([...line.split(" "), url], { env: { CONSUL_HTTP_ADDR: "127.0.0.1:1" } });
  expect(named.out).toMatch(answer);
});

it.each([
  ["observe -token=abc", "Did you mean --token-file FILE?"],
  ["check-pool -n prod", "Did you mean --kube NAMESPACE?"],
  ["observe -once", "Did you mean --once?"],
  ["firewall -", "--a dc1 --b dc2"],
  ["force-leave --from - n1", "lanekeeper force-leave NAME"],
  ["unmix verify --a dc1 --b dc2 --from rpc://127.0.0.1:1", "lanekeeper observe rpc://127.0.0.1:1 --once"],
])("%s is refused with what to write", async (line, hint) => {
  const { code, err } = await runBuilt(line.split(" "), { input: mergedMembers(4) });
  expect(err).toContain(hint);
  expect(code).toBe(2);
});

it("recognizes an Alertmanager, and sends it no token of Consul", async () => {
  const cluster = { name: "am1", status: "ready", peers: [{ name: "am1", address: "127.0.0.1:9094" }] };
  const tokens = new Set<unknown>();
  const url = await serveApi((request, response) => {
    tokens.add(request.headers["x-consul-token"]);
    response.writeHead(request.url === "/api/v2/status" ? 200 : 404).end(JSON.stringify({ cluster }));
  });
  const { out } = await runBuilt(["members", url], { env: { CONSUL_HTTP_TOKEN: "of-consul" } });
  expect(out).toMatch(/am1 +127.0.0.1:9094 +alive/);
  expect([...tokens]).toEqual([undefined]);
});

it("says that a token file is empty", async () => {
  const file = `${new ShellFolder({ token: "\n" }).path}/token`;
  const { err } = await runBuilt(["members", await serveConsul("dc1"), "--token-file", file]);
  expect(err).toContain(`${file} is empty`);
});

itOnUnix("doesn't wait for a pipe in a folder of logs", () => {
  const folder = new ShellFolder({ "members.txt": mergedMembers(4) });
  expect(folder.run("mkfifo consul.log; lanekeeper diagnose .").code).toBe(1);
});

it.each(["check-pool", "observe --once"])("%s ends with what wasn't checked", async (line) => {
  const words = [...line.split(" "), await serveConsul("dc1")];
  expect((await runBuilt(words)).out).toMatch(/\nNot checked: .*gossip ports.*\n+$/);
  expect((await runBuilt([...words, "--verbose"])).out).toContain("127.0.0.1:1 --cidr 127.0.0.0/24");
});
