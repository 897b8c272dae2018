/** A pool as `observe` prints it: a table with its findings, or one line of JSON. */
import { escapeControlChars } from "../base/controlChars.ts";
import { paragraph, rows, table, type Block } from "../base/document.ts";
import { jsonText } from "../base/json.ts";
import { listed, t, textOf } from "../base/message.ts";
import { PRODUCTS } from "../base/products.ts";
import { censusBlocks } from "../diagnose/answer/diagnosisText.ts";
import { preflightReport } from "../io/network/attach.ts";
import { agentFacts } from "../protocol/products/agentFacts.ts";
import { namedFinding, namesOf, type NamedFinding } from "../service/alerts/namedFinding.ts";
import { datacentersOf } from "../view/cluster/clusterDatacenters.ts";
import { datacenterLine } from "../view/members/datacenters.ts";
import type { PoolEvent } from "../view/pool/event.ts";
import { isSeenWhole } from "../view/members/poolFacts.ts";
import { censusJson } from "../view/pool/census.ts";
import { verdictJson } from "../view/report/verdicts.ts";
import { shareOf, type Report } from "../view/report/report.ts";
import { isRingView } from "../view/members/ringRoles.ts";
import { roleOf } from "../view/members/role.ts";
import { countStates, memberRow, type MemberRow, type PoolView } from "../view/pool/poolView.ts";
import type { WholeCluster } from "../view/cluster/wholeCluster.ts";

const COLUMNS = ["NAME", "ADDRESS", "STATE", "ROLE", "BUILD", "DC", "INC"] as const;
const OPTIONAL: ReadonlySet<(typeof COLUMNS)[number]> = new Set(["ROLE", "BUILD"]);

/** The published shape; `version` grows when it changes. */
export function poolJson(view: PoolView, report: Report): unknown {
  const pool = preflightReport(view);
  const isRing = isRingView(view);

  return {
    version: 1,
    pool: {
      seed: pool.answeredBy,
      kind: pool.kind,
      plane: pool.plane,
      encrypted: pool.encrypted,
      members: pool.members,
      datacenters: pool.datacenters,
      attach: view.info.attach,
      isWhole: isSeenWhole(view),
    },
    ...verdictJson(shareOf(report, view)),
    problems: view.problems,
    raft: view.raft ?? [],
    findings: view.findings.map((finding) => namedFinding(view, finding, report)),
    census: view.census === undefined ? null : censusJson(view.census),
    edges: view.edges.map((edge) => ({ ...edge, members: namesOf(view, edge.members) })),
    members: shownMembers(view).map((member) => {
      const { name, ip, port, state, tags, datacenter, versions } = member;
      const incarnation = knownIncarnation(member);
      const ring = isRing ? { datacenter: "", product: datacenter, role: roleOf(view, member.id) } : {};
      return { name, address: ip, port, state, incarnation, tags, datacenter, versions, ...ring };
    }),
  };
}

export function clusterJson({ view }: WholeCluster, report: Report): unknown {
  const findings = [...report.problems, ...report.notes].flatMap(({ live }) =>
    live ? namedFinding(view, live.shown, report) : [],
  );
  return { version: 1, cluster: { states: countStates(view), findings, ...verdictJson(report) } };
}

export function datacentersPart(whole: WholeCluster): Block[] {
  return [rows(datacentersOf(whole).map((each) => [each.name, datacenterLine(each)]))];
}

/** The groups of the pool, to be printed below the table. */
export function censusPart({ census, info }: PoolView): Block[] {
  return census === undefined ? [] : censusBlocks(census, info.name, info.kind);
}

/** One row for each member, in the order of `consul members`. Role and build are left out if no member has them. */
export function membersPart(view: PoolView, membersMax = Infinity): Block[] {
  const members = shownMembers(view).map((member) => ({
    NAME: member.name,
    ADDRESS: member.address,
    STATE: member.state,
    ROLE: roleOf(view, member.id),
    BUILD: agentFacts(member.tags).build,
    DC: member.datacenter,
    INC: String(knownIncarnation(member) ?? ""),
  }));
  const columns = COLUMNS.filter(
    (column) => !OPTIONAL.has(column) || members.some((member) => member[column] !== ""),
  );
  const heads = columns.map((column) => (column === "DC" ? groupHeading(view) : column));
  const body = members.map((member) => columns.map((column) => member[column] || "-"));
  const hidden = body.length - membersMax;
  return [table(heads, body.slice(0, membersMax)), paragraph(hidden > 0 ? `and ${hidden} more members` : "")];
}

/** The heading of the DC column, which holds the product in a ring, and the region for Nomad (see `datacenterOf`). */
function groupHeading(view: PoolView): string {
  if (isRingView(view)) return "PRODUCT";
  return PRODUCTS[preflightReport(view).kind].clusterNoun === "region" ? "REGION" : "DC";
}

function shownMembers(view: PoolView): MemberRow[] {
  const members = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  return members.filter(({ state }) => state !== "reaped").sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * One event as one line of output, the same for live pools and recordings. `pool` names the pool if there are several.
 * `finding`: what a `mixFound` is about, as the view has it.
 */
export function eventText(
  event: PoolEvent,
  format: "json" | "text",
  pool = "",
  finding?: NamedFinding,
): string {
  const shown = eventJson(event);
  if (format === "json")
    return jsonText({
      version: 1,
      ...(pool === "" ? {} : { pool: escapeControlChars(pool) }),
      event: shown,
      ...(finding === undefined ? {} : { finding }),
    });

  const { time, kind, member, by, byRole, detail } = shown;
  const where = pool === "" ? "" : `${escapeControlChars(pool)}  `;
  if (finding !== undefined) return `${time}  ${where}${kind}  ${findingText(finding)}`;
  // Without a member or a witness, the detail is a whole sentence.
  if (member === "" || by === "")
    return `${time}  ${where}${[kind, member, detail].filter((part) => part !== "").join("  ")}`;
  return `${time}  ${where}${kind}  ${member}  ${byRole === "accuser" ? "suspected" : "reported"} by ${by}${detail === "" ? "" : ` (${detail})`}`;
}

export function eventJson(event: PoolEvent) {
  return {
    time: new Date(event.atMs).toISOString(),
    kind: event.kind,
    member: escapeControlChars(event.member),
    by: escapeControlChars(event.by),
    byRole: byRoleOf(event),
    incarnation: knownIncarnation(event),
    detail: escapeControlChars(textOf(event.detail)),
  };
}

export function byRoleOf({ by, isAccusation }: PoolEvent): "accuser" | "reporter" | "" {
  if (by === "") return "";
  return isAccusation === true ? "accuser" : "reporter";
}

function findingText({ certainty, sentence, members, sinceMs, firstStep }: NamedFinding): string {
  const since = new Date(sinceMs).toISOString();
  const who = members.length === 0 ? "" : ` (${textOf(listed(members))}, since ${since})`;
  return escapeControlChars(t`${certainty}: ${sentence}${who}  First safe step: ${firstStep}`);
}

/** An agent's API doesn't report incarnations and gives 0; living members begin with 1. Source: memberlist, setAlive. */
function knownIncarnation({ incarnation }: { readonly incarnation: number }): number | null {
  return incarnation === 0 ? null : incarnation;
}
