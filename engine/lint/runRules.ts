/** Runs rules over a fleet. Reports about an agent or a lane are kept until that agent or lane changes. */
import type { Finding, Fix, PlacedFix, RelatedPlace } from "./finding.ts";
import type { Agent } from "./model/agent.ts";
import { addTo } from "./model/collections.ts";
import type { Fleet } from "./model/fleet.ts";
import { areCertain } from "./model/relation.ts";
import type { Source } from "./model/source.ts";
import type { Report, Rule } from "./rule.ts";

type Sources = (path: string) => Source | undefined;

interface LaneReports {
  readonly agents: readonly Agent[];
  readonly reports: readonly Report[];
}

export class RuleRunner {
  /** What agent rules reported. An `Agent` never changes: after an edit there is a new one, and the rules run again. */
  private readonly ofAgents = new WeakMap<Agent, Map<Rule, readonly Report[]>>();
  private ofLanes = new Map<string, LaneReports>();

  constructor(private readonly rules: readonly Rule[]) {}

  /** All findings, by path. */
  run(fleet: Fleet, sources: Sources): ReadonlyMap<string, readonly Finding[]> {
    const found = new Map<string, Finding[]>();
    const seen = new Set<string>();
    const lanes = new Map<string, LaneReports>();
    for (const rule of this.rules) {
      for (const report of this.reportsOf(rule, fleet, lanes)) {
        const finding = findingOf(rule, report, sources);
        // Several agents may read one file: report its mistake once, not once for each agent.
        const key = finding === undefined ? "" : `${finding.code}|${finding.path}|${finding.span.start}`;
        if (finding === undefined || seen.has(key)) continue;
        seen.add(key);
        addTo(found, finding.path, finding);
      }
    }
    this.ofLanes = lanes;
    return found;
  }

  private reportsOf(rule: Rule, fleet: Fleet, lanes: Map<string, LaneReports>): readonly Report[] {
    switch (rule.scope) {
      case "agent":
        return fleet.agents
          .filter(({ isDev }) => !isDev)
          .flatMap((agent) => this.ofAgent(rule, agent, fleet));
      case "lane":
        return fleet.lanes.flatMap((lane) => {
          const key = `${rule.id}|${lane.id}`;
          const before = this.ofLanes.get(key);
          const isSame =
            before?.agents.length === lane.agents.length &&
            before.agents.every((a, i) => a === lane.agents[i]);
          const entry =
            isSame && before !== undefined
              ? before
              : { agents: lane.agents, reports: [...rule.check(lane, fleet)] };
          lanes.set(key, entry);
          return entry.reports;
        });
      case "fleet":
        return [...rule.check(fleet)];
    }
  }

  private ofAgent(rule: Rule & { scope: "agent" }, agent: Agent, fleet: Fleet): readonly Report[] {
    const known = this.ofAgents.get(agent) ?? new Map<Rule, readonly Report[]>();
    const before = known.get(rule);
    if (before !== undefined) return before;
    const reports = [...rule.check(agent, fleet)];
    known.set(rule, reports);
    this.ofAgents.set(agent, known);
    return reports;
  }
}

/** `undefined` for a report about a file that isn't open, which no rule makes. */
function findingOf(rule: Rule, report: Report, sources: Sources): Finding | undefined {
  const source = sources(report.at.path);
  if (source === undefined) return undefined;
  const related = (report.related ?? []).flatMap(({ at, message }): RelatedPlace[] => {
    const place = sources(at.path)?.place(at.span);
    return place === undefined ? [] : [{ ...place, message }];
  });
  const fix = placed(report.fix, sources);
  const choices = (report.choices ?? []).flatMap((choice) => placed(choice, sources) ?? []);
  return {
    ...source.place(report.at.span),
    rule: rule.id,
    code: rule.code,
    severity: severityOf(rule, report),
    message: report.message,
    related,
    ...(fix === undefined ? {} : { fix }),
    ...(choices.length === 0 ? {} : { choices }),
    ...(report.tags === undefined ? {} : { tags: report.tags }),
  };
}

function severityOf(rule: Rule, { severity = rule.severity, restsOn = [] }: Report): Finding["severity"] {
  return severity === "error" && !areCertain(restsOn) ? "warning" : severity;
}

/** The fix for the files as they were saved; undefined if one of them isn't open. */
function placed(fix: Fix | undefined, sources: Sources): PlacedFix | undefined {
  const edits = (fix?.edits ?? []).flatMap((edit) => sources(edit.path)?.edit(edit) ?? []);
  // Where a template's tag stands, the value is in another file.
  const overTag = (fix?.edits ?? []).some(({ path, span }) =>
    /\{\{(?!\s*Get[A-Z])/.test(sources(path)?.slice(span) ?? ""),
  );
  return fix === undefined || edits.length < fix.edits.length || overTag ? undefined : { ...fix, edits };
}
