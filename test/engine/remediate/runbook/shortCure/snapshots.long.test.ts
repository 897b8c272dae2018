/** Which data the leaving side gets back, from the first save to "Done", through `cure.sh` itself. */
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { stepNumber } from "../../../../../engine/remediate/runbook/runbook.ts";
import { Hosts } from "./hosts.ts";
import { caseOf, NOW } from "./outputs.ts";

let hosts: Hosts;

function giveCleanSnapshot(host: string): void {
  const folder = `${host}/data/raft/snapshots/2-5-1`;
  const data = "old data of b";
  hosts.write(`${folder}/meta.json`, `{"ID":"2-5-1","Size":${data.length}}`);
  hosts.write(`${folder}/state.bin`, data);
}

describe.skipIf(process.platform !== "linux")("the side that leaves", () => {
  beforeEach(() => {
    hosts = new Hosts(openJournal(caseOf(), NOW));
  });
  afterEach(() => hosts.remove());

  it.each([
    ["more data of b", "more data of b"],
    ["data of a", "data of b"],
    ["data of a, which mentions data of b", "data of b"],
  ])("that holds “%s” in step 3 gets “%s”", (held, restores) => {
    hosts.follow((command) => {
      if (stepNumber(hosts.journal) === 3) {
        hosts.write(`${command.host}/state.bin`, held);
        hosts.write(`${command.host}/meta.json`, `{"ID":"3-950-${NOW + 60_000}"}`);
      }
      return hosts.run(command);
    });
    expect(hosts.state()).toMatchObject({ restores, lost: "" });
  });

  it.each(["b1", "b2"])("gets the clean snapshot of %s if the user chooses it", (host) => {
    giveCleanSnapshot(host);
    hosts.leavesOut = /^either /;
    expect(hosts.follow()).toContain("and nothing of a*");
    expect(hosts.state()).toMatchObject({ restores: "old data of b", lost: "" });
  });

  it.each(["b1", "b2"])(
    "keeps the mixed one if the user also runs the command for the clean one of %s",
    (host) => {
      giveCleanSnapshot(host);
      hosts.leavesOut = /^$/;
      let refusal = "";
      const screen = hosts.follow((command) => {
        const { code, said } = hosts.run(command);
        if (code !== 0) refusal += said;
        return { code: 0, said };
      });
      expect(refusal).toMatch(/already.*Nothing was changed/);
      expect(screen).toContain("has the mixed snapshot");
      expect(hosts.state()).toMatchObject({ restores: "data of b", lost: "" });
    },
  );

  it("isn't called clean with a file that the user has named", () => {
    giveCleanSnapshot("b1");
    const line = "tar czf own.snap state.bin; sh cure.sh restore b own.snap --backup";
    const screen = hosts.follow((command) =>
      hosts.run(command.line.includes(" restore ") ? { ...command, line } : command),
    );
    expect(screen).toMatch(/hasn't checked the file.*It may hold data of a\*/);
  });

  it("isn't done without the restart", () => {
    const follow = () =>
      hosts.follow((command) => hosts.run({ ...command, line: command.line.replace(/.* restart .*/, ":") }));
    expect(follow).toThrow(/Step 8.*b1 wasn't restarted.*systemctl restart consul/);
  });
});
