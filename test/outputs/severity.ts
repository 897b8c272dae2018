/** Whether all outputs agree on how bad it is, with each other and with the truth. */
import type { Truth } from "./case.ts";
import { colorOf, isAlarming, type Outputs } from "./said.ts";

type Level = "merge" | "error" | "warning" | "gap" | "well";
type Scale =
  | "status"
  | "outcome"
  | "check"
  | "failOnError"
  | "observe"
  | "alarmOnTrouble"
  | "mixed"
  | "page"
  | "bar";

/** What each kind of output may say at each level. The exit codes are those of the manual's reference. */
const ALLOWED: Record<Scale, Record<Level, readonly (string | number)[]>> = {
  status: {
    merge: ["error", "warning"],
    error: ["error"],
    warning: ["warning"],
    gap: ["unchecked"],
    well: ["ok"],
  },
  outcome: {
    merge: ["merged"],
    error: ["trouble"],
    warning: ["trouble", "unknown"],
    gap: ["unknown"],
    well: ["well"],
  },
  check: { merge: [1], error: [1], warning: [1, 2], gap: [2], well: [0] },
  failOnError: { merge: [1], error: [1], warning: [0, 2], gap: [2], well: [0] },
  observe: { merge: [3], error: [4], warning: [0], gap: [0], well: [0] },
  alarmOnTrouble: { merge: [3], error: [4], warning: [4, 5], gap: [5], well: [0] },
  mixed: { merge: [1], error: [0], warning: [0], gap: [0], well: [0] },
  page: {
    merge: ["merge", "red"],
    error: ["amber", "red"],
    warning: ["amber", "grey"],
    gap: ["grey"],
    well: ["green"],
  },
  bar: {
    merge: ["merge", "red"],
    error: ["amber", "red"],
    warning: ["amber", "grey"],
    gap: ["grey"],
    well: ["green"],
  },
};

const LEVELS: Record<NonNullable<Truth["shows"]>, readonly Level[]> = {
  "nothing wrong": ["well", "gap"],
  "failed client": ["warning"],
  trouble: ["warning", "error"],
  outage: ["error"],
  merge: ["merge"],
};

const WORST_FIRST = ["merged", "trouble", "unknown", "well"];
const STATUSES: Record<string, string> = {
  FAIL: "error",
  WARN: "warning",
  " ?? ": "unchecked",
  " OK ": "ok",
};

export function severityFailures(outputs: Outputs, truth: Truth): string[] {
  const level = levelOf(outputs);
  const answers = answersOf(outputs);
  const failures: string[] = [];

  const wrong = answers.filter(([, scale, value]) => !ALLOWED[scale][level].includes(value));
  if (wrong.length > 0) failures.push(`severity: ${level}, but ${listed(wrong)}`);

  const outcomes = answers.filter(([, scale]) => scale === "outcome");
  if (wrong.length === 0 && new Set(outcomes.map(([, , value]) => value)).size > 1)
    failures.push(`outcome: ${listed(outcomes)}`);

  if (truth.shows !== undefined && !LEVELS[truth.shows].includes(level))
    failures.push(`truth: ${truth.shows}, but ${level}: "${outputs.page.text}"`);

  const screens = answers.filter(([, scale]) => scale === "page" || scale === "bar");
  if (new Set(screens.map(([, , color]) => color)).size > 1) failures.push(`color: ${listed(screens)}`);

  const isNothingFound =
    ["well", "gap"].includes(level) && outputs.json.cluster.assessment.reasons.length === 0;
  if (isNothingFound && partsOf(outputs).some(isAlarming))
    failures.push("severity: nothing is found, but a dot, row or link is marked");
  return [...failures, ...redFailures(outputs, truth)];
}

/** The level that the others are held to: the status in JSON, unless `observe` has seen a merge. */
function levelOf({ json, observe }: Outputs): Level {
  const { status } = json.cluster.assessment;
  if (observe.code === 3) return "merge";
  if (status === "error" || status === "warning") return status;
  return status === "ok" ? "well" : "gap";
}

type Answer = readonly [output: string, scale: Scale, value: string | number];

function answersOf({ check, observe, json, metrics, page, clusterRow, statusBar }: Outputs): Answer[] {
  const answers: Answer[] = [
    ["observe", "observe", observe.code],
    ["observe --alarm-on trouble", "alarmOnTrouble", observe.alarmOnTroubleCode],
    ["JSON status", "status", json.cluster.assessment.status],
    ["JSON verdict", "outcome", json.cluster.verdict.outcome],
    ["JSON assessment", "outcome", json.cluster.assessment.outcome],
    ["worst pool in JSON", "outcome", worst(Object.values(json.pools).map(({ verdict }) => verdict.outcome))],
    ["worst lanekeeper_verdict", "outcome", worst(metrics.map(({ verdict }) => verdict))],
    ["lanekeeper_mixed", "mixed", Number(metrics.some(({ mixed }) => mixed === "1"))],
    ["page", "page", colorOf(page)],
    ["side bar", "bar", colorOf(clusterRow)],
    ["status bar", "bar", colorOf(statusBar)],
  ];
  if (check === undefined) return answers;

  return [
    ...answers,
    ["check-pool's mark", "status", STATUSES[check.text.slice(1, 5)] ?? "none"],
    ["check-pool", "check", check.code],
    ["check-pool --fail-on error", "failOnError", check.failOnErrorCode],
    ["check-pool's JSON", "outcome", check.json.assessment.outcome],
  ];
}

/** Red on one screen is red on all. Beside a merge, a screen with room for one mark may show either. */
function redFailures(outputs: Outputs, { shows }: Truth): string[] {
  const { page, clusterRow, statusBar, boxes, links, datacenterRows, linkRows } = outputs;
  const screens = Object.entries({
    page: [colorOf(page)],
    picture: [...links, ...boxes].map(colorOf),
    "side bar": [colorOf(clusterRow)],
    ...(datacenterRows.length > 0 && {
      "its rows": [...datacenterRows, ...linkRows].map(colorOf),
    }),
    "status bar": [colorOf(statusBar)],
  });
  const red = screens.filter(([, colors]) => colors.includes("red")).map(([name]) => name);
  if (red.length === 0) return shows === "outage" ? ["truth: outage, but nothing is red"] : [];

  const others = screens.filter(([name, colors]) => !red.includes(name) && !colors.includes("merge"));
  return others.length === 0
    ? []
    : [`red: ${red.join(", ")}, but not ${others.map(([name]) => name).join(", ")}`];
}

function partsOf({ dots, links, datacenterRows, linkRows }: Outputs): { mark: string }[] {
  return [...dots, ...links, ...datacenterRows, ...linkRows];
}

function worst(outcomes: readonly string[]): string {
  return WORST_FIRST.find((outcome) => outcomes.includes(outcome)) ?? "none";
}

function listed(answers: readonly Answer[]): string {
  return answers.map(([output, , value]) => `${output}=${value}`).join(", ");
}
