/** `--format json`: one versioned object, the form that other programs read. Its fields are never renamed. */
import { jsonText } from "../../base/json.ts";
import type { LintFinding } from "../finding.ts";
import type { LintReport } from "./report.ts";

const VERSION = 1;

export function jsonReport({ verdict, findings, notChecked }: LintReport): string {
  return `${jsonText({ version: VERSION, verdict, findings: findings.map(plain), notChecked }, 2)}\n`;
}

function plain(finding: LintFinding): object {
  const { rule, code, severity, path, line, column, endLine, endColumn, message, related } = finding;
  return {
    rule,
    code,
    severity,
    path,
    line,
    column,
    endLine,
    endColumn,
    message,
    related: related.map((location) => ({
      path: location.path,
      line: location.line,
      message: location.message,
    })),
  };
}
