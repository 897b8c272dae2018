/** What `cure.sh` printed on Consul 1.21.4, after a merge of `prod` with `stage` or with a laptop. */
import { readFileSync } from "node:fs";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { caseOfList, NOW } from "./outputs.ts";

export function captured(scene: "frozen" | "onceOne" | "cut" | "stray") {
  const read = (name: string): string =>
    readFileSync(`test/fixtures/cureReports/${scene}/${name}.txt`, "utf8");
  const names = { a: "prod", b: scene === "stray" ? "laptop" : "stage" };
  const runbookCase = { ...caseOfList(read("members"), `${names.a}*`, `${names.b}*`), names };
  const numberOf = (host: string): number => runbookCase.members.findIndex(({ name }) => name === host);

  const atStep2: Journal = { ...openJournal(runbookCase, NOW), verified: { copy: NOW } };
  const output = (name: string): string =>
    read(name).replace(
      /RUNBOOK\/\d+ (\S+)$/gm,
      (_, host: string) => `${runbookCase.id}/${numberOf(host)} ${host}`,
    );
  return { atStep2, output };
}
