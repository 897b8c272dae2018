/** Runs rules over a fleet. Reports about an agent or a lane are kept until that agent or lane changes. */
import type { LintFinding, Fix, ResolvedFix, RelatedLocation } from "./finding.ts";
import type { Agent } from "./model/agent.ts";
import { addTo, areSame, flattened } from "../base/collections.ts";
import type { JoinContact } from "./model/contacts.ts";
import type { Fleet } from "./model/fleet.ts";
import { areCertain } from "./model/relation.ts";
import type { SourceOf } from "./model/source.ts";
import type { AgentRule, Rule, RuleReport } from "./rule.ts";

interface AgentReports {
  readonly own: readonly Reported[];
  /**
   * The agent's contacts when its joins last had no findings. The join rules are skipped while these are
   * unchanged.
   */
  soundContacts: readonly JoinContact[] | undefined;
}

interface LaneReports {
  readonly agents: readonly Agent[];
  readonly reports: readonly Reported[];
}

type Reported = readonly [rule: Rule, report: RuleReport];

export class RuleRunner {
  /** An `Agent` never changes: after an edit there is a new one, and the rules run again. */
  private readonly ofAgents = new WeakMap<Agent, AgentReports>();
  private ofLanes = new Map<string, LaneReports>();
  private readonly rules: { readonly [Scope in Rule["scope"]]: readonly (Rule & { scope: Scope })[] };

  constructor(rules: readonly Rule[]) {
    this.rules = {
      agent: rules.filter((rule) => rule.scope === "agent"),
      joins: rules.filter((rule) => rule.scope === "joins"),
      lane: rules.filter((rule) => rule.scope === "lane"),
      fleet: rules.filter((rule) => rule.scope === "fleet"),
    };
  }

  /** All findings, by path. */
  run(fleet: Fleet, sources: SourceOf): ReadonlyMap<string, readonly LintFinding[]> {
    const found = new Map<string, LintFinding[]>();
    const seen = new Set<string>();
    for (const [rule, report] of this.reports(fleet)) {
      // Several agents may read one file: report its mistake once, not once for each agent.
      const key = `${rule.code}|${report.at.path}|${report.at.span.start}|${report.subject ?? ""}`;
      const finding = seen.has(key) ? undefined : toFinding(rule, report, sources);
      if (finding === undefined) continue;
      seen.add(key);
      addTo(found, finding.path, finding);
    }
    return found;
  }

  private reports(fleet: Fleet): Reported[] {
    const found: (readonly Reported[])[] = [
      flattened(fleet.index.filter(isReal), (agent) => this.aboutAgent(agent, fleet)),
    ];
    const lanes = new Map<string, LaneReports>();
    for (const lane of fleet.lanes) {
      const { id, agents } = lane;
      const before = this.ofLanes.get(id);
      const isSame = before !== undefined && areSame(before.agents, agents);
      const reports = isSame
        ? before.reports
        : collectReports(this.rules.lane, (rule) => rule.check(lane, fleet));
      lanes.set(id, { agents, reports });
      found.push(reports);
    }
    this.ofLanes = lanes;
    found.push(collectReports(this.rules.fleet, (rule) => rule.check(fleet)));
    return found.flat();
  }

  private aboutAgent(agent: Agent, fleet: Fleet): readonly Reported[] {
    let known = this.ofAgents.get(agent);
    if (known === undefined) {
      known = {
        own: collectReports(rulesFor(agent, this.rules.agent), (rule) => rule.check(agent, fleet)),
        soundContacts: undefined,
      };
      this.ofAgents.set(agent, known);
    }
    const contacts = fleet.contacts.of(agent);
    if (known.soundContacts === contacts) return known.own;
    const ofJoins = collectReports(rulesFor(agent, this.rules.joins), (rule) => rule.check(agent, fleet));
    if (ofJoins.length === 0) known.soundContacts = contacts;
    return [...known.own, ...ofJoins];
  }
}

function rulesFor<R extends AgentRule>({ product }: Agent, rules: readonly R[]): R[] {
  return rules.filter(({ products }) => products?.includes(product) ?? true);
}

function isReal({ isDev }: Agent): boolean {
  return !isDev;
}

function collectReports<R extends Rule>(
  rules: readonly R[],
  check: (rule: R) => Iterable<RuleReport>,
): Reported[] {
  const found: Reported[] = [];
  for (const rule of rules) for (const report of check(rule)) found.push([rule, report]);
  return found;
}

/** Returns undefined if the report's file isn't open, which should never happen. */
function toFinding(rule: Rule, report: RuleReport, sources: SourceOf): LintFinding | undefined {
  const source = sources(report.at.path);
  if (source === undefined) return undefined;

  const related = (report.related ?? []).flatMap(({ at, message }): RelatedLocation[] => {
    const location = sources(at.path)?.locate(at.span);
    return location === undefined ? [] : [{ message, ...location }];
  });

  const fixable = report.at.isIndirect === true ? undefined : report;
  const fix = resolveFix(fixable?.fix, sources);
  const choices = (fixable?.choices ?? []).flatMap((choice) => resolveFix(choice, sources) ?? []);

  return {
    rule: rule.id,
    code: rule.code,
    severity: severityOf(rule, report),
    message: report.message,
    related,
    ...source.locate(report.at.span),
    ...(fix === undefined ? {} : { fix }),
    ...(choices.length === 0 ? {} : { choices }),
    ...(report.tags === undefined ? {} : { tags: report.tags }),
  };
}

function severityOf(
  rule: Rule,
  { severity = rule.severity, restsOn = [] }: RuleReport,
): LintFinding["severity"] {
  return severity === "error" && !areCertain(restsOn) ? "warning" : severity;
}

/** Maps the fix to the files as they were saved; undefined if one of them isn't open. */
function resolveFix(fix: Fix | undefined, sources: SourceOf): ResolvedFix | undefined {
  if (fix === undefined) return undefined;
  const edits = fix.edits.flatMap((edit) => sources(edit.path)?.edit(edit) ?? []);
  // Don't overwrite a template tag: its value is in another file.
  const overwritesTag = fix.edits.some(({ path, span }) =>
    /\{%|\{\{(?!\s*Get[A-Z])/.test(sources(path)?.slice(span) ?? ""),
  );
  return edits.length < fix.edits.length || overwritesTag ? undefined : { ...fix, edits };
}
