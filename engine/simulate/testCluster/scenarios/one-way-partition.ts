/** A member receives packets but its own are lost, so it cannot refute the suspicions about it. */
import { msg, t } from "../../../base/message.ts";
import type { ClusterScenario } from "./scenario.ts";

export const oneWayPartition: ClusterScenario = {
  id: "one-way-partition",
  title: msg`One-way partition`,
  teaches: msg`A member that can receive but not send is marked as failed, although it is alive. When it can send again, it refutes that and is alive for all.`,
  rules: ["gossip-advertise-unreachable"],
  product: "consul",
  datacenters: [{ name: "dc1", servers: 3, clients: 5 }],
  steps: 2,
  *script(run) {
    const all = run.namesOf("dc1");
    const others = all.filter((name) => name !== "dc1-client-1");
    run.next(t`no member receives packets from dc1-client-1`);
    const heal = run.inject({ kind: "partition", from: ["dc1-client-1"], to: others, isOneWay: true });
    yield* run.until(
      t`all others list dc1-client-1 as failed`,
      () => run.allSee(others, ["dc1-client-1"], "failed"),
      120_000,
    );
    run.expect(t`the others marked no other member as failed`, run.allSee(others, others, "alive"));
    const incarnation = run
      .agent("dc1-client-1")
      .nodes.get("lan")
      ?.node.swim.member("dc1-client-1")?.incarnation;
    run.expect(t`it learned that it is suspected and refuted, without effect`, (incarnation ?? 0) > 1);

    run.next(t`the others receive its packets again`);
    heal();
    yield* run.until(t`every member lists all others as alive`, () => run.allSee(all, all, "alive"), 300_000);
  },
};
