/** The messages that members of a test cluster and a guest exchange are shown once each. */
import { expect, it } from "vitest";
import { formatAddress } from "../../../../engine/base/address.ts";
import { startLocalCluster } from "../../../../engine/simulate/testCluster/localCluster.ts";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import { attachMember, planMember } from "../../../../engine/io/network/attach.ts";
import { NodeAead } from "../../../../engine/io/network/gossip/aead.ts";
import { GuestPool } from "../../../../engine/io/network/gossip/guestPool.ts";
import type { WireMessage } from "../../../../engine/view/requests/wireMessages.ts";
import { Keyring } from "../../../../engine/protocol/wire/encryption.ts";
import { eventually } from "../../../support/agents/agents.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { attachRequest } from "../../../interop/watching.ts";
import { specOf } from "./clusters.ts";

it("hears a ping and its ack, both ways of a push/pull, and who is asked to ping a dead member", () => {
  const datacenters = [{ name: "dc1", servers: 1, clients: 3 }];
  const made = simulateCluster(specOf({ datacenters, isEncrypted: true, label: "blue" }), 0);
  if (!made.ok) throw new Error(made.error);
  const { cluster, runtime } = made.value;
  const pool = cluster.pools.get("lan/dc1");
  const heard: WireMessage[] = [];
  let after = 0;
  const run = (seconds: number): void => {
    for (let i = 0; i < seconds; i += 1) {
      runtime.runFor(1_000);
      const answer = pool?.wireMessages({ after });
      if (answer?.kind !== "known") continue;
      after = answer.latest;
      heard.push(...answer.messages);
    }
  };
  const isAnswered = ({ from, to, parts: [asked] }: WireMessage, by: string): boolean =>
    heard.some(
      (other) =>
        other.from === to &&
        other.to === from &&
        other.parts.some(({ type, SeqNo: number }) => type === by && number === asked?.["SeqNo"]),
    );
  pool?.wireMessages({});
  run(3);
  const pings = heard.filter(({ parts }) => parts[0]?.type === "ping");
  expect(pings.length).toBeGreaterThanOrEqual(8);
  for (const ping of pings.slice(0, 4)) expect(isAnswered(ping, "ackResp")).toBe(true);
  expect(pings[0]?.framing).toMatchObject([{ layer: "label", label: "blue" }, { layer: "encryption" }]);
  cluster.inject({ fault: { kind: "kill", targets: ["dc1-client-2"] } });
  run(60);
  const list = heard.find(({ parts }) => parts[0]?.type === "pushPull");
  expect(list !== undefined && isAnswered(list, "pushPull")).toBe(true);
  const types = new Set(heard.flatMap(({ parts }) => parts.map(({ type }) => type)));
  expect([...types]).toEqual(expect.arrayContaining(["indirectPing", "nackResp", "suspect", "dead"]));
});

it("shows all that a guest sends to an encrypted pool, and the answers", async () => {
  const datacenters = [{ name: "dc1", servers: 1, clients: 2 }];
  const addressRange = `${LOOPBACK}.0.0/16`;
  const made = await startLocalCluster(
    specOf({ runs: "sockets", datacenters, addressRange, isEncrypted: true }),
  );
  if (!made.ok) throw new Error(made.error);
  const { cluster, key } = made.value;
  const seed = cluster.agents[0]?.plan.lan;
  if (seed === undefined || key === undefined) throw new Error("no member, or no key");
  const pool = new GuestPool({
    info: {
      id: "test",
      name: "test",
      kind: "consul",
      plane: "lan",
      attach: "shadow",
      environment: "development",
      encrypted: true,
    },
    security: { label: "", keyring: new Keyring(new NodeAead(), [key]) },
    seed,
    confirmed: [],
    intervalMs: 5_000,
  });
  const heard: WireMessage[] = [];
  let after = 0;
  const hasHeard = (type: string, from: string): boolean => {
    const answer = pool.wireMessages({ after });
    if (answer.kind === "known") {
      after = answer.latest;
      heard.push(...answer.messages);
    }
    return heard.some((message) => message.from === from && message.parts[0]?.type === type);
  };
  try {
    pool.wireMessages({});
    await pool.start();
    const theirs = `${seed.ip}:${seed.port}`;
    await eventually("the list and an ack", () =>
      Promise.resolve(hasHeard("pushPull", theirs) && hasHeard("ackResp", theirs)),
    );
    // Also reads what was sent since, so that the counts agree.
    hasHeard("ping", theirs);
    const said = heard.filter(({ from }) => from === "");
    expect(said.length).toBe(pool.snapshot().traffic.packetsOut);
    expect(said.flatMap(({ parts }) => parts).find(({ type }) => type === "pushPull")).toMatchObject({
      header: { Join: false, Nodes: 0 },
      nodes: [],
    });
    expect(heard.every(({ problem }) => problem === "")).toBe(true);
  } finally {
    await pool.detach();
    made.value.end();
  }
});

it("shows what our own member says and hears", async () => {
  const datacenters = [{ name: "dc1", servers: 1, clients: 1 }];
  const addressRange = `${LOOPBACK}.0.0/16`;
  const made = await startLocalCluster(
    specOf({ runs: "sockets", product: "serf", datacenters, addressRange }),
  );
  if (!made.ok) throw new Error(made.error);
  const { lan } = made.value.cluster.agents[0]?.plan ?? {};
  if (lan === undefined) throw new Error("no member");
  const place = { host: lan.ip, port: lan.port, plane: "lan", key: undefined, cidrs: [] } as const;
  const request = attachRequest(place);
  try {
    const plan = await planMember(request, { name: "watcher", ip: `${LOOPBACK}.9.9` });
    const joined = plan.ok ? await attachMember(request, plan.value) : plan;
    if (!plan.ok || !joined.ok) throw new Error("not joined");
    const ours = formatAddress(plan.value.identity.address);
    const heard: WireMessage[] = [];
    let after = 0;
    joined.value.wireMessages({});
    await eventually("a ping each way", () => {
      const answer = joined.value.wireMessages({ after });
      if (answer.kind === "known") {
        after = answer.latest;
        heard.push(...answer.messages);
      }
      const pings = heard.filter(({ parts }) => parts[0]?.type === "ping");
      return Promise.resolve(pings.some(({ to }) => to === ours) && pings.some(({ from }) => from === ours));
    });
    await joined.value.detach();
  } finally {
    made.value.end();
  }
});
