import { expect, it, onTestFinished, vi } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { WatchedCluster } from "../../../../engine/service/watch/watchedCluster.ts";
import { parseClusterAccess } from "../../../../engine/io/network/access/clusterAccess.ts";
import { okToStop } from "../../../../engine/observe/check/okToStop.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import type { ServerCertificate } from "../../../../engine/view/pool/raft.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { StandInCluster } from "../../../support/standInCluster.ts";

it("says no if a remaining voter's certificate has expired, and names one that it couldn't test", async () => {
  const fra = new StandInCluster("fra", `${LOOPBACK}.1`);
  const variables = { CONSUL_HTTP_ADDR: await fra.serve("fra-2"), CONSUL_HTTP_TOKEN: fra.token };
  const access = await parseClusterAccess(
    [variables.CONSUL_HTTP_ADDR],
    { plane: "lan", cidr: [] },
    variables,
  );
  if (!access.ok) throw new Error(access.error);
  const watched = await WatchedCluster.open(access.value);
  onTestFinished(() => watched.end());

  const answerWith = (...certificates: ServerCertificate[]): string => {
    const [{ whole, report } = expect.unreachable()] = watched.monitor.judge();
    const [pool = expect.unreachable()] = whole?.pools ?? [];
    const raftAnswers = (pool.view.raftAnswers ?? []).map((answer) => ({ ...answer, certificates }));
    const cluster = new WholeCluster({ ...pool, view: { ...pool.view, raftAnswers } }, []);
    const { verdict, reason } = okToStop(cluster, report, []);
    return `${verdict}: ${textOf(reason)}`;
  };
  await vi.waitUntil(() => answerWith().startsWith("yes"), { timeout: 60_000, interval: 250 });

  expect(answerWith({ name: "fra-3", state: "expired" })).toMatch(/^no: .*fra-3.*Renew it first\.$/);
  expect(answerWith({ name: "fra-2", state: "expired" })).toMatch(/^yes: /);
  expect(answerWith({ name: "fra-3", state: "untested" })).toMatch(
    /^yes: .* The certificate of fra-3 couldn't be tested\./,
  );
});
