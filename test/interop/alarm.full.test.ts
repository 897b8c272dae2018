/** Two Serf pools of one subnet meet under the eyes of a user: terminal, JSON and metrics say the same, and the printed command works. */
import { afterAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { User } from "../promises/user.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { everySees } from "./watching.ts";
import { MeetingLab } from "./meetings.ts";

const lab = new MeetingLab();
const user = new User();
afterAll(async () => {
  await Promise.all([lab.stop(), user.leave()]);
});

const METRICS = `${LOOPBACK}.9.1:9461`;

function clocksOf(agents: readonly RunningAgent[]): Promise<number[]> {
  return Promise.all(
    agents.map(async (agent) => Number(/member_time = (\d+)/.exec(await agent.command("info"))?.[1])),
  );
}

describe.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))(
  "seventeen Serf agents",
  () => {
    it("are told to be two merged pools in each output, with a command that takes them apart", async () => {
      const [own, others] = await Promise.all([lab.serfPool("1.0", "a", 9), lab.serfPool("1.1", "b", 8)]);
      await Promise.all([everySees(own, 9), everySees(others, 8)]);
      // Joins in quick succession share ticks. Only a clock that is ahead places every member of the other pool.
      await eventually("our clock to be ahead", async () => {
        const ours = await clocksOf(own);
        if (new Set(ours).size > 1) return false;
        if (Math.max(...ours) > Math.max(...(await clocksOf(others)))) return true;
        await own[1]?.command("join", `${own[0]?.ip}:7946`);
        return false;
      });
      const observing = (options: string): { text: string } => {
        const told = { text: "" };
        const command = `lanekeeper observe ${LOOPBACK}.1.1:7946 --cidr ${LOOPBACK}.1.0/24 ${options}`;
        user.start(command).stdout?.on("data", (more: string) => (told.text += more));
        return told;
      };
      const text = observing(`--metrics ${METRICS}`);
      const json = observing("--format json");
      const metrics = async (): Promise<string> => (await fetch(`http://${METRICS}/metrics`)).text();
      await eventually("both to watch", () => Promise.resolve(text.text !== "" && json.text !== ""));
      const watchedMs = Date.now();
      await eventually("a few looks", () => Promise.resolve(Date.now() > watchedMs + 16_000));
      await others[3]?.command("join", `${own[5]?.ip}:7946`);
      const joinedMs = Date.now();
      const noted = async (what: string, isThere: () => Promise<boolean>): Promise<void> => {
        await eventually(() => `the merge in ${what}: ${text.text}${json.text}`, isThere, 60_000);
        console.log(`${what}: certain after ${Date.now() - joinedMs} ms`);
      };
      await Promise.all([
        noted("the terminal", () =>
          Promise.resolve(/mixFound {2}certain: .*two pools merged/.test(text.text)),
        ),
        noted("JSON", () => Promise.resolve(/"kind":"mixFound".*"certainty":"certain"/.test(json.text))),
        noted("metrics", async () =>
          /^lanekeeper_findings\{[^}]*certainty="certain"[^}]*\} 1$/m.test(await metrics()),
        ),
      ]);
      const printed = await eventually(
        () => `a command with both sides in ${text.text}`,
        () =>
          Promise.resolve(
            /lanekeeper unmix plan .* --a 'a\*' --b 'b\*' .*/.exec(text.text)?.[0] ?? (false as const),
          ),
      );
      const { code, err } = await user.run(printed);
      expect(code, `${printed}\n${err}`).toBe(0);
    }, 240_000);
  },
);
