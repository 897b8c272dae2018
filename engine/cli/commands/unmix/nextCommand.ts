/** The command that continues a runbook, ready to be copied, and what to do before it. */
import path from "node:path";
import { paragraph, script, unbroken } from "../../../base/document.ts";
import { toTerminal, type Terminal } from "../../../base/terminal.ts";
import { listed, t, textOf, type Message } from "../../../base/message.ts";
import { membersCommandOf, raftProductOf } from "../../../base/products.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { isTlsForced } from "../../../io/network/access/apiAccess.ts";
import { splitLogin } from "../../../protocol/products/apiUrl.ts";
import { lineText } from "../../../remediate/firewall/plainText.ts";
import {
  accessArguments,
  hasAddress,
  isOnSideB,
  rememberedAccess,
  suggestAccess,
  withApiSettings,
  withoutLoopback,
} from "../../../remediate/runbook/readings/access.ts";
import { onEach } from "../../../remediate/runbook/commands/agentText.ts";
import { isLabelRunbook, isShortCure, type RunbookCase } from "../../../remediate/runbook/state/case.ts";
import { agentsToRead } from "../../../remediate/runbook/readings/listChecks.ts";
import type { RunbookState } from "../../../remediate/runbook/driver.ts";
import type { Access, Journal } from "../../../remediate/runbook/state/journal.ts";
import { NOTHING_SEEN, type Observation } from "../../../remediate/runbook/state/observation.ts";
import { recallReadings } from "../../../remediate/runbook/readings/readings.ts";
import {
  isIsolationStep,
  isOptional,
  neededReadings,
  runbookStatus,
  recordStatement,
  stepNumber,
} from "../../../remediate/runbook/runbook.ts";
import { hasOptionalReport, type ActionCommands } from "../../../remediate/runbook/state/step.ts";
import { confirmedAccess, confirmedTunnels } from "./access.ts";
import { sideSecretsHint } from "./sideSecrets.ts";

interface ShownStep extends RunbookState {
  readonly commands: readonly ActionCommands[];
}

interface NextCommandOptions {
  /** What live agents answered just now; undefined if none was asked. */
  readonly live: Observation | undefined;
  readonly why: boolean;
  readonly terminal: Terminal;
}

/** Sentences, and the lines to copy below them. */
type Paragraph = readonly [text: Message, ...lines: string[]];

/** More tunnels than this are too many to open by hand. */
const NAMED_TUNNELS_MAX = 12;

/** Returns "" when all steps are done. The first command in the text is the one to run. */
export function nextCommandText(folder: string, shown: ShownStep, options: NextCommandOptions): string {
  if (shown.status.current === undefined) return "";
  // `unmix next unmix` would look like a typo.
  const dir = quoteIfNeeded(folder === "unmix" || folder.startsWith("-") ? `./${folder}` : folder);
  const lists = quoteIfNeeded(path.join(folder, "lists"));
  const paragraphs =
    sideQuestions(dir, shown) ??
    (isShortCure(shown.journal.case)
      ? withStrayOffer(dir, shown, shortContinuation(folder, dir, shown))
      : continuation(dir, lists, shown, options.live));
  const others = alternatives(dir, shown, options);
  const toRun = paragraphs.flatMap(([text, ...lines]) => [paragraph(text), script(lines)]);
  return `\n${toTerminal([toRun, paragraph(...others.map(unbroken))], options.terminal)}`;
}

/** Each answer has a paragraph of its own, so that both are never copied together. */
function sideQuestions(dir: string, { journal, status }: ShownStep): Paragraph[] | undefined {
  const { names } = journal.case;
  return status.check.unplaced?.flatMap(({ name, question }): Paragraph[] => {
    const member = quoteIfNeeded(lineText(name, Infinity));
    return [
      [t`${question} If to ${names.a}:`, `lanekeeper unmix say ${dir} a --member ${member}`],
      [t`If to ${names.b}:`, `lanekeeper unmix say ${dir} b --member ${member}`],
    ];
  });
}

function withStrayOffer(dir: string, { status }: ShownStep, usual: Paragraph): Paragraph[] {
  const { strayQuestion } = status.check;
  if (strayQuestion === undefined) return [usual];

  const offer: Paragraph = [strayQuestion, `lanekeeper unmix say ${dir} unwanted`];
  const [text, ...lines] = usual;
  return status.actions.length === 0 ? [offer] : [offer, [t`If you do want it: ${text}`, ...lines]];
}

function shortContinuation(folder: string, dir: string, { journal, status, commands }: ShownStep): Paragraph {
  const next = `lanekeeper unmix next ${dir}`;
  const number = stepNumber(journal);
  if (commands.length === 0 && status.actions.length > 0) return [t`To continue:`, next];

  const { confirm } = status.check;
  const file = quoteIfNeeded(path.join(folder, `step-${number}.txt`));
  if (confirm === undefined) return [t`Save all output in ${file}. Then:`, `${next} --from ${file}`];
  return status.actions.some(hasOptionalReport)
    ? [t`Save all output in ${file}. ${confirm}`, `${next} --done ${number} --from ${file}`]
    : [confirm, `${next} --done ${number}`];
}

function continuation(
  dir: string,
  lists: string,
  shown: ShownStep,
  live: Observation | undefined,
): Paragraph[] {
  const { journal, status, commands } = shown;
  // `unmix status` shows no commands, so there is nothing to confirm yet.
  const isWithheld = commands.length === 0 && !status.actions.every(isOptional);
  const confirmation = isWithheld || status.alarm !== "" ? undefined : status.check.confirm;
  const next = joinWords(
    `lanekeeper unmix next ${dir}`,
    confirmation === undefined ? "" : `--done ${stepNumber(journal)}`,
  );
  const lead = confirmation ?? (commands.length > 0 ? t`When you have run that, continue:` : t`To continue:`);

  const remembered = rememberedAccess(journal);
  const isConfirmed = hasAddress(confirmedAccess(journal));
  const tunnels = confirmedTunnels(journal);
  // A machine that needs a tunnel doesn't reach the members at their own addresses.
  const suggested = tunnels.length > 0 ? {} : suggestAccess(journal, remembered, usualApi(journal.case));
  const added = accessArguments(isConfirmed ? suggested : { ...remembered, ...suggested });
  const readLive = joinWords(next, added, isWithheld ? "" : "--wait");
  const consent = [
    ...(isConfirmed || !hasAddress(remembered)
      ? []
      : [
          t`You haven't used this runbook's addresses on this machine, so none was contacted. Check them first.`,
        ]),
    ...(added === "" ? [] : [t`The command contacts these addresses, read-only, and remembers them.`]),
    ...(isConfirmed || remembered.via?.startsWith("ssh:") !== true ? [] : [t`It logs in with your ssh.`]),
    ...credentialHints(journal, remembered, suggested),
  ];

  if (hasAddress(remembered) && (added !== "" || live === undefined))
    return [[[textOf(lead), ...consent].join(" "), readLive]];
  const collect = outputToCollect(shown, live ?? NOTHING_SEEN, lists, confirmation !== undefined);
  if (collect === undefined) return [[lead, isConfirmed ? readLive : next]];
  if (tunnels.length > 0)
    return [collect, [lead, `${next} --from ${lists}`], ...pastTunnels(journal, tunnels, readLive)];
  return [
    collect,
    [lead, `${next} --from ${lists}`],
    [
      [
        isConfirmed ? t`Or, once they answer:` : t`Or, if this machine can reach the agents:`,
        ...consent,
      ].join(" "),
      readLive,
    ],
  ];
}

function credentialHints(journal: Journal, remembered: Access, suggested: Access): string[] {
  return [
    ...(suggested.gossip !== undefined && remembered.gossip === undefined && remembered.keyFile === undefined
      ? [t`If gossip is encrypted, add --key-file FILE.`]
      : []),
    ...(suggested.kube === undefined || isLabelRunbook(journal.case)
      ? []
      : [t`With ACLs, --token-file is for the first --kube, and --token-file-b for the second.`]),
    ...(suggested.http === undefined ? [] : [apiHint(journal, suggested.http)]),
    ...(suggested.http?.[0]?.startsWith("https:") === true && remembered.http === undefined
      ? [
          t`The servers use TLS: add --ca-file and --tls-server-name, and for mutual TLS --client-cert-file and --client-key-file. If their API is plain HTTP, change the URLs.`,
        ]
      : []),
  ];
}

function apiHint(journal: Journal, urls: readonly string[]): string {
  const isOneSide = new Set(urls.map((url) => isOnSideB(journal, url))).size === 1;
  return isOneSide && journal.case.hasForeignPeers === true
    ? t`The other side may have another CA, so you will paste its Raft peers. To read them too, put both CAs into one --ca-file, and add its URLs and token.`
    : t`Raft is read from the servers' API at its usual port. With ACLs, ${sideSecretsHint(journal.case, "http")}.`;
}

/** Why tunnels didn't give every list, and the two ways to read all agents live. */
function pastTunnels(journal: Journal, tunnels: readonly string[], readLive: string): Paragraph[] {
  const direct = suggestAccess(journal, withoutLoopback(rememberedAccess(journal)));
  const viaSsh = joinWords(readLive, accessArguments({ via: "ssh://BASTION", ...direct }));
  const agents = agentsToRead(journal);
  const each = agents.slice(0, NAMED_TUNNELS_MAX).map(({ name }) => `${name}=127.0.0.1:PORT`);

  return [
    [
      t`${listed(tunnels)} ${tunnels.length}{looks like a tunnel|look like tunnels}. A tunnel gives the list of one agent, and by gossip it doesn't say whose. To read every agent through your bastion instead:`,
      viaSsh,
    ],
    ...(agents.length > NAMED_TUNNELS_MAX || isLabelRunbook(journal.case)
      ? []
      : [
          [
            t`Or open a tunnel to each agent, and name them:`,
            joinWords(readLive, accessArguments({ gossip: each })),
          ] as const,
        ]),
  ];
}

/**
 * Tells the user what output to save from agents that the open step needs but that didn't answer. Undefined if
 * nothing is needed.
 */
function outputToCollect(
  { journal: before, status, nowMs }: ShownStep,
  live: Observation,
  lists: string,
  isConfirming: boolean,
): Paragraph | undefined {
  const step = status.current?.id;
  const journal =
    isConfirming && step !== undefined ? recordStatement(before, { step, what: "done" }, nowMs) : before;
  const remembered = recallReadings(journal, nowMs);
  if (status.alarm === "" && runbookStatus(journal, remembered, nowMs).check.isDone) return undefined;
  if (isLabelRunbook(journal.case))
    return (live.rings ?? []).length > 0
      ? undefined
      : [t`Save the member page of each side as a .txt file in the folder ${lists}.`];

  const silent = neededReadings(journal, live, nowMs);
  if (silent.lists.length + silent.raft.length + silent.wan.length === 0) return undefined;
  const unread = neededReadings(journal, remembered, nowMs);
  // If every agent was read and the step still isn't done, it waits for newer output.
  const isOutdated = unread.lists.length + unread.raft.length + unread.wan.length === 0;
  const block = (kind: keyof typeof silent, command: string): string[] => {
    const agents = silent[kind].filter((agent) => isOutdated || unread[kind].includes(agent));
    return agents.length === 0 ? [] : [...onEach(agents), command];
  };
  const lines = withApiSettings(journal, [
    ...block("lists", membersCommandOf(journal.case.poolKind, journal.case.plane)),
    ...block("wan", membersCommandOf(journal.case.poolKind, "wan")),
    ...block("raft", listPeers(journal.case.poolKind)),
  ]);
  return lines.length === 0
    ? undefined
    : [t`Save what this prints in the folder ${lists}, one file for each agent, named AGENT.txt:`, ...lines];
}

function alternatives(dir: string, shown: ShownStep, { live, why }: NextCommandOptions): string[] {
  const { journal, seen, nowMs, status, answers } = shown;
  const silent = neededReadings(journal, live ?? seen, nowMs);
  const isPartlyRead =
    (seen.lists.length > 0 && silent.lists.length > 0) ||
    (seen.raft.length > 0 && silent.raft.length > 0) ||
    (journal.reports ?? []).length > 0;
  const mayBeDown = status.alarm !== "" || isPartlyRead;
  // The short cure already shows how to undo each step, so it mentions `--why` only once.
  const isWhyKnown = why || (isShortCure(journal.case) && stepNumber(journal) > 1 && !isPartlyRead);

  const access = confirmedAccess(journal);
  const hasUdp = access.via === undefined && confirmedTunnels(journal).length === 0;
  const mayVerify = isIsolationStep(status) && access.gossip !== undefined && hasUdp;

  return [
    ...(mayVerify
      ? [
          t`To test the rules with pings, once they are confirmed: ${`lanekeeper unmix verify --record ${dir} --confirmed --send`}`,
        ]
      : []),
    ...(status.current?.id === "leaveWan" && answers.includes("done") && seen.wan === undefined
      ? [t`If the WAN port is turned off: ${`lanekeeper unmix say ${dir} done`}`]
      : []),
    ...(answers.includes("kept") ? [t`If the rules stay: ${`lanekeeper unmix say ${dir} kept`}`] : []),
    ...(answers.includes("firewall")
      ? [t`To separate them with a firewall instead: ${`lanekeeper unmix say ${dir} firewall`}`]
      : []),
    ...(mayBeDown
      ? [t`If an agent stays stopped: ${`lanekeeper unmix say ${dir} down --member AGENT`}`]
      : []),
    ...(isWhyKnown ? [] : [t`Why, and how to undo it: ${`lanekeeper unmix status ${dir} --why`}`]),
  ];
}

/** The API address that the product's own command line uses here, without its login. */
function usualApi({ poolKind }: RunbookCase): string | undefined {
  const address = splitLogin(process.env[raftProductOf(poolKind).api.addressVariable] ?? "");
  if (!address.ok) return undefined;

  const { text } = address.value;
  return poolKind === "consul" && isTlsForced(process.env)
    ? `https://${text.replace(/^https?:\/\//, "") || "127.0.0.1"}`
    : text;
}

function joinWords(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" ");
}
