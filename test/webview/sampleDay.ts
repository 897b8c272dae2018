/** Events and round trips from the last ten minutes of a made-up pool, which a page gets together with the view. */
import { SeededRandom } from "../../engine/base/random.ts";
import type { Message } from "../../engine/base/message.ts";
import type { EventLog, PoolEvent, StateBefore } from "../../engine/view/pool/event.ts";
import { memberRow, type PoolView } from "../../engine/view/pool/poolView.ts";
import { addSample, SAMPLE_MS, type RoundTripSample } from "../../engine/view/pool/roundTrips.ts";
import type { Push } from "../../webview/protocol.ts";

const SPAN_MS = 600_000;
/** The most members that are suspected for a while. */
const TROUBLED_MAX = 24;

/** The first push that a page of this pool gets. */
export function samplePush(view: PoolView): Extract<Push, { kind: "snapshot" }> {
  return { kind: "snapshot", view, log: sampleLog(view), roundTrips: sampleRoundTrips(view) };
}

/** Some members are suspected and refute, some flap; those that are failed in `view` fail; then the mix is found. */
export function sampleLog(view: PoolView): EventLog {
  const fromMs = view.atMs - SPAN_MS;
  if (view.count === 0) return { fromMs, dropped: 0, events: [], before: [] };
  const random = new SeededRandom(11);
  const events: PoolEvent[] = [];
  const before = new Map<string, StateBefore[1]>();
  const say = (atMs: number, kind: PoolEvent["kind"], member: string, detail: Message = ""): void => {
    const by = memberRow(view, random.below(Math.min(3, view.count))).name;
    events.push({ atMs, kind, member, by: member === "" ? "" : by, incarnation: 3, detail });
    if (member !== "" && kind !== "memberJoined" && !before.has(member)) before.set(member, "alive");
  };
  for (let i = 0; i < Math.min(TROUBLED_MAX, view.count / 4); i += 1) {
    const { name } = memberRow(view, random.below(view.count));
    const atMs = fromMs + 20_000 + random.below(SPAN_MS - 60_000);
    say(atMs, "memberSuspected", name);
    if (i % 4 !== 3) say(atMs + 1_500 + random.below(3_000), "memberRefuted", name);
    else {
      say(atMs + 9_000, "memberFailed", name);
      say(atMs + 21_000, "memberJoined", name);
    }
  }
  for (let id = 0; id < view.count; id += 1) {
    const { name, state, stateSinceMs } = memberRow(view, id);
    if (stateSinceMs <= fromMs) continue;
    if (state === "failed") say(stateSinceMs - 8_000, "memberSuspected", name);
    if (state === "failed") say(stateSinceMs, "memberFailed", name);
    if (state === "suspect") say(stateSinceMs, "memberSuspected", name);
    if (state === "left") say(stateSinceMs, "memberLeft", name);
  }
  for (const { members, firstSeenMs } of view.edges.filter(({ expected }) => !expected))
    for (const id of members) say(firstSeenMs, "memberJoined", memberRow(view, id).name);
  for (const { sentence, sinceMs } of view.findings) say(sinceMs + 10, "mixFound", "", sentence);
  return { fromMs, dropped: 0, events: events.sort((a, b) => a.atMs - b.atMs), before: [...before] };
}

function sampleRoundTrips(view: PoolView): readonly RoundTripSample[] {
  let samples: readonly RoundTripSample[] = [];
  for (let ms = 0; ms <= SPAN_MS; ms += SAMPLE_MS)
    samples = addSample(samples, { ...view, atMs: view.atMs - SPAN_MS + ms, answeredPings: 1 + ms });
  return samples;
}
