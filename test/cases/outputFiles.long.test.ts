/** No command that writes files destroys one: not a file of the user's, and not its own earlier output. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { configWithErrors, mergedMembers, ShellFolder } from "../support/shell.ts";

const INPUTS = {
  "few/consul.hcl": configWithErrors(2),
  "many/consul.hcl": configWithErrors(300),
  "few.txt": mergedMembers(6),
  "many.txt": mergedMembers(600),
  "pool.lkrec": readFileSync("test/fixtures/stored/v1/pool.lkrec", "utf8"),
};
const SIDES = "--a dc1 --b dc2";

/** The commands that may replace their earlier output, each with a small and a large one. */
const REPLACING = [
  { file: "out", command: "lint INPUT --write-baseline out", small: "few", large: "many" },
  {
    file: "out/rules.sh",
    command: `firewall ${SIDES} --from INPUT -o out`,
    small: "few.txt",
    large: "many.txt",
  },
  {
    file: "out/force-leave-a.sh",
    command: `force-leave ${SIDES} --from INPUT -o out`,
    small: "few.txt",
    large: "many.txt",
  },
  {
    file: "out",
    command: "cluster export --format compose --dc INPUT -o out",
    small: "dc1=1+1",
    large: "dc1=3+30",
  },
];

/** A limit of 1 KiB on the size of files stands in for a full disk. */
const FULL_DISK = "ulimit -f 1;";

describe.skipIf(process.platform === "win32")("output files", () => {
  it.each([
    ...REPLACING.map(({ file, command, small }) => [command.replace("INPUT", small), file]),
    [`firewall ${SIDES} --from few.txt -o out`, "out/README.md"],
    [`unmix plan ${SIDES} --from few.txt -o out`, "out/README.md"],
    [`unmix plan ${SIDES} --from few.txt -o out`, "out/runbook.md"],
    ["redact pool.lkrec -o out", "out"],
  ])("%s keeps the user's %s, and writes nothing else", (command, file) => {
    const folder = new ShellFolder({ ...INPUTS, [file]: "# Our notes on Lanekeeper\n" });
    const before = folder.files();
    expect(folder.run(`lanekeeper ${command}`)).toMatchObject({
      code: 2,
      err: expect.stringContaining(`cannot write ${file}: `),
    });
    expect(folder.files()).toEqual(before);
  });

  it.each(REPLACING)(
    "$command replaces its own output, but not on a full disk",
    ({ file, command, small, large }) => {
      const folder = new ShellFolder(INPUTS);
      const run = (input: string, first = "") =>
        folder.run(`${first} lanekeeper ${command.replace("INPUT", input)}`);
      run(small);
      const before = folder.files();
      expect(before).toHaveProperty([file]);
      expect(run(large, FULL_DISK)).toMatchObject({
        code: 2,
        err: expect.stringContaining(`cannot write ${file}: `),
      });
      expect(folder.files()).toEqual(before);
      run(large);
      expect(folder.files()[file]).not.toBe(before[file]);
    },
  );

  it.each([`unmix plan ${SIDES} --from few.txt -o out`, "redact pool.lkrec -o out"])(
    "%s leaves nothing on a full disk, and can be run again",
    (command) => {
      const folder = new ShellFolder(INPUTS);
      expect(folder.run(`${FULL_DISK} lanekeeper ${command}`)).toMatchObject({
        code: 2,
        err: expect.stringMatching(/ out\b/),
      });
      expect(folder.files()).toEqual(INPUTS);
      expect(folder.run(`lanekeeper ${command}`).code).toBe(0);
    },
  );

  it("lint --fix leaves a config whole on a full disk", () => {
    const files = {
      "consul.hcl": `datacenter = "OSL"\nretry_join = ["10.1.0.11"]\n${"# a comment\n".repeat(200)}`,
    };
    const folder = new ShellFolder(files);
    expect(folder.run(`${FULL_DISK} lanekeeper lint --fix`)).toMatchObject({
      code: 2,
      err: expect.stringContaining("not fixed consul.hcl"),
    });
    expect(folder.files()).toEqual(files);
  });

  it("unmix status shows the step where it can't write", () => {
    const folder = new ShellFolder(INPUTS);
    folder.run(`lanekeeper unmix plan ${SIDES} --from few.txt -o out`);
    const before = folder.files();
    expect(folder.run("ulimit -f 0; lanekeeper unmix status out")).toMatchObject({
      code: 0,
      out: expect.stringMatching(/step 1 of/i),
    });
    expect(folder.files()).toEqual(before);
  });
});
