/** What the linter and the rehearsal foretell is what real agents did with the same files. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { rehearse } from "../../../../engine/simulate/rehearse/rehearse.ts";
import { readWorkspace } from "../../lint/workspaces.ts";
import { sampleOf } from "../../../support/longRun.ts";

/** Another folder of such workspaces can be tried: `POOLS=DIR`. */
const FOLDER = process.env.POOLS ?? "test/fixtures/pools";

interface Real {
  readonly outcome: string;
  readonly medianSeconds?: number;
  readonly onlyIn?: string;
}

/** Rules that say that agents of two pools meet, or that a barrier between them is all that is left. */
const MEETING = /^GM(?:10[1-7]|20[1-7]|306|50[34]|607|704|80[1-3]|90[24]|100[45])$/;

describe("as real agents did", () => {
  const names = readdirSync(FOLDER, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  it.each(sampleOf(names.map(({ name }) => name).sort()))("%s", (name) => {
    const real = JSON.parse(readFileSync(path.join(FOLDER, name, "real.json"), "utf8")) as Real;
    const session = createSession(readWorkspace(path.join(FOLDER, name, "ws")), { rules: RULES });
    const found = session
      .findings()
      .filter(({ code, severity }) => MEETING.test(code) && (severity === "error" || severity === "warning"));
    const { merges, crossings } = rehearse(session);
    const isMerged = real.outcome === "merged";
    expect({
      rehearsed: merges.some(({ needsKeys }) => isMerged || !needsKeys),
      linted: isMerged ? found.length > 0 : isMerged,
    }).toEqual({
      rehearsed: isMerged,
      linted: isMerged,
    });
    if (real.outcome === "apart")
      expect({ found: found.map(({ code }) => code), crossings: crossings.length }).toEqual({
        found: [],
        crossings: 0,
      });
    if (real.onlyIn !== undefined)
      expect(merges.flatMap(({ result }) => result.mergedPools.map(({ product }) => product))).toEqual([
        real.onlyIn,
      ]);
    if (real.medianSeconds !== undefined) {
      const ratio = (merges[0]?.result.wholeMs ?? 0) / 1_000 / real.medianSeconds;
      expect(Math.max(ratio, 1 / ratio)).toBeLessThan(1.5);
    }
  });
});
