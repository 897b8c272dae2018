import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { RunbookDriver } from "../../../../engine/remediate/runbook/driver.ts";
import { openJournal, toStoredJournal } from "../../../../engine/remediate/runbook/state/journal.ts";
import { blockedMerge, hasOpenRunbook, runbookHints } from "../../../../engine/service/advice/openRunbook.ts";
import { STORED } from "../../../promises/user.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { A, B, caseOf, OVERWRITTEN, saveOutputs, WINNER } from "../../remediate/runbook/shortCure/outputs.ts";

it("finds an unfinished runbook in its folder", async () => {
  expect(await hasOpenRunbook(`${STORED}/short-cure`)).toBe(true);
  expect(await hasOpenRunbook(`${STORED}/missing`)).toBe(false);
});

it("leads on with the short cure, and takes its sides once one may be stopped", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-runbook-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const runbookCase = caseOf();
  const driver = new RunbookDriver(openJournal(runbookCase, Date.now()), Date.now());
  const save = () =>
    writeFileSync(path.join(folder, "journal.json"), JSON.stringify(toStoredJournal(driver.journal)));
  const confirm = (step: string): void => {
    driver.answer(step, "done");
    driver.advance();
  };

  save();
  const hints = await runbookHints(folder);
  const other = poolOf("lan", { dc1: "a1" });
  other.columns.port.fill(8301);
  const own = { ...other, strings: other.strings.map((text) => text.replace("10.1.0.0", "10.93.1.1")) };
  expect([hints(own).separate, hints(other).separate]).toEqual(["lanekeeper unmix next ./unmix", undefined]);
  expect(await blockedMerge(folder)).toBeUndefined();

  confirm("copy");
  driver.paste({
    text: saveOutputs(runbookCase, WINNER, OVERWRITTEN),
    name: "",
    agent: "",
    atMs: driver.nowMs,
  });
  driver.advance();
  confirm("freeze");
  save();
  expect((await blockedMerge(folder))?.sides.map(({ members }) => members)).toEqual([
    [...A, "a9"],
    [...B, "b9"],
  ]);
});
