/** Reads the page of Kafka's partitions, as JSON. Source: dskit ring/partition_ring_http.go. */
import { asList, asRecord, asText, field, parseJson } from "../../../base/foreignJson.ts";
import { PARTITION_STATES } from "../../../protocol/wire/ringStore.ts";
import type { KafkaPartition } from "../../../view/pool/ringCopy.ts";

/** Undefined unless the whole page was understood. */
export function readPartitions(body: string): KafkaPartition[] | undefined {
  const json = parseJson(body);
  const rows = json.ok ? asList(field(asRecord(json.value), "partitions")) : undefined;
  if (rows === undefined) return undefined;

  const partitions: KafkaPartition[] = [];
  for (const row of rows.map(asRecord)) {
    const number = field(row, "id");
    const code = field(row, "state");
    if (typeof number !== "number" || typeof code !== "number") return undefined;

    // The page also has a row without a state for each owner of a partition that doesn't exist.
    const state = PARTITION_STATES[code];
    const owners = (asList(field(row, "owner_ids")) ?? []).flatMap((id) => asText(id) ?? []);
    if (state !== undefined) partitions.push({ number, state, owners });
  }
  return partitions;
}
