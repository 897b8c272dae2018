/** Builds a policy from the two sides. If that fails, asks the user where an answer can help, and throws otherwise. */
import { networkInterfaces } from "node:os";
import * as vscode from "vscode";
import { assign, type Policy, type PolicyOptions, type PortChoice } from "../../engine/index.ts";
import type { CutSubject } from "./cutSubject.ts";
import { withAllAssigned } from "./sideQuestions.ts";
import { readSettings } from "../settings.ts";
import { tools } from "../tools.ts";
import { pickOne } from "../quickInput.ts";

/** Without `ports`, the settings decide. Undefined if the user left a question open. */
export async function policyWithQuestions(
  { roster, sides: rule }: Pick<CutSubject, "roster" | "sides">,
  ports?: PortChoice,
  answers: Partial<PolicyOptions> = {},
): Promise<Policy | undefined> {
  const sides = await withAllAssigned(roster, rule);
  if (sides === undefined) return undefined;
  const { confirmWithinSeconds, includeServerRpc: serverRpc } = readSettings();
  const { buildPolicy, CAREFUL, utcText } = await tools();
  const policy = buildPolicy(roster, sides, {
    ...CAREFUL,
    ports: ports ?? { wan: false, serverRpc, everything: false },
    observerIps: ownAddresses(),
    confirmWithinSeconds,
    // English, like the documents that contain it.
    written: `${utcText(Date.now())} in VS Code`,
    ...answers,
  });
  if (policy.ok) return policy.value;
  const { kind, message, advice, members } = policy.error;
  const { l10n } = vscode;
  const ask = async (answer: string): Promise<boolean> =>
    (await vscode.window.showWarningMessage(`${message} ${advice}`, answer)) === answer;
  switch (kind) {
    case "sharedAddress": {
      if (!(await ask(l10n.t("Leave Out of Both Sides")))) return undefined;
      const ids = members.map(({ id }) => id);
      return policyWithQuestions({ roster, sides: assign(sides, ids, "apart") }, ports, answers);
    }
    case "raftMerged":
      if (!(await ask(l10n.t("I Checked Every Server: Raft Is Separate")))) return undefined;
      return policyWithQuestions({ roster, sides }, ports, { ...answers, raftIsApart: true });
    default:
      throw new Error(`${message} ${advice}`);
  }
}

/** Asks what to close besides the gossip ports. */
export async function choosePorts(): Promise<PortChoice | undefined> {
  const { l10n } = vscode;
  const items = [
    {
      label: l10n.t("Gossip Ports Only"),
      detail: l10n.t("Enough to separate the pools. SSH, APIs, RPC, and federation over the WAN stay open."),
      ports: { wan: false, serverRpc: false, everything: false },
    },
    {
      label: l10n.t("Gossip and the Servers' RPC Port"),
      detail: l10n.t(
        "Also blocks requests that servers forward to the other side. Not allowed while both sides may share one Raft cluster.",
      ),
      ports: { wan: false, serverRpc: true, everything: false },
    },
    {
      label: l10n.t("Whole Addresses"),
      detail: l10n.t("Blocks every port and protocol between the two sides, including SSH and monitoring."),
      ports: { wan: false, serverRpc: false, everything: true },
    },
  ];
  const placeHolder = l10n.t("What should be blocked between the two sides?");
  return (await pickOne(items, { placeHolder }))?.ports;
}

function ownAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((each) => each ?? [])
    .filter(({ internal }) => !internal)
    .map(({ address }) => address);
}
