/**
 * Reads what agents' commands printed, for a runbook: from files, from a folder of them, or from standard
 * input.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { reasonOf } from "../../../io/files/fileReason.ts";
import { splitMember } from "../../../observe/client/connection/tunnels.ts";
import { namesText } from "../../../remediate/firewall/refusal.ts";
import {
  allAgents,
  isLabelRunbook,
  isShortCure,
  type RunbookCase,
} from "../../../remediate/runbook/state/case.ts";
import type { AgentOutput } from "../../../remediate/runbook/driver.ts";
import { readWhole } from "../../input/rosterSource.ts";

export interface PastedOutput extends AgentOutput {
  /** Absent for standard input. */
  readonly file?: string;
}

/** `agent` printed the file; "" if the user didn't say which one did. */
interface AgentFile {
  readonly agent: string;
  readonly file: string;
}

/** Whether a value of `--from` names pasted output. If not, it is a gossip address. */
export function isPasted(from: string): boolean {
  // A mistyped file name must not be looked up as a host.
  const { place } = splitMember(from);
  return (
    from === "-" || existsSync(from) || existsSync(place) || /[=/\\]|\.(?:txt|json|log|out)$/i.test(place)
  );
}

export async function readPastedOutput(
  runbookCase: RunbookCase,
  from: readonly string[],
): Promise<Result<PastedOutput[], string>> {
  const outputs: PastedOutput[] = [];
  for (const source of from) {
    try {
      const files = agentFiles(runbookCase, source);
      if (!files.ok) return files;
      for (const file of files.value) outputs.push(await readAgentFile(file));
    } catch (error) {
      return fail(`cannot read ${(error as NodeJS.ErrnoException).path ?? source}: ${reasonOf(error)}`);
    }
  }
  return ok(outputs);
}

function agentFiles(runbookCase: RunbookCase, source: string): Result<AgentFile[], string> {
  const at = existsSync(source) ? -1 : source.indexOf("=");
  if (at > 0) return checkAgents(runbookCase, [{ agent: source.slice(0, at), file: source.slice(at + 1) }]);
  if (source === "-" || !statSync(source).isDirectory()) return ok([{ agent: "", file: source }]);
  const files = readdirSync(source)
    .filter((name) => name.endsWith(".txt"))
    .map((name) => ({ agent: path.basename(name, ".txt"), file: path.join(source, name) }));
  if (files.length === 0) return fail(t`${source} has no files named AGENT.txt`);
  // A ring's pages and the short cure's reports name their own agent, so their file names don't matter.
  const needsNames = !isLabelRunbook(runbookCase) && !isShortCure(runbookCase);
  return needsNames ? checkAgents(runbookCase, files) : ok(files);
}

/** An unknown name is an error, because that agent's list would otherwise be ignored silently. */
function checkAgents(runbookCase: RunbookCase, files: AgentFile[]): Result<AgentFile[], string> {
  const members = allAgents(runbookCase);
  for (const { agent, file } of files) {
    const count = members.filter(({ name }) => name === agent).length;
    if (count === 0)
      return fail(
        t`${file}: no member of this runbook is named "${agent}". Use one of ${namesText(members, 20)}`,
      );
    if (count > 1)
      return fail(
        t`several members of this runbook are named "${agent}", so it is unclear whose list this is. Read that agent live`,
      );
  }
  return ok(files);
}

/** Dates a file's output by its modification time, so that reading it twice doesn't count as a new reading. */
async function readAgentFile({ agent, file: given }: AgentFile): Promise<PastedOutput> {
  const text = await readWhole(given);
  if (given === "-") return { text, agent, name: "standard input", atMs: Date.now() };
  return { text, agent, name: given, atMs: Math.floor(statSync(given).mtimeMs), file: path.resolve(given) };
}
