/**
 * Keys for a rehearsal. Real encryption is not needed: what is sealed carries a mark of its key, and only an equal key
 * opens it, exactly where AES-GCM would.
 */
import { bytesFromText } from "../base/bytes.ts";
import { Secret } from "../base/secret.ts";
import { sha256 } from "../base/sha256.ts";
import type { GossipSeal } from "../lint/model/gossipSeal.ts";
import { Keyring, type Aead } from "../wire/keyring.ts";
import type { SimulatedMember } from "./plan.ts";

const NONCE_BYTES = 12;
const MARK_BYTES = 16;

/** Opens what was sealed with an equal key. */
const MARKS: Aead = {
  seal(key, plain) {
    const sealed = new Uint8Array(NONCE_BYTES + plain.length + MARK_BYTES);
    sealed.set(plain, NONCE_BYTES);
    sealed.set(markOf(key), NONCE_BYTES + plain.length);
    return sealed;
  },
  open(key, sealed) {
    const end = sealed.length - MARK_BYTES;
    if (end < NONCE_BYTES) return undefined;
    const [own, other] = [markOf(key), sealed.subarray(end)];
    return own.every((byte, i) => byte === other[i]) ? sealed.slice(NONCE_BYTES, end) : undefined;
  },
  fingerprint: () => "rehearsal",
};

/** The keyring of a member; undefined if it gossips unencrypted. */
export function keyringOf(seal: GossipSeal): Keyring | undefined {
  return seal.kind === "key"
    ? new Keyring(MARKS, [new Secret(sha256(bytesFromText(seal.identity)))])
    : undefined;
}

/** The same members, where an unknown key is the one that its pool has, or else the others: then it is no barrier. */
export function withKnownSeals(members: readonly SimulatedMember[]): readonly SimulatedMember[] {
  const known = members.filter(({ seal }) => seal.kind !== "any");
  return members.map((member) => {
    if (member.seal.kind !== "any") return member;
    const like = known.find(({ pool }) => pool === member.pool) ?? known[0];
    return { ...member, seal: like?.seal ?? { kind: "none" } };
  });
}

function markOf(key: Secret): Uint8Array {
  return key.reveal().subarray(0, MARK_BYTES);
}
