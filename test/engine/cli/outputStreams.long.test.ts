import { execFile, spawn } from "node:child_process";
import { promisify } from "node:util";
import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { configWithErrors, mergedMembers, ShellFolder } from "../../support/shell.ts";
import { serveApi, serveConsul } from "../../support/standInApi.ts";
import { itOnUnix } from "../../support/system.ts";

const INPUTS = {
  "consul.hcl": configWithErrors(1_000),
  "members.txt": mergedMembers(6),
  "pool.lkrec": readFileSync("test/fixtures/stored/v1/pool.lkrec", "utf8"),
};

describe.skipIf(process.platform === "win32")("standard output", () => {
  // `true` has closed the pipe long before Node has started.
  it.each([
    ["lint . | head -n 1", 1],
    ["lint . | true", 1],
    ["lint . nowhere 2>&1 | true", 2],
    ["diagnose members.txt | true", 1],
    ["explain 'no agent writes this' | true", 1],
    ["replay pool.lkrec --assert 'finally state:alive = 999' 2>&- | true", 1],
    ["rules | true", 0],
    ["--help | true", 0],
  ])("%s exits with the command's own code, %i, and says nothing", (command, code) => {
    expect(new ShellFolder(INPUTS).run(`lanekeeper ${command}`)).toMatchObject({ code, err: "" });
  });

  it("a command that has no verdict yet stops with 141", () => {
    expect(new ShellFolder(INPUTS).run("lanekeeper replay pool.lkrec | true").code).toBe(141);
  });

  it("a file that has room for only a part of the output is a failure", () => {
    const command = "ulimit -f 1; lanekeeper firewall --a dc1 --b dc2 --from members.txt > rules.sh";
    expect(new ShellFolder(INPUTS).run(command)).toMatchObject({
      code: 2,
      err: expect.stringContaining("cannot print"),
    });
  });
});

itOnUnix.each([
  [
    "waits for what never comes",
    "process.stdin[Symbol.asyncIterator] = () => ({ next: () => new Promise(() => {}) })",
  ],
  ["throws", "process.stdout.write = () => null.bug"],
])("a command that %s says so and exits with 2", (_, fault) => {
  const folder = new ShellFolder({ ...INPUTS, "fault.cjs": fault });
  expect(folder.run("NODE_OPTIONS='-r ./fault.cjs' lanekeeper diagnose - < members.txt")).toMatchObject({
    code: 2,
    err: expect.stringContaining("the command didn't finish"),
  });
});

itOnUnix("a recording that can't be written is a failure", async () => {
  const command = `ulimit -f 0; "$0" dist/lanekeeper.cjs observe "$1" --once --record "$2/pool.lkrec"`;
  const words = ["-c", command, process.execPath, await serveConsul("dc1"), new ShellFolder().path];
  await expect(promisify(execFile)("sh", words)).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/pool.lkrec failed: there is no room for a file of this size.\n$/),
  });
});

itOnUnix.each([
  ["a closed pipe", "", "the pipe is closed"],
  ["a full log", '>"$3/log"', "there is no room for a file of this size"],
])("a pager outlasts %s, and says so once", async (_, redirection, reason) => {
  const members = ["n1", "n2", "n3"].map((Name, at) => ({
    Name,
    Addr: `127.0.0.${at + 1}`,
    Port: 1,
    Status: 1,
    Tags: { role: "node", dc: "dc1" },
  }));
  const api = await serveApi(({ url }, response) =>
    url === "/v1/agent/members" ? response.end(JSON.stringify(members)) : response.writeHead(403).end(),
  );
  let pages = 0;
  const webhook = await serveApi((_, response) => {
    pages += 1;
    response.end();
  });

  const command = `trap '' XFSZ; ulimit -f 0; exec "$0" dist/lanekeeper.cjs observe "$1" --webhook "$2" ${redirection}`;
  const pager = spawn("sh", ["-c", command, process.execPath, api, webhook, new ShellFolder().path]);
  onTestFinished(() => void pager.kill());
  let said = "";
  pager.stderr.on("data", (part) => (said += String(part)));
  pager.stdout.destroy();
  await vi.waitUntil(() => said.includes("cannot print"), 60_000);

  members.push(
    ...members.map((each) => ({
      ...each,
      Name: `${each.Name}b`,
      Port: 2,
      Tags: { role: "node", dc: "dc2" },
    })),
  );
  await vi.waitUntil(() => pages > 0, 60_000);
  expect(said.match(/cannot print.*/g)).toEqual([`cannot print: ${reason}. The watch goes on.`]);
  expect(pager.exitCode).toBeNull();
});
