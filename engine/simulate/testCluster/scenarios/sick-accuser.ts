/**
 * Scenario: a member that misses most packets suspects others, but with Lifeguard no healthy member declares
 * them failed.
 */
import { msg, t } from "../../../base/message.ts";
import type { ClusterScenario } from "./scenario.ts";

export const sickAccuser: ClusterScenario = {
  id: "sick-accuser",
  title: msg`Overloaded member suspects others`,
  teaches: msg`A member that misses answers suspects healthy members. They refute in time, and it probes more slowly because of its low health score.`,
  rules: [],
  product: "consul",
  datacenters: [{ name: "dc1", servers: 3, clients: 7 }],
  steps: 2,
  *script(run) {
    const all = run.namesOf("dc1");
    const healthy = all.filter((name) => name !== "dc1-client-1");
    let accusations = 0;
    let deaths = 0;
    let worst = 0;
    const stop = run.cluster.onEvent(({ name }, _plane, event) => {
      if (name !== "dc1-client-1" && event.kind === "memberFailed" && event.name !== "dc1-client-1")
        deaths += 1;
      if (event.kind !== "swim") return;
      if (event.event.kind === "memberSuspected" && event.event.from === "dc1-client-1") accusations += 1;
      if (name === "dc1-client-1" && event.event.kind === "awarenessChanged")
        worst = Math.max(worst, event.event.score);
    });

    run.next(t`dc1-client-1 loses most packets that are sent to it, as if its receive buffer overflowed`);
    const cure = run.inject({
      kind: "loss",
      from: healthy,
      to: ["dc1-client-1"],
      isOneWay: true,
      probability: 0.8,
    });
    yield* run.wait(120_000);
    run.expect(t`it suspected healthy members`, accusations > 0);
    run.expect(t`its own health score got worse`, worst > 0);
    run.expect(t`no healthy member marked another healthy member as failed`, deaths === 0);

    run.next(t`it receives all packets again`);
    cure();
    yield* run.until(t`every member lists all others as alive`, () => run.allSee(all, all, "alive"), 300_000);
    stop();
    run.expect(t`no healthy member ever failed`, deaths === 0 && run.allSee(healthy, healthy, "alive"));
  },
};
