/** What `diagnose` says about captured lists that leave a question open. */
import { expect, it } from "vitest";
import { runInProcess } from "../../../support/inProcess.ts";

const SCENES = "test/fixtures/scenes";

it("doesn't take the leader of one region for that of all", async () => {
  const folder = `${SCENES}/nomad-new-leader`;
  const { stdout } = await runInProcess("diagnose", `${folder}/detailed.txt`, `${folder}/peers.txt`);
  expect(stdout).toContain("Not checked: Raft's leader in west (");
});

it("names a command that settles whether five Alertmanagers are one cluster", async () => {
  const file = `${SCENES}/alertmanager-five/members.txt`;
  const { stdout } = await runInProcess("diagnose", file);
  expect(stdout).toContain(`lanekeeper diagnose --lane '*' ${file}`);
  expect(await runInProcess("diagnose", "--lane", "*", file)).toMatchObject({ status: 0 });
});
