/**
 * Reads member lists and Raft configurations from live agents, so that `lanekeeper unmix` can check the progress of a
 * runbook. It attaches as a guest or through an API, and never joins.
 *
 * A runbook is the step-by-step procedure that separates two merged clusters, called its sides. Its journal is the
 * saved state, and `journal.case` describes the members and their sides. For example, after the step in which fra's
 * agents remove ams's members, the readings show whether any agent of fra still lists one.
 */
import { formatAddress } from "../../base/address.ts";
import type { Result } from "../../base/result.ts";
import { sideFinder } from "../../diagnose/census/sides.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { missingRanges } from "../../observe/client/connection/ranges.ts";
import { labelsOf } from "../../remediate/firewall/formats/clusterLabels.ts";
import { hasSharedRaft, isLabelRunbook, wanCaseOf } from "../../remediate/runbook/state/case.ts";
import { agentsToRead } from "../../remediate/runbook/readings/listChecks.ts";
import { offeredAt, type Journal } from "../../remediate/runbook/state/journal.ts";
import { areAddressesEnough, NOTHING_SEEN, observeView } from "../../remediate/runbook/state/observation.ts";
import type { SourceReading } from "../../remediate/runbook/readings/readings.ts";
import { actionKey } from "../../remediate/runbook/state/step.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import { ApiPool } from "./api/apiPool.ts";
import { attachPool, waitUntil } from "./attach.ts";

/** What was read, and what failed. In both lists, `source` is the `poolId` of the request. */
export interface AgentReadings {
  readonly readings: readonly SourceReading[];
  readonly problems: readonly { readonly source: string; readonly problem: PoolProblem }[];
}

/**
 * Sends all requests at once. If a gossip request may contact further members, waits up to `longestMs` until every
 * agent has been read. An address that doesn't answer is listed in `problems` and isn't fatal, because some runbook
 * steps stop servers.
 */
export async function readAgents(
  journal: Journal,
  requests: readonly AttachRequest[],
  longestMs: number,
): Promise<AgentReadings> {
  const [own, wan] = await Promise.all([
    readPool(journal, requests, longestMs),
    readWanPool(journal, requests, longestMs),
  ]);
  return { ...own, readings: [...own.readings, ...wan] };
}

/**
 * If the runbook also covers Consul's WAN pool, reads that pool too. An API is asked for its WAN list. A gossip address
 * is replaced by the WAN address of a server that is on the same side and within the confirmed ranges.
 */
async function readWanPool(
  journal: Journal,
  requests: readonly AttachRequest[],
  longestMs: number,
): Promise<SourceReading[]> {
  const wanCase = wanCaseOf(journal.case);
  if (wanCase === undefined) return [];
  const wanJournal = { ...journal, case: wanCase };

  const inWanPool = (request: AttachRequest): AttachRequest[] => {
    if (request.api !== undefined) return [{ ...request, plane: "wan" }];
    const side = journal.case.members.find(({ ip }) => ip === request.seed.host)?.side;
    const isAllowed = (ip: string): boolean =>
      ip !== "" && missingRanges([ip], request.confirmedCidrs).length === 0;
    const server = agentsToRead(wanJournal).find((each) => each.side === side && isAllowed(each.ip));
    if (server === undefined) return [];
    return [
      { ...request, plane: "wan", seed: { host: server.ip, port: server.port }, seedMember: undefined },
    ];
  };

  const { readings } = await readPool(wanJournal, requests.flatMap(inWanPool), longestMs);
  return readings.map(({ source, seen }) => ({ source, seen: { ...NOTHING_SEEN, wan: seen } }));
}

async function readPool(
  journal: Journal,
  requests: readonly AttachRequest[],
  longestMs: number,
): Promise<AgentReadings> {
  const results = await Promise.all(
    requests.map(async (request) => ({ request, attached: await attach(journal, request) })),
  );
  const answered = results.flatMap(({ request, attached }) =>
    attached.ok ? [{ request, pool: attached.value }] : [],
  );
  const pools = answered.map(({ pool }) => pool);
  const read = (): SourceReading[] =>
    answered.map(({ request, pool }) => ({
      source: request.poolId,
      seen: observeView(withSeedMember(pool.snapshot(), request), journal.case),
    }));

  try {
    // Waiting helps only if a guest can go on to other members: it needs confirmed ranges and a route to them.
    const mayReadMore = ({ request, pool }: (typeof answered)[number]): boolean =>
      request.api === undefined &&
      request.confirmedCidrs.length > 0 &&
      !pool.snapshot().problems.some(({ kind }) => kind === "tunnelOnly");
    await waitUntil(pools, () => !answered.some(mayReadMore) || isEveryAgentRead(journal, read()), longestMs);

    const problems = [
      ...results.flatMap(({ request, attached }) =>
        attached.ok ? [] : [{ source: request.poolId, problem: attached.error }],
      ),
      // An API that answered may still have been denied a token, or may have refused the Raft configuration.
      ...answered.flatMap(({ request, pool }) => {
        if (pool instanceof ApiPool && pool.withheld)
          return { source: request.poolId, problem: pool.withheld };
        const { raft = [], problems: found } = pool.snapshot();
        const isRaftMissing = request.api?.kind === "consulHttp" && raft.length === 0;
        return isRaftMissing ? found.map((problem) => ({ source: request.poolId, problem })) : [];
      }),
    ];
    return { readings: read(), problems };
  } finally {
    await Promise.all(pools.map((pool) => pool.detach()));
  }
}

/** Attributes the list that was read through a tunnel to `seedMember`, which answered the ping at that address. */
function withSeedMember(view: PoolView, { seedMember }: AttachRequest): PoolView {
  const [seed, ...others] = view.reporters;
  if (seedMember === undefined || seed === undefined) return view;
  const member = view.columns.name.subarray(0, view.count).indexOf(view.strings.indexOf(seedMember));
  return member < 0 ? view : { ...view, reporters: [{ ...seed, member }, ...others] };
}

function isEveryAgentRead(journal: Journal, readings: readonly SourceReading[]): boolean {
  if (isLabelRunbook(journal.case)) {
    const lists = readings.flatMap(({ seen }) => seen.rings ?? []);
    const asked = new Set(lists.map(({ from }) => from));
    return lists.every(({ members }) => members.every((member) => asked.has(formatAddress(member))));
  }
  const read = new Set(readings.flatMap(({ seen }) => seen.lists.map(({ agent }) => agent)));
  return agentsToRead(journal).every(({ id }) => read.has(id));
}

async function attach(journal: Journal, request: AttachRequest): Promise<Result<PoolSource, PoolProblem>> {
  const [first = "", ...others] = labelsToTry(journal, request);
  const paced = {
    ...request,
    intervalMs: 1_000,
    asksServers:
      request.asksServers === true && areAddressesEnough(journal.case) && hasSharedRaft(journal.case),
  };
  let attached = await attachPool({ ...paced, label: first });
  for (const label of others) {
    if (attached.ok || attached.error.kind !== "labelMismatch") break;
    attached = await attachPool({ ...paced, label });
  }
  return attached;
}

/**
 * The gossip labels to try at the seed. The runbook for Loki, Tempo or Mimir gives each side a new label, so the seed
 * may have the old label or a new one. The likeliest comes first, because each wrong label leaves an error in the
 * member's log: the old one until the last round of restarts has been shown to the user, and then that of the seed's
 * side.
 */
function labelsToTry(journal: Journal, { label, seed }: AttachRequest): string[] {
  if (!isLabelRunbook(journal.case)) return [label];
  const { a, b } = labelsOf(journal.case.names);
  const side = sideFinder(journal.case.members)({ name: "", ip: seed.host, port: seed.port });
  const own = side === "b" ? [b, a] : [a, b];
  const lastRound = actionKey({ kind: "restart", round: "verifyLabels" });
  return offeredAt(journal, lastRound) === undefined ? [label, ...own] : [...own, label];
}
