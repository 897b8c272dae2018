import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseEarlierAlerts } from "../../../engine/service/alerts/earlierAlerts.ts";
import { symptomOf } from "../../../engine/incidents/symptom.ts";
import type { ProblemKind } from "../../../engine/view/kinds/problemKinds.ts";
import { Journals } from "../../../engine/observe/monitor/journals.ts";
import { WorkspaceStore } from "../../../extension/pools/workspaceStore.ts";

const sample = (name: string): string => readFileSync(`test/fixtures/stored/v1/${name}`, "utf8");

function kindInAlert(kind: string, names: readonly string[]): string | undefined {
  const alerts = sample("clusterAlerts.json")
    .replace("serversDown", kind)
    .replace(String.raw`[\"s3\"]`, JSON.stringify(names).replaceAll('"', String.raw`\"`));
  return parseEarlierAlerts(JSON.parse(alerts))[0]?.incident.symptoms[0]?.kind;
}

function kindInEditor(kind: string, names: readonly string[]): string | undefined {
  const state = JSON.parse(sample("vscode-federation.json"), (_, value: { kind?: string } | null) =>
    value?.kind === "serversDown" ? { ...value, kind, names } : value,
  ) as Record<string, never>;
  const journals = new Journals(
    new WorkspaceStore({
      get: (key: string, otherwise?: unknown) => state[key] ?? otherwise,
      update: () => Promise.resolve(),
    }),
  );
  return journals.incidentsOf("lan/127.93.1.1:7946")[0]?.symptoms[0]?.kind;
}

it.for<[string, string[], ProblemKind]>([
  ["problem", ["am-2"], "peerMissing"],
  ["problem", [], "noServer"],
  ["peering", [], "peeringFails"],
  ["peering", [], "peeringConnects"],
  ["split", [], "disagreement"],
  ["split", [], "peersApart"],
  ["gap", [], "unreached"],
  ["gap", [], "requestFailed"],
  ["leftovers", ["web-1"], "manyLeftovers"],
  ["election", [], "election"],
  ["fromALaterRelease", [], "unknownFinding"],
])("a symptom stored as %s of %j goes on as %s", ([stored, names, kind]) => {
  const subject = { kind: "datacenter", name: "dc1" } as const;
  const rated = { check: "members", status: "error", tone: "trouble", label: "", sentence: "" } as const;
  const now = symptomOf({ ...rated, kind, subject, names }).kind;
  expect([kindInAlert(stored, names), kindInEditor(stored, names)]).toEqual([now, now]);
});
