/** The cut that loses both quorums is refused. Made by hand, it is recognised and taken back: runbook scene R3. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { RaftLab, SERVERS, SITES } from "./consulRaft.ts";
import { Drive } from "./drive.ts";
import { complaints } from "./generated.ts";
import { labObstacle } from "./lab.ts";
import { worded } from "../support/worded.ts";

const obstacle = labObstacle(["consul"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped)("two sites of servers with one datacenter name, merged by a join", () => {
  const raft = new RaftLab("lkfb");
  let drive: Drive;
  const onAll = async (command: (host: string) => string): Promise<void> => {
    const outcomes = await Promise.all(
      SERVERS.map((host) => raft.lab.exec(host, "sh", ["-c", command(host)])),
    );
    expect(complaints(outcomes)).toEqual([]);
  };

  beforeAll(async () => {
    await raft.merge();
    await raft.voters();
    // Raft takes no snapshot until something is written after the last change of peers. Real clusters always write.
    await eventually("a write", () => raft.put("a1", "before", "cut"));
  });
  afterAll(() => raft.remove());

  it("are refused a cut of the RPC port, and the way that keeps the quorum is named (R3)", async () => {
    const refusal = await raft.cut({ ports: { wan: true, serverRpc: true, everything: false } });
    expect(refusal).toMatchObject({ kind: "raftUnread" });
    expect(worded(refusal?.advice)).toMatch(/^Copy Raft's folder .* `lanekeeper unmix plan`/);
  });

  it("lose both quorums by the cut that everybody knows, which is told with the way out (R3)", async () => {
    const roster = await raft.roster("a1");
    await onAll(
      (host) =>
        `nft add table ip byhand && nft add chain ip byhand input '{ type filter hook input priority 0; }' && nft add rule ip byhand input ip saddr 10.77.${host.startsWith("a") ? 2 : 1}.0/24 drop`,
    );
    for (const host of SERVERS)
      await eventually(`no leader on ${host}`, async () => (await raft.leader(host)) === undefined);
    for (const host of ["a1", "b1"]) expect(await raft.put(host, "x", "y")).toBe(false);
    drive = new Drive(await raft.driven(SERVERS), roster, SITES, {
      firewallFormat: "nftables",
      kind: "raft",
      findings: [],
    });
    await drive.run("survivor");
    // Between two elections a server still names its last leader now and then.
    const board = await eventually("both quorums to be seen as lost", async () => {
      const seen = await drive.look();
      return textOf(seen.check.progress) === "the quorum is lost on both sides" && seen;
    });
    expect(worded(board.check.missing).join()).toContain("Open the RPC port between the sides again");
    expect(board.actions).toEqual([]);
  });

  it("have a leader again once that rule is gone, and the runbook goes on to the cut that holds (R3)", async () => {
    await onAll(() => "nft delete table ip byhand");
    await drive.run("isolate");
    expect(drive.board.actions).toEqual([
      { kind: "saveAgain", on: drive.journal.survivor === "a" ? "b" : "a" },
      { kind: "block", ports: "gossip" },
    ]);
    await eventually("a write", () => raft.put(drive.journal.survivor === "a" ? "a1" : "b1", "x", "y"));
  });
});
