/**
 * The shell lines that stop and start an agent, with notes for the user. They are shown by runbooks, the guided procedures
 * that separate two merged clusters; a `RunbookCase` describes those clusters. On ordinary hosts, they use systemd:
 * `systemctl stop consul`. Kubernetes has no safe equivalent, so there each line is an `echo` that tells the user what to do
 * by hand.
 */
import { msg, t, type Message } from "../../../base/message.ts";
import { agentProductOf } from "../../../base/products.ts";
import { shellWord } from "../../../base/shell.ts";
import { DATA_DIR, DATA_DIR_NOTE, RUN_NOTE, startLine, stopLine } from "./agentText.ts";
import { isInKubernetes, type RunbookCase } from "../state/case.ts";

interface AgentControl {
  readonly stop: string;
  /** Stops a client without giving it the time to leave. */
  readonly kill: string;
  readonly start: string;
  readonly notes: readonly Message[];
  /** The name of the shell variable that the user sets to the stopped agent's data_dir. */
  readonly dataDir: string;
  readonly dataDirNote: Message;
}

export function agentControl(runbookCase: RunbookCase): AgentControl {
  if (isInKubernetes(runbookCase)) return inKubernetes();

  const { poolKind } = runbookCase;
  return {
    stop: stopLine(poolKind),
    kill: `systemctl kill --signal=SIGKILL ${agentProductOf(poolKind).program}; ${stopLine(poolKind)}`,
    start: startLine(poolKind),
    notes: [RUN_NOTE],
    dataDir: DATA_DIR,
    dataDirNote: DATA_DIR_NOTE,
  };
}

/**
 * The lines for Kubernetes, which only print what the user has to do. They use STOPPED_DATA_DIR instead of DATA_DIR, so
 * that a block pasted into a running pod changes no file, even if an earlier step has set DATA_DIR there.
 */
function inKubernetes(): AgentControl {
  // Stays English (isn't translated), because it is a shell command.
  const reminder = (text: string): string => `echo ${shellWord(text)}`;
  const dataDir = "STOPPED_DATA_DIR";

  return {
    stop: reminder(t`By hand: stop the agent without letting it leave, and keep it stopped.`),
    kill: reminder(t`By hand: kill the agent so that it cannot leave, and keep it stopped.`),
    start: reminder(t`By hand: start the agent again, with the same volume.`),
    notes: [
      msg`No kubectl command safely keeps one agent stopped. A deleted pod comes straight back, and scaling down removes the pods with the highest numbers.`,
      msg`Each server must keep its data. Deleting a pod erases an emptyDir, and scaling down deletes the claims if the StatefulSet has \`whenScaled: Delete\`.`,
      msg`A new pod gets a new address. Any rules between the sides must cover it before its agent starts.`,
    ],
    dataDir,
    dataDirNote: msg`Once the agent is stopped, open a shell in a container that mounts its volume, and set ${dataDir} to its data_dir there.`,
  };
}
