/**
 * `lanekeeper schema`: a JSON Schema (2020-12) of what the commands print as JSON, one definition for each command.
 * Fields may be added; `version` grows when one is removed or changes its meaning.
 */
import type { Command } from "commander";
import { FIRST, toPublicStep } from "../../diagnose/steps/steps.ts";
import { FINDING_KINDS } from "../../view/kinds/findingKinds.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";
import { UNCHECKED_PARTS } from "../../view/report/unchecked.ts";
import { OUTCOMES } from "../../view/report/verdicts.ts";
import { MARKS } from "../../base/document.ts";
import { CHECKS } from "../../view/kinds/reportParts.ts";

export interface Schema {
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly const?: number;
  readonly enum?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
}

const text = { type: "string" };
const whole = { type: "integer" };
const flag = { type: "boolean" };
const time = { type: "string", format: "date-time" };
const seconds = { type: ["number", "null"] };
const texts = list(text);
const certainty = { enum: ["certain", "likely", "possible"] };
const version = { const: 1 };
const number = { type: "number" };

function list(items: Schema): Schema {
  return { type: "array", items };
}

/** Every field is always present, unless `optional` names it. */
function record(properties: Readonly<Record<string, Schema>>, optional: readonly string[] = []): Schema {
  const required = Object.keys(properties).filter((name) => !optional.includes(name));
  return { type: "object", properties, required };
}

function about(description: string, schema: Schema): Schema {
  return { description, ...schema };
}

const place = about("FILE:LINE", text);

const otherDatacenter = record(
  {
    name: text,
    unread: about("why nothing else is known", { enum: ["stranger", "unproved", "refused", "failed"] }),
    servers: list(
      record({
        name: text,
        address: text,
        state: { enum: ["alive", "failed", "left"] },
        voter: flag,
        leader: flag,
      }),
    ),
    mayFail: whole,
    failedClients: texts,
    areClientsRead: about("false if ACLs may hide failed clients", flag),
  },
  ["unread", "servers", "mayFail", "failedClients", "areClientsRead"],
);
const lintFinding = record({
  rule: about("id, as `lanekeeper rules` lists it", text),
  code: text,
  severity: { enum: ["error", "warning", "information", "hint"] },
  path: text,
  line: whole,
  column: whole,
  endLine: whole,
  endColumn: whole,
  message: text,
  related: list(record({ path: text, line: whole, message: text })),
});
const uncheckedPlace = record({ path: text, line: whole, reason: text, holdsJoin: flag, isWatched: flag });
const incarnation = about("null if unknown, as through an API", { type: ["integer", "null"] });
const eventKind = about(
  "memberJoined, memberFailed and others; poolSilent when no member answers, until poolAnswers",
  text,
);
const byRole = about("whether `by` accused the member, or only reported the event", {
  enum: ["accuser", "reporter", ""],
});
const event = record({ time, kind: eventKind, member: text, by: text, byRole, incarnation, detail: text });
const state = { enum: ["unknown", "alive", "suspect", "failed", "leaving", "left", "reaped"] };
const member = record(
  {
    name: text,
    address: text,
    port: whole,
    state,
    incarnation,
    datacenter: text,
    tags: { type: "object", additionalProperties: text },
    versions: about("protocol versions: memberlist's min, max and own, then the delegate's", list(whole)),
    product: about("only for Loki, Tempo, Mimir and Alertmanager; empty if no key shows it", text),
    role: about("with `product`: the rings that the member is in, separated by commas", text),
  },
  ["product", "role"],
);
const step = about("the first safe step, in one word that stays when its sentence changes", {
  enum: [...new Set(Object.keys(FIRST).map(toPublicStep))],
});
const findingFields = {
  kind: about("P R W M H B, or another finding's id", text),
  certainty,
  sentence: text,
  evidence: texts,
  firstStep: text,
};
const foundLive = record(
  {
    ...findingFields,
    members: texts,
    sides: about(
      "where two pools merged while Lanekeeper observed: members of the first, of the second, and those that joined later",
      record({ here: texts, came: texts, unknown: texts }),
    ),
  },
  ["sides"],
);
const censusFields = {
  by: about("how the groups differ, such as by name or network", texts),
  groups: list(
    record({
      selector: about("selects the group as --lane, --a or --b; empty for all other members", text),
      members: whole,
      description: text,
    }),
  ),
  question: about("null unless several groups could each be a cluster", {
    ...record({ sentence: text, sides: texts }),
    type: ["object", "null"],
  }),
};
const verdict = record({
  outcome: { enum: OUTCOMES },
  reasons: list(record({ kind: text, sentence: text })),
});
const assessment = about(
  "the verdict, in the same form for every command",
  record(
    {
      outcome: { enum: OUTCOMES },
      reasons: about("kinds of findings and of other reasons, the most urgent first", texts),
      unchecked: about("what this source didn't look at", list({ enum: UNCHECKED_PARTS })),
      uncheckedText: text,
      status: about("the mark of the headline", { enum: MARKS }),
      headline: text,
      checks: about(
        "the rows of the report",
        list(record({ check: { enum: CHECKS }, status: { enum: MARKS }, facts: text, reasons: texts })),
      ),
    },
    ["status", "headline", "checks"],
  ),
);
const pings = record({ sent: whole, answered: whole, late: whole });
const rehearsed = {
  merges: list(
    record({
      pools: texts,
      members: whole,
      firstSeconds: seconds,
      wholeSeconds: seconds,
      slowestSeconds: seconds,
      places: texts,
      needsKeys: flag,
    }),
  ),
  crossings: list(record({ place, text, from: text, to: text, outcome: text, barriers: texts })),
  pools: list(record({ title: text, product: text, plane: text, members: whole, strangers: whole })),
  unplayed: list(record({ place, text, why: text })),
  unread: list(record({ place, why: text })),
};
const explained = record(
  {
    line: whole,
    count: whole,
    others: texts,
    message: text,
    known: flag,
    reasons: list(record({ means: text })),
    id: text,
    saidBy: text,
    means: text,
    usually: text,
    todo: text,
    source: text,
  },
  ["id", "saidBy", "means", "usually", "todo", "source"],
);

export const OUTPUT_SCHEMA = {
  $schema: "https://json-schema.org/draft/2020-12/schema",
  title: "What lanekeeper prints as JSON",
  $defs: {
    lint: about(
      "lint --format json",
      record({ version, verdict, findings: list(lintFinding), notChecked: list(uncheckedPlace) }),
    ),
    observe: about(
      "observe --format json: the first line, and the only one with --once",
      record({
        version,
        pool: record({ kind: text, plane: { enum: ["lan", "wan"] }, members: whole, isWhole: flag }),
        verdict,
        assessment,
        problems: list(record({ kind: text, message: text, advice: text })),
        findings: list(foundLive),
        census: { ...record(censusFields), type: ["object", "null"] },
        edges: list(record({ from: text, to: text, expected: flag, members: texts })),
        members: list(member),
      }),
    ),
    event: about(
      "observe, replay and cluster start --format json: each line that follows",
      record(
        {
          version,
          pool: about("only if several are observed", text),
          event,
          finding: about("of a mixFound or healthFound", foundLive),
        },
        ["pool", "finding"],
      ),
    ),
    finding: about(
      "observe --format json with several pools: a line when two of them are one",
      record({
        version,
        finding: record({ ...findingFields, toBeCertain: text }),
      }),
    ),
    lastElected: about(
      "observe --federation --format json: a line with the last leader heard of",
      record({ version, lastElected: { type: ["string", "null"] } }),
    ),
    cluster: about(
      "observe --federation --format json: a line about all its pools together",
      record({
        version,
        cluster: record({
          states: { type: "object", additionalProperties: whole },
          findings: { type: "array", items: foundLive },
          verdict,
          assessment,
        }),
      }),
    ),
    end: about(
      "replay --format json: the last line",
      record({
        version,
        end: record({
          time,
          states: { type: "object", additionalProperties: whole },
          findings: whole,
          verdict,
          assessment,
        }),
      }),
    ),
    checkPool: about(
      "check-pool --format json",
      record(
        {
          version,
          verdict: { enum: ["healthy", "problem", "unknown"] },
          assessment,
          summary: text,
          findings: list(
            record({
              id: text,
              ...findingFields,
              kind: { enum: FINDING_KINDS.map(toPublicKind) },
              toBeCertain: text,
              members: texts,
            }),
          ),
          gaps: about("what couldn't be checked or explained", texts),
          scope: about("how much of the pool was checked", texts),
          poolSize: whole,
          members: about(
            "the members that were checked closely, with their answers to this machine",
            list(record({ name: text, address: text, state, tcp: pings, udp: pings, paddedUdp: pings })),
          ),
          pairs: list(
            record({
              from: text,
              to: text,
              result: { enum: ["reached", "notReached", "listedAsFailed", "notListed", "unknown"] },
              pings: whole,
              answered: whole,
            }),
          ),
          pairsTried: about("ordered pairs for which a member reported on a ping", whole),
          cost: record({ requests: whole, bytes: whole, durationMs: whole }),
          otherDatacenters: about("through Consul's API", list(otherDatacenter)),
          clusterId: about("through an API: Consul's trust domain, or the IDs of Nomad's keys", list(text)),
          serverIds: about(
            "the ID that each running server has; with --cidr, the other servers are asked too",
            list(record({ name: text, isTested: { type: "boolean" }, clusterId: list(text) }, ["clusterId"])),
          ),
          certificates: about(
            "those whose date is known, the first to expire first; Lanekeeper's own has no server",
            list(
              record({ server: text, state: { enum: ["valid", "expiring", "expired"] }, expiresAt: text }, [
                "server",
              ]),
            ),
          ),
        },
        ["otherDatacenters", "clusterId", "serverIds", "certificates"],
      ),
    ),
    history: about(
      "history --format json; the events only with --verbose",
      record(
        {
          version,
          from: time,
          to: time,
          summary: text,
          entries: list(
            record(
              {
                kind: { enum: ["incident", "leader", "undelivered", "unwatched"] },
                from: time,
                to: time,
                text,
                incident: about("the same for an outage and the longer incident around it", text),
                state: { enum: ["lasting", "unread", "recovering", "over"] },
                isOutage: flag,
                sentence: text,
              },
              ["to", "incident", "state", "isOutage", "sentence"],
            ),
          ),
          eventsFrom: about("earlier events are no longer kept", time),
          events: list(event),
        },
        ["eventsFrom", "events"],
      ),
    ),
    checkPoolAll: about(
      "check-pool --all --format json, and with several names: the worst first",
      record({
        version,
        clusters: list(
          record(
            {
              name: text,
              verdict: { enum: ["healthy", "problem", "unknown"] },
              status: { enum: MARKS },
              headline: text,
              check: about("as in checkPool; absent if the cluster wasn't read", { type: "object" }),
            },
            ["check"],
          ),
        ),
      }),
    ),
    checkJoin: about(
      "check-join --format json",
      record({
        version,
        verdict: { enum: ["oneCluster", "meant", "twoClusters", "unknown"] },
        effect: about("of the join", {
          enum: ["nothing", "adds", "federates", "merges", "refused", "unknown"],
        }),
        sentence: text,
        advice: text,
        sides: list(
          record({
            place: text,
            members: list(record({ name: text, ip: text, port: whole, state })),
            leader: about("null if unknown", { type: ["string", "null"] }),
            encrypted: { type: ["boolean", "null"] },
          }),
        ),
      }),
    ),
    diagnose: about(
      "diagnose --format json",
      record(
        {
          version,
          verdict: about("apart is a proved all-clear about these texts", {
            enum: ["mix", "problem", "apart", "unknown"],
          }),
          assessment,
          allClear: about("what was established; null unless the verdict is apart", {
            type: ["string", "null"],
          }),
          findings: list(record({ ...findingFields, step })),
          census: list(record({ from: text, ...censusFields })),
          warnings: about(
            "log messages to look into, the most severe first",
            list(
              record({
                id: text,
                severity: { enum: ["error", "warning", "notice"] },
                from: text,
                line: whole,
                count: whole,
                means: text,
                todo: text,
              }),
            ),
          ),
          settledBy: about(
            "what to run where the verdict is unknown",
            list(record({ command: text, where: text })),
          ),
          unread: list(record({ text, from: text })),
          cutOff: texts,
          nextStart: about(
            "only for a data folder or a Serf snapshot: the members that the agent rejoins when it starts",
            record({
              verdict: { enum: ["problem", "apart", "unknown"] },
              files: list(
                record({
                  path: text,
                  pool: text,
                  members: list(record({ name: text, ip: text, port: whole, datacenter: text })),
                  afterLeave: about("only with `rejoin_after_leave`", list(record({ name: text }))),
                }),
              ),
            }),
          ),
        },
        ["nextStart"],
      ),
    ),
    explain: about(
      "explain --format json",
      record({
        version,
        assessment,
        together: about(
          "what the lines show together, as `diagnose` says it",
          list(record({ kind: text, certainty, sentence: text, firstStep: text })),
        ),
        messages: whole,
        unknown: whole,
        cutOff: flag,
        explained: list(explained),
      }),
    ),
    rehearse: about(
      "rehearse --format json; `fixed` is the same after the quick fixes, where there are any",
      record({ version, ...rehearsed, fixed: { type: ["object", "null"] } }),
    ),
    unmixRehearse: about(
      "unmix rehearse --format json",
      record({
        version,
        kind: findingFields.kind,
        members: whole,
        seed: whole,
        holds: about("whether the pools were still apart at the end", flag),
        verdict: text,
        seconds: whole,
        transcript: list(record({ seconds: number, text })),
        assumptions: texts,
      }),
    ),
    clusterStatus: about(
      "cluster status",
      record({
        version,
        name: text,
        runs: text,
        state: { enum: ["starting", "running", "paused", "stopped"] },
        speed: number,
        reachedSpeed: number,
        agents: list(record({ name: text, datacenter: text, role: text, state: text, address: text })),
        pools: list(record({ key: text, name: text })),
        faults: list(record({ id: whole, text, sinceMs: number, untilMs: number }, ["untilMs"])),
        notes: texts,
      }),
    ),
    decode: about(
      "decode --format json: the payload, or why it does not decode",
      record({ version, framing: list({}), messages: list(record({ type: text })), error: {} }, [
        "framing",
        "messages",
        "error",
      ]),
    ),
  },
} as const;

export function addCommand(program: Command): void {
  program
    .command("schema")
    .description("print the JSON Schema of --format json")
    .action(() => void process.stdout.write(`${JSON.stringify(OUTPUT_SCHEMA, null, 2)}\n`));
}
