/**
 * Notices that one of an incident's servers is back while another isn't. All server trouble in a datacenter is one
 * incident. If srv-3 and srv-5 fail, then without this file, nobody would be told that srv-3 is back for as long as
 * srv-5 stays away.
 *
 * An incident remembers its problems as "symptoms". Each has `harms`: keys such as `server/ams/srv-3`, and a key that
 * is new to the incident causes another alert. So a server that is back is removed from the symptoms, and its next
 * failure alerts again. A "place" is a datacenter.
 */
import { msg } from "../base/message.ts";
import { isKind } from "../view/kinds/problemKinds.ts";
import { isRetired } from "../view/pool/serverList.ts";
import { placesOf } from "../view/report/places.ts";
import type { Report } from "../view/report/report.ts";
import type { AwaitedServer, Incident, Tracked } from "./incident.ts";
import { isAlive } from "./missing.ts";
import { areRead } from "./recovery.ts";
import { isOneTrouble, isOutage, serverHarm, symptomOf } from "./symptom.ts";
import { GOOD_MS } from "./waits.ts";

/** Without a list of servers, those that were replaced are awaited for ever, so only the latest are kept. */
const AWAITED_MAX = 50;

/** The incident after this report, and the names of the servers that have now been back or retired for long enough. */
export function withReturns(
  incident: Incident,
  report: Report,
  nowMs: number,
): { incident: Incident; names: string[]; retired?: string[] } {
  const { symptoms, awaited: before = [] } = incident;
  const named = symptoms.flatMap(serversIn);
  const all = new Map([...named, ...before].map((server) => [harmOf(server), server]));
  if (all.size === 0) return { incident, names: [] };

  // A return counts only if the incident has no outage, and the data that showed each symptom is being read.
  const isReadable = symptoms.every((symptom) => !isOutage(symptom) && areRead(symptom.needs, report));
  const awaited = [...all.values()].slice(0, AWAITED_MAX).map((server) => ({
    ...server,
    backSinceMs: isReadable && isSettled(server, report) ? (server.backSinceMs ?? nowMs) : undefined,
  }));
  const back = awaited.filter(({ backSinceMs = nowMs }) => nowMs - backSinceMs >= GOOD_MS.trouble);

  // Look for a server that is still away. If there is none, the whole incident is about to end, so announce nothing
  // here.
  const missed = symptoms
    .filter(({ goodSinceMs }) => goodSinceMs === undefined)
    .flatMap(serversIn)
    .find((server) => !isSettled(server, report));
  if (back.length === 0 || missed === undefined) return { incident: { ...incident, awaited }, names: [] };

  const rest = symptoms.flatMap((symptom) => withoutServers(back, symptom));
  const problem = report.problems.find(
    (each) => each.status === "error" && rest.some((known) => isOneTrouble(known, symptomOf(each))),
  );
  return {
    incident: {
      ...incident,
      label: problem?.label ?? msg`${missed.name} isn't known to work again`,
      symptoms: rest,
      awaited: awaited.filter((server) => !back.includes(server)),
    },
    names: back.map(({ name }) => name),
    retired: back.filter((server) => isServerRetired(server, report)).map(({ name }) => name),
  };
}

/** The incident's servers that work again, and whose return hasn't been announced. */
export function serversBack({ awaited = [] }: Incident, report: Report): string[] {
  return awaited.filter((server) => isServerWorking(server, report)).map(({ name }) => name);
}

function serversIn({ names, subject, harms }: Tracked): AwaitedServer[] {
  const place = placesOf(subject).join();
  return names.map((name) => ({ name, place })).filter((server) => harms.includes(harmOf(server)));
}

function harmOf({ place, name }: AwaitedServer): string {
  return serverHarm(place, name);
}

function isSettled(server: AwaitedServer, report: Report): boolean {
  return isServerWorking(server, report) || isServerRetired(server, report);
}

function isServerRetired({ name, place }: AwaitedServer, { serverLists = [] }: Report): boolean {
  const { servers = [] } = serverLists.find(({ datacenter }) => datacenter === place) ?? {};
  return servers.some((server) => server.name === name && isRetired(server));
}

/**
 * Whether the server is alive, and no problem names it, apart from those that say that it has just returned or been
 * suspected.
 */
function isServerWorking({ name, place }: AwaitedServer, report: Report): boolean {
  const troubles = [...report.problems, ...report.explained].filter(
    (each) => !isKind(each, "returned", "unsteady"),
  );
  const subject = { kind: "datacenter", name: place } as const;
  return isAlive(name, { subject }, report) && !troubles.some((each) => symptomOf(each).names.includes(name));
}

/** The symptom without these servers; none if it was only about them. */
function withoutServers(servers: readonly AwaitedServer[], symptom: Tracked): Tracked[] {
  const own = servers.filter((server) => symptom.harms.includes(harmOf(server)));
  const names = symptom.names.filter((name) => !own.some((server) => server.name === name));
  const harms = symptom.harms.filter((harm) => !own.map(harmOf).includes(harm));
  return own.length > 0 && names.length === 0 ? [] : [{ ...symptom, names, harms }];
}
