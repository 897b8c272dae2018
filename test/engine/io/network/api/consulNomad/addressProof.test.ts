/** A URL of a named cluster whose address goes to another cluster. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { textOf } from "../../../../../../engine/base/message.ts";
import { entryRequests, type ClusterEntry } from "../../../../../../engine/io/network/access/clusterEntry.ts";
import { attachPool } from "../../../../../../engine/io/network/attach.ts";
import { attachAtAnyServer } from "../../../../../../engine/io/network/rememberedServers.ts";
import type { AttachRequest } from "../../../../../../engine/view/requests/poolProtocol.ts";
import { LOOPBACK } from "../../../../../support/agents/loopback.ts";
import { StandInCluster } from "../../../../../support/standInCluster.ts";

const ID = "aaaaaaaa-2222-3333-4444-555555555555";
let prod: StandInCluster;
let staging: StandInCluster;
let urls: [string, string];
let tokenFile: string;

/** Both clusters are called fra, and accept the same token. */
beforeEach(async () => {
  [prod, staging] = [new StandInCluster("fra", `${LOOPBACK}.1`), new StandInCluster("fra", `${LOOPBACK}.2`)];
  [prod.meshId, staging.meshId] = [`${ID}.consul`, `${ID.replaceAll("a", "b")}.consul`];
  const first = await prod.serve("fra-1");
  urls = [first, await prod.serve("fra-2", undefined, Number(new URL(first).port))];

  const folder = mkdtempSync(path.join(tmpdir(), "lk-proof-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  tokenFile = path.join(folder, "token");
  writeFileSync(tokenFile, prod.token);
});

async function requestOf(more: ClusterEntry = {}): Promise<AttachRequest> {
  const servers = prod.agents.map(({ ip }) => ip);
  const requests = await entryRequests("prod", {
    addresses: urls,
    tokenFile,
    clusterId: [ID],
    servers,
    ...more,
  });
  if (!requests.ok || requests.value[0] === undefined) throw new Error("the entry is wrong");
  return { ...requests.value[0], watch: "alone", intervalMs: 1_000 };
}

async function attach(
  request: AttachRequest,
  how: (request: AttachRequest) => ReturnType<typeof attachAtAnyServer> = attachAtAnyServer,
) {
  const attached = await how(request);
  if (!attached.ok) throw new Error(textOf(attached.error.message));
  onTestFinished(() => attached.value.detach());
  return attached.value;
}

async function giveFirstAddressToStaging(): Promise<void> {
  const { hostname, port } = new URL(urls[0]);
  prod.kill("fra-1");
  staging.agent("fra-1").ip = hostname;
  await staging.serve("fra-1", hostname, Number(port));
}

it.each<[string, ClusterEntry]>([
  ["that `connect` has saved", {}],
  ["without peers, as 0.6.0 wrote it", { servers: [] }],
])("an entry %s passes over a stranger at its first address, and names it", async (_, entry) => {
  await giveFirstAddressToStaging();
  const { reporters, problems } = (await attach(await requestOf(entry))).snapshot();

  expect(reporters[0]?.address).toBe(urls[1]);
  expect(problems).toContainEqual(expect.objectContaining({ kind: "stranger", address: urls[0] }));
  expect([...staging.tokens]).toEqual([]);
});

it("an address that changes hands between two polls gets no token, and its list isn't taken", async () => {
  const reader = await attach(await requestOf(), attachPool);
  staging.agent("fra-3").name = "stage-3";
  await giveFirstAddressToStaging();

  await vi.waitFor(() => expect(reader.snapshot().reporters[0]?.problem?.kind).toBe("stranger"), 10_000);
  expect(reader.snapshot().strings).not.toContain("stage-3");
  expect([...staging.tokens]).toEqual([]);
});

it("a server that shows nothing gets no token, is read as an outage, and the advice has the token's file", async () => {
  prod.meshId = undefined;
  for (const agent of prod.agents) agent.raft = "removed";
  const { raftAnswers, problems } = (await attach(await requestOf())).snapshot();

  expect(raftAnswers?.[0]?.leader).toBe("");
  const advice = problems.flatMap((each) => (each.kind === "unproved" ? textOf(each.advice) : []));
  expect(advice).toEqual([expect.stringContaining(`check-pool ${urls[0]} --token-file ${tokenFile}`)]);
  expect([...prod.tokens]).toEqual([]);
});

it("another ID among the known servers gets no token, and isn't passed over", async () => {
  prod.meshId = staging.meshId;
  const attached = await attachAtAnyServer(await requestOf());
  expect(!attached.ok && textOf(attached.error.message)).toMatch(/data was replaced.*aaaaaaaa.*bbbbbbbb/);
  expect([...prod.tokens]).toEqual([]);
});

it("a server without a leader has the listed servers asked, also those that are no peers of it", async () => {
  for (const agent of prod.agents) agent.raft = "removed";
  const { raftAnswers = [] } = (await attach(await requestOf())).snapshot();
  expect(raftAnswers.map(({ apiHost }) => apiHost)).toEqual(urls.map((url) => new URL(url).hostname));
});

it("a gateway that demands the token gets it, unless its URL showed its peers without one before", async () => {
  prod.hasProxy = true;
  expect(await attachAtAnyServer(await requestOf())).toMatchObject({ ok: false });
  expect([...prod.tokens]).toEqual([]);
  expect((await attach(await requestOf({ servers: [] }))).snapshot().count).toBe(3);
});
