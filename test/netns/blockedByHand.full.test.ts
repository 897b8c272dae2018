/** `observe` on a terminal, while the rules go on and one host is forgotten. No runbook knows of them. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import {
  BlockedByHand,
  falseFailures,
  HOSTS,
  OUTAGE,
  SIDE_A,
  SIDE_B,
  TELLING_NAMES,
} from "./blockedByHand.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle(["serf"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

it.skipIf(isSkipped)(
  "a watch pages once for a merge, and never for its cure",
  { timeout: 600_000 },
  async () => {
    const scene = new BlockedByHand("lkh-cli", TELLING_NAMES);
    const { lab } = scene.serf;
    onTestFinished(() => lab.remove());
    await scene.start();

    const terminal = lab.write(
      "rt",
      "terminal.cjs",
      "Object.assign(process.stdout, { isTTY: true, columns: 400 })",
    );
    const state = `XDG_STATE_HOME=${path.dirname(terminal)}`;
    const cli = [state, "NO_COLOR=1", process.execPath, "-r", terminal, path.resolve("dist/lanekeeper.cjs")];
    const pool = [scene.serf.address("a1"), "--cidr", "10.77.1.0/24"];
    const printed = (wanted: RegExp) =>
      eventually(
        () => `${wanted.source} in ${lab.log("observe")}`,
        () => Promise.resolve(wanted.test(lab.log("observe"))),
        240_000,
      );

    lab.start("rt", "observe", "env", [...cli, "observe", ...pool]);
    await printed(/is healthy/);
    await scene.merge();
    await printed(/have merged/);
    await lab.exec("rt", "env", [
      ...cli,
      "firewall",
      "--a",
      "web-*",
      "--b",
      "cache-*",
      "--from",
      ...pool,
      "-o",
      "rules",
    ]);
    const script = readFileSync(path.join(lab.folder, "rt/rules/rules.sh"), "utf8");

    await scene.apply(
      script,
      HOSTS.filter((host) => host !== "a5"),
    );
    await printed(/web-3 lacks the rules/);
    await scene.apply(script, ["a5"]);
    await printed(/were merged/);
    await scene.forceLeave(SIDE_A);
    await scene.forceLeave(SIDE_B);
    await printed(/Over: /);

    const lines = lab.log("observe").split("\n");
    expect(lines.filter((line) => OUTAGE.test(line))).toEqual([]);
    expect(
      falseFailures(
        lines.filter((line) => /^\d.* failed$/.test(line)),
        TELLING_NAMES,
        scene.neverFailed(),
      ),
    ).toEqual([]);
    expect(
      lines.filter((line) => /have merged$/.test(line)),
      lab.log("observe"),
    ).toHaveLength(1);
  },
);
