/**
 * Reads Consul's `/v1/operator/keyring`. The answer has the keys themselves: only their fingerprints leave
 * this file, and no error quotes the text.
 */
import { bytesFromBase64 } from "../../../base/bytes.ts";
import { keyFingerprint } from "../../../base/secret.ts";
import { t } from "../../../base/message.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { asList, asRecord, asText, field, parseJson, type JsonRecord } from "../../../base/foreignJson.ts";
import type { KeyringReport, KeyringAnswer } from "../../../view/requests/keyring.ts";
import type { Plane } from "../../../view/pool/poolView.ts";

/** An answer with more pools than this, or more keys in one pool, is rejected. */
const COUNT_MAX = 100;

export function readKeyrings(text: string, plane: Plane): KeyringAnswer {
  const json = parseJson(text);
  const pools = (json.ok ? (asList(json.value) ?? []) : [])
    .map((each) => asRecord(each) ?? {})
    .filter((pool) => (field(pool, "WAN") === true) === (plane === "wan"));
  const keyrings = pools.slice(0, COUNT_MAX).flatMap((pool) => keyringOf(pool, plane) ?? []);
  return keyrings.length > 0 && keyrings.length === pools.length
    ? { kind: "known", keyrings }
    : { kind: "unknown", reason: t`The agent's answer has no readable keyring of this pool.` };
}

function keyringOf(pool: JsonRecord, plane: Plane): KeyringReport | undefined {
  const members = field(pool, "NumNodes");
  const primaries = asRecord(field(pool, "PrimaryKeys")) ?? {};
  const listed = Object.entries(asRecord(field(pool, "Keys")) ?? {});
  const keys = listed.slice(0, COUNT_MAX).flatMap(([key, installed]) => {
    const bytes = bytesFromBase64(key);
    const primary = field(primaries, key) ?? 0;
    if (!bytes.ok || typeof installed !== "number" || typeof primary !== "number") return [];
    const isReported = Object.keys(primaries).length > 0;
    return [{ fingerprint: keyFingerprint(bytes.value), installed, ...(isReported ? { primary } : {}) }];
  });
  if (typeof members !== "number" || keys.length === 0 || keys.length < listed.length) return undefined;
  const name = ["Datacenter", "Partition", "Segment"]
    .map((part) => asText(field(pool, part)) ?? "")
    .join(" ");
  return { pool: plane === "wan" ? "WAN" : escapeControlChars(name.trim().slice(0, 200)), members, keys };
}
