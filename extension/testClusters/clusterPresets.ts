/** Asks which test cluster to start. */
import * as vscode from "vscode";
import { parseDatacenters, type ClusterSpec } from "../../engine/index.ts";
import { readSettings } from "../settings.ts";
import type { ClusterStart } from "./testCluster.ts";
import { askText, pickOne } from "../quickInput.ts";

type Shape = Pick<ClusterSpec, "product" | "datacenters" | "runs"> & { readonly isEncrypted?: boolean };

const TWO = [
  { name: "dc1", servers: 3, clients: 12 },
  { name: "dc2", servers: 3, clients: 12 },
] as const;

const TWO_SMALL = TWO.map(({ name }) => ({ name, servers: 0, clients: 3 }));

const TEN_THOUSAND = [
  { name: "dc1", servers: 5, clients: 4_995 },
  { name: "dc2", servers: 5, clients: 4_995 },
] as const;

/** The cluster that the user chose, with a free name; undefined if they cancelled. */
export async function askCluster(taken: readonly string[]): Promise<ClusterStart | undefined> {
  const presets: readonly (vscode.QuickPickItem &
    Pick<ClusterStart, "accident"> & { readonly shape?: Shape })[] = [
    {
      label: vscode.l10n.t("Two datacenters, 2×(3+12), WAN"),
      detail: vscode.l10n.t("30 Consul-like members on this machine's loopback: real UDP and TCP"),
      shape: { product: "consul", datacenters: TWO, runs: "sockets" },
    },
    {
      label: vscode.l10n.t("Two datacenters, simulated"),
      detail: vscode.l10n.t(
        "The same in simulated time. Pause, step, or run up to 1000× faster. Nothing is sent.",
      ),
      shape: { product: "consul", datacenters: TWO, runs: "simulated" },
    },
    {
      label: vscode.l10n.t("Two merged pools, to practice"),
      detail: vscode.l10n.t("Six Serf-like members on loopback. Separate them with the runbook."),
      shape: { product: "serf", datacenters: TWO_SMALL, runs: "sockets" },
      accident: { kind: "join", agent: "dc2-client-1", through: "dc1-client-1" },
    },
    {
      label: vscode.l10n.t("Ten thousand, simulated"),
      detail: vscode.l10n.t(
        "Two datacenters of 5,000 members in simulated time. Needs about 500 MB of memory.",
      ),
      shape: { product: "consul", datacenters: TEN_THOUSAND, runs: "simulated" },
    },
    {
      label: vscode.l10n.t("Three members, loopback"),
      detail: vscode.l10n.t("Plain Serf agents in one pool"),
      shape: { product: "serf", datacenters: [{ name: "dc1", servers: 0, clients: 3 }], runs: "sockets" },
    },
    {
      label: vscode.l10n.t("Custom…"),
      detail: vscode.l10n.t("Datacenters, servers, clients, product, kind"),
    },
  ];
  const chosen = await pickOne(presets, {
    title: vscode.l10n.t("Start Test Cluster"),
    placeHolder: vscode.l10n.t("Which members? They never touch a real pool."),
  });
  if (chosen === undefined) return undefined;
  const shape = chosen.shape ?? (await askShape());
  if (shape === undefined) return undefined;
  const open = { isEncrypted: false, label: "", seed: 1, addressRange: readSettings().testClusterRange };
  return {
    spec: { name: freeName(shape.runs === "sockets" ? "loopback" : "simulated", taken), ...open, ...shape },
    scenario: undefined,
    accident: chosen.accident,
  };
}

async function askShape(): Promise<Shape | undefined> {
  const text = await askText({
    title: vscode.l10n.t("Start Test Cluster"),
    prompt: vscode.l10n.t("Datacenters, each as NAME=SERVERS+CLIENTS"),
    value: "dc1=3+12,dc2=3+12",
    validateInput: (value) => {
      const parsed = parseDatacenters(value);
      return parsed.ok ? undefined : parsed.error;
    },
  });
  const datacenters = parseDatacenters(text ?? "");
  if (text === undefined || !datacenters.ok) return undefined;
  const kinds = [
    { label: vscode.l10n.t("Consul on loopback"), product: "consul", runs: "sockets" },
    { label: vscode.l10n.t("Consul in simulated time"), product: "consul", runs: "simulated" },
    { label: vscode.l10n.t("Serf on loopback"), product: "serf", runs: "sockets" },
    { label: vscode.l10n.t("Serf in simulated time"), product: "serf", runs: "simulated" },
  ] as const;
  const kind = await pickOne(kinds, { title: vscode.l10n.t("Start Test Cluster") });
  if (kind === undefined) return undefined;
  const keys = [
    { label: vscode.l10n.t("Not encrypted"), isEncrypted: false },
    { label: vscode.l10n.t("Encrypted with a new key"), isEncrypted: true },
  ];
  const key = await pickOne(keys, { title: vscode.l10n.t("Start Test Cluster") });
  if (key === undefined) return undefined;
  const { product, runs } = kind;
  return { product, runs, datacenters: datacenters.value, isEncrypted: key.isEncrypted };
}

/** The first of `wan`, `wan-2` and so on that no test cluster has. */
export function freeName(base: string, taken: readonly string[]): string {
  let name = base;
  for (let number = 2; taken.includes(name); number += 1) name = `${base}-${number}`;
  return name;
}
