/** What the buttons of a test cluster and of its members do to it. No VS Code here. */
import {
  USUAL_TURNS,
  type ClusterCommand,
  type ClusterStatus,
  type Fault,
} from "../../engine/view/testCluster/testCluster.ts";
import { memberDatacenter, type PoolView } from "../../engine/view/pool/poolView.ts";
import { t } from "../../webview/l10n.ts";
import type { Params } from "../../webview/protocol.ts";

const BUTTONS = ["merge", "sicken", "loseQuorum", "pause", "resume", "step", "nextStep"] as const;
type Button = (typeof BUTTONS)[number];

/** Whether the action goes straight to the cluster. The others are commands of the editor. */
export function isButton(action: string): action is Button {
  return BUTTONS.some((button) => button === action);
}

/** `view` is the pool whose dashboard has the button. Faults and merges hit its datacenter. */
export function commandOfButton(
  button: Button,
  status: Pick<ClusterStatus, "agents" | "faults"> | undefined,
  view: PoolView | undefined,
): ClusterCommand {
  if (button === "pause" || button === "resume") return { kind: "pause", isPaused: button === "pause" };
  if (button === "step" || button === "nextStep") return { kind: button };

  const { agents = [], faults = [] } = status ?? {};
  // Clients come after servers, and a sick client does the least harm.
  const lastFirst = agents.toReversed();
  const home = view && memberDatacenter(view, 0);
  if (button === "loseQuorum")
    return { kind: "fault", request: { fault: { kind: button, targets: [home ?? ""] } } };

  const own = lastFirst
    .filter(({ datacenter }) => datacenter === home)
    // Each click makes another member sick.
    .slice(button === "sicken" ? faults.length : 0)
    .find(({ state }) => state === "running");
  if (own === undefined)
    throw new Error(t`No member of this pool is left to do that with. Undo a fault first.`);

  if (button === "sicken")
    return { kind: "fault", request: { fault: { kind: "flap", targets: [own.name], ...USUAL_TURNS.flap } } };

  // Consul refuses members of its other datacenters.
  const other = lastFirst
    .filter(({ product }) => product === "serf" || own.product === "serf")
    .find(({ datacenter, state, role }) => datacenter !== home && state === "running" && role !== "rogue");
  if (other === undefined) return { kind: "joinNewCluster", through: own.name };
  return { kind: "join", agent: other.name, through: own.name };
}

export function commandOnAgents(
  action: Exclude<Params<"actOnAgents">["action"], "log">,
  targets: readonly string[],
): ClusterCommand {
  if (action === "start" || action === "restart") return { kind: action, targets };

  const fault: Fault =
    action === "disconnect"
      ? { kind: "partition", from: targets, to: ["all"], isOneWay: false }
      : { kind: action === "stop" ? "kill" : action, targets };
  return { kind: "fault", request: { fault } };
}
