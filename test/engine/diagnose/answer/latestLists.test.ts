import { describe, expect, it } from "vitest";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { diagnose } from "./answer.ts";
import { lanesOf } from "./lists.ts";

function members(host: string, ...states: string[]): string {
  const rows = states.map(
    (state, at) => `kiln-${at + 1}  10.4.0.${at + 1}:8301  ${state}  server  1.21.4  2  fen`,
  );
  return [
    `${host && `ops@${host}:~`}$ consul members`,
    "Node  Address  Status  Type  Build  Protocol  DC",
    ...rows,
  ].join("\n");
}

function peers(...states: string[]): string {
  const rows = states.map(
    (state, at) =>
      `kiln-${at + 1}  0000000${at}-5c1e-4b7a-9d20-6f3a8e51c47b  10.4.0.${at + 1}:8300  ${state}  true  3`,
  );
  return [
    "ops@kiln-1:~$ consul operator raft list-peers -stale",
    "Node  ID  Address  State  Voter  RaftProtocol",
    ...rows,
  ].join("\n");
}

function answer(texts: readonly string[], ...lanes: string[]) {
  const diagnosis = diagnose(
    texts.map((text, at) => ({ name: `${at}.txt`, text })),
    lanesOf(...lanes),
  );
  return { ...diagnosis, text: diagnosisText(diagnosis, ["a.txt"]) };
}

describe.each([
  ["members", members("kiln-1", "alive", "alive", "alive"), members("kiln-1", "alive", "failed", "failed")],
  ["peers", peers("leader", "follower", "follower"), peers("follower", "follower", "follower")],
])("of one agent's lists of %s", (_, good, bad) => {
  it("the last counts", () => {
    expect(answer([`${good}\n${bad}`]).verdict).toBe("problem");
    expect(answer([`${bad}\n${good}`]).verdict).toBe("apart");
  });

  it("the worse counts if their order is unknown", () => {
    expect(answer([good, bad]).verdict).toBe("problem");
    expect(answer([bad, good]).verdict).toBe("problem");
  });
});

it.each([
  ["another agent's", members("kiln-2", "alive", "alive", "alive")],
  ["an unknown agent's", members("", "alive", "alive", "alive")],
  ["a filtered", members("kiln-1", "alive").replace("members", "members | grep alive")],
])("%s list ends no trouble", (_, later) => {
  expect(answer([`${members("kiln-1", "alive", "failed", "failed")}\n${later}`]).verdict).toBe("problem");
});

it("a voter that has gone from the last list of peers isn't counted", () => {
  const three = members("kiln-1", "alive", "alive", "alive");
  const [before, after] = [peers("leader", "follower", "follower"), peers("leader", "follower")];
  for (const texts of [[[three, before, after].join("\n")], [three, after, before]]) {
    expect(answer(texts).verdict).not.toBe("apart");
    expect(answer(texts).text).toContain("none may fail");
  }
});

describe("lists without a common member", () => {
  const lists = [
    "ops@gate:~$ serf members\ngate  10.4.0.1:7946  alive  role=edge",
    "ops@mill-1:~$ serf members\nmill-1  10.4.0.2:7946  alive  role=work\nmill-2  10.4.0.3:7946  alive  role=work",
  ];

  it("are a question that names the members of each", () => {
    const { verdict, text } = answer(lists);
    expect(verdict).toBe("unknown");
    expect(text).toMatch(/2 separate pools.*gate.*mill-1 and mill-2/);
  });

  it("get an answer with either of the commands that follow", () => {
    expect(answer(lists, "*").findings.map(({ kind }) => kind)).toEqual(["notJoined"]);
    const apart = answer(lists, ...(answer(lists).question?.sides ?? []));
    expect(apart.verdict).toBe("apart");
    expect(apart.text).toContain("The lanes are separate");
  });
});

describe("a healthy list doesn't hide", () => {
  const good = members("kiln-1", "alive", "alive", "alive");

  it.each([
    "config: Open failed on /etc/a.hcl. open /etc/a.hcl: no such file or directory",
    "advertise_addr: Multiple addresses found",
    "keyring: Reading the file failed",
  ])("the failed start `%s`", (error) => {
    const { verdict, text } = answer([`${good}\n==> ${error}`]);
    expect(verdict).toBe("problem");
    expect(text).toContain(error);
  });

  it("a server that is leaving, until a later list has it alive", () => {
    const leaving = members("kiln-1", "alive", "alive", "leaving");
    expect(answer([leaving]).text).toMatch(/kiln-3 as leaving[^]*2 alive/);
    expect(answer([good, leaving]).verdict).toBe("unknown");
    expect(answer([`${leaving}\n${good}`]).verdict).toBe("apart");
  });
});
