/** What `diagnose` says about captured lists that leave a question open. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { runInProcess } from "../../../support/inProcess.ts";
import { ShellFolder } from "../../../support/shell.ts";

const SCENES = "test/fixtures/scenes";

it("doesn't take the leader of one region for that of all", async () => {
  const folder = `${SCENES}/nomad-new-leader`;
  const { stdout } = await runInProcess("diagnose", `${folder}/detailed.txt`, `${folder}/peers.txt`);
  expect(stdout).toMatch(/\?\? \] Leader +global [^]*Not checked: .*the leader \(west\)/);
});

it("doesn't count the leader as checked if the pasted peers name one that has failed", async () => {
  const folder = `${SCENES}/nomad-new-leader`;
  const list = readFileSync(`${folder}/detailed.txt`, "utf8").replace(
    /^(prod-server-1.*)alive /m,
    "$1failed",
  );
  const files = [`${new ShellFolder({ list }).path}/list`, `${folder}/peers.txt`];
  const { stdout } = await runInProcess("diagnose", "--format", "json", ...files);
  expect(stdout).toContain("Not checked: Raft's leader (");
});

it("names a command that settles whether five Alertmanagers are one cluster", async () => {
  const file = `${SCENES}/alertmanager-five/members.txt`;
  const { stdout } = await runInProcess("diagnose", file);
  expect(stdout).toContain(`lanekeeper diagnose --lane '*' ${file}`);
  expect(await runInProcess("diagnose", "--lane", "*", file)).toMatchObject({ status: 0 });
});
