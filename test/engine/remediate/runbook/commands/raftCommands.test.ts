/** The second save of the runbook with a firewall, as printed, against the stand-in for Consul. */
import { expect, it, onTestFinished } from "vitest";
import { openJournal, withOffer } from "../../../../../engine/remediate/runbook/state/journal.ts";
import {
  restoreCommands,
  saveAgainCommands,
  saveCommands,
} from "../../../../../engine/remediate/runbook/commands/raftCommands.ts";
import { commandBlocks } from "../../../../../engine/view/separation/runbookPage.ts";
import { Hosts } from "../shortCure/hosts.ts";
import { caseOf, NOW } from "../shortCure/outputs.ts";

it.skipIf(process.platform !== "linux").each([
  ["more data of b", "data of b", "more data of b"],
  ["data of a", "data of b", "data of b"],
  ["data of a", "", "data of b"],
])("a side that then holds “%s”, with the mark “%s”, gets “%s”", (held, MARK, restores) => {
  const journal = withOffer(openJournal(caseOf(), NOW), "saveAgain", NOW);
  const hosts = new Hosts(journal);
  onTestFinished(() => hosts.remove());
  const run = (lines: readonly string[], block: number): void => {
    const line = commandBlocks(lines).at(block)?.lines.join("\n") ?? "false";
    expect(
      hosts.run({ host: "b1", line, script: "" }, { MARK, CONSUL_HTTP_TOKEN: "0000-1111" }),
    ).toMatchObject({ code: 0 });
  };

  run(saveCommands(journal).lines, -1);
  hosts.write("b1/state.bin", held);
  run(saveAgainCommands(journal, "b").lines, 0);
  run(restoreCommands(journal, "b").lines, 0);
  expect(hosts.state().restores).toBe(restores);
});
