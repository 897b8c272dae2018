import { expect, it } from "vitest";
import { readKeyrings } from "../../../../../engine/observe/client/connection/keyringJson.ts";
import { rotationOf } from "../../../../../engine/view/requests/keyring.ts";

const OLD = Buffer.alloc(32, 1).toString("base64");
const NEW = Buffer.alloc(32, 2).toString("base64");

it.each([
  ["none", { [OLD]: 5 }, undefined],
  ["partlyInstalled", { [OLD]: 5, [NEW]: 3 }, { [OLD]: 5 }],
  ["installed", { [OLD]: 5, [NEW]: 5 }, undefined],
  ["partlyPrimary", { [OLD]: 5, [NEW]: 5 }, { [OLD]: 1, [NEW]: 4 }],
  ["onePrimary", { [OLD]: 5, [NEW]: 5 }, { [NEW]: 5 }],
])("follows a rotation in its own pool, by fingerprints alone: %s", (rotation, Keys, PrimaryKeys) => {
  const wan = { WAN: true, Keys: { [OLD]: 1 }, NumNodes: 3 };
  const answer = readKeyrings(
    JSON.stringify([wan, { Datacenter: "dc1", Keys, PrimaryKeys, NumNodes: 5 }]),
    "lan",
  );
  expect(answer.kind === "known" && answer.keyrings.map(rotationOf)).toEqual([rotation]);
  expect(JSON.stringify(answer)).not.toContain(OLD.slice(0, 8));
});

it.each(["null", "[]", `[{"Keys":{"${OLD}"`, `[{"NumNodes":1,"Keys":{"${OLD}":1,"?":1}}]`])(
  "knows nothing by an answer that it can't read as a whole, and quotes none of it: %#",
  (text) => {
    expect(readKeyrings(text, "lan")).toEqual({
      kind: "unknown",
      reason: expect.not.stringContaining(OLD.slice(0, 8)),
    });
  },
);
