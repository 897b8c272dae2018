import { expect, it, vi } from "vitest";
import { ok } from "../../../../engine/base/result.ts";
import type { PoolSource } from "../../../../engine/observe/client/poolSource.ts";
import { PoolConnection } from "../../../../engine/service/watch/poolConnection.ts";
import type { AttachRequest } from "../../../../engine/view/requests/poolProtocol.ts";

it("a new reader has the list of servers before the host sees its view", async () => {
  const readers = [0, 1].map(() => ({ setRaft: vi.fn(), detach: vi.fn() }));
  const unused = [...readers];
  const known: unknown[] = [];
  const connection = new PoolConnection({} as AttachRequest, {
    attach: () => Promise.resolve(ok(unused.shift() as unknown as PoolSource)),
    onReader: () => known.push(readers[known.length]?.setRaft.mock.lastCall?.[0]),
    mayRetry: () => false,
    onProblem: vi.fn(),
    onMove: vi.fn(),
  });
  const expectedServers = [{ datacenter: "fra", size: 3, servers: [], retired: [] }];
  const shared = { configurations: [], answers: [], expectedServers };

  await connection.open();
  connection.shareRaft(shared);
  await connection.open();
  expect(known).toEqual([undefined, shared]);
});
