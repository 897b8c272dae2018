import { expect, it } from "vitest";
import { runBuilt, serveApi } from "../../../support/standInApi.ts";

const LIST = `Node  Address        Status  Type    Build  Protocol  DC
s1    10.1.0.1:8301  alive   server  1.8.7  2         dc1
s2    10.1.0.2:8301  alive   server  1.8.7  2         dc1
s3    10.1.0.3:8301  failed  server  1.8.7  2         dc1
c1    10.1.0.4:8301  failed  client  1.8.7  2         dc1
c2    10.1.0.5:8301  left    client  1.8.7  2         dc1
`;
const forceLeave = (name: string, input = LIST) => runBuilt(["force-leave", name, "--from", "-"], { input });

it.each([
  ["c1", "If c1 is gone for good, run this on s1 (10.1.0.1)"],
  ["s3", "takes a server out of Raft"],
])("prints one line for the failed %s of a pasted list", async (name, advice) => {
  expect(await forceLeave(name)).toEqual({
    code: 0,
    out: `consul force-leave ${name}\n`,
    err: expect.stringContaining(advice),
  });
});

it.each([
  ["s1", "s1 can't be force-left: it is still alive"],
  ["c2", "has already left"],
  ["c3", "Listed as failed: s3, c1"],
])("prints no command for %s", async (name, reason) => {
  expect(await forceLeave(name)).toEqual({ code: 1, out: "", err: expect.stringContaining(reason) });
});

it("sends the user to a runbook for a server that is alive", async () => {
  const { err } = await forceLeave("s3", LIST.replace("failed", "alive"));
  expect(err).toMatch(/^(?!.*Stop or isolate).*can cost the quorum or data/s);
  expect(err).toContain("--b s3");
});

it("prints the prune for a server that has left, and warns of one that had joined by mistake", async () => {
  expect(await forceLeave("s3", LIST.replace("failed", "left"))).toEqual({
    code: 0,
    out: "consul force-leave -prune s3\n",
    err: expect.stringMatching(/may have changed or copied Raft's data, so use `lanekeeper unmix plan`/),
  });
});

it("refuses a name that a running agent has too", async () => {
  const input = `${LIST}\n${LIST.replace("10.1.0.4:8301  failed", "10.1.0.9:8301  alive ")}`;
  expect(await forceLeave("c1", input)).toMatchObject({ code: 1, out: "" });
});

it("refuses a server while two clusters share Raft", async () => {
  const input = `${LIST}t1    10.2.0.1:8301  alive   server  1.8.7  2         dc2

Node  ID                                    Address        State     Voter  RaftProtocol
s1    00000000-0000-4000-8000-000000000001  10.1.0.1:8300  leader    true   3
s2    00000000-0000-4000-8000-000000000002  10.1.0.2:8300  follower  true   3
s3    00000000-0000-4000-8000-000000000003  10.1.0.3:8300  follower  true   3
t1    00000000-0000-4000-8000-000000000004  10.2.0.1:8300  follower  true   3
`;
  expect(await forceLeave("s3", input)).toEqual({
    code: 1,
    out: "",
    err: expect.stringContaining("can cost the quorum"),
  });
});

it("finds a member by its name with its datacenter, and with no other", async () => {
  expect(await forceLeave("s3.dc1")).toMatchObject({ code: 0, out: "consul force-leave s3\n" });
  expect(await forceLeave("s3.dc2")).toEqual({
    code: 1,
    out: "",
    err: expect.stringContaining("`lanekeeper force-leave s3.dc2 URL`"),
  });
});

/** The API of s1 in fra. */
function serveFederation(alive: string[], failed: string[], isFiltered = false): Promise<string> {
  const wan = ["s1.fra", ...alive, ...failed].map((name, at) => ({
    Name: name,
    Addr: `127.0.0.${at + 1}`,
    Port: 1,
    Status: failed.includes(name) ? 4 : 1,
    Tags: { role: "consul", dc: name.split(".")[1], id: name, port: "1", vsn: "2", build: "1.21.4:" },
  }));
  return serveApi(({ url = "" }, response) => {
    if (isFiltered) response.setHeader("X-Consul-Results-Filtered-By-ACLs", "true");
    if (url.startsWith("/v1/agent/members"))
      response.end(JSON.stringify(url.includes("wan") ? wan : [{ ...wan[0], Name: "s1" }]));
    else if (url === "/v1/agent/self") response.end(JSON.stringify({ Config: { NodeName: "s1" } }));
    else response.writeHead(403).end();
  });
}

it.each(["a1", "a1.ams"])("finds %s, a server of another datacenter", async (name) => {
  const url = await serveFederation(["a2.ams", "a3.ams"], ["a1.ams"]);
  expect(await runBuilt(["force-leave", name, url])).toMatchObject({
    code: 0,
    out: "consul force-leave -wan a1.ams\n",
  });
});

it.each([
  ["in the own datacenter", "s1", [], false],
  ["in a third datacenter", "a1", ["a1.lon"], false],
  ["that ACLs may hide", "a1", [], true],
])("names the command instead of guessing, with a namesake %s", async (_, name, others, isFiltered) => {
  const url = await serveFederation(["a2.ams", "a3.ams", ...others], [`${name}.ams`], isFiltered);
  const { err, ...answer } = await runBuilt(["force-leave", name, url]);
  expect(answer).toEqual({ code: 1, out: "" });

  const [, words = ""] = /`lanekeeper (force-leave [^`]+)`/.exec(err) ?? [];
  expect(await runBuilt(words.split(" "))).toMatchObject({ out: `consul force-leave -wan ${name}.ams\n` });
});
