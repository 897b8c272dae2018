/**
 * What a watch prints on a terminal. A pipe gets the events of `eventText` instead, whose names scripts rely on.
 *
 *     18:28:33  ams  ams-2 is suspected by ams-3
 *     18:28:44  ams  ams-1 and ams-2 have failed
 *
 *     18:28:53  ✖ ams has lost its quorum, so writes fail: ams-1 and ams-2 are down
 *               Start them with their data.
 *
 *     18:29:20  ams  ams-1 and ams-2 are back
 */
import { escapeControlChars } from "../../../base/controlChars.ts";
import { marked, type Block, type Mark } from "../../../base/document.ts";
import { joinMessages, listed, msg, textOf, type Message } from "../../../base/message.ts";
import { toTerminal, type Terminal } from "../../../base/terminal.ts";
import type { IncidentEvent } from "../../../incidents/incident.ts";
import { incidentSentence, sentenceOf } from "../../../incidents/words.ts";
import { withoutDatacenter } from "../../../view/kinds/subject.ts";
import { ownDatacenter, shownDatacenter } from "../../../view/members/datacenters.ts";
import { isGone } from "../../../view/members/memberStates.ts";
import { stateAfter, type PoolEvent } from "../../../view/pool/event.ts";
import { findMember, memberName, shownName, stateOf, type PoolView } from "../../../view/pool/poolView.ts";
import type { Leadership } from "../../../view/pool/raft.ts";
import type { Report } from "../../../view/report/report.ts";
import { problemBlocks, stepBlocks } from "../../../view/report/reportDocument.ts";
import { eventSentence } from "../../../view/text/eventWords.ts";
import { clockText } from "../../../view/text/formatting.ts";
import { sortedNames } from "../../../view/text/nameOrder.ts";

export interface PlacedChange {
  readonly atMs: number;
  /** The datacenter; "" in a pool that has none. */
  readonly place: string;
  readonly sentence: Message;
}

/** `title` names the cluster, if several are watched. */
export function changeLine({ atMs, place, sentence }: PlacedChange, title = ""): string {
  return escapeControlChars(textOf(joinMessages([clockText(atMs), title || place, sentence], "  ")));
}

const NAMES_MAX = 5;

/** Words the events of one pool. Members to whom the same happens at once share a sentence. */
export class Changes {
  /** Whoever joins under one of these names "is back". */
  private readonly gone = new Set<string>();

  constructor(first: PoolView) {
    for (let id = 0; id < first.count; id += 1)
      if (isGone(stateOf(first.columns.state[id]))) this.gone.add(memberName(first, id));
  }

  of(events: readonly PoolEvent[], view: PoolView): PlacedChange[] {
    const placed = events
      .filter(({ sequel }) => sequel !== "confirms")
      .map((event) => ({ event, isBack: this.isReturn(event), ...whoAndWhere(event.member, view) }));
    const alike = Map.groupBy(placed, ({ event, isBack, place }) =>
      stateAfter(event) === undefined
        ? event
        : JSON.stringify([event.kind, isBack, place, accuserOf(event), event.detail]),
    );

    return [...alike.values()].flatMap((all) =>
      all.slice(0, 1).map(({ event, isBack, place }) => {
        const names = sortedNames(all.map(({ name }) => name));
        const accuser = withoutDatacenter(accuserOf(event), [place]);
        return { atMs: event.atMs, place, sentence: sentenceFor(event, names, isBack, accuser) };
      }),
    );
  }

  private isReturn(event: PoolEvent): boolean {
    const state = stateAfter(event);
    if (state === "failed" || state === "left") this.gone.add(event.member);
    return (state === "alive" || state === "reaped") && this.gone.delete(event.member) && state === "alive";
  }
}

function whoAndWhere(member: string, view: PoolView): { name: string; place: string } {
  const id = findMember(view, member);
  if (id === undefined)
    return { name: member, place: view.info.plane === "wan" ? "WAN" : ownDatacenter(view) };

  const place = shownDatacenter(view, id);
  return { name: withoutDatacenter(shownName(view, id), [place]), place };
}

/** "" if the event was only passed on to us. */
function accuserOf({ kind, by, isAccusation }: PoolEvent): string {
  return kind === "memberSuspected" && isAccusation === true ? by : "";
}

function sentenceFor(event: PoolEvent, names: readonly string[], isBack: boolean, accuser: string): Message {
  const who = listed(names, NAMES_MAX);
  const count = names.length;
  const sentences = {
    alive:
      event.kind === "memberJoined"
        ? msg`${who} ${count}{has|have} joined`
        : msg`${who} ${count}{is|are} alive`,
    suspect:
      accuser === ""
        ? msg`${who} ${count}{is|are} suspected`
        : msg`${who} ${count}{is|are} suspected by ${accuser}`,
    failed: msg`${who} ${count}{has|have} failed`,
    leaving: msg`${who} ${count}{is|are} leaving`,
    left: msg`${who} ${count}{has|have} left`,
    reaped: msg`${who} ${count}{is|are} no longer listed`,
  };

  const state = stateAfter(event);
  if (state === undefined || state === "unknown")
    return eventSentence({ ...event, member: names[0] ?? "", by: "" });
  return isBack ? msg`${who} ${count}{is|are} back` : joinMessages([sentences[state], event.detail], ", ");
}

export function leaderChange(
  { cluster, leader = "", mayHaveLeader }: Leadership,
  atMs: number,
): PlacedChange {
  const none = mayHaveLeader ? msg`no server that answered knows a leader` : msg`there is no leader`;
  const sentence = leader === "" ? none : msg`${withoutDatacenter(leader, [cluster])} leads`;
  return { atMs, place: cluster, sentence };
}

/** An incident that begins or gets worse has its step, and an empty line on each side. Other news is one line. */
export function incidentText(
  event: IncidentEvent,
  report: Report,
  start: string,
  terminal: Terminal,
): string {
  const width = terminal.width === undefined ? undefined : terminal.width - start.length;
  const text = toTerminal([incidentBlocks(event, report)], { ...terminal, width }).trimEnd();
  const lines = start + text.replaceAll("\n", `\n${" ".repeat(start.length)}`);
  return event.kind === "opened" || event.kind === "worsened" ? `\n${lines}\n` : lines;
}

/** An incident can change without a change of its words, as when one more member of a merge is placed on the other side. */
export class IncidentNews {
  private readonly lastWords = new Map<string, string>();

  /** Whether the event would only print again what the last event of its incident has printed. */
  isRepeat(event: IncidentEvent, report: Report): boolean {
    const { id } = event.incident;
    const before = this.lastWords.get(id);
    this.lastWords.delete(id);
    if (!("problem" in event)) return false;

    const words = incidentText({ ...event, kind: "changed" }, report, "", { colours: false });
    this.lastWords.set(id, words);
    return event.kind === "changed" && words === before;
  }
}

function incidentBlocks(event: IncidentEvent, report: Report): Block[] {
  if (!("problem" in event)) return [marked(markOf(event), incidentSentence(event, report))];

  const { problem } = event;
  const headline =
    problem === report.problems[0] ? problemBlocks(report) : [marked(problem.status, sentenceOf(problem))];
  const step = (report.steps.get(problem) ?? []).filter(({ isAlternative }) => isAlternative !== true);
  const advice =
    problem.step === undefined && problem.cause?.advice ? [{ text: problem.cause.advice }] : step;
  return [
    ...headline,
    ...stepBlocks(event.kind === "changed" ? advice.filter(({ caution }) => caution) : advice),
  ];
}

/** An incident that ends because it was accepted, or its members are no longer listed, hasn't recovered. */
function markOf(event: IncidentEvent): Mark {
  if (event.kind === "eased") return "warning";
  return event.kind === "ended" && event.isUnlisted !== true && event.isAccepted !== true
    ? "ok"
    : "unchecked";
}
