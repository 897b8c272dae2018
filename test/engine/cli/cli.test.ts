/** The command line as a whole: help, examples, completion, and answers to wrong arguments. */
import { spawnSync } from "node:child_process";
import path from "node:path";
import { expect, it } from "vitest";
import { EXAMPLES } from "../../../engine/cli/examples.ts";
import { runInProcess as run } from "../../support/inProcess.ts";

it("every example names options that its command has, and stands in its help", async () => {
  const script = (await run("completion", "bash")).stdout;
  const options = new Map(
    [...script.matchAll(/"([a-z -]+) "\*\) words="(.*)" ;;/g)].map(([, name, words]) => [name, words]),
  );
  for (const [command, lines] of Object.entries(EXAMPLES)) {
    expect(options.has(command), command).toBe(true);
    for (const line of lines) {
      expect(line.startsWith(`lanekeeper ${command}`), line).toBe(true);
      for (const [option] of line.matchAll(/(?<= )--[a-z-]+/g))
        expect(options.get(command)?.split(" "), line).toContain(option);
    }
  }
  expect((await run("unmix", "next", "--help")).stdout).toContain(EXAMPLES["unmix next"]?.[0]);
});

it("begins a command's help with examples and its own options, and ends with the ways to connect", async () => {
  const [own, connecting] = (await run("firewall", "--help")).stdout.split("Options: connecting");
  expect(own).toMatch(/Examples:.*\n {2}--allow .*\n {2}--a /s);
  expect(own).not.toContain("--token-file");
  expect(connecting).toContain("--token-file");
});

it("shows the commands of daily work first, and all of them with help --all", async () => {
  const commandsIn = async (...words: string[]): Promise<string[]> =>
    (await run(...words)).stdout.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? [];
  expect((await commandsIn("--help")).join(" ")).toBe(
    "connect check-pool dashboard observe accept history lint cluster firewall force-leave unmix",
  );
  expect(await commandsIn("help", "--all")).toEqual(expect.arrayContaining(["connect", "peers-json", "mcp"]));
  expect((await run("rehears")).stderr).toContain("Did you mean rehearse?");
});

it("prints its version, and completes the words of each command", async () => {
  expect((await run("--version")).stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
  const script = (await run("completion", "bash")).stdout;
  const ask = (...words: string[]): string => {
    const line = words.map((word) => `"${word}"`).join(" ");
    const text = `${script}\nCOMP_WORDS=(lanekeeper ${line}); COMP_CWORD=${words.length}; _lanekeeper; echo "\${COMPREPLY[*]}"`;
    return spawnSync("bash", ["-c", text], { encoding: "utf8" }).stdout.trim();
  };
  expect(ask("unm")).toBe("unmix");
  expect(ask("unmix", "pl")).toBe("plan");
  expect(ask("lint", ".", "--forma")).toBe("--format");
  for (const shell of ["csh", "toString"])
    expect(await run("completion", shell)).toMatchObject({ status: 2, stdout: "" });
});

it("ends with 2 at wrong words, and says in one line what is wrong with which", async () => {
  const wrong: readonly (readonly [words: readonly string[], saying: string])[] = [
    [["lnt"], "Did you mean lint?"],
    [["observe"], "give the gossip address of one member"],
    [["observe", "--cidr", "10.1.2.3/8", "10.1.0.4"], "did you mean 10.0.0.0/8?"],
    [["lint", "--format", "xml"], "Allowed choices are stylish"],
    [["dashboard", "10.1.0.4", "--port", "x"], "--port: x isn't a port number"],
    [["dashboard", "--kube", "prod", "--kube", "stage"], "dashboard takes one --kube"],
    [["observe", "127.0.0.1:1", "--plane", "wan", "--plane", "lan"], "observe takes one --plane"],
    [["observe", "--http", "127.0.0.1:1", "--http"], "give each --http its address"],
    [["unmix", "plan", "--a", "dc1", "--a", "dc2"], "plan takes one --a"],
  ];
  for (const [words, saying] of wrong) {
    const { status, stdout, stderr } = await run(...words);
    expect([status, stdout], words.join(" ")).toEqual([2, ""]);
    expect(stderr).toContain(saying);
    expect(stderr.trim().split("\n").length).toBeLessThanOrEqual(3);
  }
});

it("says in one sentence what the system refuses, and that Node is too old", () => {
  const refused: readonly (readonly [line: string, saying: string])[] = [
    ...(process.platform === "linux"
      ? [["lanekeeper schema >/dev/full", "cannot print: the disk is full"] as const]
      : []),
    ["cd $(mktemp -d) && rmdir $PWD && lanekeeper lint .", "the working folder: there is no such folder"],
    [`lanekeeper firewall --a dc1 --b dc2 --from "$list" -o /dev/null/x`, "/dev/null/x/rules.sh: "],
    [
      `node --import "data:text/javascript,Object.defineProperty(process.versions,'node',{value:'20.19.0'})" "$program"`,
      "lanekeeper needs Node 22 or newer; this is Node 20.19.0.",
    ],
  ];
  const program = path.resolve("dist/lanekeeper.cjs");
  const list = path.resolve("test/fixtures/stored/v1/members.txt");
  const env = { ...process.env, program, list };
  for (const [line, saying] of refused) {
    const { status, stderr } = spawnSync("sh", ["-c", `lanekeeper() { node "$program" "$@"; }; ${line}`], {
      encoding: "utf8",
      env,
    });
    expect(stderr).toContain(saying);
    expect([status, stderr.trim().split("\n").length], stderr).toEqual([2, 1]);
  }
});
