/**
 * Reads what Consul's API says about its service mesh, and the ID of a cluster. Source: consul api/peering.go,
 * api/connect_ca.go; nomad command/agent/keyring_endpoint.go.
 */
import { asList, asRecord, asText, field, parseJson } from "../../../base/foreignJson.ts";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Peering } from "../../../view/pool/raft.ts";
import type { ClusterId } from "../../../view/pool/clusterIds.ts";

const KEYS_MAX = 32;
/** Consul allows only such names, so they are safe in a path and in a command. */
const SAFE_NAME = /^\w[\w-]{0,63}$/;

export interface ListedPeering extends Peering {
  /** This leader has dialled it, and has never had an answer. */
  readonly isUnanswered?: true;
}

/** `/v1/peerings`, or `/v1/peering/NAME`. */
export function readPeerings(text: string): Result<readonly ListedPeering[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;

  const peerings = (asList(json.value ?? []) ?? [json.value]).map(asRecord).map((peering) => {
    const remote = asText(field(asRecord(field(peering, "Remote")), "Datacenter")) ?? "";
    const state = stateOf(asText(field(peering, "State")) ?? "", remote !== "");
    const stream = asRecord(field(peering, "StreamStatus"));
    const isUnanswered =
      state === "connecting" && hasTime(field(stream, "LastSend")) && !hasTime(field(stream, "LastReceive"));
    return { name: asText(field(peering, "Name")) ?? "", state, ...(isUnanswered && { isUnanswered }) };
  });
  return peerings.every(({ name }) => SAFE_NAME.test(name))
    ? ok(peerings)
    : fail(t`the body is no list of peerings`);
}

/** `/v1/internal/federation-states`: the names of the datacenters, without any that isn't safe in a command. */
export function readFederationStates(text: string): Result<readonly string[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;

  const names = asList(json.value)?.map((state) => asText(field(asRecord(state), "Datacenter")) ?? "");
  return names
    ? ok(names.filter((name) => SAFE_NAME.test(name)))
    : fail(t`the body is no list of datacenters`);
}

/** For "never", older versions have Go's zero time in place of null. */
function hasTime(value: unknown): boolean {
  return typeof value === "string" && !value.startsWith("0001-");
}

function stateOf(state: string, isRemoteKnown: boolean): Peering["state"] {
  switch (state) {
    case "ACTIVE":
      return "active";
    case "FAILING":
      return "failing";
    // Only the leader's memory has failures. A new leader calls a lost peer pending, as if it had never connected.
    case "PENDING":
      return isRemoteKnown ? "failing" : "pending";
    case "DELETING":
    case "TERMINATED":
      return "ended";
    default:
      return "connecting";
  }
}

/** `/v1/connect/ca/roots`: the UUID in the trust domain. */
export function readTrustDomain(text: string): Result<ClusterId, string> {
  const json = parseJson(text);
  if (!json.ok) return json;

  const [id] = /^[\da-f-]{36}/.exec(asText(field(asRecord(json.value), "TrustDomain")) ?? "") ?? [];
  return id === undefined ? fail(t`the body has no trust domain`) : ok([id]);
}

/** Nomad's `/.well-known/jwks.json`: the IDs of its keys, in a fixed order. */
export function readKeyIds(text: string): Result<ClusterId, string> {
  const json = parseJson(text);
  if (!json.ok) return json;

  const keys = asList(field(asRecord(json.value), "keys")) ?? [];
  const ids = keys.flatMap((key) => /^[\da-f-]{36}$/.exec(asText(field(asRecord(key), "kid")) ?? "") ?? []);
  return ids.length === 0 ? fail(t`the body has no keys`) : ok(ids.sort().slice(0, KEYS_MAX));
}
