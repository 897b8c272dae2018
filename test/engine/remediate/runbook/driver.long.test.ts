/** The command line and the editor run a runbook in the same way. Each test runs on both. */
import { readFileSync } from "node:fs";
import { afterEach, describe, expect, it } from "vitest";
import { parseJournal } from "../../../../engine/io/files/runbookFolder.ts";
import { openJournal, type Journal } from "../../../../engine/remediate/runbook/state/journal.ts";
import { STORED } from "../../../promises/user.ts";
import { FRONT_ENDS, type FrontEnd } from "./frontEnds.ts";
import {
  A,
  A_ALONE,
  AGENTS,
  B,
  B_CURED,
  caseOf,
  checkOutput,
  membersTable,
  NOW,
  OVERWRITTEN,
  peersTable,
  saveOutput,
  saveOutputs,
  SERVERS,
  WINNER,
} from "./shortCure/outputs.ts";
import { isServer } from "../../../../engine/diagnose/evidence/member.ts";

const runbookCase = caseOf();
const AGED = saveOutputs(runbookCase, WINNER, OVERWRITTEN);

describe.each(FRONT_ENDS)("$name", ({ open }) => {
  let user: FrontEnd;
  afterEach(() => user.close());

  async function atStep2(journal: Journal = openJournal(runbookCase, NOW)): Promise<void> {
    user = await open(journal);
    expect(await user.screen()).toMatch(/Step 1 of 8.*Minutes count.*cp -a/);
    await user.answer("done");
  }

  async function atStep5(): Promise<void> {
    await atStep2();
    await user.paste(AGED);
    await user.answer("done");
    await user.answer("done");
  }

  it("goes through the short cure, and says what is left", async () => {
    await atStep5();
    await user.paste(checkOutput(runbookCase, "a1", A_ALONE));
    expect(await user.screen()).toMatch(/Step 6 of 8.*consul keygen.*cure\.sh reset b/);
    await user.answer("done");
    expect(await user.screen()).toContain("restore b /data/b1-0.snap");
    await user.answer("done");
    await user.paste(checkOutput(runbookCase, "a1", { ...A_ALONE, members: [...A, "a9", "b8"] }));
    await user.paste(checkOutput(runbookCase, "b1", { ...B_CURED, members: B, facts: ["new gossip key"] }));
    expect(await user.screen()).toMatch(/Step 8 of 8.*Not back in b\*: b9.*restore of step 7 hasn't passed/);
    await user.paste(checkOutput(runbookCase, "b1", B_CURED));
    expect(await user.screen()).toMatch(
      /Values may have been overwritten.*now in a\*: b8.*cure\.sh review 100/,
    );
  });

  it("isn't done while a side lacks a server or a voter, and names the clients that are gone", async () => {
    await atStep5();
    await user.paste(checkOutput(runbookCase, "a1", A_ALONE));
    await user.answer("done");
    await user.answer("done");
    await user.paste(
      checkOutput(runbookCase, "a1", { peers: ["a1", "a3"], members: ["a1", "a2=left", "a3"] }),
    );
    await user.paste(checkOutput(runbookCase, "b1", { ...B_CURED, peers: ["b1", "b2"] }));
    expect(await user.screen()).toMatch(/Step 8 of 8.*Not back in a\*: a2\..*Not voting in b\*: b3/);
    await user.paste(
      checkOutput(runbookCase, "a1", { peers: A, members: A }) + checkOutput(runbookCase, "b1", B_CURED),
    );
    expect(await user.screen()).toContain("a* has 3 of 3 servers. It has lost a9. b* has 3 of 3 servers.");
  });

  it("counts no read replica as a voter", async () => {
    const replicas = ["a3", "b3"];
    await atStep2();
    await user.paste(
      saveOutputs(
        runbookCase,
        { ...WINNER, replicas, raft: { peers: SERVERS, leader: "a1", nonVoters: replicas } },
        OVERWRITTEN,
      ),
    );
    await user.answer("done");
    await user.answer("done");
    await user.paste(checkOutput(runbookCase, "a1", A_ALONE));
    expect(await user.screen()).toMatch(/Step 6 of 8.*bootstrap_expect = 2/);
  });

  it("takes no word for the data, and stops nobody without a file", async () => {
    await atStep2();
    await user.answer("done");
    await user.answer("firewall");
    await user.paste(saveOutputs(runbookCase, WINNER, { holds: "a" }));
    await user.answer("done");
    const screen = await user.screen();
    expect(screen).toMatch(/Step 2 of 8.*all of it may be lost/);
    expect(screen).not.toContain("systemctl");
    await user.answer("firewall");
    expect(await user.screen()).toMatch(/Step 1 of 18.*short one isn't safe here: No snapshot holds/);
  });

  it("adds up the output of single servers, also after a restart", async () => {
    await atStep2();
    for (const name of A) await user.paste(saveOutput(runbookCase, name, WINNER));
    await user.restart();
    for (const name of ["b1", "b2"]) await user.paste(saveOutput(runbookCase, name, OVERWRITTEN));
    expect(await user.screen()).toMatch(/Step 2 of 8.*waiting for the output of b3/);
    await user.paste(saveOutput(runbookCase, "b3", OVERWRITTEN));
    await user.answer("done");
    expect(await user.screen()).toMatch(
      /Step 4 of 8.*b\* is already down.*loses everything that it wrote after/,
    );
  });

  it("asks whose the federation is, and takes no answer ahead of the question", async () => {
    await atStep2();
    await user.answer("done");
    await user.paste(saveOutputs(runbookCase, { ...WINNER, wan: [...SERVERS, "a20"] }, OVERWRITTEN));
    expect(await user.screen()).toMatch(/Step 2 of 8.*cut it off from dc2/);
    await user.answer("done");
    expect(await user.screen()).toContain("Step 3 of 8");
  });

  it("takes a newer file until the side is stopped", async () => {
    await atStep2();
    await user.paste(AGED);
    await user.answer("done");
    await user.paste(saveOutputs(runbookCase, WINNER, { holds: "b" }));
    await user.answer("done");
    await user.paste(checkOutput(runbookCase, "a1", A_ALONE));
    await user.answer("done");
    expect(await user.screen()).toContain("restore b /data/b1-now.snap");
  });

  it("has the leaving side pause and save again, and lets the user choose between clean and mixed", async () => {
    const again = (name: string, holds: string, id: string): string =>
      saveOutput(runbookCase, name, { holds }).replace(`900-${NOW}`, id).replace("-now", "-again");
    await atStep2();
    await user.paste(saveOutputs(runbookCase, WINNER, { holds: "ab", files: ["b/b"] }));
    expect(await user.screen()).toMatch(
      /Step 3 of 8.*Pause the applications of b\*, not its agents.*on b1, b2 and b3 sh cure\.sh save/,
    );

    expect(await user.paste(again("b1", "a", `990-${NOW + 60_000}`))).toMatch(/no newer snapshot.*stands/);
    await user.answer("done");
    expect(await user.screen()).toMatch(/Step 4 of 8.*It wasn't saved again/);

    // b3 saved last, but lags.
    await user.paste(again("b2", "ab", `990-${NOW + 60_000}`) + again("b3", "ab", `980-${NOW + 70_000}`));
    await user.restart();
    const costs = /14:14:20Z\) is mixed: a\* may have.*clean snapshot \(\S+ 13:58:20Z\) loses another 16 min/;
    expect(await user.screen()).toMatch(costs);
    expect(await user.screen()).not.toContain("wasn't saved again");

    await user.answer("done");
    await user.paste(checkOutput(runbookCase, "a1", A_ALONE));
    await user.answer("done");
    expect(await user.screen()).toMatch(costs);
    expect(await user.screen()).toMatch(
      /either.*b2-again\.snap # or.*b1-0\.snap # one at a time.*restart consul.*review 100.*before any client.*on b9/,
    );
  });

  it("takes a second save in a runbook that an earlier release left at step 3", async () => {
    const agent = runbookCase.members.findIndex(({ name }) => name === "b2");
    const file = { agent, path: "/data/first.snap", takenAtMs: NOW - 60_000, isClean: false };
    user = await open({
      ...openJournal({ ...runbookCase, edition: 3 }, NOW),
      verified: { copy: NOW, survivor: NOW },
      decision: {
        stays: "a",
        file,
        isOverwritten: false,
        order: [],
        cleanIndex: { a: 0, b: 0 },
        datacenters: [],
      },
    });
    expect(await user.paste(saveOutput(runbookCase, "b1", { holds: "a", files: ["ab/ab"] }))).toContain(
      "stands",
    );
    await user.paste(saveOutput(runbookCase, "b1", { holds: "ab" }));
    expect(await user.screen()).toMatch(/Step 3 of 8.*saved again, with its data of \S+ 14:13:20Z/);
  });

  it("resets no server while Raft or a member list has the other side", async () => {
    await atStep5();
    for (const [output, problem] of [
      [{ ...A_ALONE, peers: [...A, "b2"], wan: A }, "The Raft of a1 still has b2"],
      [{ ...A_ALONE, members: [...A, "b9=failed"] }, "a1 still lists b9"],
      [{ ...A_ALONE, wan: [...A, "b3=failed"] }, "a1 still lists b3"],
    ] as const) {
      await user.paste(checkOutput(runbookCase, "a1", output));
      await user.answer("done");
      expect(await user.screen()).toMatch(new RegExp(`Step 5 of 8.*${problem}`));
    }
    await user.paste(checkOutput(runbookCase, "b1", B_CURED));
    expect(await user.paste(AGED)).toContain("what its own cure.sh command prints");
    expect(await user.screen()).toContain("Step 5 of 8");
  });

  it("changes to the runbook for pools if each side has its own Raft, and back once they share one", async () => {
    await atStep2();
    const own = (holds: string, peers: string[]) => ({ holds, raft: { peers, leader: `${holds}1` } });
    await user.paste(saveOutputs(runbookCase, own("a", A), own("b", B)));
    expect(await user.screen()).toContain("Step 1 of 11");
    await user.answer("done");
    await user.paste(membersTable(AGENTS) + peersTable({ peers: SERVERS, leader: "a1" }), "a1");
    expect(await user.screen()).toMatch(/Step 1 of 8.*cp -a/);
  });

  it("names the API's port in the commands, but no file of this machine", async () => {
    const access = { http: ["https://10.93.1.1:18501"], caFile: "/etc/consul.d/ca.pem" };
    await atStep2({ ...openJournal(runbookCase, NOW), access });
    expect(await user.screen()).toContain("export CONSUL_HTTP_ADDR=https://127.0.0.1:18501 sh cure.sh save");
  });

  it("continues a stored runbook for merged Raft, and raises no alarm from one reading", async () => {
    const stored = parseJournal(readFileSync(`${STORED}/runbook-raft/journal.json`, "utf8"));
    if (!stored.ok) throw new Error(stored.error);
    const {
      survivor,
      case: { members },
    } = stored.value;
    const own = members.filter(isServer).filter(({ side }) => side === survivor);
    const rows = own.map(
      ({ name, ip }, at) =>
        `${name}  00000000-0000-4000-8000-00000000000${at}  ${ip}:8300  follower  true  3\n`,
    );
    user = await open({ ...stored.value, access: undefined, readings: undefined });
    expect(await user.screen()).toContain("Step 8 of 18");
    await user.paste(`Node  ID  Address  State  Voter  RaftProtocol\n${rows.join("")}`, own[0]?.name);
    const screen = await user.screen();
    expect(screen).toMatch(/Step 8 of 18.*a second one is needed.*There is no leader/);
    expect(screen).not.toMatch(/ALARM|STOP:|undo\.sh/);
  });
});
