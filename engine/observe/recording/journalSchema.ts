/** The field `news` of a line of kind `journal`. As in `reportSchemas.ts`, one schema writes, redacts and reads it. */
import * as v from "valibot";
import type { Message } from "../../base/message.ts";
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import type { LogNews } from "../../incidents/past/logNews.ts";
import { TOPICS } from "../../incidents/symptom.ts";
import { isProblemKind, type ProblemKind } from "../../view/kinds/problemKinds.ts";
import { EVENT_KINDS } from "../../view/pool/event.ts";
import { MEMBER_STATES } from "../../view/pool/poolView.ts";
import type { Redactor } from "./redact.ts";
import { conditionSchema, textsOf, type TextTreatment } from "./reportSchemas.ts";

const time = v.pipe(v.number(), v.minValue(0), v.maxValue(8.64e15));
const maybeTime = v.optional(time);
const count = v.pipe(v.number(), v.finite());
const flag = v.optional(v.boolean());
const set = v.optional(v.literal(true));

function entrySchema(treatment: TextTreatment) {
  const texts = textsOf(treatment);
  const { names, datacenter, id, message } = texts;
  const acceptance = v.object({ condition: conditionSchema(texts), by: v.optional(id), why: v.optional(id) });
  return v.variant("kind", [
    v.object({
      kind: v.literal("incident"),
      incident: id,
      isOutage: v.boolean(),
      label: message,
      sentence: message,
      state: v.picklist(["lasting", "unread", "recovering", "over"]),
      fromMs: time,
      concludedAtMs: maybeTime,
      toMs: maybeTime,
      severity: v.optional(v.picklist(["critical", "warning", "minor"])),
      topic: v.fallback(v.optional(v.picklist(TOPICS)), undefined),
      problem: v.fallback(
        v.optional(v.custom<ProblemKind>((kind) => typeof kind === "string" && isProblemKind(kind))),
        undefined,
      ),
      members: v.optional(names),
      datacenters: v.optional(v.array(datacenter)),
      failures: v.optional(count),
      isEndUnseen: flag,
      isUnlisted: flag,
      isReplaced: flag,
      isAccepted: flag,
      isStillAccepted: flag,
      acceptedToMs: maybeTime,
      acceptance: v.optional(acceptance),
      cause: v.optional(message),
    }),
    v.object({ kind: v.literal("leader"), fromMs: time, label: message }),
    v.object({
      kind: v.picklist(["delivered", "undelivered"]),
      fromMs: time,
      label: message,
      incident: v.optional(id),
      receiver: v.optional(id),
      isEnd: flag,
    }),
    v.object({ kind: v.literal("parted"), members: names, fromMs: time, toMs: maybeTime }),
    v.object({ kind: v.literal("accepted"), acceptance, members: names, fromMs: time, toMs: maybeTime }),
    v.object({ kind: v.literal("unwatched"), fromMs: time, toMs: time }),
  ]);
}

function eventSchema(treatment: TextTreatment) {
  const { name, datacenter, address, message } = textsOf(treatment);
  return v.object({
    atMs: time,
    kind: v.fallback(v.picklist(EVENT_KINDS), "note"),
    member: name,
    by: name,
    isAccusation: set,
    suspectedBy: v.optional(name),
    incarnation: count,
    detail: message,
    fault: v.optional(count),
    sequel: v.optional(v.picklist(["undone", "confirms"])),
    datacenter: v.optional(datacenter),
    pool: v.optional(v.literal("wan")),
    isSecondhand: set,
    isFromOwnSide: set,
    was: v.optional(v.picklist(MEMBER_STATES)),
    title: v.optional(name),
    reportedBy: v.optional(address),
  });
}

export function newsSchema(treatment: TextTreatment) {
  const entries = v.array(entrySchema(treatment));
  return v.object({
    datacenters: v.optional(v.array(textsOf(treatment).datacenter)),
    events: v.array(eventSchema(treatment)),
    entries,
    open: v.optional(entries),
    readAtMs: maybeTime,
    eventsFromMs: maybeTime,
  });
}

/** The schema allows `undefined` in optional fields, which JSON doesn't have. */
export function asLogNews(news: v.InferOutput<ReturnType<typeof newsSchema>>): LogNews {
  return news as LogNews;
}

export function redactedLog(log: JournalLog, redactor: Redactor): JournalLog {
  const { name, datacenter, address, id, findingId } = redactor;
  const message = v.pipe(
    v.custom<Message>(() => true),
    v.transform((plain) => redactor.message(plain)),
  );
  return {
    ...log,
    ...asLogNews(v.parse(newsSchema({ name, datacenter, address, id, findingId, message }), log)),
  };
}
