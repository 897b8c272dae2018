/**
 * Reads Raft for runbooks. A server reports only its own Raft configuration, so each server's HTTP API is
 * observed in a session of its own, which the Pools view doesn't list.
 */
import {
  formatAddress,
  type Journal,
  type PoolProblem,
  type RunbookCase,
  type SideKey,
  type Via,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { poolId, type KnownTls, type KnownPool } from "../pools/pool.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Sessions } from "../pools/sessions.ts";
import type { Tools } from "../tools.ts";

/** The user's settings for reaching a runbook's servers. Tokens are in SecretStorage, under `tokenId`. */
export interface ServerApi {
  readonly scheme: "http" | "https";
  readonly port: number;
  readonly tls: KnownTls;
}

/** Each side has its own token, so that no cluster receives the token of the other. */
export function tokenId({ id }: Pick<RunbookCase, "id">, side: SideKey): string {
  return `runbook/${id}/${side}`;
}

/** A server whose first request failed is asked again after this time. */
const RETRY_MS = 10_000;

interface Reader {
  readonly startedAtMs: number;
  readonly started: Promise<PoolSession | undefined>;
  session?: PoolSession;
  /** Why the session couldn't start, or why the one before it had no answer. */
  problem?: Pick<PoolProblem, "kind" | "message" | "advice"> | undefined;
}

/** The readers of one runbook, by the id of each server. */
export class RaftReaders {
  private readonly readers = new Map<number, Reader>();
  /** The same servers' WAN lists, if the runbook covers that pool too. */
  private wan: RaftReaders | undefined;

  constructor(
    private readonly sessions: Sessions,
    private readonly api: ServerApi,
    /** The servers are reached in the same way as the runbook's pool. */
    private readonly via?: Via,
  ) {}

  /** Starts the readers that are missing, and restarts those that never had an answer. */
  refresh(tools: Tools, journal: Journal): void {
    const wanCase = tools.wanCaseOf(journal.case);
    if (wanCase !== undefined) {
      this.wan ??= new RaftReaders(this.sessions, this.api, this.via);
      this.wan.refresh(tools, { ...journal, case: wanCase });
    }

    for (const { id, name, ip, side } of tools.serversOf({ journal })) {
      const before = this.readers.get(id);
      if (ip === "" || side === "apart" || (before !== undefined && !needsRestart(before))) continue;
      if (before !== undefined) void stop(before);

      // It is that server's own address, but the port may lead to another program or cluster.
      const owners = (["a", "b"] as const).map((each) => ({
        ...tools.ownerOfSide(journal.case, each),
        secretsId: tokenId(journal.case, each),
        ifMissing: t`Enter a token for ${journal.case.names[each]}.`,
      }));
      const reader: Reader = {
        startedAtMs: Date.now(),
        problem: before && problemOf(before),
        started: this.sessions.observeForOwner(this.poolOf(journal.case, name, ip), owners).then(
          (session) => (reader.session = session),
          (cause: unknown) =>
            void (reader.problem = { kind: "internal", message: String(cause), advice: "" }),
        ),
      };
      this.readers.set(id, reader);
    }
  }

  list(): PoolSession[] {
    const own = [...this.readers.values()].flatMap(({ session }) => session ?? []);
    return [...own, ...(this.wan?.list() ?? [])];
  }

  /** Why a server's Raft configuration isn't read now, by the server's id. */
  problems(): Map<number, NonNullable<Reader["problem"]>> {
    return new Map(
      [...this.readers].flatMap(([id, reader]) => {
        const problem = problemOf(reader);
        return problem === undefined ? [] : [[id, problem]];
      }),
    );
  }

  /**
   * Whether the server's API has ever answered. If so, a problem is likely a restart, not a wrong address.
   */
  hasAnswered(server: number): boolean {
    return this.readers.get(server)?.session?.view !== undefined;
  }

  dispose(): void {
    for (const reader of this.readers.values()) void stop(reader);
    this.readers.clear();
    this.wan?.dispose();
  }

  private poolOf({ poolKind, plane }: RunbookCase, name: string, ip: string): KnownPool {
    const { scheme, port, tls } = this.api;
    const api = { kind: "consulHttp" as const, url: `${scheme}://${formatAddress({ ip, port })}`, ...tls };
    const address = { host: ip, port, api, plane, label: "", ...(this.via && { via: this.via }) };
    return { ...address, id: `raft/${poolId(address)}`, name, kind: poolKind, confirmedCidrs: [] };
  }
}

function needsRestart({ session, startedAtMs }: Reader): boolean {
  const hasFailed =
    session === undefined || session.hasEnded || (!session.view && session.problem !== undefined);
  return hasFailed && Date.now() - startedAtMs > RETRY_MS;
}

function problemOf({ session, problem }: Reader): Reader["problem"] {
  if (session?.view === undefined) return session?.problem ?? problem;
  const { reporters, problems, raft = [] } = session.view;
  return session.problem ?? reporters[0]?.problem ?? (raft.length === 0 ? problems.at(-1) : undefined);
}

async function stop({ started }: Reader): Promise<void> {
  await (await started)?.worker.end();
}
