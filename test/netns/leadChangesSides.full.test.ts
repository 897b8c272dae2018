/** The runbook with a firewall, when an election gives the lead to the side that wasn't to keep Raft. */
import { setTimeout as pause } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { RaftLab, SERVERS, SITES } from "./consulRaft.ts";
import { Drive, type Driven } from "./drive.ts";
import { labObstacle } from "./lab.ts";
import { NOT_NOW } from "./savedData.ts";

const obstacle = labObstacle(["consul"], ["nft", "curl"]);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("the other side leads", () => {
  let raft: RaftLab;
  let driven: Driven;
  let drive: Drive;
  let own: string;
  let other: string;

  const leader = (): Promise<string> => eventually("a leader", () => raft.leader(`${own}1`));

  /** A restarted agent lacks the other side's names, and only `consul info` shows that no ACL hides them. */
  async function printWithInfo(host: string): Promise<string[]> {
    const [members = "", ...peers] = await driven.print(host);
    return [`${members}\n${(await raft.consul(host, "info")).stdout}`, ...peers];
  }

  async function expectOwnData(): Promise<void> {
    for (const host of SERVERS) {
      const key = `of-${host.charAt(0)}`;
      expect([host, await raft.get(host, key)]).toEqual([host, key]);
      expect(await raft.peers(host)).toHaveLength(3);
    }
  }

  beforeEach(async () => {
    raft = new RaftLab("lklc");
    await raft.apart(() => ({ autopilot: { cleanup_dead_servers: false } }));
    await raft.join();
    await raft.voters();
    driven = await raft.driven(SERVERS);
    drive = new Drive({ ...driven, print: printWithInfo }, await raft.roster("a1"), SITES, {
      firewallFormat: "nftables",
      kind: "raft",
      findings: [],
      isForeseen: ({ kind }, stderr) => kind === "saveSnapshots" && stderr.includes(NOT_NOW),
    });
    await drive.run("waitFailed");
    own = drive.journal.survivor ?? "";
    other = own === "a" ? "b" : "a";
    for (let host = await leader(); host.startsWith(own); host = await leader()) {
      raft.lab.signal(host, "SIGSTOP");
      await pause(3_000);
      raft.lab.signal(host, "SIGCONT");
      await pause(2_000);
    }
    await expect(drive.run("cutRpc")).rejects.toThrow(/leads now.*restart that server/);
  }, 400_000);
  afterEach(() => raft.remove());

  it("until its leaders are restarted, as the alarm says", async () => {
    for (let host = await leader(); host.startsWith(other); host = await leader()) {
      await raft.lab.exec(host, "sh", ["-c", "systemctl restart consul"], driven.env(host));
      await pause(5_000);
    }
    await eventually("the end of the alarm", async () => (await drive.look()).alarm === "");
    await drive.run("leaveOther");
    await expectOwnData();
  }, 400_000);

  it("and removes the first side's servers, as Autopilot would, so both are restored", async () => {
    const servers = SERVERS.filter((host) => host.startsWith(own));
    await eventually("three peers", async () => {
      for (const host of servers) await raft.consul(`${other}1`, "force-leave", host);
      return (await raft.peers(`${other}1`)).length === 3;
    });
    await eventually("the end of the alarm", async () => (await drive.look()).alarm === "");
    await drive.run("leaveOther");
    expect(drive.journal).toMatchObject({ survivor: other, wasTakenOver: true });
    await expectOwnData();
  }, 400_000);
});
