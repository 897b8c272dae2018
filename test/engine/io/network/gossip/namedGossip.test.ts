/** The gossip addresses of a named cluster, on built-in members of two datacenters. */
import { afterAll, assert, beforeAll, expect, it } from "vitest";
import { formatAddress } from "../../../../../engine/base/address.ts";
import { textOf } from "../../../../../engine/base/message.ts";
import { checkCluster } from "../../../../../engine/cli/input/checkCluster.ts";
import {
  entryAccess,
  entryRequests,
  type ClusterEntry,
} from "../../../../../engine/io/network/access/clusterEntry.ts";
import { planMember } from "../../../../../engine/io/network/attach.ts";
import { attachAtAnyServer, provedSeed } from "../../../../../engine/io/network/rememberedServers.ts";
import { makeReport } from "../../../../../engine/judge/makeReport.ts";
import {
  startLocalCluster,
  type LocalCluster,
} from "../../../../../engine/simulate/testCluster/localCluster.ts";
import type { AttachRequest } from "../../../../../engine/view/requests/poolProtocol.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { specOf } from "../../../simulate/testCluster/clusters.ts";

const DEAD = `${LOOPBACK}.99.1:8301`;
let local: LocalCluster;

beforeAll(async () => {
  const datacenters = ["fra", "lab"].map((name) => ({ name, servers: 1, clients: 1 }));
  const made = await startLocalCluster(
    specOf({ runs: "sockets", datacenters, addressRange: `${LOOPBACK}.0.0/16` }),
  );
  assert(made.ok);
  local = made.value;
});
afterAll(() => local.end());

function agentsOf(datacenter: string) {
  const plans = local.cluster.agents.map(({ plan }) => plan).filter((plan) => plan.datacenter === datacenter);
  return plans.map(({ id, lan }) => ({ id, address: formatAddress(lan) }));
}

async function requestOf(first: string, identity: ClusterEntry): Promise<AttachRequest> {
  const addresses = [first, ...agentsOf("fra").map(({ address }) => address)];
  const requests = await entryRequests("prod", { addresses, askServers: false, ...identity });
  assert(requests.ok && requests.value[0]);
  return requests.value[0];
}

it.each<[string, () => ClusterEntry, string]>([
  ["its datacenter", () => ({ datacenter: "fra" }), "another datacenter"],
  ["its members", () => ({ members: agentsOf("fra").map(({ id }) => id) }), "none of the known members"],
  ["only its addresses", () => ({}), "none of the known members"],
])("a cluster that is known by %s is read past a stranger, which is named", async (_, identity, why) => {
  const stranger = agentsOf("lab")[0]?.address ?? "";
  const attached = await attachAtAnyServer(await requestOf(stranger, identity()));
  assert(attached.ok);
  const { reporters, problems } = attached.value.snapshot();
  await attached.value.detach();

  expect(reporters[0]?.address).toBe(agentsOf("fra")[0]?.address);
  expect(problems.map(({ message }) => textOf(message))).toEqual([
    expect.stringMatching(`^${stranger} .*${why}`),
  ]);
});

it("is pinged from a member that has proved it, and its check names the stranger", async () => {
  const stranger = agentsOf("lab")[0]?.address ?? "";
  const [server] = agentsOf("fra");
  const seed = await provedSeed(await requestOf(stranger, { datacenter: "fra" }));
  expect(seed.ok && `${seed.value.host}:${seed.value.port}`).toBe(server?.address);

  const entry = entryAccess("prod", {
    addresses: [stranger, server?.address ?? ""],
    datacenter: "fra",
    askServers: false,
  });
  const options = { plane: "lan", cidr: [], format: "text", ...entry.options } as const;
  const checked = await checkCluster(entry.addresses, options, new Promise(() => undefined));
  if (!checked.ok) throw new Error(checked.error);
  expect(makeReport(checked.value.readings).problems.map(({ kind }) => kind)).toContain("otherCluster");
});

it("whose entry knows no member is read at its last address, but not while two lead to different pools", async () => {
  const [fra = "", lab = ""] = ["fra", "lab"].map((name) => agentsOf(name)[0]?.address);
  const survivor = await attachAtAnyServer(await requestOf(DEAD, { addresses: [DEAD, fra] }));
  assert(survivor.ok);
  await survivor.value.detach();

  const both = await attachAtAnyServer(await requestOf(lab, { addresses: [lab, fra] }));
  expect(!both.ok && textOf(both.error.message)).toContain("are in different pools");
});

it("can't be read if none of its members is left at any address", async () => {
  const attached = await attachAtAnyServer(await requestOf(DEAD, { members: ["of-an-earlier-prod"] }));
  expect(!attached.ok && textOf(attached.error.message)).toContain("none of the known members");
});

it("is joined through a fallback address or a remembered member while the first address is down", async () => {
  const named = await requestOf(DEAD, { datacenter: "fra" });
  const members = local.cluster.agents
    .filter(({ plan }) => plan.datacenter === "fra")
    .map(({ plan }) => ({ ...plan.lan, name: plan.name, nodeId: plan.id }));
  const typed = {
    ...named,
    fallbacks: undefined,
    identity: undefined,
    confirmedCidrs: [`${LOOPBACK}.0.0/16`],
  };

  for (const request of [named, { ...typed, memory: { members } }]) {
    const plan = await planMember(request, { name: "observer", ip: `${LOOPBACK}.9.9` });
    expect(plan.ok ? formatAddress(plan.value.seed) : textOf(plan.error.message)).toBe(
      agentsOf("fra")[0]?.address,
    );
  }
});
