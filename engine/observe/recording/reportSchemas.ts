/**
 * What a recording keeps so that its replay gets the same reports: further parts of each view, and the facts about the
 * whole cluster. Each field says here what kind of text it holds, so one schema writes, redacts and reads it. A field
 * that isn't named is never written, and the compiler says so.
 */
import * as v from "valibot";
import { MARKS } from "../../base/document.ts";
import type { WithAllFields } from "../../base/droppedFields.ts";
import type { Message } from "../../base/message.ts";
import { HERE, TRAFFIC } from "../../view/kinds/closedPath.ts";
import { CERTAINTIES } from "../../view/kinds/kindRow.ts";
import { isProblemKind, type ProblemKind } from "../../view/kinds/problemKinds.ts";
import { CHECKS } from "../../view/kinds/reportParts.ts";
import { ringOfRole } from "../../view/members/ringRoles.ts";
import type { FindingRow, PoolView } from "../../view/pool/poolView.ts";
import { CERTIFICATE_STATES, PEERING_STATES, PROOF_OUTCOMES } from "../../view/pool/raft.ts";
import { TONES } from "../../view/report/report.ts";
import type { RecordedFacts } from "../../view/requests/playback.ts";

/** How each kind of text is treated. */
export interface TextTreatment {
  /** Of a member, or its address in place of a name. */
  readonly name: (text: string) => string;
  readonly datacenter: (text: string) => string;
  readonly address: (text: string) => string;
  /** Of a pool or a cluster, or another text that is only compared. */
  readonly id: (text: string) => string;
  readonly findingId: (text: string) => string;
  readonly message: v.GenericSchema<unknown, Message>;
}

export function unchangedTexts(message: TextTreatment["message"]): TextTreatment {
  const same = (text: string): string => text;
  return { name: same, datacenter: same, address: same, id: same, findingId: same, message };
}

/** The parts of a view that are kept whole. In a delta, `null` says that one is gone. */
export const WHOLE_PARTS = [
  "overdueAtMs",
  "lastElected",
  "links",
  "passingLinks",
  "arePodsListed",
  "federated",
  "raftAnswers",
  "named",
  "deadInstances",
  "ringCopy",
] as const;

/** JSON has no infinity. */
const number = v.pipe(
  v.number(),
  v.transform((value) => Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value))),
);
const count = v.optional(number);
const flag = v.optional(v.boolean());
const fault = v.optional(v.picklist(["network", "tls", "unstated"]));

export function textsOf(treatment: TextTreatment) {
  const text = (treat: (text: string) => string) => v.pipe(v.string(), v.transform(treat));
  const name = text(treatment.name);
  return {
    name,
    names: v.array(name),
    datacenter: text(treatment.datacenter),
    address: text(treatment.address),
    id: text(treatment.id),
    findingId: text(treatment.findingId),
    message: treatment.message,
    node: text((node) => (node === "(unknown)" ? node : treatment.name(node))),
    pathEnd: text((end) => (end === HERE ? end : treatment.name(end))),
    role: text((role) => (ringOfRole(role) === undefined ? treatment.id(role) : role)),
  };
}
type Texts = ReturnType<typeof textsOf>;

function adviceSchemas({ name, names, pathEnd, message, id }: Texts) {
  const path = v.object({ traffic: v.picklist(TRAFFIC), at: v.array(pathEnd), to: v.array(pathEnd) });
  const step = v.array(
    v.object({
      text: message,
      commands: v.optional(v.array(message)),
      caution: v.optional(v.picklist(["always", "urgent"])),
      isAlternative: flag,
      isIfStopped: flag,
      needsSource: flag,
      source: v.optional(id),
      offersForceLeave: flag,
      revives: v.optional(v.array(name)),
      opens: v.optional(path),
    }),
  );
  const brief = v.object({
    names,
    failed: v.optional(names),
    hasServers: flag,
    step,
    closed: v.optional(path),
    lacksAddress: flag,
  });
  return { step, brief };
}

function subjectSchema({ names, datacenter, address }: Texts) {
  return v.variant("kind", [
    v.object({ kind: v.literal("members"), names, datacenters: v.array(datacenter) }),
    v.object({ kind: v.literal("datacenter"), name: datacenter }),
    v.object({ kind: v.literal("link"), between: v.tuple([datacenter, datacenter]) }),
    v.object({ kind: v.literal("sides"), datacenters: v.array(datacenter) }),
    v.object({ kind: v.literal("source"), address, datacenter: v.optional(datacenter) }),
  ]);
}

function peerFields({ name, node, address }: Texts) {
  return { id: name, node, address, voter: v.boolean(), leader: v.boolean(), hasEntries: flag };
}

function raftAnswerSchema(texts: Texts) {
  const { name, datacenter, address, id, message } = texts;
  const peer = v.object(peerFields(texts));
  const clusterId = v.optional(v.array(id));
  const certificate = { state: v.picklist(CERTIFICATE_STATES), expiresAtMs: count };
  return v.object({
    from: address,
    peers: v.array(peer),
    leader: v.optional(address),
    member: v.optional(name),
    wrongEntry: v.optional(
      v.object({ fault: v.picklist(["missing", "ip", "port", "id"]), address, entry: v.optional(peer) }),
    ),
    hasOnlyAddresses: flag,
    isRecent: flag,
    health: v.optional(v.array(v.object({ address, isHealthy: v.boolean(), stuckAt: count }))),
    apiHost: v.optional(name),
    isOfSeveral: flag,
    forwardedTo: v.optional(datacenter),
    proof: v.optional(
      v.object({
        outcome: v.picklist(PROOF_OUTCOMES),
        reason: v.optional(message),
        fault,
        isOwn: flag,
        through: v.optional(name),
        since: count,
      }),
    ),
    hasOnlyProof: flag,
    autopilot: v.optional(
      v.object({ mayFail: count, confirmed: v.optional(v.array(peer)), failure: v.optional(message) }),
    ),
    elections: count,
    peerings: v.optional(v.array(v.object({ name: datacenter, state: v.picklist(PEERING_STATES) }))),
    clusterId: v.optional(id),
    ids: v.optional(
      v.object({
        cluster: datacenter,
        own: clusterId,
        keysIndex: count,
        servers: v.array(v.object({ name, id: clusterId })),
      }),
    ),
    asksServers: flag,
    certificates: v.optional(v.array(v.object({ name, ...certificate }))),
    clientCertificate: v.optional(v.object(certificate)),
  });
}

function federatedSchema(texts: Texts) {
  const { names, datacenter } = texts;
  const server = v.object({
    ...peerFields(texts),
    state: v.picklist(["alive", "failed", "left"]),
    isDown: v.boolean(),
  });
  return v.object({
    datacenters: v.array(
      v.object({
        name: datacenter,
        unread: v.optional(v.picklist(["stranger", "unproved", "refused", "failed"])),
        servers: v.array(server),
        size: number,
        leftGracefully: v.optional(names),
        mayFail: count,
        failedClients: names,
        failedAtMs: v.optional(v.array(number)),
        areClientsRead: v.boolean(),
      }),
    ),
    unlisted: v.optional(v.array(datacenter)),
    areClientsCounted: v.boolean(),
  });
}

function peerPoolFields({ name, names, address, id, role }: Texts) {
  const answer = v.optional(v.picklist(["asPeer", "forOthers", "none"]));
  const peer = v.object({
    name,
    ip: name,
    lists: names,
    configHash: v.optional(id),
    failedPeers: count,
    departures: count,
  });
  // A report asks only which rings were read.
  const none = v.pipe(
    v.unknown(),
    v.transform((): never[] => []),
  );
  return {
    named: v.nullish(
      v.object({
        host: name,
        port: number,
        addresses: v.array(v.object({ ip: name, answer })),
        peers: v.optional(v.array(peer)),
      }),
    ),
    arePodsListed: v.nullish(v.boolean()),
    deadInstances: v.nullish(
      v.array(v.object({ id: name, ip: name, ring: role, url: address, isUnasked: flag })),
    ),
    ringCopy: v.nullish(
      v.object({
        from: address,
        members: none,
        rings: v.array(v.object({ role, from: id, takesWrites: v.boolean(), instances: none })),
        isOfDistributor: v.boolean(),
        isOfOtherCluster: flag,
        replicas: count,
        lacksPartitions: flag,
      }),
    ),
  };
}

/** The field `details` of a view or a delta. `findings` is in the order of the line's own. */
export function detailsSchema(treatment: TextTreatment) {
  const texts = textsOf(treatment);
  const { name, datacenter, id } = texts;
  const { step, brief } = adviceSchemas(texts);
  const selector = v.optional(v.object({ selector: v.optional(name) }));

  return v.object({
    overdueAtMs: v.nullish(number),
    lastElected: v.nullish(number),
    links: v.nullish(v.object({ all: number, passing: number, failing: number })),
    passingLinks: v.nullish(v.array(v.tuple([datacenter, datacenter]))),
    federated: v.nullish(federatedSchema(texts)),
    raftAnswers: v.nullish(v.array(raftAnswerSchema(texts))),
    ...peerPoolFields(texts),
    hasMeshGateways: flag,
    isOnlyListed: flag,
    questionStep: v.optional(step),
    findings: v.optional(
      v.array(
        v.object({
          brief: v.optional(brief),
          change: v.optional(id),
          sides: v.optional(v.tuple([selector, selector])),
        }),
      ),
    ),
  });
}
export type ViewDetails = v.InferOutput<ReturnType<typeof detailsSchema>>;

function findingFields(texts: Texts) {
  const { id, findingId, message } = texts;
  return {
    id: findingId,
    kind: v.pipe(v.string(), v.regex(/^[\w-]{1,60}$/)),
    certainty: v.picklist(CERTAINTIES),
    sentence: message,
    evidence: v.array(message),
    toBeCertain: message,
    needsLanes: flag,
    mayCut: flag,
    change: v.optional(id),
    firstStep: message,
    subject: v.optional(subjectSchema(texts)),
    brief: v.optional(adviceSchemas(texts).brief),
  };
}

function mergeSchema(texts: Texts) {
  const { name, names, datacenter, address, id, message } = texts;
  const side = v.object({ name, members: names, addresses: v.optional(v.array(address)) });
  return v.object({
    plane: v.picklist(["lan", "wan"]),
    datacenters: v.array(datacenter),
    sides: v.tuple([side, side]),
    sinceMs: number,
    beganAtMs: count,
    partingAtMs: count,
    apartSinceMs: count,
    lastApart: v.optional(v.picklist(["apart", "clean"])),
    reached: v.optional(v.object({ members: names, sinceMs: number })),
    untilMs: number,
    cleanSinceMs: count,
    isSaidClean: flag,
    isSaidOne: flag,
    finding: v.optional(v.object(findingFields(texts))),
    cure: v.optional(
      v.object({
        runbook: id,
        nextStep: message,
        alarm: message,
        isCleaned: flag,
        rulesGone: v.optional(message),
        stillListed: v.optional(names),
      }),
    ),
  });
}

function gapSchema(texts: Texts) {
  const { name, names, message } = texts;
  const isKnown = (kind: unknown): boolean => typeof kind === "string" && isProblemKind(kind);
  return v.object({
    kind: v.custom<ProblemKind>(isKnown),
    tone: v.optional(v.picklist(TONES)),
    sentence: message,
    label: v.optional(message),
    subject: v.optional(subjectSchema(texts)),
    effect: v.optional(v.object({ check: v.picklist(CHECKS), status: v.picklist(MARKS) })),
    aboutFailed: v.optional(names),
    named: v.optional(v.object({ host: name, port: number })),
    refuses: v.optional(v.picklist(["label", "key"])),
    step: v.optional(adviceSchemas(texts).step),
  });
}

export function conditionSchema({ name, datacenter }: Texts) {
  return v.variant("kind", [
    v.object({ kind: v.literal("leftovers"), max: number }),
    v.object({ kind: v.literal("name"), name }),
    v.object({ kind: v.literal("link"), between: v.tuple([datacenter, datacenter]) }),
  ]);
}

/** The field `facts` of a line of kind `cluster`. */
export function factsSchema(treatment: TextTreatment) {
  const texts = textsOf(treatment);
  const { name, names, id, findingId } = texts;
  const rows = v.array(v.pipe(v.number(), v.integer(), v.minValue(0)));
  const side = v.object({ name, selector: v.optional(name), members: rows });
  const finding = v.object({
    ...findingFields(texts),
    members: rows,
    sides: v.optional(v.tuple([side, side])),
    sinceMs: number,
  });
  const meant = v.object({ finding: findingId, sides: names, members: v.optional(names) });

  return v.object({
    pools: v.array(
      v.object({ id, isFailing: v.boolean(), meant: v.array(meant), compared: v.array(finding) }),
    ),
    gaps: v.array(gapSchema(texts)),
    background: v.optional(
      v.object({
        accepted: v.array(conditionSchema(texts)),
        inWaves: names,
        samples: v.optional(names),
        deadClients: v.optional(
          v.array(v.object({ name, datacenter: texts.datacenter, sinceMs: number, clients: number })),
        ),
        merges: v.optional(v.array(mergeSchema(texts))),
      }),
    ),
  });
}
type Facts = v.InferOutput<ReturnType<typeof factsSchema>>;

/** The schemas allow `undefined` in optional fields, which JSON doesn't have. */
export function asRecordedFacts(facts: Facts): RecordedFacts {
  return facts satisfies WithAllFields<Facts, RecordedFacts> as RecordedFacts;
}

type Written = Pick<PoolView, Exclude<(typeof WHOLE_PARTS)[number], "ringCopy">> & {
  readonly findings: readonly Pick<FindingRow, "brief" | "change">[];
};

export function asViewParts(details: ViewDetails): Partial<PoolView> {
  const parts = details satisfies WithAllFields<ViewDetails, Written>;
  return Object.fromEntries(
    WHOLE_PARTS.flatMap((key) => (key in parts ? [[key, parts[key] ?? undefined]] : [])),
  );
}
