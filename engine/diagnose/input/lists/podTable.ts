/**
 * Reads the table of `kubectl get pods` in a pasted text, with or without its header, `-o wide`, `-A` and `--show-labels`,
 * and also `-o custom-columns`. The diagnosis later matches the pods' addresses with gossip members. A table shows no images
 * or ports, so the gossiping program in a pod (its "agent") is guessed from the name: `loki-ingester-0` runs Loki.
 * `podJson.ts` reads the richer JSON form.
 */
import { ALERTMANAGER, systemOfName } from "../../../view/members/ringRoles.ts";
import type { MemberCount } from "../../evidence/evidence.ts";
import type { Pod, PodAgent } from "../../evidence/pods.ts";
import type { ParsedBlock } from "../text/block.ts";
import { canonicalIps, releaseOf, usualPort } from "./podJson.ts";

const HEADER = /^\s*(?:NAMESPACE\s+)?NAME\s+READY\s+STATUS\s+RESTARTS\s+AGE\b/;
const POD = String.raw`(?:(?<namespace>[a-z\d-]+)\s+)?(?:pod\/)?(?<name>[a-z\d.-]+)`;
const STATE = String.raw`(?<ready>\d+)\/(?<all>\d+)\s+(?<status>[A-Z]\S*)`;
const RESTARTS_AND_AGE = String.raw`\d+(?: \(\S+ ago\))?\s+\S+`;
const WIDE_COLUMNS = String.raw`(?<ip><none>|[\da-f]*[.:][\da-f.:]+)(?:\s+(?<node>\S+)|$)(?<rest>.*)`;
const LABELS = String.raw`(?<onlyLabels>[\w./-]+=\S*)`;
/** `prod  loki-0  1/1  Running  2 (3h ago)  5d  10.244.1.7  node-1` */
const ROW = new RegExp(
  String.raw`^\s*${POD}\s+${STATE}\s+${RESTARTS_AND_AGE}(?:(?:\s+${LABELS})?\s*$|\s+${WIDE_COLUMNS})`,
);
const LINE_CHARS_MAX = 4_000;
/** The statuses of pods that have ended. `Unknown$` also matches `ContainerStatusUnknown`. */
const FINISHED = /^(?:Completed|Succeeded|Failed|Error|Evicted|OOMKilled|Shutdown|Terminated|OutOf)|Unknown$/;
const STUCK = /^Pending$|BackOff$|^ErrImage|^CreateContainer/;
/** Words in the names of pods that the products' Helm charts install, but that don't gossip, such as `loki-canary`. */
const NO_AGENT =
  /(?<!store-|index-)gateway|canary|cache|minio|nginx|operator|inject|webhook|sync|controller|exporter|acl|vulture/;

type Row = Readonly<Partial<Record<string, string>>>;

/** Reads the table that begins at `lines[at]`, if there is one. In the result, `next` is the index of the line after it. */
export function readPodTable(lines: readonly string[], at: number): ParsedBlock | undefined {
  const first = (lines[at] ?? "").slice(0, LINE_CHARS_MAX);
  const columns = HEADER.test(first) ? undefined : customColumns(first);
  const rowAt = (index: number): Row | undefined => {
    const line = (lines[index] ?? "").slice(0, LINE_CHARS_MAX);
    if (columns !== undefined) return customRow(line, columns);
    return line.includes("/") ? ROW.exec(line)?.groups : undefined;
  };
  const pods: Pod[] = [];
  const hasHeader = HEADER.test(first) || columns !== undefined;
  let next = hasHeader ? at + 1 : at;
  for (let row = rowAt(next); row !== undefined; row = rowAt(next)) {
    pods.push(toPod(row));
    next += 1;
  }
  return pods.length === 0 ? undefined : { kind: "pods", pods, next };
}

/**
 * The lowercased column names of an `-o custom-columns` header with a name, an IP and a status; else undefined. A table
 * of members could have the same header, so `customRow` also requires a pod phase such as `Running`.
 */
function customColumns(header: string): string[] | undefined {
  if (!/\b(?:STATUS|PHASE)\b/.test(header)) return undefined;
  const words = header.trim().toLowerCase().split(/\s+/);
  const columns = words.map((word) => word.replace(/^pod[-_]?(?=ip)/, "").replace("phase", "status"));
  return columns.includes("name") && columns.includes("ip") ? columns : undefined;
}

function customRow(line: string, columns: readonly string[]): Row | undefined {
  const cells = line.trim().split(/\s+/);
  const row = Object.fromEntries(columns.map((column, index) => [column, cells[index]]));
  return /^(?:Pending|Running|Succeeded|Failed|Unknown)$/.test(row["status"] ?? "") ? row : undefined;
}

function toPod(row: Row): Pod {
  const { namespace = "", name = "", ready, all, status = "", ip = "", node = "", rest = "" } = row;
  const labels = (row["onlyLabels"] ?? rest).split(/[\s,]+/).map((label) => label.split("="));
  return {
    namespace,
    name,
    release: releaseOf((wanted) => labels.find(([label]) => label === wanted)?.[1] ?? ""),
    ips: FINISHED.test(status) ? [] : canonicalIps([ip]),
    // The table doesn't show this. Guessing false is safe: host-network pods share an address, and pods with a shared
    // address are ignored anyway.
    isHostNetwork: false,
    node,
    createdAtMs: undefined,
    isReady: status === "Running" && ready === all,
    ...(FINISHED.test(status) ? { isFinished: true } : {}),
    ...(STUCK.test(status) ? { stuckIn: status } : {}),
    agent: agentByName(name),
  };
}

function agentByName(name: string): PodAgent | undefined {
  const product = systemOfName(name) || [ALERTMANAGER, "consul"].find((word) => name.includes(word));
  // Alertmanager is exempt from `NO_AGENT`, since its pods have names like `alertmanager-prometheus-operator-0`.
  if (product === undefined || (product !== ALERTMANAGER && NO_AGENT.test(name))) return undefined;
  const api = { port: usualPort(product), isTls: false, pathPrefix: "" };
  return { product, isServer: name.includes("-server-"), mayRunAlone: true, label: "", api };
}

/**
 * Counts the Alertmanager pods that run but are listed without an address, as they are without `-o wide`. They can't be
 * matched with Alertmanager's peers, but their number can be compared. Empty if there are fewer than two.
 */
export function deployedPeers(from: string, pods: readonly Pod[]): MemberCount[] {
  const members = pods.filter(
    ({ agent, ips, stuckIn, isFinished }) =>
      agent?.product === ALERTMANAGER && ips.length === 0 && stuckIn === undefined && isFinished !== true,
  ).length;
  return members < 2 ? [] : [{ from, plane: "lan", members, isDeployed: true }];
}
