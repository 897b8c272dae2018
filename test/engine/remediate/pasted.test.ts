/** No name runs where it is pasted into interactive zsh, which has no comments. */
import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { quoteIfNeeded } from "../../../engine/base/shell.ts";
import { FIREWALL_FORMATS } from "../../../engine/remediate/firewall/formats/index.ts";
import { onEach } from "../../../engine/remediate/runbook/commands/agentText.ts";
import { forceLeaveFiles } from "../../../engine/remediate/forceLeave/forceLeaveScript.ts";
import { restartCommands } from "../../../engine/remediate/runbook/commands/labelCommands.ts";
import { sampleJournal } from "../../extension/unmix/sampleJournal.ts";
import { itInLongRun } from "../../support/longRun.ts";
import { ShellFolder } from "../../support/shell.ts";
import { member, policyOf, roster } from "./firewall/rosters.ts";

const NAMES = [
  "a$(hit)",
  "a`hit`",
  "a;hit;",
  "a&hit&",
  "a|hit ",
  "a>hit ",
  "a';hit;'",
  ".(e:hit:) ",
  "=(hit) ",
];
const itInZsh = spawnSync("zsh", ["--version"]).status === 0 ? itInLongRun : it.skip;

const commentsIn = (text: string): string[] => text.split("\n").filter((line) => line.startsWith("# "));

/** Each text is pasted by itself. */
const TEXTS: Record<string, (name: string) => string[]> = {
  hosts: (name) => [
    [...onEach([{ name }], "if it's up"), `: ${quoteIfNeeded(name)}`].join("\n"),
    ...onEach([{ name }]),
  ],
  labels: (name) => [
    ...restartCommands({ ...sampleJournal().case, names: { a: name, b: "b" } }, "acceptLabels").lines,
  ],
  rules: (name) => {
    const members = [
      member({ id: 0, name, ip: "10.1.0.1", datacenter: name }),
      member({ id: 1, name, ip: "10.1.0.2", datacenter: name }),
      member({ id: 2, name: "a", ip: "10.1.0.2", datacenter: name }),
      member({ id: 3, name: "b", ip: "10.2.0.1", datacenter: "dc2" }),
    ];
    const policy = policyOf(roster(members, { name }), {}, [name, "dc2"]);
    const files = FIREWALL_FORMATS.flatMap((format) => format.render(policy));
    return [...new Set(files.flatMap(({ text }) => commentsIn(text)))];
  },
  "force-leave": (name) =>
    forceLeaveFiles(
      {
        kind: "consul",
        plane: "lan",
        partition: "",
        isCleanUp: false,
        batchSize: 1,
        pauseSeconds: 0,
        settleSeconds: 0,
        notes: ["Don't hurry."],
      },
      {
        on: "a",
        kind: "consul",
        sideName: name,
        ownCount: 1,
        otherCount: 1,
        targets: [{ name, prune: false }],
        refused: [{ name, reason: name, advice: "" }],
      },
    ).map(({ text }) => [...commentsIn(text), `: ${quoteIfNeeded(name)}`, ": '"].join("\n")),
};

/** Without a PATH, so that only `hit` can run. */
function runsInZsh(text: string): boolean {
  const folder = new ShellFolder();
  spawnSync("zsh", ["-fis", "+m", "+Z"], { cwd: folder.path, input: `PATH=; hit() { : >hit; }\n${text}\n` });
  return "hit" in folder.files();
}

itInZsh("zsh runs each of these names in a comment", () => {
  expect(NAMES.filter((name) => runsInZsh(`# on ${name}`) || runsInZsh(`# it's ${name}'`))).toEqual(NAMES);
});

describe.each(Object.entries(TEXTS))("the comments of %s", (_, textsWith) => {
  it("hold no such name as it is", () => {
    for (const name of NAMES) expect(textsWith(name).flatMap(commentsIn).join("\n")).not.toContain(name);
  });

  itInZsh(
    "run nothing in zsh",
    () => {
      const texts = [...NAMES, "hit", "e:hit:", "+hit"].flatMap(textsWith);
      expect(texts.filter((text) => text.includes("hit") && runsInZsh(text))).toEqual([]);
    },
    120_000,
  );
});

it("leaves ordinary names as they are", () => {
  const members = ["web-1.dc1", "größe_2", "名前"].map((name) => ({ name }));
  expect(onEach(members, "one at a time")).toEqual(["# one at a time: on web-1.dc1, größe_2 and 名前"]);
});

it("quotes a name that zsh would replace by a program's path", () => {
  expect(quoteIfNeeded("=ls")).toBe("'=ls'");
});
