/** Reads, as a guest, the lists of live agents that a runbook's step waits for. Joins nothing. */
import { formatAddress } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { labelsOf } from "../../../remediate/firewall/formats/clusterLabels.ts";
import type { PoolSource } from "../../../observe/client/source.ts";
import { agentsToRead } from "../../../remediate/runbook/checks.ts";
import { offeredAt, type Journal } from "../../../remediate/runbook/journal.ts";
import { observeView, type Observation } from "../../../remediate/runbook/observation.ts";
import { sideFinder } from "../../../remediate/runbook/ringLists.ts";
import type { AttachRequest } from "../../../view/poolProtocol.ts";
import { isAlertmanager } from "../../../view/ring.ts";
import type { ApiFlags } from "../../../io/network/apiAccess.ts";
import { attachPool, untilSeen } from "../../../io/network/attach.ts";
import { attachRequest } from "../../../io/network/attachRequest.ts";
import { problemText } from "../../terminal.ts";

export interface LiveOptions extends ApiFlags {
  readonly keyFile?: string;
  readonly label?: string;
  /** Ranges whose members may be asked too. */
  readonly cidr: readonly string[];
  /** Longest time to read a live pool, seconds. */
  readonly readFor: string;
}

export function isApiAsked({ http, rpc }: LiveOptions): boolean {
  return http !== undefined || rpc !== undefined;
}

/**
 * Asks by gossip at each of `addresses` (`HOST:PORT`), until every agent that may be asked was read at one of them, or
 * `readFor` seconds are over. Behind a cut, each address reaches only its own side. An API, if one is named, is asked
 * once.
 */
export async function readLive(
  journal: Journal,
  addresses: readonly string[],
  options: LiveOptions,
): Promise<Result<Observation[], string>> {
  const pools: PoolSource[] = [];
  const seen = (): Observation[] => pools.map((pool) => observeView(pool.snapshot(), journal.case));
  try {
    for (const address of [...addresses, ...(isApiAsked(options) ? [undefined] : [])]) {
      const pool = await attach(journal, address, options);
      if (!pool.ok) return pool;
      pools.push(pool.value);
    }
    const isRead = (): boolean => {
      if (journal.case.poolKind === "ring") {
        const lists = seen().flatMap(({ rings = [] }) => rings);
        const asked = new Set(lists.map(({ from }) => from));
        return lists.every(({ members }) => members.every((member) => asked.has(formatAddress(member))));
      }
      const read = new Set(seen().flatMap(({ lists }) => lists.map(({ agent }) => agent)));
      return agentsToRead(journal).every(({ id }) => read.has(id));
    };
    if (addresses.length > 0 && options.cidr.length > 0)
      await untilSeen(pools, isRead, Number(options.readFor) * 1_000);
    return ok(seen());
  } finally {
    await Promise.all(pools.map((pool) => pool.detach()));
  }
}

/** A gossip address is asked by gossip, even if an API is asked as well. */
async function attach(
  journal: Journal,
  address: string | undefined,
  options: LiveOptions,
): Promise<Result<PoolSource, string>> {
  const { keyFile, label, cidr } = options;
  const byGossip = {
    cidr,
    ...(keyFile === undefined ? {} : { keyFile }),
    ...(label === undefined ? {} : { label }),
  };
  const request = await attachRequest(address, {
    ...(address === undefined ? options : byGossip),
    poolType: journal.case.poolType,
    ring: journal.case.poolKind === "ring" && !isAlertmanager(journal.case.members),
  });
  if (!request.ok)
    return fail(
      address === undefined ? request.error : `${address} is neither a file nor an address: ${request.error}`,
    );
  const [first = "", ...others] = labelsToTry(journal, request.value);
  let attached = await attachPool({ ...request.value, label: first, intervalMs: 1_000 });
  for (const next of others) {
    if (attached.ok || attached.error.kind !== "labelMismatch") break;
    attached = await attachPool({ ...request.value, label: next, intervalMs: 1_000 });
  }
  return attached.ok ? attached : fail(problemText(attached.error));
}

/** The runbook of a ring changes the labels. The likeliest comes first, because a wrong one leaves an error in a log. */
function labelsToTry(journal: Journal, { label, seed }: AttachRequest): string[] {
  if (journal.case.poolKind !== "ring") return [label];
  const { a, b } = labelsOf(journal.case.names);
  const own =
    sideFinder(journal.case)({ name: "", ip: seed.host, port: seed.port }) === "b" ? [b, a] : [a, b];
  return offeredAt(journal, "restart verifyLabels") === undefined ? [label, ...own] : [...own, label];
}
