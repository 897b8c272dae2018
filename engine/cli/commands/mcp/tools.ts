/**
 * The tools of the Model Context Protocol. Each calls a command's function and answers with what that prints. They
 * only read, and reach only the pools that the user named when the server was started.
 */
import { PassThrough, Readable } from "node:stream";
import { text as readAll } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import * as v from "valibot";
import { escapeLines } from "../../../base/controlChars.ts";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import type { PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { withoutLogin } from "../../../protocol/products/apiUrl.ts";
import { redirectedStreams, streams } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";
import { runCheckJoin } from "../checkJoin.ts";
import { runCheckPool } from "../checkPool/checkPool.ts";
import { runDiagnose } from "../diagnose.ts";
import { runExplain } from "../explain.ts";
import { runLint } from "../lint/lint.ts";
import { isPiped } from "../lint/pipedInput.ts";
import { runObserve } from "../observe/observe.ts";
import { storedStatus } from "../unmix/runbook.ts";

export type McpAccess = Omit<PoolAccess, "http" | "rpc" | "kube">;

/** The pools that the user named, and how to reach them. */
export interface AllowedPools {
  readonly addresses: readonly string[];
  readonly access: McpAccess;
}

export interface ToolAnswer {
  readonly isError: boolean;
  readonly text: string;
}

export interface Tool {
  readonly name: string;
  readonly title: string;
  readonly description: string;
  /** The tool's parameters, all of which are required. */
  readonly parameters: Readonly<
    Record<string, { readonly is: "text" | "texts" | "pool"; readonly what: string }>
  >;
  /** Returns the exit code. The parameter `text` is its standard input. */
  readonly run: (given: ToolArguments, access: McpAccess) => Promise<number> | number;
}

type ToolArguments = Readonly<Record<string, string | readonly string[]>>;

const POOL = {
  is: "pool",
  what: "a pool that the user named for this server, written as it is there",
} as const;

/** Assistants give up on a tool after a minute. */
const RUN_MS_MAX = 50_000;
/** More than an assistant can use. */
const ROWS_MAX = 500;

export const TOOLS: readonly Tool[] = [
  {
    name: "lint_configs",
    title: "Lint agent configs",
    description:
      "Find what would merge two gossip pools in configs of Consul, Serf, Nomad, Loki, Tempo or Mimir. Prints findings as JSON; reads files only.",
    parameters: { paths: { is: "texts", what: "files and folders on this machine" } },
    run: lintConfigs,
  },
  {
    name: "list_members",
    title: "List the members of a pool",
    description:
      "Show who is in a live gossip pool, and whether it has merged with another one. Joins nothing.",
    parameters: { pool: POOL },
    run: ({ pool }, access) =>
      runObserve([String(pool)], { ...access, once: true, format: "text", rowsMax: ROWS_MAX }, timeLimit()),
  },
  {
    name: "find_sick_members",
    title: "Find unhealthy members of a pool",
    description:
      "Check a live gossip pool for up to 50 seconds, and name members with blocked ports, packet loss, pauses or an unreachable address. Pings only members in the ranges that the user gave this server with --cidr. Joins nothing.",
    parameters: { pool: POOL },
    run: ({ pool }, access) => runCheckPool([String(pool)], { ...access, format: "text" }, timeLimit()),
  },
  {
    name: "diagnose_output",
    title: "Diagnose pasted output",
    description:
      "Find out from output of `consul members`, `serf members`, `raft list-peers` or from logs whether pools have merged, and what to do first.",
    parameters: { text: { is: "text", what: "the output, with the command lines if possible" } },
    run: () => runDiagnose(["-"], { lane: [], format: "text", verbose: true }, streams()),
  },
  {
    name: "explain_log",
    title: "Explain log lines",
    description:
      "Explain log lines or errors of Consul, Serf, Nomad or memberlist, and what to do about them.",
    parameters: { text: { is: "text", what: "one or more log lines" } },
    run: () => runExplain(["-"], { format: "text" }, streams()),
  },
  {
    name: "check_join",
    title: "Check a join",
    description:
      "Before one agent joins another: would the join merge two clusters? Asks both sides, joins nothing.",
    parameters: { from: POOL, to: POOL },
    run: ({ from, to }, access) => runCheckJoin(String(from), String(to), { ...access, format: "text" }),
  },
  {
    name: "runbook_step",
    title: "Show the open step of a runbook",
    description:
      "Show the open step of a runbook that `lanekeeper unmix plan` made: why, who, and when it is done. Changes nothing.",
    parameters: { folder: { is: "text", what: "the runbook's folder on this machine" } },
    run: ({ folder }) => storedStatus(String(folder)),
  },
];

/** Validates the arguments, and runs the tool. */
export async function callTool(name: string, given: unknown, pools: AllowedPools): Promise<ToolAnswer> {
  const tool = TOOLS.find((each) => each.name === name);
  if (tool === undefined) return refusal(`There is no tool ${name}.`);

  const wanted = Object.fromEntries(
    Object.entries(tool.parameters).map(([key, { is }]) => [
      key,
      is === "texts" ? v.array(v.string()) : v.string(),
    ]),
  );
  const read = v.safeParse(v.strictObject(wanted), given ?? {});
  if (!read.success)
    return refusal(`${name} takes ${Object.keys(tool.parameters).join(", ")}: ${v.summarize(read.issues)}`);

  const values = read.output;
  for (const [key, { is }] of Object.entries(tool.parameters)) {
    if (is !== "pool") continue;
    const address = pools.addresses.find(
      (each) => values[key] === each || values[key] === withoutLogin(each),
    );
    if (address === undefined) return notNamed(String(values[key]), pools.addresses.map(withoutLogin));
    values[key] = address;
  }

  const access = { ...pools.access, mcpPools: pools.addresses };
  return printedBy(() => tool.run(values, access), String(values["text"] ?? ""));
}

async function printedBy(command: () => Promise<number> | number, input: string): Promise<ToolAnswer> {
  const stdin = Readable.from([Buffer.from(input)]);
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const code = await redirectedStreams.run({ stdin, stdout, stderr }, command);
  const data = await readAll(stdout.end());
  return { isError: code !== 0 && data === "", text: sanitize(data + (await readAll(stderr.end()))) };
}

function lintConfigs({ paths = [] }: ToolArguments): Promise<number> | number {
  const places = [paths].flat().filter((path) => path !== "-");
  // /dev/stdin carries the protocol, and a pipe may never end.
  if (places.length === 0 || places.some(isPiped)) return exitWith(2, "Name files or folders, not pipes.");
  return runLint(
    { places, format: "json", failOn: "warning", show: "information", fix: false, resolve: false },
    streams(),
  );
}

function timeLimit(): Promise<void> {
  return sleep(RUN_MS_MAX, undefined, { ref: false });
}

function notNamed(address: string, addresses: readonly string[]): ToolAnswer {
  const named = addresses.length === 0 ? "none" : addresses.join(", ");
  return refusal(
    `Nothing was sent: the user has not named ${address} for this server. Named: ${named}. The user can add it to the command: lanekeeper mcp HOST:PORT`,
  );
}

function refusal(text: string): ToolAnswer {
  return { isError: true, text: sanitize(text) };
}

function sanitize(text: string): string {
  return escapeLines(hideSecrets(text)).trim();
}
