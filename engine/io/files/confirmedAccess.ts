/**
 * Which addresses this user has allowed a runbook to contact. A runbook's folder may come from anywhere, so
 * the record is kept outside it: one empty file for each confirmation, named by a hash of all that was
 * confirmed.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import type { Result } from "../../base/result.ts";
import type { SideKey } from "../../diagnose/census/sides.ts";
import { accessArguments } from "../../remediate/runbook/readings/access.ts";
import { SIDES, type RunbookCase } from "../../remediate/runbook/state/case.ts";
import type { Access } from "../../remediate/runbook/state/journal.ts";
import { usualStateFolder } from "./stateFolder.ts";
import { writeFiles, type WriteFailure } from "./writeFiles.ts";

export function isAccessConfirmed(runbookId: string, access: Access): boolean {
  return existsSync(markerFile(runbookId, access));
}

/** Records a confirmation. Call it only if this user has typed every field of `access`, now or earlier. */
export function confirmAccess(runbookId: string, access: Access): Result<undefined, WriteFailure> {
  const marker = { path: markerFile(runbookId, access), content: "", mode: 0o600 };
  return writeFiles([marker], { createFolders: true });
}

/** Records the side that this user's plan was read from, with the secrets in the variables. */
export function confirmOwnSide(runbookCase: RunbookCase, side: SideKey): Result<undefined, WriteFailure> {
  return confirmAccess(sideMark(runbookCase, side), {});
}

/** Undefined for anybody else, whose variables may be those of the other side. */
export function ownSide(runbookCase: RunbookCase): SideKey | undefined {
  const [side, other] = SIDES.filter((each) => isAccessConfirmed(sideMark(runbookCase, each), {}));
  return other === undefined ? side : undefined;
}

function sideMark({ id, openedAtMs }: RunbookCase, side: SideKey): string {
  return `${id} ${openedAtMs} ${side}`;
}

function markerFile(runbookId: string, access: Access): string {
  const hash = createHash("sha256").update(`${runbookId}\n${accessArguments(access)}`);
  return path.join(usualStateFolder(), "confirmed", hash.digest("hex"));
}
