/** Pools that only grow or change, beside pools that another one came into. Asked by API, so no clock tells who joined where. */
import { expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { ListedMember, SerfStatus } from "../../../../engine/protocol/serf/tags.ts";
import type { PoolKind } from "../../../../engine/view/pool/poolView.ts";

type Tags = Readonly<Record<string, string>>;

function agent(name: string, ip: string, tags: Tags = {}, status: SerfStatus = "alive"): ListedMember {
  return { name, ip, port: 7946, status, tags: Object.entries(tags), versions: [1, 5, 2, 2, 5, 4] };
}

function consul(name: string, ip: string, isServer = true): ListedMember {
  const shared = { dc: "dc1", id: `id-${name}`, vsn: "2", build: "1.8.7:" };
  return agent(
    name,
    ip,
    isServer ? { ...shared, role: "consul", expect: "3", port: "8300" } : { ...shared, role: "node" },
  );
}

/** The mixes that anybody was told of while these lists followed each other, 30 s apart. */
function mergesOf(kind: PoolKind, lists: readonly (readonly ListedMember[])[]): readonly string[] {
  const observer = new Observer({
    id: "p",
    name: "p",
    kind,
    plane: "lan",
    attach: "api",
    environment: "unknown",
    encrypted: undefined,
  });
  lists.forEach((members, i) => {
    observer.handleReading(1_800_000_000_000 + i * 30_000, {
      reporter: "10.1.1.1:7373",
      self: members[0]?.name,
      members,
      partial: undefined,
      isEncrypted: undefined,
      problems: [],
      raft: undefined,
      coordinates: [],
    });
  });
  return observer.viewBuilder
    .takeEvents()
    .flatMap(({ kind: event, member }) => (event === "mixFound" ? [member] : []));
}

const SERF = [1, 2, 3].map((host) => agent(`a${host}`, `10.1.1.${host}`));

it("a subnet is not new because the first agent there has left", () => {
  const late = [agent("b2", "10.1.2.2"), agent("b3", "10.1.2.3")];
  const left = agent("b1", "10.1.2.1", {}, "left");
  expect(mergesOf("serf", [SERF, [...SERF, agent("b1", "10.1.2.1")], [...SERF, left, ...late]])).toEqual([]);
  expect(mergesOf("serf", [SERF, SERF, [...SERF, ...late]])).toEqual(["b2"]);
});

it("servers that the first one waits for are no second set", () => {
  const first = consul("s1", "10.60.0.1");
  const own = [first, consul("s2", "10.60.0.2"), consul("s3", "10.60.0.3")];
  const rest = [consul("t1", "10.61.0.1"), consul("t2", "10.62.0.1"), consul("c1", "10.63.0.1", false)];
  expect(mergesOf("consul", [[first], [first, ...rest]])).toEqual([]);
  expect(mergesOf("consul", [own, [...own, ...rest]])).toEqual(["t1"]);
});

it("a datacenter's name that is changed member by member mixes nothing", () => {
  const named = (changed: number): readonly ListedMember[] =>
    SERF.map(({ name, ip }, i) => agent(name, ip, { dc: i < changed ? "east" : "us-east" }));
  expect(mergesOf("serf", [0, 1, 2, 3].map(named))).toEqual([]);
  const stranger = agent("x", "10.1.1.9", { dc: "west" });
  expect(mergesOf("serf", [named(0), named(1), [...named(1), stranger]])).toEqual(["x"]);
});
