/**
 * The exact commands of an action: files to save, lines to type, where to run them, and what is not known from here.
 * Nothing is run. Tokens come from the operator's environment.
 */
import { unreachable } from "../base/assert.ts";
import { fail, ok, type Result } from "../base/result.ts";
import type { Dialect } from "../firewall/dialect.ts";
import { agentCommands } from "./agentCommands.ts";
import { forgetCommands, restartCommands } from "./labelCommands.ts";
import { leaveCommands } from "./leaveCommands.ts";
import { recoverCommands } from "./recoverCommands.ts";
import { cutsRpc, ruleSetOf, type CutPorts } from "./ruleSet.ts";
import { offeredAt, type Journal } from "./journal.ts";
import type { Action, ActionCommands, Context } from "./step.ts";

/** The error is a sentence that says why there are no commands, and what to do instead. */
export function commandsOf(context: Context, action: Action): Result<ActionCommands, string> {
  const { journal } = context;
  switch (action.kind) {
    case "cut":
      return cutCommands(journal, action.ports);
    case "lift":
    case "rollBack":
      return undoCommands(journal, action.kind);
    case "forceLeave":
      return ok(leaveCommands(context, action));
    case "recoverPeers":
      return ok(recoverCommands(journal, action.on));
    case "restart":
      return ok(restartCommands(journal.case, action.round));
    case "forget":
      return ok(forgetCommands(journal.case, action.on, action.instances));
    case "rejoin":
    case "saveSnapshots":
    case "restoreSnapshot":
    case "stopAll":
    case "clean":
    case "startServers":
    case "startClients":
    case "forgetWan":
    case "readSnapshots":
      return ok(agentCommands(journal, action));
    default:
      return unreachable(action);
  }
}

function cutCommands(journal: Journal, ports: CutPorts): Result<ActionCommands, string> {
  const set = ruleSetOf(journal.case, ports);
  if (!set.ok) return set;
  const { dialect, policy, files } = set.value;
  const isRun = dialect.isScript;
  const hasRpc = cutsRpc(journal.case, ports);
  const portsText = hasRpc ? "with the servers' RPC port" : "gossip ports only";
  return ok({
    title: `Block ${policy.a.name} from ${policy.b.name}: ${hasRpc ? "gossip and RPC" : "gossip"}`,
    where: appliedWhere(dialect),
    files,
    lines: isRun
      ? ["sh rules.sh check", "sh rules.sh apply", "sh rules.sh confirm", "sh rules.sh verify"]
      : [],
    notes: [
      `Set ${policy.id}, revision ${policy.revision}: ${policy.statements.length} rules, ${portsText}.`,
      ...(dialect.isMeasured
        ? []
        : [`${dialect.title} was not tested on real clusters. Verify the isolation.`]),
      ...(isRun
        ? [
            "Before you run `confirm`, check that your shell still works and that agents still show their own side as alive. If not, wait: the timer removes the rules.",
            "A verification counts only after `confirm`, because until then a timer may undo the rules.",
          ]
        : []),
      ...policy.warnings,
    ],
  });
}

function appliedWhere({ group }: Dialect): string {
  switch (group) {
    case "Host":
      return "Root on every host of both sides: the same file goes to each, and finds its side by itself.";
    case "Router":
      return "Root on every router between the two sides. A single missing router, or another path between the sides, keeps the pools connected.";
    default:
      return "Where the header of the file says, for both sides.";
  }
}

/** Lifting the rules at the end and rolling them back take the same commands: one name covers both sets of ports. */
function undoCommands(journal: Journal, kind: "lift" | "rollBack"): Result<ActionCommands, string> {
  const isAll = offeredAt(journal, "cut gossipAndRpc") !== undefined;
  const set = ruleSetOf(journal.case, isAll ? "gossipAndRpc" : "gossip");
  if (!set.ok)
    return fail(
      `The undo could not be generated again: ${set.error} Use the undo.sh that was saved with the rules.`,
    );
  const { dialect, files } = set.value;
  const undo = files.filter(({ name }) => name === "undo.sh");
  const isRun = undo.length > 0;
  const machines =
    dialect.group === "Router" ? "router between them, one by one" : "host of both sides, host by host";
  return ok({
    title: kind === "lift" ? "Remove the rules" : "Undo the rules, because they do harm",
    where: isRun ? `Root on every ${machines}.` : "Where the rules were put, for both sides.",
    files: undo,
    lines: isRun ? ["sh undo.sh"] : [],
    notes: isRun ? [] : [`Remove what was added for ${dialect.title}; the header of its file names it.`],
  });
}
