import { describe, expect, it } from "vitest";
import {
  problemsInMetrics,
  readMembersPage,
} from "../../../../../engine/observe/client/rings/membersPage.ts";

const SELF = "01MB04YSBJHEX2MAKKQB3KAT1X";
const PEER = "01MB04YSD1XZA2HV2TNAD4P6T4";
const PINGED = `pings_seconds_count{peer="${PEER}"} 103`;
const RECONNECTING = ["failed_peers 2", "reconnections_total 36"];

function announced(times: number, joins = 2): string[] {
  const lines = [SELF, PEER].map((name) => `alive_messages_total{peer="${name}"} ${times}`);
  return [...lines, `peers_joined_total ${joins}`];
}

describe("the metrics of an Alertmanager", () => {
  it.each([
    ["is configured by an alias", 0, [...RECONNECTING, ...announced(130), PINGED]],
    ["has just joined", 0, announced(5)],
    ["advertises a wrong address", 1, [...RECONNECTING, ...announced(10)]],
    ["sends its answers to a wrong address", 1, announced(56)],
    ["once answered, and now keeps failing", 1, [...RECONNECTING, ...announced(130, 7), PINGED]],
  ])("whose peer %s show %d problems", (_, count, lines) => {
    const peers = [SELF, PEER].map((name, at) => ({ name, address: `10.1.0.${at + 1}:9094` }));
    const page = readMembersPage("am", JSON.stringify({ cluster: { name: SELF, status: "ready", peers } }));
    const metrics = lines.map((line) => `alertmanager_cluster_${line}\n`).join("");
    expect(page.ok && problemsInMetrics(page.value, metrics)).toHaveLength(count);
  });
});
