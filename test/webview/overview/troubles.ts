/** One made-up Consul cluster in a series of states, each as the pushes that make a page show it. */
import { EMPTY_LOG } from "../../../engine/incidents/past/journalLog.ts";
import { NO_EVENTS } from "../../../engine/view/pool/event.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { encodeView } from "../../../webview/channel.ts";
import type { Push } from "../../../webview/protocol.ts";
import { eventsOf, reportedBy } from "../../engine/view/toldEvents.ts";
import { SAMPLE_MS } from "../samplePool.ts";
import { numbered, poolOf, withFinding } from "./scenes.ts";

/**
 * At rest, then a suspicion, many at once, a lost quorum, a datacenter that is cut off, and no answer at all. The first
 * datacenter is fra, and each has three servers.
 */
export function troublesIn(datacenters: readonly string[], clients: number, nowMs: number): Push[][] {
  const serversOf = (name: string): string => numbered(`${name}-s`, 3);
  const far = datacenters.at(-1) ?? "";

  /** `states` is such as `fra-s2:failed fra-web-1:suspect`, and `events` is as for `eventsOf`. */
  function scene(states: string, events = "", diagnose = (view: PoolView) => view): Push[] {
    const inState = (names: string): string =>
      names.replaceAll(
        /\S+/g,
        (name) => states.split(" ").find((each) => each.startsWith(`${name}:`)) ?? name,
      );
    const lans = datacenters.map((name) =>
      poolOf("lan", { [name]: inState(`${serversOf(name)} ${numbered(`${name}-web-`, clients)}`) }, nowMs),
    );
    const wan = poolOf(
      "wan",
      Object.fromEntries(datacenters.map((name) => [name, inState(serversOf(name))])),
      nowMs,
    );
    const [own = wan, ...others] = [...lans, wan].map(diagnose);

    const happened = events === "" ? [] : eventsOf(events);
    const log = {
      ...NO_EVENTS,
      fromMs: nowMs - 600_000,
      events: happened.map((event) => ({ ...event, atMs: event.atMs - SAMPLE_MS + nowMs })),
    };
    const changed = others.map((view) => ({
      id: view.info.id,
      view: encodeView(view),
      log: NO_EVENTS,
      samples: [],
    }));
    return [
      { kind: "snapshot", view: own, log, roundTrips: [] },
      {
        kind: "journal",
        log: { ...EMPTY_LOG, fromMs: log.fromMs, readAtMs: nowMs, events: reportedBy([own, log.events]) },
      },
      { kind: "federation", ids: changed.map(({ id }) => id), changed },
    ];
  }

  const refuted =
    "-200 fra-s3 Suspected fra-s1, -198 fra-s3 Refuted, -30 fra-web-1 Suspected fra-s2, -28 fra-web-1 Refuted";
  return [
    scene(""),
    scene("fra-web-2:suspect", `${refuted}, -3 fra-web-2 Suspected fra-s1`),
    scene("fra-s2:suspect fra-web-1:failed fra-web-2:left fra-web-3:suspect", refuted),
    scene(
      "fra-s2:failed fra-s3:failed",
      "-40 fra-s2 Suspected fra-s1, -38 fra-s3 Suspected fra-s1, -29 fra-s2 Failed, -24 fra-s3 Failed",
      (view) => (view.info.id === "fra LAN" ? withFinding(view, "quorumLost", /fra-s[23]/) : view),
    ),
    scene("", "", (view) =>
      view.info.plane === "wan"
        ? withFinding(view, "wanUnreachable", new RegExp(far), { subject: { kind: "datacenter", name: far } })
        : view,
    ),
    scene("", "", (view) => ({ ...view, isSilent: true })),
  ];
}
