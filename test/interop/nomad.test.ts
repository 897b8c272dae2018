/** Nomad's servers: all regions in one pool, seen as a guest and through the HTTP API, and two clusters of one region. */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { attachPool, preflightReport } from "../../engine/io/network/attach.ts";
import type { GuestPool } from "../../engine/io/network/gossip/guestPool.ts";
import { diagnose } from "../../engine/diagnose/answer/diagnosis.ts";
import { eventually, findAgent, skip, untilLeader } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { attach, attachRequest, byName, complaints, everySees, listen, shownAsListed } from "./watching.ts";
import { worded } from "../support/worded.ts";

const isSkipped = skip(
  "interop",
  findAgent("nomad") !== undefined,
  "nomad is not here: install micromamba, then `node test/run.mjs agents`",
);

describe.skipIf(isSkipped)("two regions of Nomad, federated", () => {
  const agents: RunningAgent[] = [];
  const key = randomBytes(32);
  let pool: GuestPool;

  beforeAll(async () => {
    const shared = { key: key.toString("base64") };
    const eu = await startAgent("nomad", { ...shared, name: "n1", ip: `${LOOPBACK}.1.1`, datacenter: "eu" });
    const us = { ...shared, name: "n1", ip: `${LOOPBACK}.1.2`, datacenter: "us", join: eu.ip };
    agents.push(eu, await startAgent("nomad", { ...us, extra: { leave_on_interrupt: true } }));
    await everySees(agents, 2);
    for (const { ip } of agents) await untilLeader(`http://${ip}:4646`);
    pool = await attach({ host: eu.ip, port: 4648, plane: "lan", key, cidrs: [`${LOOPBACK}.1.0/24`] });
  });
  afterAll(async () => {
    await pool.detach();
    await Promise.all(agents.map((agent) => agent.stop()));
  });

  it("are shown as Nomad's pool, as the servers list it", async () => {
    expect(preflightReport(pool.snapshot())).toMatchObject({
      kind: "nomad",
      encrypted: true,
      datacenters: [
        { name: "eu", members: 1 },
        { name: "us", members: 1 },
      ],
    });
    expect(shownAsListed(pool)).toEqual(byName((await agents[0]?.members()) ?? []));
    expect(pool.snapshot().edges).toMatchObject([{ from: "eu", to: "us", expected: true }]);
    expect(pool.snapshot().findings).toEqual([]);
  });

  it("are shown alike through the HTTP API, with Raft's peers of the asked region", async () => {
    const [eu] = agents;
    const attached = await attachPool({
      ...attachRequest({ host: `${LOOPBACK}.1.1`, port: 4646, plane: "lan", key: undefined, cidrs: [] }),
      api: { kind: "consulHttp", url: `http://${LOOPBACK}.1.1:4646`, tls: {} },
    });
    if (!attached.ok) throw new Error(textOf(attached.error.message));
    const view = attached.value.snapshot();
    await attached.value.detach();
    expect(preflightReport(view)).toMatchObject({ kind: "nomad", members: 2, encrypted: true });
    expect(view.problems).toEqual([]);
    expect(view.raft?.[0]?.peers).toMatchObject([{ node: "n1.eu", address: `${eu?.ip ?? ""}:4647` }]);
  });

  it("are seen to leave, and never learn of the guest", async () => {
    const heard = listen(pool);
    agents[1]?.signal("SIGINT");
    await eventually("n1.us to have left", () =>
      Promise.resolve(heard.some(({ kind, member }) => kind === "memberLeft" && member === "n1.us")),
    );
    expect((await agents[0]?.members())?.map(({ name }) => name).sort()).toEqual(["n1.eu", "n1.us"]);
    expect(complaints(agents[0] as RunningAgent)).toEqual([]);
    expect(pool.snapshot().traffic.packetsUnasked).toBe(0);
  });
});

describe.skipIf(isSkipped)("two Nomad clusters that both kept the region `global`", () => {
  const agents: RunningAgent[] = [];

  beforeAll(async () => {
    // With names that tell nothing, this would look like a replacement in a new subnet, which gets only a question.
    for (const [name, net] of Object.entries({ shop: `${LOOPBACK}.2`, mail: `${LOOPBACK}.3` })) {
      const shared = { datacenter: "global", bootstrapExpect: 2 };
      const first = await startAgent("nomad", { ...shared, name: `${name}-1`, ip: `${net}.1` });
      agents.push(
        first,
        await startAgent("nomad", { ...shared, name: `${name}-2`, ip: `${net}.2`, join: first.ip }),
      );
      await eventually(`a leader of ${net}`, async () =>
        (await first.command("operator", "raft", "list-peers").catch(() => "")).includes("leader"),
      );
    }
  });
  afterAll(() => Promise.all(agents.map((agent) => agent.stop())));

  it("list each other in Raft seconds after a join, and their own outputs and logs say so", async () => {
    const [one] = agents;
    if (one === undefined) throw new Error("no agent");
    await one.command("server", "join", `${LOOPBACK}.3.1`);
    const peers = await eventually("four peers", async () => {
      const text = await one.command("operator", "raft", "list-peers", "-stale");
      return text.trim().split("\n").length === 5 && text;
    });
    // While the leaders contend, this prints its table, and then fails to ask who leads.
    const members = await one
      .command("server", "members", "-verbose")
      .catch((error: unknown) => (error as { stdout: string }).stdout);
    const [finding] = diagnose([{ name: "a1", text: `${members}\n${peers}` }]).findings;
    // Until a newcomer leads or votes, one list looks the same as with two Rafts that TLS keeps apart.
    const takesPart = (peers.match(/\btrue\b/g) ?? []).length > 2 || /leader +false/.test(peers);
    expect(worded(finding)).toMatchObject({
      kind: "raft",
      sentence: expect.stringContaining(takesPart ? "names servers of both" : "not yet known"),
    });
    expect(finding?.step).toBe("saveNomadRaft");
    const logs = () => agents.map((agent) => ({ name: agent.name, text: agent.log() }));
    await eventually("a leader's log to show it", () =>
      Promise.resolve(
        diagnose(logs()).findings.some(({ kind, step }) => kind === "raft" && step === "saveNomadRaft"),
      ),
    );
  });
});
