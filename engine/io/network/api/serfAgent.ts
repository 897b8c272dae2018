/**
 * Reads a standalone Serf agent through its RPC port, such as 127.0.0.1:7373. `ApiPool` calls `read` for each poll (a
 * "round"). A round sends `members` for the member list, `stats` for the agent's name and clock, and `get-coordinate`
 * for a few members' network coordinates. The connection is kept between rounds, and reopened if it breaks.
 */
import { formatAddress, type Address } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Secret } from "../../../base/secret.ts";
import { msg } from "../../../base/message.ts";
import { readClock } from "../../../protocol/products/agentJson.ts";
import type { AgentReading } from "../../../observe/client/members/answer.ts";
import { notSerfRpc } from "../../../observe/client/connection/apiProblems.ts";
import type { VivaldiCoordinate } from "../../../protocol/serf/coordinate.ts";
import type { ListedMember } from "../../../protocol/serf/tags.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { ApiAgent } from "./apiPool.ts";
import { RpcConnection, greet } from "./serfRpc.ts";
import type { Tunnel } from "../transport/tunnel.ts";

/** Coordinates can only be read one by one, so each round reads this many, in rotation. */
const COORDINATES_PER_ROUND = 16;

export class SerfAgent implements ApiAgent {
  readonly reporter: string;
  readonly traffic = { requests: 0, bytesOut: 0, bytesIn: 0 };
  private connection: RpcConnection | undefined;
  private nextCoordinate = 0;

  constructor(
    private readonly address: Address,
    private readonly authKey: Secret | undefined,
    private readonly tunnel?: Tunnel,
  ) {
    this.reporter = formatAddress(address);
  }

  async read(): Promise<Result<AgentReading, PoolProblem>> {
    const connection = await this.connected();
    if (!connection.ok) return connection;

    const listed = await connection.value.call({ command: "members" });
    if (!listed.ok) return listed;
    const statsReply = await connection.value.call({ command: "stats" });
    if (!statsReply.ok) return statsReply;
    if (listed.value.kind !== "members" || statsReply.value.kind !== "stats")
      return fail(notSerfRpc(this.reporter, msg`its answers do not fit the questions`));

    const { members } = listed.value;
    const { stats } = statsReply.value;
    const encrypted = stats.get("serf.encrypted");
    return ok({
      reporter: this.reporter,
      self: stats.get("agent.name"),
      members,
      partial: undefined,
      clock: readClock(stats.get("serf.member_time")),
      isEncrypted: encrypted === undefined ? undefined : encrypted === "true",
      problems: [],
      raft: undefined,
      coordinates: await this.coordinates(connection.value, members),
    });
  }

  end(): void {
    this.connection?.end();
  }

  private async connected(): Promise<Result<RpcConnection, PoolProblem>> {
    if (this.connection !== undefined && !this.connection.isBroken) return ok(this.connection);
    const connection = new RpcConnection(this.address, this.traffic, undefined, this.tunnel);
    this.connection = connection;
    const greeted = await greet(connection, this.authKey);
    return greeted.ok ? ok(connection) : greeted;
  }

  private async coordinates(
    connection: RpcConnection,
    members: readonly ListedMember[],
  ): Promise<readonly (readonly [string, VivaldiCoordinate])[]> {
    const known: [string, VivaldiCoordinate][] = [];
    const rounds = Math.min(COORDINATES_PER_ROUND, members.length);
    for (let i = 0; i < rounds; i += 1) {
      const node = members[(this.nextCoordinate + i) % members.length]?.name ?? "";
      const reply = await connection.call({ command: "get-coordinate", node });
      if (!reply.ok || reply.value.kind !== "coordinate") break;
      if (reply.value.coordinate !== undefined) known.push([node, reply.value.coordinate]);
    }
    this.nextCoordinate += rounds;
    return known;
  }
}
