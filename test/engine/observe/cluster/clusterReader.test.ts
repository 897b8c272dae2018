import { expect, it, vi } from "vitest";
import { httpRefusal, raftOnly } from "../../../../engine/observe/client/connection/apiProblems.ts";
import { ClusterReader } from "../../../../engine/observe/cluster/clusterReader.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { idleSession, KNOWN_POOL } from "../../../extension/samplePool.ts";
import { askedAt, namesakeOf, poolOf } from "../../../webview/overview/scenes.ts";

const URL = "https://10.1.0.0:8501";
const FRA = askedAt(poolOf("lan", { fra: "fra-s1 web-1" }), "fra-s1");

function apiShowing(id: string, cluster: string): PoolView {
  const ids = { cluster, own: [id], servers: [] };
  const answer = { from: URL, peers: [], apiHost: "10.1.0.0", ids };
  return { ...askedAt(FRA, "fra-s1", "api"), raftAnswers: [answer] };
}

it("notices replaced data through an API that has refused the token from the start, with a guest's members", async () => {
  const guest = idleSession();
  const api = idleSession({ ...KNOWN_POOL, id: URL, api: { kind: "consulHttp", url: URL } });
  const shared = vi.spyOn(guest, "shareRaft");
  const host = {
    list: () => [guest, api],
    raftReaders: () => [],
    wantsFederation: () => false,
    observeUnlisted: () => Promise.reject(new Error("no further pool is wanted")),
    adopt: () => undefined,
    memoryOf: () => undefined,
  };
  const watch = new ClusterReader(host, () => FRA.atMs);
  api.handle({ kind: "snapshot", view: apiShowing("old", "fra") });
  await watch.renew();

  const problem = httpRefusal(URL, "/v1/agent/members", 403, "ACL not found");
  const unlisted = { ...apiShowing("new", ""), count: 0, problems: [raftOnly(URL)] };
  const reporters = unlisted.reporters.map((each) => ({ ...each, member: undefined, problem }));
  api.handle({ kind: "snapshot", view: { ...unlisted, reporters } });
  guest.handle({ kind: "snapshot", view: namesakeOf(FRA) });
  await watch.renew();

  expect(shared.mock.lastCall?.[0].surprises).toMatchObject([
    { cluster: "fra", own: { id: ["old"] }, changed: { to: ["new"] } },
  ]);
});
