/** What two answers must share. IDs, indexes, coordinates, and the order of lists differ between any two real runs. */
import { PATIENCE_S, type Answered } from "./answers.ts";

/** The fields that are compared, at any depth. */
const FIELDS = new Set([
  ...["Name", "Addr", "Port", "Status", "Tags"],
  ...["Config", "Datacenter", "NodeName", "Server", "Stats", "serf_lan", "serf_wan", "members"],
  ...[
    "Servers",
    "Node",
    "Address",
    "Leader",
    "Voter",
    "SerfStatus",
    "Healthy",
    "FailureTolerance",
    "CheckID",
  ],
]);

const REASON =
  /ACL not found|Permission denied|No path to datacenter|No known Consul servers|no server currently reachable|failed to get conn|No cluster leader/;

export function gistOf({ route, status, tookS, body }: Answered): string {
  if (status === 0) return tookS < PATIENCE_S ? "refused" : "no answer in time";
  if (status !== 200 && status !== 429) return `${status} ${REASON.exec(String(body))?.[0] ?? String(body)}`;
  return route.includes("coordinate") ? `${status}` : `${status} ${textOf(body)}`;
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(textOf).sort().join(" ")}]`;
  if (typeof value !== "object" || value === null) return String(value);

  const fields = Object.entries(value).filter(([name]) => isCompared(name, value));
  return `{${fields
    .map(([name, each]) => `${name}=${textOf(each)}`)
    .sort()
    .join(" ")}}`;
}

function isCompared(name: string, record: object): boolean {
  const areTags = "role" in record;
  if (areTags) return name !== "id" && name !== "build";

  // A check's name is only a title.
  return FIELDS.has(name) && !(name === "Name" && "CheckID" in record);
}
