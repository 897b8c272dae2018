/** A terminal keeps no list of runbooks. It can only look in `./unmix`, where every printed command puts one. */
import { existsSync } from "node:fs";

export async function hasOpenRunbook(folder = "unmix"): Promise<boolean> {
  if (!existsSync(`${folder}/journal.json`)) return false;

  const { readJournal } = await import("../../io/files/runbookFolder.ts");
  const { RunbookDriver } = await import("../../remediate/runbook/driver.ts");
  const journal = readJournal(folder);
  return !journal.ok || new RunbookDriver(journal.value, Date.now()).state().status.current !== undefined;
}
