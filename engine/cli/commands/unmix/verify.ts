/**
 * `lanekeeper unmix verify`: with `--send`, asks members of a live pool whether they reach the other side.
 * Exit codes: 0 isolated, 1 not shown to be isolated or nothing sent, 2 wrong use.
 */
import { toMarkdown } from "../../../base/markdown.ts";
import { ok } from "../../../base/result.ts";
import { t, type Message } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { formatVia, type Via } from "../../../base/via.ts";
import { needsUdp } from "../../../observe/client/connection/tunnels.ts";
import { agentsToRead } from "../../../remediate/runbook/readings/listChecks.ts";
import { scriptOfStep } from "../../../remediate/runbook/commands/ruleSet.ts";
import { hasRuleScripts } from "../../../remediate/runbook/steps/productText.ts";
import { namesText } from "../../../remediate/firewall/refusal.ts";
import { rosterOfView } from "../../../remediate/firewall/roster.ts";
import { splitMembers } from "../../../diagnose/census/sides.ts";
import type { GuestPool } from "../../../io/network/gossip/guestPool.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { RunbookDriver } from "../../../remediate/runbook/driver.ts";
import type { RoundResult } from "../../../remediate/runbook/isolation/isolation.ts";
import type { Journal } from "../../../remediate/runbook/state/journal.ts";
import { currentStep } from "../../../remediate/runbook/runbook.ts";
import {
  poolVerification,
  runbookVerification,
  verify,
  type Verification,
} from "../../../remediate/runbook/isolation/verification.ts";
import { waitText } from "../../../remediate/waitTimes.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { attachGuest, waitUntil } from "../../../io/network/attach.ts";
import { attachRequest, type PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import { exitWith } from "../../terminal.ts";
import { readJournal, updateRunbook } from "../../../io/files/runbookFolder.ts";
import { isLabelRunbook } from "../../../remediate/runbook/state/case.ts";
import { readSides } from "../../input/rosterSource.ts";
import { confirmedAccess } from "./access.ts";
import { screenOf } from "./screen.ts";
import { refusalOfApi } from "../../input/poolArguments.ts";

/**
 * Explains an empty side: half a minute after the rules were applied, a pool has forgotten the other side's
 * addresses.
 */
const FORGOTTEN =
  "; when firewall rules separate the pools, each forgets the other side's addresses. Make a runbook before you apply rules, and verify with --record";

/** Time to try a few members at their own addresses. */
const REACH_MS_MAX = 8_000;

export interface VerifyOptions extends PoolAccess {
  /**
   * Gossip addresses: one, or with a runbook one for each side. By default, those that the runbook remembers.
   */
  readonly from: readonly string[];
  readonly send: boolean;
  /** Both sides; not needed with a runbook, which has them. */
  readonly a?: string;
  readonly b?: string;
  readonly assign: readonly string[];
  /** Folder of a runbook: its members are asked, and its journal gets the result. */
  readonly record?: string;
  /** The rules were confirmed on every host: no rollback timer runs. */
  readonly confirmed: boolean;
}

export async function unmixVerify(options: VerifyOptions): Promise<number> {
  const { a, b } = options;
  const journal = options.record === undefined ? undefined : readJournal(options.record);
  if (journal?.ok === false) return exitWith(2, journal.error);
  if (journal !== undefined && isLabelRunbook(journal.value.case))
    return exitWith(
      2,
      "this runbook has no firewall rules to verify; `lanekeeper unmix next` checks its steps",
    );
  if (journal === undefined && (a === undefined || b === undefined))
    return exitWith(2, "name both sides with --a and --b, or a runbook with --record");

  const {
    gossip = [],
    cidr = [],
    ...remembered
  } = journal === undefined ? {} : confirmedAccess(journal.value);
  const from = options.from.length > 0 ? options.from : gossip;
  const refusal = refusalOfApi(from);
  if (refusal !== undefined) return exitWith(2, refusal);
  if (journal === undefined && from.length > 1)
    return exitWith(2, "several --from need a runbook, whose members are known: --record FOLDER");

  const plane = journal?.value.case.plane ?? options.plane;
  const pools: GuestPool[] = [];
  try {
    for (const place of from) {
      const request = await attachRequest(place, {
        ...(remembered.keyFile === undefined ? {} : { keyFile: remembered.keyFile }),
        ...(remembered.label === undefined ? {} : { label: remembered.label }),
        via: remembered.via,
        ...options,
        cidr: options.cidr.length > 0 ? options.cidr : cidr,
        plane,
      });
      if (!request.ok) return exitWith(2, request.error);
      const { via } = request.value;
      if (via !== undefined) return exitWith(2, problemText(needsUdp(via, onEachHost(journal?.value, via))));

      const attached = await attachGuest({ ...request.value, intervalMs: 1_000 });
      if (!attached.ok) return exitWith(1, problemText(attached.error));
      pools.push(attached.value);
    }

    const [first] = pools;
    if (first === undefined) return exitWith(2, "--from needs HOST:PORT of a member");
    const [tunnel] = options.send ? await tunnelProblems(first) : [];
    if (tunnel !== undefined)
      return exitWith(
        2,
        t`${tunnel.message} Pings need UDP, which a tunnel doesn't carry. ${onEachHost(journal?.value)}`,
      );

    if (journal === undefined) return await verifySides(first, options);
    const verification = runbookVerification(journal.value, () => pools.map((pool) => pool.snapshot()));
    return verification.ok
      ? await askMembers(verification.value, pools, first, options)
      : exitWith(2, verification.error);
  } finally {
    await Promise.all(pools.map((pool) => pool.detach()));
  }
}

/** If the pool is asked through a tunnel, waits until a member has answered at its own address, or none does. */
async function tunnelProblems(pool: PoolSource): Promise<PoolProblem[]> {
  const found = (...kinds: PoolProblem["kind"][]): PoolProblem[] =>
    pool.snapshot().problems.filter(({ kind }) => kinds.includes(kind));
  await waitUntil([pool], () => found("tunnel").length === 0, REACH_MS_MAX);
  return found("tunnel", "tunnelOnly");
}

/** How to verify the rules without pings. */
function onEachHost(journal: Journal | undefined, via?: Via): Message {
  if (journal !== undefined && !hasRuleScripts(journal.case))
    return t`Run this command on a host that reaches the members.`;
  const ips = journal === undefined ? [] : agentsToRead(journal).flatMap(({ ip }) => (ip === "" ? [] : [ip]));
  const script = scriptOfStep(journal && currentStep(journal)?.id);
  const jump = via?.kind === "ssh" ? formatVia(via).replace("ssh://", "") : "BASTION";
  const hosts = journal === undefined ? "HOSTS" : [...new Set(ips)].map(quoteIfNeeded).join(" ");
  const loop = `for host in ${hosts}; do ssh -J ${quoteIfNeeded(jump)} "$host" sudo sh ${script} verify || echo "FAILED: $host"; done`;
  return t`Check the rules on each host instead: \`${loop}\``;
}

async function askMembers(
  verification: Verification,
  pools: readonly PoolSource[],
  asking: GuestPool,
  { send, record, confirmed }: VerifyOptions,
): Promise<number> {
  const { plan } = verification;
  if (plan.rounds.length === 0) return exitWith(1, `one side has no member that can be asked${FORGOTTEN}`);
  const size = `${plan.probeCount} requests in ${plan.rounds.length} rounds: each asks one member, over UDP, to ping a member of the other side`;
  if (!send) return exitWith(1, `not verified: would send ${size}; repeat with --send to do so`);

  warn(`asking ${size}`);
  let isRecorded = record === undefined;
  const { document, holds } = await verify(verification, {
    now: Date.now,
    ask: (probe) => asking.probe(probe),
    isCancelled: () => false,
    onRound: (done, { round, verdict }) =>
      warn(`${done} of ${plan.rounds.length}: ${round.helper.name} to ${round.target.name}: ${verdict.kind}`),
    onPinged: async (results) => {
      if (record !== undefined) isRecorded = await recordPings(record, results, confirmed);
    },
    waitForLists: (isAnswered, longestMs) => {
      warn(
        `no ping passes. Reading the members' lists for up to ${waitText(longestMs)}, because the rules may block only UDP`,
      );
      return waitUntil(pools, isAnswered, longestMs);
    },
  });

  process.stdout.write(toMarkdown(document));
  return isRecorded && holds ? 0 : 1;
}

async function recordPings(
  folder: string,
  results: readonly RoundResult[],
  isConfirmed: boolean,
): Promise<boolean> {
  const recorded = await updateRunbook(folder, (journal) => {
    const driver = new RunbookDriver(journal, Date.now());
    const added = driver.recordPings(results, isConfirmed);
    return added.ok ? ok(screenOf(driver)) : added;
  });
  if (!recorded.ok) warn(`not recorded: ${recorded.error}`);
  else if (recorded.value.journal.isolation?.isConfirmed !== false) warn(`recorded in ${folder}`);
  else
    warn(
      `recorded in ${folder} as not valid, because a rollback timer may be running. Confirm the rules on every host, then verify with --confirmed`,
    );
  return recorded.ok;
}

/** Members without a side aren't asked, so the sides aren't shown to be isolated. */
async function verifySides(pool: GuestPool, options: VerifyOptions): Promise<number> {
  const roster = rosterOfView(pool.snapshot());
  const rule = readSides(roster, { a: options.a ?? "", b: options.b ?? "", assign: options.assign });
  if (!rule.ok) return exitWith(2, rule.error.text);
  const split = splitMembers(roster.members, rule.value);
  const undecided = [...split.unassigned, ...split.contested];
  if (undecided.length > 0) warn(t`not asked, because they have no side: ${namesText(undecided)}`);
  const code = await askMembers(
    poolVerification(() => pool.snapshot(), split),
    [pool],
    pool,
    options,
  );
  return undecided.length > 0 ? 1 : code;
}
