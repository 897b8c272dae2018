/** An incident in `lanekeeper history` begins and ends when the agents' own logs say. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { printed, User } from "../promises/user.ts";
import { eventually, findAgent, skip, untilLeader } from "../support/agents/agents.ts";
import { serversAt, stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");
const APART_S_MAX = 5;

interface Entry {
  readonly text: string;
  readonly from: string;
  readonly to: string;
  readonly state?: string;
}

it.skipIf(isSkipped)("of a client that flaps, a crash, and a lost quorum", { timeout: 900_000 }, async () => {
  const user = new User();
  const join = [`${LOOPBACK}.1.1`, `${LOOPBACK}.1.2`];
  const options = [
    ...serversAt(`${LOOPBACK}.1`, 3),
    ...[1, 2].map((at) => ({ name: `web-${at}`, ip: `${LOOPBACK}.1.1${at}`, join })),
  ].map((each) => ({ ...each, folder: `${user.folder}/${each.name}` }));
  const agents: RunningAgent[] = [];
  onTestFinished(() => user.leave().then(() => stopAll(agents)));
  const start = async (at: number): Promise<RunningAgent> => {
    const agent = await startAgent("consul", options[at] ?? expect.unreachable());
    agents.push(agent);
    return agent;
  };
  const [first, second, third, client] = await Promise.all([
    start(0),
    start(1),
    start(2),
    start(3),
    start(4),
  ]);
  await untilLeader(first.http);
  await eventually("three voters", async () =>
    JSON.stringify(await first.read("/v1/operator/autopilot/health").catch(() => "")).includes(
      '"FailureTolerance":1',
    ),
  );
  await user.run(`lanekeeper connect prod ${first.http} --yes`);
  await printed(user.start("exec lanekeeper observe prod"), /web-2/);
  let sinceMs = Date.now();
  await sleep(10_000);

  const logged = (line: RegExp): number[] =>
    agents
      .flatMap((agent) => agent.log().split("\n"))
      .flatMap((each) => (line.test(each) ? Date.parse(/\d{4}-\S+/.exec(each)?.[0] ?? "") : []))
      .filter((atMs) => atMs >= sinceMs);
  /** Waits for the entry's end, and compares it with the first line of `begins`, and the first of `ends` after `mendedMs`. */
  const expectTimes = async (text: RegExp, begins: RegExp, ends: RegExp, mendedMs: number): Promise<void> => {
    let entries: Entry[] = [];
    // A flap is recovering for ten minutes, but has its end by then.
    const entry = await eventually(
      () => `the end of ${text} in ${JSON.stringify(entries)}`,
      async () => {
        const { out } = await user.run("sleep 3; lanekeeper history prod --format json");
        ({ entries } = JSON.parse(out) as { entries: Entry[] });
        return entries.find(
          (each) =>
            text.test(each.text) &&
            Date.parse(each.from) > sinceMs &&
            (each.state === "over" || (each.state === "recovering" && each.text.includes("web-1"))),
        );
      },
      180_000,
    );
    const apartS = {
      from: (Date.parse(entry.from) - Math.min(...logged(begins))) / 1_000,
      to: (Date.parse(entry.to) - Math.min(...logged(ends).filter((atMs) => atMs >= mendedMs))) / 1_000,
    };
    console.log(entry.text, apartS);
    expect
      .soft(Math.max(Math.abs(apartS.from), Math.abs(apartS.to)), entry.text)
      .toBeLessThanOrEqual(APART_S_MAX);
  };

  let mendedMs = 0;
  for (let pause = 0; pause < 4; pause += 1) {
    client.signal("SIGSTOP");
    await sleep(14_000);
    mendedMs = Date.now();
    client.signal("SIGCONT");
    await sleep(14_000);
  }
  await expectTimes(/web-1.* \d failures/, /Suspect web-1 has failed/, /EventMemberJoin: web-1 /, mendedMs);

  sinceMs = Date.now();
  await third.stop();
  await sleep(40_000);
  mendedMs = Date.now();
  const restarted = await start(2);
  await expectTimes(/^Server down/, /Suspect srv-3 has failed/, /EventMemberJoin: srv-3 /, mendedMs);

  sinceMs = Date.now();
  await Promise.all([second.stop(), restarted.stop()]);
  await sleep(40_000);
  mendedMs = Date.now();
  await Promise.all([start(1), start(2)]);
  const lost = /Suspect srv-\d has failed|heartbeat timeout reached|failed to contact quorum/;
  await expectTimes(/^Quorum lost/, lost, /cluster leadership acquired/, mendedMs);
});
