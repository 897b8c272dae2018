import { expect, it } from "vitest";
import { gossipedRings, readStoredRing } from "../../../../../engine/observe/client/rings/storedRing.ts";

const KEY = "collectors/store-gateway";
const NOW = "2027-01-08T15:00:00Z";

it.each([
  [10, "alive"],
  [110, "failed"],
])(
  "dates the last store-gateway's heartbeat by the member's clock: after %i s it is %s",
  (seconds, state) => {
    const { keys, nowMs } = gossipedRings(
      JSON.stringify({ Now: NOW, Store: { [KEY]: { CodecID: "ringDesc" } } }),
    );
    const entry = { addr: "10.1.0.9:9095", timestamp: Date.parse(NOW) / 1_000 - seconds };
    const body = JSON.stringify({ ingesters: { "store-gateway-0": entry } });
    const members = new Map([["mimir-1", { ip: "10.1.0.1", rings: 0, ageMs: 0 }]]);

    expect(keys).toEqual([KEY]);
    expect(readStoredRing("url", KEY, body, members, nowMs)).toMatchObject([{ instances: [{ state }] }]);
  },
);
