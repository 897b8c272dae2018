/**
 * What a secured Consul 2.0 answered to five tokens, where 1.8.7 answers otherwise. `srv` and `cli` are dc1, and `far`, the
 * server of dc2, has failed. `test/interop/secured.test.ts` captures it.
 */
import { readFileSync } from "node:fs";
import { afterEach, describe, expect, it, vi } from "vitest";
import { withCapturedApi, type CapturedApi } from "../../../support/agents/captured.ts";
import { runInProcess } from "../../../support/inProcess.ts";

type Token = "reading" | "one-node" | "all-nodes" | "unknown" | "none";

function answersTo(token: Token): CapturedApi {
  return JSON.parse(readFileSync(`test/fixtures/consul-2.0/${token}.json`, "utf8")) as CapturedApi;
}

function run(token: Token, ...words: string[]): ReturnType<typeof runInProcess> {
  vi.stubEnv("CONSUL_HTTP_TOKEN", token === "none" ? undefined : `secret-of-${token}`);
  return withCapturedApi(answersTo(token), (url) => runInProcess(...words, "--http", url));
}

afterEach(() => vi.unstubAllEnvs());

describe("a secured Consul 2.0", () => {
  it("shows its whole list and its leader to a token that reads agent, node and operator", async () => {
    const { stdout, stderr } = await run("reading", "observe", "--once");
    expect(stdout).toMatch(
      /^cli .* client +2\.0\.3 .*\nsrv .* server +2\.0\.3 [^]*Leader +srv$[^]*Not checked: whether other agents reach/m,
    );
    expect(stderr).toBe("");
  });

  it("says in a header that it hides members, so that half a list is never well", async () => {
    expect((await run("one-node", "observe", "--once")).stderr).toContain("says that ACLs hide others");
    expect(await run("one-node", "check-pool")).toMatchObject({
      status: 2,
      stdout: expect.stringMatching(/members may be missing[^]*\n\n.*node_prefix/),
    });
  });

  it.each([
    ["unknown", "does not know the token"],
    ["none", "ACLs hide them"],
  ] as const)("gets no verdict if the token is %s", async (token, reason) => {
    expect(await run(token, "check-pool")).toEqual({
      status: 2,
      stdout: "",
      stderr: expect.stringContaining(reason),
    });
  });

  it.each([
    ["reading", "alive", "warning", 0],
    ["reading", "failed", "error", 0],
    ["reading", "failed", "warning", 1],
    ["reading", "failed", undefined, 2],
    ["one-node", "alive", "error", 2],
  ] as const)(
    "with the %s token and a client that is %s, --fail-on %s exits with %i",
    async (token, state, level, code) => {
      const captured = answersTo(token);
      const [path = "", list] =
        Object.entries(captured).find(([each]) => /members(?!.*wan)/.test(each)) ?? [];
      const members = (JSON.parse(list?.body ?? "") as { Name: string }[]).map((member) =>
        member.Name === "cli" && state === "failed" ? { ...member, Status: 4 } : member,
      );
      const answers = {
        ...captured,
        [path]: { ...list, status: 200, body: JSON.stringify(members) },
        "/v1/agent/members?wan=1": { status: 200, body: "null" },
        "/v1/catalog/datacenters": { status: 200, body: '["dc1"]' },
      };
      const flag = level === undefined ? [] : ["--fail-on", level];
      await withCapturedApi(answers, async (url) => {
        expect((await runInProcess("check-pool", url, ...flag)).status).toBe(code);
        if (level !== undefined) return;
        const { stdout } = await runInProcess("force-leave", "--filter", "state:failed", url);
        expect(stdout).toMatch(/(?<=^ +)leave '?cli/m);
        expect(stdout).not.toMatch(/side|firewall/);
      });
    },
  );

  it("can force a failed server out of the WAN pool alone", async () => {
    expect(await run("reading", "force-leave", "far.dc2")).toMatchObject({
      status: 0,
      stdout: "consul force-leave -wan far.dc2\n",
    });
  });

  it("shows all members to a token that reads only nodes, because no header says that it hides any", async () => {
    const { stdout, stderr } = await run("all-nodes", "observe", "--once");
    expect(stdout).toContain("[ OK ] Members  2 alive");
    expect(stderr).toContain("lacks permission 'operator:read'");
  });

  it.each(["reading", "all-nodes"] as const)(
    "shows its failed datacenter to the %s token, with no flag",
    async (token) => {
      expect(await run(token, "check-pool")).toMatchObject({
        status: 1,
        stdout: expect.stringContaining("dc2"),
      });
    },
  );

  it.each([
    [200, '"10.9.0.1:8300"', 2, "dc3  led by 10.9.0.1:8300, unconfirmed"],
    [200, '""', 1, "dc3 has no leader"],
    [500, "No path to datacenter", 2, "No path to datacenter"],
  ])("asks through a client who leads another datacenter (%i %s)", async (status, body, code, words) => {
    const answers = {
      ...answersTo("reading"),
      "/v1/agent/members?wan=1": { status: 200, body: "null" },
      "/v1/catalog/datacenters": { status: 200, body: '["dc1","dc3"]' },
      "/v1/status/leader?stale&dc=dc3": { status, body },
      "/v1/status/peers?stale&dc=dc3": { status: 200, body: '["10.9.0.1:8300","10.9.0.2:8300"]' },
    };
    expect(await withCapturedApi(answers, (url) => runInProcess("check-pool", url))).toMatchObject({
      status: code,
      stdout: expect.stringContaining(words),
    });
  });
});
