/** `lanekeeper unmix verify`, run on the router of a lab: it reaches both sides and belongs to neither. */
import path from "node:path";
import { eventually } from "../support/agents/agents.ts";
import type { Outcome } from "./lab.ts";
import type { SerfLab } from "./serfLab.ts";

export function verifyFromRouter(pools: SerfLab, words: readonly string[]): Promise<Outcome> {
  const from = ["--from", pools.address("a1"), "--a", "dc1", "--b", "dc2"];
  return lanekeeper(pools, "unmix", "verify", ...from, ...words);
}

/** Runs any `lanekeeper` command on the router. */
export function lanekeeper({ lab }: SerfLab, ...words: readonly string[]): Promise<Outcome> {
  return lab.exec("rt", process.execPath, [path.resolve("dist/lanekeeper.cjs"), ...words]);
}

/** Verifies again until every pair has a result: on a busy machine, some questions stay without an answer. */
export function toldByAll(pools: SerfLab, words: readonly string[]): Promise<Outcome> {
  let last = "";
  return eventually(
    () => `every pair to tell something: ${last}`,
    async () => {
      const outcome = await verifyFromRouter(pools, [...words, "--send"]);
      last = outcome.stdout + outcome.stderr;
      return outcome.stdout.includes(" 0 unknown.") && outcome;
    },
    240_000,
  );
}

/** What a verification says about each of the nine broken cuts, by name: shown, possible, excluded or unknown. */
export function standings({ stdout }: Outcome): Readonly<Record<string, string>> {
  const rows = stdout.matchAll(/^\| (.+?) \| (shown|possible|excluded|unknown) \| /gm);
  return Object.fromEntries([...rows].map(([, name = "", standing = ""]) => [name, standing]));
}
