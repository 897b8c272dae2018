/** Answers about keys fit their limit. */
import { unpack } from "msgpackr";
import { describe, expect, it } from "vitest";
import { Secret } from "../../../../engine/base/secret.ts";
import { NodeAead } from "../../../../engine/io/network/gossip/aead.ts";
import { answerKeyQuery, fitListing } from "../../../../engine/protocol/serf/queries.ts";
import { Keyring } from "../../../../engine/protocol/wire/encryption.ts";
import { keyRequest } from "./smallPool.ts";

const aead = new NodeAead();
const key = (fill: number, size = 32): Secret => new Secret(new Uint8Array(size).fill(fill));

describe("a member asked to change its keys", () => {
  it.each([
    ["install", key(2), true, ""],
    ["install", key(2, 17), false, "key size must be 16, 24 or 32 bytes"],
    ["use", key(9), false, "requested key is not in the keyring"],
    ["remove", key(1), false, "removing the primary key is not allowed"],
  ] as const)("%s says how it went", (operation, asked, isDone, message) => {
    const keyring = new Keyring(aead, [key(1)]);
    expect(answerKeyQuery(operation, keyRequest(asked.reveal()), keyring)).toMatchObject({ isDone, message });
  });

  it("says that there is nothing to change when it does not encrypt", () => {
    const answer = answerKeyQuery("use", keyRequest(key(1).reveal()), undefined);
    expect(answer.message).toBe("No keyring to modify (encryption not enabled)");
  });

  it("does nothing with a request that cannot be read", () => {
    const keyring = new Keyring(aead, [key(1)]);
    expect(answerKeyQuery("install", Uint8Array.of(7, 0xc1), keyring).isDone).toBe(false);
    expect(keyring.all).toHaveLength(1);
  });
});

it("shortens a list of keys until it fits, and says so", () => {
  const keyring = new Keyring(
    aead,
    Array.from({ length: 60 }, (_, i) => key(i)),
  );
  const payload = fitListing(
    answerKeyQuery("list", new Uint8Array(0), keyring),
    1_024,
    ({ length }) => length + 60,
  );
  const answer = unpack(payload.subarray(1)) as { Message: string; Keys: string[] };
  expect(payload.length + 60).toBeLessThanOrEqual(1_024);
  expect(answer.Message).toBe(`truncated key list response, showing first ${answer.Keys.length} of 60 keys`);
});
