/** No script opens a port that the loaded revision blocks: in each format, with the files and lines of a runbook. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { clusterSides } from "../../engine/diagnose/census/sides.ts";
import { isServer } from "../../engine/diagnose/evidence/member.ts";
import { FIREWALL_FORMATS } from "../../engine/remediate/firewall/formats/index.ts";
import { GOSSIP_ONLY } from "../../engine/remediate/firewall/ports.ts";
import { commandsOf } from "../../engine/remediate/runbook/commands/commands.ts";
import { openCase } from "../../engine/remediate/runbook/state/case.ts";
import { openJournal, withOffer } from "../../engine/remediate/runbook/state/journal.ts";
import { actionKey, type Action } from "../../engine/remediate/runbook/state/step.ts";
import { mergedRoster, policyOf } from "../engine/remediate/firewall/rosters.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { FIREWALLD_ENV, firewalldObstacle, startFirewalld } from "./firewalld.ts";
import { Lab, labObstacle } from "./lab.ts";
import { isFullRun } from "../support/fullRun.ts";

const NOTHING_SEEN = { atMs: 0, lists: [], raft: [], unknownMembers: [], returns: [] };

/** By tool: what a reboot does to its rules. Those of ufw stay. */
const REBOOTS: Readonly<Record<string, string>> = {
  nftables: "nft flush ruleset",
  iptables: "iptables -t raw -F; iptables -t raw -X",
  firewalld: "firewall-cmd --reload",
  ufw: "ufw reload",
};

/** These take minutes. */
const LEFT_OUT = isFullRun ? [] : ["ufw", "firewalld"];

for (const format of FIREWALL_FORMATS.filter(({ id, isScript }) => isScript && !LEFT_OUT.includes(id))) {
  const tool = format.id.replace("-router", "");
  const host = format.group === "Router" ? "rt" : "a1";
  const obstacle =
    labObstacle([], ["nft", "iptables", ...(tool === "ufw" ? [tool] : [])]) ??
    (tool === "firewalld" ? firewalldObstacle : undefined);
  const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

  describe.skipIf(isSkipped)(`the revisions of ${format.id}`, { timeout: 300_000 }, () => {
    const lab = new Lab("lkrv");
    const merged = mergedRoster();
    const members = merged.members
      .filter(isServer)
      .map((server, id) => ({ ...server, id, ip: lab.ip(id === 0 ? "a1" : "b1") }));
    const roster = { ...merged, members };
    const options = { firewallFormat: format.id, findings: [], kind: "raft", nowMs: 0 } as const;
    const opened = openCase(roster, clusterSides(["dc1"], ["dc2"]), options);
    let journal = openJournal(opened.ok ? opened.value : expect.unreachable(opened.error), 0);

    const run = (lines: string) => lab.exec(host, "sh", ["-ec", lines], FIREWALLD_ENV);

    async function mustRun(lines: string): Promise<void> {
      const { code, stderr } = await run(lines);
      expect(code, stderr).toBe(0);
    }

    /** Runs the action's lines on the host, which gets only the files that `isCopied` picks. */
    async function follow(action: Action, isCopied = (_name: string) => true): Promise<void> {
      const made = commandsOf({ journal, seen: NOTHING_SEEN, nowMs: 0 }, action);
      const { files, lines, afterwards } = made.ok ? made.value : expect.unreachable(made.error);
      journal = withOffer(journal, actionKey(action), journal.offered.length);
      for (const { name, text } of files) if (isCopied(name)) lab.write(host, name, text);
      await mustRun([...lines, ...(afterwards?.lines ?? [])].join("\n"));
    }

    /** Nothing listens, so a connection from the other side is refused at once unless its packets are dropped. */
    async function expectDropped(dropped: readonly number[]): Promise<void> {
      const isDropped = async (port: number): Promise<boolean> =>
        (
          await lab.exec("b1", "timeout", [
            "1",
            "bash",
            "--norc",
            "-c",
            `: </dev/tcp/${lab.ip("a1")}/${port}`,
          ])
        ).code === 124;
      await eventually(`only ${dropped.join()} to be dropped`, async () => {
        const found = await Promise.all(
          [8300, 8301].map(async (port) => ((await isDropped(port)) ? port : [])),
        );
        return found.flat().join() === dropped.join();
      });
    }

    const reboot = () => mustRun(`rm -f lanekeeper-*; ${REBOOTS[tool]}`);

    beforeAll(async () => {
      await lab.build(["a1", "b1"]);
      if (tool === "firewalld") {
        await startFirewalld(lab, host);
        await mustRun("firewall-cmd --set-default-zone=trusted");
      } else if (tool === "ufw") {
        lab.copyEtc(host, "ufw");
        await mustRun("ufw allow 8300:8301/tcp; ufw --force enable");
      }
    }, 180_000);
    afterAll(() => lab.remove());

    it("let the second rules replace the first", async () => {
      await follow({ kind: "block", ports: "gossip" });
      await mustRun("mkdir first; cp rules.sh first");
      await expectDropped([8301]);

      await follow({ kind: "block", ports: "gossipAndRpc" }, (name) => name === "rules-rpc.sh");
      await expectDropped([8300, 8301]);
    });

    it.each(["check", "apply --confirm-within 0"])(
      "refuse the first rules' %s, and name the right script",
      async (task) => {
        const { code, stderr } = await run(`sh first/rules.sh ${task}`);
        expect(code).toBe(1);
        expect(stderr).toMatch(
          /would open port 8300,.*\n.*use \S+\/rules-rpc\.sh \(revision \w{8}\) instead/,
        );
        await mustRun("sh rules-rpc.sh verify");
      },
    );

    it("refuse them also if only the firewall knows what is loaded", async () => {
      expect((await run("rm lanekeeper-*; sh first/rules.sh apply")).stderr).toContain(
        "would open port 8300,",
      );
      await expectDropped([8300, 8301]);
    });

    it("block RPC with rules.sh on a host that has rebooted", async () => {
      await reboot();
      await expectDropped(tool === "ufw" ? [8300, 8301] : []);
      await mustRun("sh rules.sh apply --confirm-within 0");
      await expectDropped([8300, 8301]);
    });

    it("open RPC on the runbook's way back, and keep gossip blocked", async () => {
      await follow({ kind: "rollBack" });
      await expectDropped([8301]);
    });

    it("go back to the first rules if the second aren't confirmed", async () => {
      await mustRun("sh rules-rpc.sh apply --confirm-within 1");
      await eventually(
        "the first rules",
        async () => (await run("! ls ./*.pending && sh rules-gossip.sh verify")).code === 0,
      );
      await expectDropped([8301]);
    });

    it("refuse to replace rules that block whole addresses, until undo", async () => {
      const [all] = format.render(policyOf(roster, { ports: { ...GOSSIP_ONLY, everything: true } }));
      lab.write(host, "all.sh", all?.text ?? "");
      await mustRun("sh all.sh apply --confirm-within 0");
      expect((await run("sh rules.sh apply")).stderr).toMatch(/would open all other ports,.*\n.*\/all\.sh /);

      await mustRun("sh undo.sh; sh first/rules.sh apply --confirm-within 0");
      await expectDropped([8301]);
    });
  });
}
