/** A risen incarnation is shown as a suspicion only where nothing else explains it. */
import { encode } from "@msgpack/msgpack";
import { expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";

type Tags = readonly (readonly [string, string])[];

const KEYS = ["role", "dc", "segment", "id", "vsn", "vsn_min", "vsn_max", "build", "acls"];
const CONSUL: Tags = KEYS.map((key) => [key, "x"]);
const SERF: Tags = [["role", "web"]];
const BY = "10.1.0.1:8301";

function node(tags: Tags, incarnation: number): PushPullNode {
  const meta = Uint8Array.of(0xff, ...encode(Object.fromEntries(tags)));
  const versions = [1, 5, 2, 2, 5, 4] as const;
  return { name: "a", ip: "10.1.0.1", port: 8301, meta, incarnation, state: "alive", versions };
}

function read(observer: Observer, atMs: number, listed: PushPullNode): void {
  const rows = decodePushPullColumns(
    encodePushPull({ kind: "pushPull", join: false, nodes: [listed], userState: new Uint8Array(0) }),
  );
  if (!rows.ok) throw new Error(rows.error.message);
  observer.handleState(atMs, BY, rows.value, undefined);
}

it.each([
  ["a Consul agent that repeats its tags byte for byte has refuted", CONSUL, CONSUL, "memberRefuted"],
  ["one that has them in another order has restarted", CONSUL, CONSUL.toReversed(), "memberUpdated"],
  ["one with another tag has changed", CONSUL, [...CONSUL, ["ft_fs", "1"] as const], "memberUpdated"],
  ["a Serf agent with few tags may have done any of these", SERF, SERF, "memberUpdated"],
])("%s", (_, before, after, kind) => {
  for (const isGossiped of [false, true]) {
    const place = { kind: "serf", plane: "lan", environment: "unknown", attach: "shadow" } as const;
    const observer = new Observer({ id: "p", name: "p", encrypted: false, ...place });
    read(observer, 1_000, node(before, 1));
    observer.viewBuilder.takeEvents();
    if (isGossiped) observer.handleGossip(2_000, BY, { ...node(after, 2), kind: "alive", node: "a" });
    for (const atMs of [3_000, 3_500]) read(observer, atMs, node(after, 2));
    expect(observer.viewBuilder.takeEvents().map((event) => event.kind)).toEqual([kind]);
  }
});
