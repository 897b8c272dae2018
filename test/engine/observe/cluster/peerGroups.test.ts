import { expect, it } from "vitest";
import { PeerGroups } from "../../../../engine/observe/cluster/peerGroups.ts";
import type { Session } from "../../../../engine/observe/cluster/session.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { sessionOf } from "../../../outputs/watch.ts";
import { poolOf, withMerge } from "../../../webview/overview/scenes.ts";

const FRA = poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 fra-c1" });
const AMS = poolOf("lan", { ams: "ams-s1 ams-s2 ams-s3" });
const MERGED = withMerge(poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3", ams: "ams-c1" }), "fra", "ams", /^ams/);

function gossipAt(host: string, view: PoolView): Session {
  const address = { id: host, name: host, host, port: 8301, confirmedCidrs: [] };
  return sessionOf({ ...address, kind: "consul", plane: "lan" }, view);
}

it.each([
  { scene: "one pool", first: FRA, second: FRA, areOne: true },
  { scene: "two pools", first: FRA, second: AMS, areOne: false },
  { scene: "a pool that looks merged", first: MERGED, second: MERGED, areOne: false },
  { scene: "one pool that is remembered as two", first: FRA, second: FRA, wereApart: true, areOne: false },
])(
  "two gossip addresses of $scene are one cluster: $areOne",
  ({ first, second, wereApart = false, areOne }) => {
    const [a, b] = [gossipAt("10.1.0.1", first), gossipAt("10.1.0.2", second)];
    const groups = new PeerGroups({ wereApart: () => wereApart });
    groups.update([a, b]);
    expect(groups.areOne(a, b)).toBe(areOne);
  },
);

it("two pools that meet later don't become one cluster", () => {
  const [a, b] = [gossipAt("10.1.0.1", FRA), gossipAt("10.1.0.2", AMS)];
  const groups = new PeerGroups({});
  groups.update([a, b]);
  groups.update([a, { ...b, view: FRA }]);
  expect(groups.areOne(a, b)).toBe(false);
});
