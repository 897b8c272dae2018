/** Finds two pools that should be one. That makes sense only for pools that the user named together. */
import { NO_EVIDENCE, type NamedPool } from "../../diagnose/evidence/evidence.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import { onePoolHint } from "../../diagnose/health/fromEvidence.ts";
import { examine } from "../../diagnose/examine/examine.ts";
import type { Finding } from "../../diagnose/model/finding.ts";

/** A finding if the two pools list each other as failed, or look like the halves of one pool. */
export function twoHalves(...pools: readonly [NamedPool, NamedPool]): Finding | undefined {
  const lists = pools.map(({ view }) => ({ ...new ViewReader().list(view), reporter: "" }));
  const hint = onePoolHint(lists.flatMap(({ members }) => members.filter(({ state }) => state === "alive")));
  if (hint === undefined) return undefined;

  return examine({ ...NO_EVIDENCE, lists }).findings.find(
    ({ kind }) => kind === "split" || kind === "notJoined",
  );
}
