/** Asks which test cluster to start, and which fault to inject: what, and to whom. */
import type * as vscode from "vscode";
import {
  expectedOf,
  faultText,
  parseDatacenters,
  REAL_DATACENTERS,
  SERF_CLUSTER,
  type ClusterSpec,
  type Fault,
} from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { chooseOne, pickOne, typedPickStep } from "../workbench/quickInput.ts";
import { readSettings } from "../workbench/settings.ts";
import { loadTools } from "../tools.ts";
import { hasConsul } from "./consulProgram.ts";
import { faultMenu, realFaultMenu } from "./faultMenu.ts";
import type { ClusterStart, TestCluster } from "./testCluster.ts";

type Shape = Pick<ClusterSpec, "product" | "datacenters" | "runs"> &
  Pick<ClusterStart, "accident"> & { readonly isEncrypted?: boolean };
type Preset = vscode.QuickPickItem & { readonly shape: Shape };
type Typed = vscode.QuickPickItem & Pick<Shape, "datacenters">;

const USUAL_NAMES = { sockets: "loopback", simulated: "simulated", real: "consul" } as const;

const TWO = [
  { name: "dc1", servers: 3, clients: 12 },
  { name: "dc2", servers: 3, clients: 12 },
] as const;

const TWO_SMALL = TWO.map(({ name }) => ({ name, servers: 0, clients: 3 }));

const TEN_THOUSAND = [
  { name: "dc1", servers: 5, clients: 4_995 },
  { name: "dc2", servers: 5, clients: 4_992 },
  SERF_CLUSTER,
] as const;

/** The cluster that the user chose, with a free name; undefined if they cancelled. */
export async function askCluster(taken: readonly string[]): Promise<ClusterStart | undefined> {
  const isConsulFound = await hasConsul();
  const real: Preset = {
    label: t`Real Consul`,
    description: isConsulFound ? "" : t`needs the consul program`,
    detail: t`Runs your own consul as two datacenters of 3 servers and 1 client, with Raft, API, and UI. No network faults.`,
    shape: { product: "consul", datacenters: REAL_DATACENTERS, runs: "real" },
  };
  const builtIn: Preset = {
    label: t`Two Consul datacenters, and a Serf cluster`,
    detail: t`33 built-in members on loopback, for merges and network faults. They have no Raft.`,
    shape: { product: "consul", datacenters: [...TWO, SERF_CLUSTER], runs: "sockets" },
  };
  const guided = {
    label: t`A guided accident…`,
    detail: t`See step by step how pools merge, in simulated time`,
  };
  const custom = {
    label: t`Custom…`,
    detail: t`Your own datacenters, simulated time, or merged pools to practice on`,
  };

  const presets = isConsulFound ? [real, builtIn] : [builtIn, real];
  const chosen = await pickOne<vscode.QuickPickItem & Partial<Preset>>([...presets, guided, custom], {
    title: t`Start Test Cluster`,
    placeHolder: t`Which members? They never touch a real pool.`,
  });
  if (chosen === guided) return askScenario(taken);

  const shape = chosen === custom ? await askCustom() : chosen?.shape;
  if (shape === undefined) return undefined;

  const { accident, ...members } = shape;
  const name = await freeName(USUAL_NAMES[shape.runs], taken);
  const defaults = { isEncrypted: false, label: "", seed: 1, addressRange: readSettings().testClusterRange };
  return { spec: { name, ...defaults, ...members }, scenario: undefined, accident };
}

async function askScenario(taken: readonly string[]): Promise<ClusterStart | undefined> {
  const { SCENARIO_CHOICES } = await loadTools();
  const items = SCENARIO_CHOICES.map(({ id, title, teaches }) => ({
    label: textOf(title),
    detail: textOf(teaches),
    id,
  }));
  const chosen = await pickOne(items, {
    placeHolder: t`Which accident? It is only simulated. Nothing is sent.`,
    matchOnDetail: true,
  });
  if (chosen === undefined) return undefined;

  const empty = {
    product: "serf",
    datacenters: [],
    runs: "simulated",
    isEncrypted: false,
    label: "",
  } as const;
  const name = await freeName(chosen.id, taken);
  return { spec: { name, seed: 7, addressRange: "127.77.0.0/16", ...empty }, scenario: chosen.id };
}

/** The datacenters that the user types, or one of the rarer presets. */
async function askCustom(): Promise<Shape | undefined> {
  const itemsFor = (text: string): readonly (Preset | Typed)[] => {
    const parsed = parseDatacenters(text);
    if (!parsed.ok) return [];
    if (parsed.value.length === 0) return rarePresets();

    const detail = t`Your own datacenters, each as NAME=SERVERS+CLIENTS`;
    return [{ label: text, detail, datacenters: parsed.value }, ...rarePresets()];
  };

  const answer = await typedPickStep(
    { title: t`Start Test Cluster`, step: 1, totalSteps: 1 },
    {
      placeholder: t`Datacenters, each as NAME=SERVERS+CLIENTS`,
      value: "dc1=3+12,dc2=3+12",
      items: itemsFor,
      whyNone: t`Write each datacenter as NAME=SERVERS+CLIENTS in lower case, such as dc1=3+12,dc2=3+12`,
    },
  );
  if (answer.kind !== "next") return undefined;
  return "shape" in answer.value ? answer.value.shape : askShape(answer.value.datacenters);
}

function rarePresets(): Preset[] {
  return [
    {
      label: t`Three members, loopback`,
      detail: t`Plain Serf agents in one pool`,
      shape: { product: "serf", datacenters: [{ name: "dc1", servers: 0, clients: 3 }], runs: "sockets" },
    },
    {
      label: t`Two merged pools, to practice`,
      detail: t`Six Serf-like members on loopback. Separate them with the runbook.`,
      shape: {
        product: "serf",
        datacenters: TWO_SMALL,
        runs: "sockets",
        accident: { kind: "join", agent: "dc2-client-1", through: "dc1-client-1" },
      },
    },
    {
      label: t`Two datacenters and a Serf cluster, simulated`,
      detail: t`Stop time, step, or run up to 1000× faster. Nothing is sent.`,
      shape: { product: "consul", datacenters: [...TWO, SERF_CLUSTER], runs: "simulated" },
    },
    {
      label: t`Ten thousand, simulated`,
      detail: t`Two datacenters of about 5,000 members in simulated time. Needs about 500 MB of memory.`,
      shape: { product: "consul", datacenters: TEN_THOUSAND, runs: "simulated" },
    },
  ];
}

async function askShape(datacenters: Shape["datacenters"]): Promise<Shape | undefined> {
  const kinds = [
    { label: t`Consul on loopback`, product: "consul", runs: "sockets" },
    { label: t`Consul in simulated time`, product: "consul", runs: "simulated" },
    { label: t`Serf on loopback`, product: "serf", runs: "sockets" },
    { label: t`Serf in simulated time`, product: "serf", runs: "simulated" },
    { label: t`Real Consul, up to 30 agents`, product: "consul", runs: "real" },
  ] as const;
  const kind = await pickOne(kinds, { title: t`Start Test Cluster` });
  if (kind === undefined) return undefined;
  const shape = { product: kind.product, runs: kind.runs, datacenters };
  // Real agents always have a key.
  if (kind.runs === "real") return shape;

  const keys = [
    { label: t`Not encrypted`, isEncrypted: false },
    { label: t`Encrypted with a new key`, isEncrypted: true },
  ];
  const key = await pickOne(keys, { title: t`Start Test Cluster` });
  return key && { ...shape, isEncrypted: key.isEncrypted };
}

/** The first of `wan`, `wan-2` and so on that no test cluster has, in this window or elsewhere on this machine. */
async function freeName(base: string, taken: readonly string[]): Promise<string> {
  const { isClusterRunning } = await loadTools();
  let name = base;
  for (let number = 2; taken.includes(name) || (await isClusterRunning(name)); number += 1)
    name = `${base}-${number}`;
  return name;
}

/** The fault that the user chose; undefined if they cancelled. It lasts until it is undone. */
export async function askFault(cluster: TestCluster): Promise<Fault | undefined> {
  const who = await askTarget(cluster);
  return who === undefined ? undefined : askKind(cluster, who);
}

async function askTarget({ status }: TestCluster): Promise<string | undefined> {
  const agents = status?.agents ?? [];
  const datacenters = [...new Set(agents.map(({ datacenter }) => datacenter))];
  const items = [
    ...datacenters.map((label) => ({ label, description: t`the whole datacenter` })),
    ...agents.map(({ name: label, role, state }) => ({ label, description: `${role} · ${state}` })),
  ];
  const chosen = await pickOne(items, { placeHolder: t`Which member or datacenter should have the fault?` });
  return chosen?.label;
}

function askKind({ status }: TestCluster, who: string): Promise<Fault | undefined> {
  const isReal = status?.runs === "real";
  const question = isReal
    ? t`What should happen to ${who}? Real agents have no network faults; built-in members do.`
    : t`What should happen to ${who}?`;
  return chooseOne((isReal ? realFaultMenu : faultMenu)(status?.agents ?? [], who), question, (fault) => ({
    label: textOf(faultText(fault)),
    detail: textOf(expectedOf(fault)),
  }));
}
