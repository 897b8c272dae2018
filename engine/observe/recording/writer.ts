/**
 * Writes updates as the lines of a recording, until a limit is reached. The caller decides where the lines
 * go.
 */
import * as v from "valibot";
import { ENGLISH, textOf, type Message, type Sentence } from "../../base/message.ts";
import { COLUMN_LIST, type ColumnKind, type MemberColumns, type Numbers } from "../../view/pool/columns.ts";
import type { ViewDelta, WholeParts } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import type { FindingRow, MergeSide, PoolView, Reporter } from "../../view/pool/poolView.ts";
import {
  RECORDING_VERSION,
  savedName,
  type AnyLine,
  type DeltaLine,
  type EventLine,
  type HeaderLine,
  type LineColumns,
  type LineReporter,
  type LineSentence,
  type ViewLine,
} from "./lineSchemas.ts";
import type { Redactor } from "./redact.ts";
import { newsSchema } from "./journalSchema.ts";
import { detailsOf } from "./details.ts";
import { detailsSchema, factsSchema, unchangedTexts, type TextTreatment } from "./reportSchemas.ts";
import { MAIN_POOL, timeOf, mapMessages, type RecordedUpdate, type RecordingEntry } from "./updateSink.ts";
import { toPublicKind, toPublicFields } from "../../view/kinds/publicNames.ts";

/**
 * Fields that a line has only among its `details`, or not at all: `JSON.stringify` skips undefined values. The reader
 * counts revisions itself.
 */
const NOT_RECORDED = {
  overdueAtMs: undefined,
  revision: undefined,
  lastElected: undefined,
  deadInstances: undefined,
  ringCopy: undefined,
  removedDatacenters: undefined,
  named: undefined,
  peers: undefined,
  replaced: undefined,
  serverReadings: undefined,
  kube: undefined,
  arePodsListed: undefined,
  links: undefined,
  federated: undefined,
  passingLinks: undefined,
  observers: undefined,
  raftAnswers: undefined,
  answeredPings: undefined,
  wanRows: undefined,
} satisfies Record<Exclude<keyof PoolView, keyof ViewLine | "reporters">, undefined>;

export interface WriterOptions {
  /** The program that writes, such as "lanekeeper 0.1.0". */
  readonly tool: string;
  readonly startedAtMs: number;
  /** Without one, names, addresses and tags are written as they are. */
  readonly redactor: Redactor | undefined;
  /** Limit in characters; when it is reached, the recording is ended properly. */
  readonly lengthMax: number;
  /** Limit in ms; none if absent. */
  readonly durationMsMax?: number;
}

/** Largest recording, in characters: enough for hours of a pool of 10,000. */
export const RECORDING_LENGTH_MAX = 512 * 1_048_576;

export class RecordingWriter {
  private readonly encoders = new Map<number, LineEncoder>();
  private readonly schemas;
  /** Characters so far. */
  length = 0;
  private hasEnded = false;
  private lastMs: number;

  constructor(
    private readonly write: (line: string) => void,
    private readonly options: WriterOptions,
    /** Called once, with the limit that was reached. */
    private readonly onFull: (limit: "size" | "time") => void = () => undefined,
  ) {
    const { tool, startedAtMs, redactor } = options;
    const treatment = treatmentOf(redactor);
    this.schemas = {
      details: detailsSchema(treatment),
      facts: factsSchema(treatment),
      news: newsSchema(treatment),
    };
    this.lastMs = startedAtMs;
    this.put({
      lanekeeper: "recording",
      version: RECORDING_VERSION,
      tool,
      startedAtMs,
      redacted: redactor !== undefined,
    });
  }

  handle(entry: RecordingEntry): void {
    if (this.hasEnded) return;
    this.lastMs = Math.max(this.lastMs, timeOf(entry) ?? 0);
    for (const line of this.linesOf(entry)) this.put(line);
    if (this.length < this.options.lengthMax) return;
    this.end("the largest size was reached");
    this.onFull("size");
  }

  /** Checks the time limit. Call it periodically, because time also passes without updates. */
  tick(nowMs: number): void {
    const { startedAtMs, durationMsMax = Infinity } = this.options;
    if (this.hasEnded || nowMs - startedAtMs < durationMsMax) return;
    this.end("the longest time was reached");
    this.onFull("time");
  }

  end(reason: string): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.put({ kind: "end", atMs: this.lastMs, reason });
  }

  private linesOf(entry: RecordingEntry): AnyLine[] {
    if (entry.kind === "cluster") return [{ ...entry, facts: v.parse(this.schemas.facts, entry.facts) }];
    if (entry.kind === "journal") return [{ ...entry, news: v.parse(this.schemas.news, entry.news) }];

    const { pool = MAIN_POOL } = entry;
    const encoder = this.encoders.get(pool) ?? new LineEncoder();
    this.encoders.set(pool, encoder);
    const lines = encoder.lines(this.options.redactor?.entry(entry, pool) ?? entry);
    const numbered = pool === MAIN_POOL ? lines : lines.map((line) => ({ ...line, pool }));
    if (entry.kind === "events") return numbered;

    // The details come last, when the redactor knows the names in the rows.
    const details = v.parse(
      this.schemas.details,
      detailsOf(entry.kind === "view" ? entry.view : entry.delta),
    );
    return numbered.map((line) => ({ ...line, details }));
  }

  private put(line: AnyLine | HeaderLine): void {
    const text = JSON.stringify(line);
    this.length += text.length + 1;
    this.write(text);
  }
}

function treatmentOf(redactor: Redactor | undefined): TextTreatment {
  const encode = (message: Message): unknown =>
    typeof message === "string" ? message : encodeSentence(message);
  // What the schemas put out is only printed, so its messages needn't be of that type.
  const message = v.pipe(
    v.custom<Message>(() => true),
    v.transform((plain) => encode(redactor?.message(plain) ?? plain) as Message),
  );
  if (redactor === undefined) return unchangedTexts(message);

  const { name, datacenter, address, id, findingId } = redactor;
  return { name, datacenter, address, id, findingId, message };
}

/** Encodes updates as lines of a recording. Reporters' answers that haven't changed are left out. */
export class LineEncoder {
  private answers = new Map<string, Uint8Array>();

  /** Texts are written in English and again as data, so that a reader can translate and redact them. */
  lines(entry: RecordedUpdate): AnyLine[] {
    const entries =
      entry.kind === "events" ? entry.events.map((event) => ({ ...entry, events: [event] })) : [entry];
    return entries.flatMap((each): AnyLine[] => {
      const sentences = new Map<string, Sentence>();
      const plain = mapMessages(each, (message) => {
        const text = textOf(message, ENGLISH);
        if (typeof message !== "string") sentences.set(text, message);
        return text;
      });
      const lines =
        plain.kind === "events"
          ? plain.events.map(eventLine)
          : [plain.kind === "view" ? this.view(plain.view) : this.delta(plain.delta)];
      return sentences.size === 0
        ? lines
        : lines.map((line) => ({ ...line, sentences: [...sentences.values()].map(encodeSentence) }));
    });
  }

  private view({ atMs, count, columns, reporters, coordinates, ...rest }: PoolView): ViewLine {
    this.answers = new Map();
    const lists = editable({
      ...rest,
      ...NOT_RECORDED,
      ...doubtsOf(rest),
      info: recordedInfo(rest.info),
      findings: rest.findings.map(encodeFinding),
      raft: rest.raft?.map(toPublicFields),
      coordinates: [...coordinates],
    });

    return {
      kind: "view",
      atMs,
      count,
      ...lists,
      columns: lineColumns(columns, count, atMs),
      vantages: this.reporters(reporters),
    };
  }

  private delta({ atMs, count, rows, reporters, strings, tagSets, ...rest }: ViewDelta): DeltaLine {
    const { ids, columns } = rows;
    return {
      kind: "delta",
      atMs,
      count,
      ...(strings.length === 0 ? {} : { strings: [...strings] }),
      ...(tagSets.length === 0 ? {} : { tagSets: editable(tagSets) }),
      ids: [...ids],
      columns: lineColumns(columns, ids.length, atMs),
      ...editable({
        ...rest,
        ...NOT_RECORDED,
        ...doubtsOf(rest),
        info: rest.info && recordedInfo(rest.info),
        findings: rest.findings?.map(encodeFinding),
        raft: rest.raft?.map(toPublicFields),
      }),
      ...(reporters === undefined ? {} : { vantages: this.reporters(reporters) }),
    };
  }

  private reporters(reporters: readonly Reporter[]): LineReporter[] {
    const lines = reporters.map((reporter) => {
      const { states, incarnations, address, ...rest } = reporter;
      const isSame = this.answers.get(address) === states;
      const answer = isSame ? {} : { states: digits(states), incarnations: [...incarnations] };
      return { address, ...editable({ ...rest, strays: undefined, partitions: undefined }), ...answer };
    });
    this.answers = new Map(reporters.map(({ address, states }) => [address, states]));
    return lines;
  }
}

/** What keeps a report from calling the pool healthy. JSON has no `undefined`, so a doubt that ends needs another value. */
function doubtsOf(parts: Partial<WholeParts>) {
  const { census, unreadRings = [], hasLoneIngester = false } = parts;
  return {
    census: census && { ...census, by: undefined, groups: undefined },
    unreadRings: "unreadRings" in parts ? unreadRings : undefined,
    hasLoneIngester: "hasLoneIngester" in parts ? hasLoneIngester : undefined,
  };
}

function encodeSentence({ pattern, args }: Sentence): LineSentence {
  return { pattern, facts: args.map((arg) => (typeof arg === "object" ? encodeSentence(arg) : arg)) };
}

function encodeFinding(finding: FindingRow): FindingRow {
  const { kind, sides } = finding;
  return {
    ...finding,
    kind: toPublicKind(kind),
    ...(sides && { sides: [encodeSide(sides[0]), encodeSide(sides[1])] }),
  };
}

/** Without the selector, which may list thousands of addresses. */
function encodeSide({ name, members }: MergeSide): MergeSide {
  return { name, members };
}

function eventLine(event: PoolEvent): EventLine {
  const { kind, atMs, member, by, isAccusation, incarnation, detail, fault, sequel } = event;
  const links = {
    ...(isAccusation && { isAccusation }),
    ...(fault === undefined ? {} : { fault }),
    ...(sequel === undefined ? {} : { sequel }),
  };
  return { kind: "event", event: kind, atMs, member, by, incarnation, detail: textOf(detail), ...links };
}

/** `T` without `readonly` at any depth, and with plain text in place of each message. */
type Editable<T> = T extends Sentence
  ? never
  : T extends readonly (infer Item)[]
    ? number extends T["length"]
      ? Editable<Item>[]
      : { -readonly [K in keyof T]: Editable<T[K]> }
    : T extends object
      ? { -readonly [K in keyof T]: Editable<T[K]> }
      : T;

/** Only changes the type: lines are printed, never changed, and their sentences are text by now. */
function editable<T>(value: T): Editable<T> {
  return value as Editable<T>;
}

function lineColumns(columns: MemberColumns, count: number, atMs: number): LineColumns {
  const saved = COLUMN_LIST.map(([name, kind]) => {
    const rows = columns[name].subarray(0, (kind.width ?? 1) * count);
    return [savedName(name, kind), savedColumn(rows, kind, atMs)] as const;
  });
  return Object.fromEntries(saved);
}

function savedColumn(rows: Numbers, { holds }: ColumnKind, atMs: number): string | (number | null)[] {
  switch (holds) {
    case "state":
      return digits(rows);
    case "duration":
      return Array.from(rows, (ms) => (Number.isFinite(ms) ? Math.round(ms * 1_000) / 1_000 : null));
    case "time":
      // 0, an unknown time, must stay exactly 0 when it is read, although `atMs` has a fraction.
      return Array.from(rows, (ms) => (ms === 0 ? atMs : Math.round(atMs - ms)));
    default:
      return Array.from(rows);
  }
}

function digits(states: Numbers): string {
  return states.join("");
}

/** Leaves out the test cluster, whose folders and ports mean nothing later. */
function recordedInfo({ testCluster: _testCluster, ...info }: PoolView["info"]) {
  return info;
}
