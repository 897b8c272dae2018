/** The built command in a pseudo-terminal, which util-linux's `script` provides. */
import { describe, expect, it } from "vitest";
import { ShellFolder } from "../../support/shell.ts";

const LOG = "2026/03/01 10:00:00 [INFO] memberlist: Suspect elm-2 has failed, no acks received\n";
/** Keeps the input open until the terminal has shown these words, or for half a minute. */
const until = (words: string): string =>
  `for i in $(seq 300); do grep -qs "${words}" screen && break; sleep 0.1; done`;
const EXPLAIN = '"$NODE" "$LANEKEEPER" explain';

describe.runIf(process.platform === "linux")("on a terminal", () => {
  it("long work shows how far it is, and clears that before its answer", () => {
    const folder = new ShellFolder({
      "a.log": LOG,
      "slow.sh": `(cat a.log; ${until("MB read")}) | ${EXPLAIN}`,
    });
    const { out } = folder.run('TERM=xterm script -qfec "bash slow.sh" screen');
    const lines = out.split("\r\u001b[K");
    expect(lines.at(-2)).toMatch(/^\d+ s {2}0 MB read of standard input$/);
    expect(lines.at(-1)).toContain("no answer from elm-2");
  });

  it("a command that waits for typed input says so", () => {
    const { out } = new ShellFolder().run(
      `(${until("Ctrl-D")}) | TERM=xterm script -qfec '${EXPLAIN}' screen`,
    );
    expect(out).toContain("Reading standard input. Paste the text, then press Ctrl-D.");
  });
});

it("shows nothing in a pipe", () => {
  const { code, err } = new ShellFolder({ "a.log": LOG }).run("(sleep 1.5; cat a.log) | lanekeeper explain");
  expect([code, err]).toEqual([0, ""]);
});
