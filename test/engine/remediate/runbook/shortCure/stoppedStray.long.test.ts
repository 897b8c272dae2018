/** The stray server a1 has frozen side B, and is stopped. test/netns/damagedData.full.test.ts has this on real agents. */
import { describe, expect, it, onTestFinished } from "vitest";
import { openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { cureFiles } from "../../../../../engine/remediate/runbook/shortCure/script.ts";
import { FRONT_ENDS } from "../frontEnds.ts";
import { Hosts, type Command } from "./hosts.ts";
import { B, caseOf, NOW, saveOutputs, type Saved } from "./outputs.ts";

const peers = ["a1", ...B];
const runbookCase = caseOf(["a1=failed", ...B]);
const atStep2 = { ...openJournal(runbookCase, NOW), verified: { copy: NOW } };
const FROZEN: Saved = { holds: "b", at: "2-5000", logEnd: "3-90", raft: { peers, leader: "b1" }, wan: peers };
const output = (changes: Saved = {}): string => saveOutputs(runbookCase, {}, { ...FROZEN, ...changes });

describe.each(FRONT_ENDS)("on $name", ({ open }) => {
  it("starts the stray only after the cluster has stopped", async () => {
    const user = await open(atStep2);
    onTestFinished(() => user.close());

    await user.paste(output());
    expect(await user.screen()).toMatch(/^Step 2 .*Keep it stopped.*on a1 systemctl stop consul cp -a/);
    await user.answer("done");
    await user.restart();
    expect(await user.screen()).toMatch(/Step 3 .*save again.*MARK_A:-no-mark/);

    await user.answer("done");
    expect(await user.screen()).toMatch(/^(?!.*(?:cure\.sh leave|stays up))Step 4 .*Keep it stopped/);
    await user.answer("done");
    expect(await user.screen()).toMatch(/Step 5 .*on a1 sh cure\.sh recover && systemctl start/);
  });

  it("remembers the freeze after a restart, although the servers look healthy by then", async () => {
    const user = await open(atStep2);
    onTestFinished(() => user.close());

    await user.paste(output());
    await user.paste(output({ at: "4-5100", logEnd: "4-5100" }));
    await user.restart();
    await user.answer("unwanted");
    expect(await user.screen()).toMatch(/Step 2 .*Keep it stopped.*mixed/);
  });

  it("stops nothing while Raft has an unknown server", async () => {
    const user = await open(atStep2);
    onTestFinished(() => user.close());

    await user.paste(output({ raft: { peers: [...peers, "a2"], leader: "b1" } }));
    await user.answer("done");
    expect(await user.screen()).toMatch(/Step 2 .*Keep it stopped.*isn't in this runbook/);
  });
});

describe.skipIf(process.platform !== "linux")("cure.sh", () => {
  /** The snapshots of these hosts end at term 3, index 900. */
  function frozenHosts(): Hosts {
    const hosts = new Hosts(atStep2);
    onTestFinished(() => hosts.remove());
    hosts.write("a1/data/node-id", "00000000-0000-4000-8000-0000000000a1");
    setLogEnd(hosts, 90);
    return hosts;
  }

  function setLogEnd(hosts: Hosts, index: number): void {
    for (const host of B) hosts.write(`${host}/info`, `last_log_index = ${index}\nlast_log_term = 4\n`);
  }

  function saveOnAll(hosts: Hosts, variables: Record<string, string>): string {
    const script = cureFiles(hosts.journal)[0]?.text ?? "";
    const line = 'sh cure.sh save "$MARK_A" "$MARK_B"';
    return B.map((host) => hosts.run({ host, line, script }, variables).said).join("");
  }

  it("reports a freeze that an earlier run saw, whose output was never read", () => {
    const hosts = frozenHosts();
    saveOnAll(hosts, { CLOCK: "1", MARK_B: "a typo" });
    setLogEnd(hosts, 950);

    expect(hosts.screenAfter(saveOnAll(hosts, { CLOCK: "2" }))).toMatch(/a1 has taken over.*Keep it stopped/);
  });

  it("restores the writes that the cluster took after the stray had stopped", () => {
    const hosts = frozenHosts();
    hosts.add(saveOnAll(hosts, {}));
    hosts.write("b2/meta.json", `{"ID":"5-950-${NOW + 1}"}`);
    hosts.write("b2/state.bin", "data of b, and a later write");

    expect(hosts.follow()).toMatch(/^Done.*Copy them back, except those that were written again/);
    expect(hosts.state()).toMatchObject({ raft: "a1\n", restores: "data of b, and a later write", lost: "" });
  });

  it("recovers only the stopped stray, and only in step 5", () => {
    const hosts = frozenHosts();
    hosts.add(saveOnAll(hosts, {}));
    let earlier = "";
    const answers: string[] = [];

    hosts.follow((command) => {
      const slip = (changes: Partial<Command>, variables = {}): void => {
        answers.push(hosts.run({ ...command, ...changes }, variables).said);
      };
      if (command.line.startsWith("sh cure.sh recover")) {
        const line = "sh cure.sh recover";
        const goBack = hosts.checkpoint();
        slip({ line, script: earlier });
        slip({ line, host: "b1" });
        slip({ line }, { NODE_ID: "a1" });
        slip({ line: "sh cure.sh remove b" });
        slip({ line: "systemctl start consul && sh cure.sh remove b" });
        slip({ line });
        goBack();

        hosts.run({ ...command, host: "b2", line: "systemctl start consul" });
        slip({ line });
        goBack();
      }

      earlier = command.script;
      return hosts.run(command);
    });

    expect(answers).toEqual([
      expect.stringContaining("from before step 5. Nothing was changed"),
      expect.stringContaining("b1 is on the side that leaves. Nothing was changed"),
      expect.stringContaining("Export the node_id"),
      expect.stringContaining("start it only with the runbook's command"),
      expect.stringContaining("Start no server of side b. Stop a1"),
      expect.stringContaining("the agent runs. Nothing was changed"),
      expect.stringMatching(/:8300 still runs\. Nothing was changed/),
    ]);
  });
});
