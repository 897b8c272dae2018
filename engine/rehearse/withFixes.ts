/** Rehearses files as they are, and again with the quick fixes for lines that reach another pool. Writes nothing. */
import { applyFixes } from "../lint/applyFixes.ts";
import { judge, type Refine } from "../lint/config/judge.ts";
import type { Finding } from "../lint/finding.ts";
import { FixProof } from "../lint/proof.ts";
import { sessionOf, type SessionOptions } from "../lint/session.ts";
import { rehearse, type Rehearsal } from "./rehearse.ts";

export interface RehearsedTwice {
  readonly asIs: Rehearsal;
  /** Undefined if none of these lines has a fix. */
  readonly fixed: { readonly rehearsal: Rehearsal; readonly fixes: readonly AppliedFix[] } | undefined;
}

export interface AppliedFix {
  readonly place: string;
  readonly title: string;
}

/** One fix may uncover the next; the limit stops fixes that undo each other. */
const ROUNDS_MAX = 5;

export function rehearseWithFixes(
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
  refine: Refine,
): RehearsedTwice {
  const asIs = played(texts, options, refine);
  let now = { texts, ...asIs };
  const fixes: AppliedFix[] = [];
  for (let round = 0; round < ROUNDS_MAX && now.rehearsal.crossings.length > 0; round += 1) {
    const lines = new Set(now.rehearsal.crossings.map(({ place }) => place));
    const proven = now.proof.together(now.findings.filter((finding) => lines.has(placeOf(finding))));
    const chosen = proven.flatMap(({ fix }) => fix ?? []);
    const result = applyFixes(chosen, (path) => now.texts.get(path));
    if (result.applied.length === 0) break;
    for (const finding of proven) fixes.push({ place: placeOf(finding), title: finding.fix?.title ?? "" });
    const fresh = new Map([...now.texts, ...result.texts]);
    now = { texts: fresh, ...played(fresh, options, refine) };
  }
  return {
    asIs: asIs.rehearsal,
    fixed: fixes.length === 0 ? undefined : { rehearsal: now.rehearsal, fixes },
  };
}

function played(
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
  refine: Refine,
): { readonly rehearsal: Rehearsal; readonly findings: readonly Finding[]; readonly proof: FixProof } {
  const session = sessionOf(texts, options);
  const { all } = judge(session, [], { refine, baseline: [] });
  return { rehearsal: rehearse(session.fleet), findings: all, proof: new FixProof(session, refine) };
}

function placeOf({ path, line }: Finding): string {
  return `${path}:${line}`;
}
