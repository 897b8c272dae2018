/**
 * `--format sarif`: SARIF 2.1.0, which code scanning services keep, compare between runs and show beside the
 * code.
 */
import { jsonText } from "../../base/json.ts";
import type {
  ArtifactChange,
  ArtifactLocation,
  Location,
  Log,
  Notification,
  Region,
  ReportingDescriptor,
  Result as SarifResult,
} from "sarif";
import { t, textOf } from "../../base/message.ts";
import type { LintFinding, FindingLocation, Fix, Severity } from "../finding.ts";
import type { LintReport, ReportedRule } from "./report.ts";
import { sentencesOf, uncheckedSentences } from "./verdict.ts";

const SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json";
const LEVEL = {
  error: "error",
  warning: "warning",
  information: "note",
  hint: "note",
} as const satisfies Record<Severity, SarifResult.level>;
/** Must never change: a service compares a fingerprint only with those of the same name. */
const FINGERPRINT = "lanekeeper/v1";
const ROOT = "%SRCROOT%";
/** Matches example keys in rule pages. They are masked, because the linted cluster may really use one. */
const EXAMPLE_KEY = /[A-Za-z0-9+/]{22,43}={1,2}/g;

/** The first paragraph of a rule's page: what goes wrong, and what to do. */
const LEAD = /^# .+\n\n`GM\d+`.*\n\n(.+)/;

export function sarifReport(report: LintReport): string {
  const { findings, fingerprints, rules, verdict, version } = report;
  const ruleIndex = new Map(rules.map(({ id }, index) => [id, index]));
  const log: Log = {
    $schema: SCHEMA,
    version: "2.1.0",
    runs: [
      {
        tool: { driver: { name: "Lanekeeper", semanticVersion: version, rules: rules.map(descriptor) } },
        columnKind: "utf16CodeUnits",
        invocations: [{ executionSuccessful: true, toolExecutionNotifications: notifications(report) }],
        properties: { verdict },
        results: findings.map((finding) =>
          result(finding, ruleIndex.get(finding.rule), fingerprints.get(finding)),
        ),
      },
    ],
  };
  return `${jsonText(log, 2)}\n`;
}

function notifications({ verdict, notChecked }: LintReport): Notification[] {
  const gaps = sentencesOf(verdict, "gap").map((text): Notification => ({
    level: "warning",
    message: { text },
  }));
  const places = notChecked.map(({ path, line, reason }): Notification => ({
    level: "note",
    message: { text: t`Not checked: ${reason}.` },
    locations: [locationIn(path, { startLine: line })],
  }));
  const unchecked = uncheckedSentences(verdict).map((text): Notification => ({
    level: "note",
    message: { text },
  }));
  return [...gaps, ...places, ...unchecked];
}

function descriptor(rule: ReportedRule): ReportingDescriptor {
  const lead = LEAD.exec(rule.page ?? "")?.[1] ?? t`${rule.summary}.`;
  return {
    id: rule.id,
    name: rule.code,
    shortDescription: { text: textOf(rule.summary) },
    fullDescription: { text: lead },
    help: {
      text: lead,
      ...(rule.page === undefined ? {} : { markdown: rule.page.replace(EXAMPLE_KEY, "•••") }),
    },
    defaultConfiguration: { level: LEVEL[rule.severity] },
    properties: { code: rule.code, tags: ["gossip", "configuration"] },
  };
}

function result(
  finding: LintFinding,
  ruleIndex: number | undefined,
  fingerprint: string | undefined,
): SarifResult {
  return {
    ruleId: finding.rule,
    ...(ruleIndex === undefined ? {} : { ruleIndex }),
    level: LEVEL[finding.severity],
    message: { text: finding.message },
    locations: [toLocation(finding)],
    ...(finding.related.length === 0
      ? {}
      : {
          relatedLocations: finding.related.map((location, id) => ({
            id,
            ...toLocation(location),
            message: { text: location.message },
          })),
        }),
    ...(fingerprint === undefined ? {} : { partialFingerprints: { [FINGERPRINT]: fingerprint } }),
    ...(finding.fix === undefined ? {} : { fixes: [fix(finding.fix)] }),
  };
}

function toLocation({ path, line, column, endLine, endColumn }: FindingLocation): Location {
  return locationIn(path, { startLine: line, startColumn: column, endLine, endColumn });
}

function locationIn(path: string, region: Region): Location {
  return { physicalLocation: { artifactLocation: artifactAt(path), region } };
}

function fix({ title, edits }: Fix): NonNullable<SarifResult["fixes"]>[number] {
  const paths = [...new Set(edits.map(({ path }) => path))];
  return {
    description: { text: title },
    artifactChanges: paths.map((path): ArtifactChange => ({
      artifactLocation: artifactAt(path),
      replacements: edits
        .filter((edit) => edit.path === path)
        .map(({ span, text }) => ({
          deletedRegion: { charOffset: span.start, charLength: span.end - span.start },
          insertedContent: { text },
        })),
    })),
  };
}

/** Relative to the root, except for a file on another drive of Windows. */
function artifactAt(path: string): ArtifactLocation {
  const uri = path.split("/").map(encodeURIComponent).join("/");
  return /^[a-z]:\//i.test(path) ? { uri: `file:///${uri.replace("%3A", ":")}` } : { uri, uriBaseId: ROOT };
}
