/**
 * What a secured Consul 1.21 answered to five tokens, where 1.8.7 answers otherwise. `srv` and `cli` are dc1, and `far`, the
 * server of dc2, has failed. `test/interop/secured.test.ts` captures it.
 */
import { readFileSync } from "node:fs";
import { afterEach, describe, expect, it, vi } from "vitest";
import { withCapturedApi, type CapturedApi } from "../../../support/agents/captured.ts";
import { runInProcess } from "../../../support/inProcess.ts";

type Token = "reading" | "one-node" | "all-nodes" | "unknown" | "none";

function run(token: Token, ...words: string[]): ReturnType<typeof runInProcess> {
  const answers = JSON.parse(readFileSync(`test/fixtures/consul-1.21/${token}.json`, "utf8")) as CapturedApi;
  vi.stubEnv("CONSUL_HTTP_TOKEN", token === "none" ? undefined : `secret-of-${token}`);
  return withCapturedApi(answers, (url) => runInProcess(...words, "--http", url));
}

afterEach(() => vi.unstubAllEnvs());

describe("a secured Consul 1.21", () => {
  it("shows its whole list and its leader to a token that reads agent, node and operator", async () => {
    const { stdout, stderr } = await run("reading", "observe", "--once");
    expect(stdout).toMatch(/^cli .* client +1\.21\.4 .*\nsrv .* server +1\.21\.4 [^]*srv leads dc1/m);
    expect(stderr).toBe("");
  });

  it("says in a header that it hides members, so that half a list is never well", async () => {
    expect((await run("one-node", "observe", "--once")).stderr).toContain("says that ACLs hide others");
    expect(await run("one-node", "check-pool")).toMatchObject({
      status: 2,
      stdout: expect.stringContaining("members may be missing"),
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

  it("can force a failed server out of the WAN pool alone", async () => {
    expect(await run("reading", "force-leave", "far.dc2", "--plane", "wan")).toMatchObject({
      status: 0,
      stdout: "consul force-leave -wan far.dc2\n",
    });
  });
});

// Like `KNOWN` of the scenes: each of these fails when its fault is gone.
describe("known faults with a secured Consul 1.21", () => {
  it("a list without the filter's header is whole, but gets no verdict", async () => {
    expect((await run("all-nodes", "check-pool")).stdout).toContain("members may be missing");
  });

  it("a failed datacenter is missed without --plane wan", async () => {
    expect(await run("reading", "check-pool")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("Not checked: other datacenters"),
    });
    expect((await run("reading", "force-leave", "far.dc2")).stderr).toContain(
      "No member is listed as failed",
    );
  });
});
