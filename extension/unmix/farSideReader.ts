/**
 * Reads the side of a runbook that its pool no longer leads to. Behind the rules, agents soon forget the other side's
 * addresses, so a guest that starts anew, as after a reload, finds only its own side. This is a second guest, which
 * starts at an address from the runbook. The Pools view doesn't list it.
 */
import { missingRanges, type RosterMember } from "../../engine/index.ts";
import { poolId, type KnownPool } from "../pools/pool.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Sessions } from "../pools/sessions.ts";

/** If an agent hasn't answered within this time, the next one is tried. */
const RETRY_MS = 15_000;

export class FarSideReader {
  session: PoolSession | undefined;
  private started: Promise<PoolSession | undefined> | undefined;
  private startedAtMs = -Infinity;
  private tries = 0;

  constructor(private readonly sessions: Sessions) {}

  /** Asks one of the `agents`, with the key of `pool`, and only in the IP ranges that the user has allowed for it. */
  read(pool: KnownPool, agents: readonly RosterMember[]): void {
    const allowed = agents.filter(
      ({ ip }) => ip !== "" && missingRanges([ip], pool.confirmedCidrs).length === 0,
    );
    const agent = allowed[this.tries % allowed.length];
    if (agent === undefined || Date.now() - this.startedAtMs < RETRY_MS) return;

    this.dispose();
    this.tries += 1;
    this.startedAtMs = Date.now();
    const there = { ...pool, name: agent.name, host: agent.ip, port: agent.port };
    this.started = this.sessions.observeUnlisted({ ...there, id: `side/${poolId(there)}` }, pool.id).then(
      (session) => (this.session = session),
      // The runbook's page says that the side isn't read.
      () => undefined,
    );
  }

  dispose(): void {
    void this.started?.then((session) => session?.worker.end());
    this.started = undefined;
    this.session = undefined;
  }
}
