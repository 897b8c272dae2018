/** Decodes the lines of a recording into updates. Checks every index in them before it is used. */
import { fail, ok, type Result } from "../../base/result.ts";
import { type Sentence, t } from "../../base/message.ts";
import type { CensusView } from "../../view/pool/census.ts";
import { allocateColumns, COLUMN_LIST, type MemberColumns } from "../../view/pool/columns.ts";
import type { ViewDelta } from "../../view/pool/delta.ts";
import { EVENT_KINDS, type PoolEvent } from "../../view/pool/event.ts";
import type { ServerSummary } from "../../view/pool/raft.ts";
import {
  type FindingRow,
  NO_TRAFFIC,
  type PoolInfo,
  type PoolView,
  type Reporter,
} from "../../view/pool/poolView.ts";
import {
  savedName,
  type DeltaLine,
  type EventLine,
  type LineCensus,
  type LineColumns,
  type LineFinding,
  type LineReporter,
  type LineSentence,
  type LineServers,
  type ViewLine,
} from "./lineSchemas.ts";
import { fromPublicKind, fromPublicFields } from "../../view/kinds/publicNames.ts";

/** Remembers how many texts, tag sets and members there are so far, because later lines refer to them. */
export class LineDecoder {
  private revision = 0;
  private count = 0;
  private texts = 0;
  private tagSets = 0;
  private answers = new Map<string, Pick<Reporter, "states" | "incarnations">>();

  /** An independent decoder that continues from the same position. */
  copy(): LineDecoder {
    const copy = new LineDecoder();
    copy.revision = this.revision;
    copy.count = this.count;
    copy.texts = this.texts;
    copy.tagSets = this.tagSets;
    copy.answers = this.answers;
    return copy;
  }

  view(line: ViewLine): Result<PoolView, string> {
    const { columns, vantages: reporters, coordinates, info, raft, atMs, count, strings, tagSets } = line;

    this.answers = new Map();
    this.count = line.count;
    this.texts = line.strings.length;
    this.tagSets = line.tagSets.length;

    const wrong =
      this.wrongTagSets(line.tagSets) ??
      this.wrongColumns(columns, line.count, line.count) ??
      this.wrongIds(line);
    if (wrong !== undefined) return fail(wrong);

    this.revision += 1;
    return ok({
      revision: this.revision,
      atMs,
      count,
      strings,
      tagSets,
      info: poolInfo(info),
      columns: memberColumns(columns, line.count, line.atMs),
      coordinates: new Map(coordinates),
      reporters: this.reporters(reporters ?? []),
      accusations: line.accusations ?? [],
      edges: line.edges ?? [],
      findings: line.findings?.map(decodeFinding) ?? [],
      problems: line.problems ?? [],
      ...(line.isSilent === true && { isSilent: true }),
      traffic: line.traffic ?? NO_TRAFFIC,
      ...(raft === undefined ? {} : { raft: raft.map(fromPublicFields) }),
      ...defined({
        servers: line.servers?.map(decodeServers),
        census: line.census && decodeCensus(line.census),
        unreadRings: line.unreadRings,
        hasLoneIngester: line.hasLoneIngester,
      }),
    });
  }

  delta(line: DeltaLine): Result<ViewDelta, string> {
    if (this.revision === 0) return fail(t`a change before the first view`);

    const {
      ids,
      columns,
      strings = [],
      tagSets = [],
      vantages: reporters,
      info,
      edges,
      findings,
      raft,
      servers,
      census,
      ...lists
    } = line;

    const added = line.count - this.count;
    if (added < 0 || added > ids.length) return fail(t`${line.count} members after ${this.count}`);

    this.count = line.count;
    this.texts += strings.length;
    this.tagSets += tagSets.length;

    const wrong =
      this.wrongTagSets(tagSets) ??
      (ids.some((id) => id >= line.count) ? t`a member that is not there` : undefined) ??
      this.wrongColumns(columns, ids.length, line.count) ??
      this.wrongIds(line);
    if (wrong !== undefined) return fail(wrong);

    this.revision += 1;
    return ok({
      ...defined({
        ...lists,
        edges,
        raft: raft?.map(fromPublicFields),
        findings: findings?.map(decodeFinding),
        servers: servers?.map(decodeServers),
        census: census && decodeCensus(census),
        kind: undefined,
        sentences: undefined,
        pool: undefined,
        details: undefined,
      }),
      revision: this.revision,
      atMs: line.atMs,
      count: line.count,
      strings,
      tagSets,
      rows: { ids: Uint32Array.from(ids), columns: memberColumns(columns, ids.length, line.atMs) },
      ...(info === undefined ? {} : { info: poolInfo(info) }),
      ...(reporters === undefined ? {} : { reporters: this.reporters(reporters) }),
    });
  }

  event(line: EventLine): PoolEvent {
    const { event, atMs, member, by, incarnation, detail } = line;
    const rest = {
      atMs,
      member,
      by,
      incarnation,
      ...linksOf(line),
      ...(line.isAccusation && { isAccusation: line.isAccusation }),
    };
    const kind = EVENT_KINDS.find((each) => each === event);
    if (kind !== undefined) return { ...rest, kind, detail };
    return { ...rest, kind: "note", detail: `${event} ${detail}`.trim() };
  }

  private wrongTagSets(sets: readonly (readonly number[])[]): string | undefined {
    return sets.every((set) => set.every((id) => id < this.texts)) ? undefined : t`a tag that is not there`;
  }

  private wrongColumns(columns: LineColumns, rows: number, count: number): string | undefined {
    for (const [name, kind] of COLUMN_LIST) {
      const column = columns[savedName(name, kind)];
      if (column === undefined) continue;
      if (column.length !== rows * (kind.width ?? 1)) return t`columns of different lengths`;
      const limit = { text: this.texts, tagSet: Math.max(1, this.tagSets) }[kind.holds as string] ?? Infinity;
      if (typeof column !== "string" && column.some((id) => (id ?? 0) >= limit))
        return kind.holds === "text" ? t`a text that is not there` : t`tags that are not there`;
    }
    return count === 0 && rows > 0 ? t`rows without members` : undefined;
  }

  private wrongIds({
    accusations = [],
    edges = [],
    findings = [],
    coordinates = [],
  }: Lists): string | undefined {
    const named = [
      ...accusations.flatMap(({ accused, accuser }) => [accused, accuser]),
      ...[...edges, ...findings, ...findings.flatMap(({ sides = [] }) => sides)].flatMap(
        ({ members }) => members,
      ),
      ...coordinates.map(([id]) => id),
    ];
    return named.every((id) => id < this.count) ? undefined : t`a member that is not there`;
  }

  private reporters(lines: readonly LineReporter[]): Reporter[] {
    const reporters = lines.map(
      ({ member, address, answeredAtMs, problem, partial, states, incarnations }) => {
        const before = this.answers.get(address) ?? NO_ANSWER;
        const id = member !== undefined && member < this.count ? member : undefined;
        return {
          member: id,
          address,
          answeredAtMs,
          problem,
          states: states === undefined ? before.states : Uint8Array.from(states, Number),
          incarnations: incarnations === undefined ? before.incarnations : Uint32Array.from(incarnations),
          ...(partial === undefined ? {} : { partial }),
        };
      },
    );
    this.answers = new Map(reporters.map((reporter) => [reporter.address, reporter]));
    return reporters;
  }
}

type Lists = Pick<ViewLine, "accusations" | "edges" | "findings" | "coordinates">;

const NO_ANSWER = { states: new Uint8Array(0), incarnations: new Uint32Array(0) };

function poolInfo({ encrypted, ...rest }: ViewLine["info"]): PoolInfo {
  return { ...rest, encrypted };
}

export function decodeSentence({ pattern, facts }: LineSentence): Sentence {
  return { pattern, args: facts.map((arg) => (typeof arg === "object" ? decodeSentence(arg) : arg)) };
}

function decodeFinding({ subject, ...finding }: LineFinding): FindingRow {
  return { ...finding, kind: fromPublicKind(finding.kind), ...(subject && { subject }) };
}

function decodeCensus(doubts: LineCensus): CensusView {
  return { ...doubts, by: [], groups: [] };
}

function decodeServers({ leader, mayFail, ...rest }: LineServers): ServerSummary {
  return { ...rest, leader, mayFail };
}

function memberColumns(saved: LineColumns, rows: number, atMs: number): MemberColumns {
  const columns = allocateColumns(rows);
  for (const [name, kind] of COLUMN_LIST) {
    const values = saved[savedName(name, kind)] ?? [];
    const column = columns[name];
    for (let i = 0; i < values.length; i += 1) {
      const value = values[i] ?? NaN;
      column[i] = kind.holds === "time" ? atMs - Number(value) : Number(value);
    }
  }
  return columns;
}

/** Removes the fields that are absent, because a delta must not have them as undefined. */
function defined<T extends object>(value: T): { [K in keyof T]: Exclude<T[K], undefined> } {
  const entries = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]: Exclude<T[K], undefined> };
}

/**
 * An event's `fault` and `sequel`. Release 0.1.0 wrote neither field, so for its recordings they are derived
 * from the details "confirms" and "undone: …".
 */
function linksOf({ event, detail, fault, sequel }: EventLine): Pick<PoolEvent, "fault" | "sequel"> {
  if (event === "memberSuspected") return (sequel ?? detail) === "confirms" ? { sequel: "confirms" } : {};
  if (event !== "fault") return {};
  if (fault !== undefined) return sequel === undefined ? { fault } : { fault, sequel };
  const what = detail.replace(/^undone: /, "");
  const number = Array.from(what).reduce(
    (sum, letter) => (Math.imul(sum, 31) + letter.charCodeAt(0)) >>> 0,
    0,
  );
  return what === detail ? { fault: number } : { fault: number, sequel: "undone" };
}
