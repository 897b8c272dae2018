/**
 * The questions that an assistant may ask, as tools of the Model Context Protocol. Each only reads. Tools that ask a live pool
 * reach the pools that the user named when the server was started, and no others.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { HealthSummary } from "../observe/healthSummary.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { isAboutHealth } from "../../../view/findingKinds.ts";
import { Readable, Writable } from "node:stream";
import * as v from "valibot";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { joinMessages, textOf } from "../../../base/message.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { toTerminal } from "../../../base/terminal.ts";
import { explain } from "../../../diagnose/explain/explain.ts";
import { explainText } from "../../../diagnose/explain/explainText.ts";
import { checkJoin, unreadSide } from "../../../diagnose/verdict/joinCheck.ts";
import { diagnose } from "../../../diagnose/verdict/diagnosis.ts";
import { diagnosisText, firstAnswer } from "../../../diagnose/verdict/diagnosisText.ts";
import { runbookStatus } from "../../../remediate/runbook/runbook.ts";
import { stepText } from "../../../remediate/runbook/stepText.ts";
import { attachPool } from "../../../io/network/attach.ts";
import { attachRequest, type PoolAccess } from "../../../io/network/attachRequest.ts";
import { isPiped } from "../lint/pipedInput.ts";
import { runLint } from "../lint/lint.ts";
import { censusPart, findingParts, membersPart, verdictPart } from "../../poolOutput.ts";
import { recallReadings } from "../../../remediate/runbook/readings.ts";
import { readJoinSide, withoutCredentials } from "../../input/joinSide.ts";
import { problemText } from "../../terminal.ts";
import { readJournal } from "../../../io/files/runbookFolder.ts";

/** The pools that the user named, and how to reach them. */
export interface AllowedPools {
  readonly addresses: readonly string[];
  readonly access: PoolAccess;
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
  readonly run: (given: ToolArguments, pools: AllowedPools) => Promise<ToolAnswer>;
}

type ToolArguments = Readonly<Record<string, string | readonly string[]>>;

const POOL = {
  is: "pool",
  what: "a pool that the user named for this server, written as it is there",
} as const;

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
    run: (given, pools) => withPool(given, pools, membersText),
  },
  {
    name: "find_sick_members",
    title: "Find sick members of a pool",
    description:
      "Observe a live gossip pool for up to 45 seconds, and name members with blocked ports, packet loss, pauses or an unreachable address. Joins nothing.",
    parameters: { pool: POOL },
    run: (given, pools) => withPool(given, pools, sickMembersText),
  },
  {
    name: "diagnose_output",
    title: "Diagnose pasted output",
    description:
      "Find out from output of `consul members`, `serf members`, `raft list-peers` or from logs whether pools have merged, and what to do first.",
    parameters: { text: { is: "text", what: "the output, with the command lines if possible" } },
    run: ({ text }) =>
      Promise.resolve(
        answer(diagnosisText(diagnose([{ name: "the text", text: String(text) }]), [], undefined, true)),
      ),
  },
  {
    name: "explain_log",
    title: "Explain log lines",
    description:
      "Explain log lines or errors of Consul, Serf, Nomad or memberlist, and what to do about them.",
    parameters: { text: { is: "text", what: "one or more log lines" } },
    run: explainLog,
  },
  {
    name: "check_join",
    title: "Check a join",
    description:
      "Before one agent joins another: would the join merge two clusters? Asks both sides, joins nothing.",
    parameters: { from: POOL, to: POOL },
    run: runCheckJoin,
  },
  {
    name: "runbook_step",
    title: "Show the open step of a runbook",
    description:
      "Show the open step of a runbook that `lanekeeper unmix plan` made: why, who, and when it is done. Changes nothing.",
    parameters: { folder: { is: "text", what: "the runbook's folder on this machine" } },
    run: runbookStep,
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
  return read.success
    ? tool.run(read.output, pools)
    : refusal(`${name} takes ${Object.keys(tool.parameters).join(", ")}: ${v.summarize(read.issues)}`);
}

function explainLog({ text = "" }: ToolArguments): Promise<ToolAnswer> {
  const first = firstAnswer(diagnose([{ name: "the text", text: String(text) }]));
  return Promise.resolve(answer(explainText(explain(String(text)), { answer: first })));
}

async function lintConfigs({ paths = [] }: ToolArguments): Promise<ToolAnswer> {
  const out = new TextCollector();
  const errors = new TextCollector();
  const quiet = {
    failOn: "error",
    show: "information",
    fix: false,
    resolve: false,
  } as const;
  // Standard input carries the protocol, and a pipe may never end.
  const places = [paths].flat().filter((path) => path !== "-");
  if (places.some(isPiped)) return refusal("Name files or folders, not pipes.");
  if (places.length === 0) return refusal("Name at least one file or folder.");
  const streams = { stdin: Readable.from([]), stdout: out, stderr: errors };
  const code = await runLint({ places, format: "json", ...quiet }, streams);
  return { ...answer(`${out.text}${errors.text}`), isError: code === 2 };
}

/** Observes one of the allowed pools for as long as `read` takes. */
async function withPool(
  { pool = "" }: ToolArguments,
  { addresses, access }: AllowedPools,
  read: (source: PoolSource) => string | Promise<string>,
): Promise<ToolAnswer> {
  const address = String(pool);
  if (!addresses.includes(address)) return notNamed(address, addresses);
  const isApi = /^https?:\/\//.test(address);
  const request = await attachRequest(isApi ? undefined : address, {
    ...access,
    ...(isApi ? { http: address } : {}),
  });
  if (!request.ok) return refusal(request.error);
  const attached = await attachPool(request.value);
  if (!attached.ok) return refusal(problemText(attached.error));
  try {
    return answer(await read(attached.value));
  } finally {
    await attached.value.detach();
  }
}

function membersText(source: PoolSource): string {
  const view = source.snapshot();
  return toTerminal([
    membersPart(view, ROWS_MAX),
    censusPart(view),
    verdictPart(view),
    ...findingParts(view.findings),
  ]).trimEnd();
}

/** Assistants give up on a tool after a minute. */
const OBSERVED_SECONDS_MAX = 45;

async function sickMembersText(source: PoolSource): Promise<string> {
  let view = source.snapshot();
  const summary = new HealthSummary(view);
  for (let second = 0; second < OBSERVED_SECONDS_MAX && !view.findings.some(isAboutHealth); second += 1) {
    await sleep(1_000);
    view = source.snapshot();
  }
  return toTerminal(summary.document(view, "")).trimEnd();
}

/** More than an assistant can use. */
const ROWS_MAX = 500;

async function runCheckJoin(
  { from = "", to = "" }: ToolArguments,
  { addresses, access }: AllowedPools,
): Promise<ToolAnswer> {
  const [here, there] = [String(from), String(to)];
  const unnamed = [here, there].find((address) => !addresses.includes(address));
  if (unnamed !== undefined) return notNamed(unnamed, addresses);
  const own = await readJoinSide(here, access, process.env);
  if (!own.ok) return answer(textOf(unreadSide(here, own.error).sentence));
  const other = await readJoinSide(there, access, withoutCredentials(process.env));
  if (!other.ok) return answer(textOf(unreadSide(there, other.error).sentence));
  const { sentence, advice } = checkJoin(own.value, other.value);
  return answer(textOf(joinMessages([sentence, advice], "\n")));
}

function runbookStep({ folder = "" }: ToolArguments): Promise<ToolAnswer> {
  const stored = readJournal(String(folder));
  if (!stored.ok) return Promise.resolve(refusal(stored.error));
  const [journal, nowMs] = [stored.value, Date.now()];
  const seen = recallReadings(journal, nowMs);
  const status = runbookStatus(journal, seen, nowMs);
  return Promise.resolve(answer(stepText({ journal, seen, nowMs }, status, { why: true })));
}

function notNamed(address: string, addresses: readonly string[]): ToolAnswer {
  const named = addresses.length === 0 ? "none" : addresses.join(", ");
  return refusal(
    `Nothing was sent: the user has not named ${address} for this server. Named: ${named}. The user can add it to the command: lanekeeper mcp HOST:PORT`,
  );
}

function answer(text: string): ToolAnswer {
  return { isError: false, text: sanitize(text) };
}

function refusal(text: string): ToolAnswer {
  return { isError: true, text: sanitize(text) };
}

function sanitize(text: string): string {
  return hideSecrets(text)
    .split("\n")
    .map((line) => escapeControlChars(line))
    .join("\n")
    .trim();
}

class TextCollector extends Writable {
  text = "";

  override _write(chunk: Buffer | string, _encoding: string, done: () => void): void {
    this.text += chunk.toString();
    done();
  }
}
