import { assert, expect, it } from "vitest";
import { copyColumns } from "../../../engine/view/pool/columns.ts";
import { EVENTS_SHOWN_MAX, NO_EVENTS, type PoolEvent } from "../../../engine/view/pool/event.ts";
import { PoolMirror } from "../../../engine/view/pool/poolMirror.ts";
import { stateCode, type PoolView } from "../../../engine/view/pool/poolView.ts";
import { PoolFeed } from "../../../webview/feeds/poolFeed.ts";
import { poolOf, withFinding } from "../overview/scenes.ts";

const FIRST = poolOf("lan", { a: "a-s1 a-c1 a-c2" });
const COORDINATE = { vec: [0.1], error: 1, adjustment: 0, height: 0 };

function failure(member: string): PoolEvent {
  return { atMs: FIRST.atMs + 1, kind: "memberFailed", member, by: "", incarnation: 1, detail: "" };
}

/** A host and a page that both have the first view. */
function connected(view = FIRST): { host: PoolMirror; page: PoolMirror; feed: PoolFeed } {
  const [host, page] = [new PoolMirror(), new PoolMirror(expect.unreachable)];
  host.handle({ kind: "view", view });
  page.resume(view, host.events.log(), []);
  return { host, page, feed: new PoolFeed(view, host.events.log()) };
}

it("brings a page up to date with one delta and the new events, however many revisions it has missed", () => {
  const { host, page, feed } = connected();
  const grown = poolOf("lan", { a: "a-s1 a-c1:failed a-c2 a-s2" });
  const views: PoolView[] = [
    { ...withFinding(grown, "flapping", /c1/), revision: 40, coordinates: new Map([[1, COORDINATE]]) },
    {
      ...poolOf("lan", { a: "a-s1 a-c1 a-c2:left a-s2" }),
      revision: 90,
      coordinates: new Map([[1, COORDINATE]]),
    },
  ];

  for (const [at, view] of views.entries()) {
    host.handle({ kind: "events", events: [failure(`a-c${at + 1}`)] });
    const changes = feed.next(host.events.log(), view);
    expect(changes).toMatchObject([{ kind: "delta" }, { kind: "events", events: { length: 1 } }]);

    for (const change of changes ?? []) page.handle(change);
    expect(page.view).toEqual({ ...view, revision: at + 2 });
    expect(page.events.log()).toEqual(host.events.log());
  }
});

it("leaves out the rows and lists that are as they were", () => {
  const first = withFinding(FIRST, "flapping", /c1/);
  const { host, feed } = connected(first);
  const view = { ...structuredClone(first), columns: copyColumns(first.columns, first.count) };
  view.columns.state[2] = stateCode("suspect");

  const [change] = feed.next(host.events.log(), view) ?? [];
  assert(change?.kind === "delta");
  expect([...change.delta.rows.ids]).toEqual([2]);
  expect(Object.keys(change.delta).sort()).toEqual([
    "atMs",
    "count",
    "revision",
    "rows",
    "strings",
    "tagSets",
  ]);
  expect(feed.next(host.events.log(), view)).toEqual([]);
});

it.each<[string, PoolView]>([
  ["its texts are numbered anew", poolOf("lan", { a: "a-c2 a-c1 a-s1" })],
  ["it has fewer rows", { ...FIRST, lastElected: 0, count: 2 }],
  ["a field is gone, which JSON can't say", FIRST],
])("asks for the whole pool if %s", (_, view) => {
  const feed = new PoolFeed({ ...FIRST, lastElected: 0 }, NO_EVENTS);
  expect(feed.next(NO_EVENTS, view)).toBeUndefined();
});

it.each([0, 1])(
  "asks for the whole pool if events were dropped that the page never got, after %i that it did",
  (got) => {
    const { host, feed } = connected();
    host.handle({ kind: "events", events: Array.from({ length: got }, () => failure("a-c1")) });
    feed.next(host.events.log());

    host.handle({
      kind: "events",
      events: Array.from({ length: 2 * EVENTS_SHOWN_MAX }, () => failure("a-c2")),
    });
    expect(feed.next(host.events.log())).toBeUndefined();
  },
);
