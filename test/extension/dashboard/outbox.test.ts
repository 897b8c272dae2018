import { expect, it } from "vitest";
import { PushQueue } from "../../../extension/dashboard/outbox.ts";
import type { Push } from "../../../webview/protocol.ts";

const saying = (waitsFor: string) => (): Push[] => [{ kind: "waiting", waitsFor }];
const tick = (): Promise<void> => Promise.resolve();

function watched(): { outbox: PushQueue; posted: string[] } {
  const posted: string[] = [];
  const outbox = new PushQueue((number, pushes) =>
    posted.push(
      `${number}: ${pushes.map((push) => (push.kind === "waiting" ? push.waitsFor : "")).join(", ")}`,
    ),
  );
  return { outbox, posted };
}

it("has one update under way, and then sends the newest of each topic in the order of their first mention", async () => {
  const { outbox, posted } = watched();
  outbox.add("pool", saying("pool 1"));
  outbox.add("statuses", saying("statuses 1"));
  await tick();

  outbox.add("pool", saying("pool 2"));
  outbox.add("target", saying("member"));
  await tick();
  outbox.add("pool", saying("pool 3"));
  await tick();
  expect(posted).toEqual(["1: pool 1, statuses 1"]);

  outbox.confirm(1);
  expect(posted.slice(1)).toEqual(["2: pool 3, member"]);
});

it("makes an update only when it leaves, and sends no empty one", async () => {
  const { outbox, posted } = watched();
  let state = "alive";
  outbox.add("pool", () => []);
  await tick();
  outbox.add("pool", () => saying(state)());
  await tick();

  outbox.add("pool", () => saying(state)());
  await tick();
  state = "failed";
  outbox.confirm(1);
  expect(posted).toEqual(["1: alive", "2: failed"]);
});

it("doesn't wait for a page that has loaded anew, and ignores the old page's receipt", async () => {
  const { outbox, posted } = watched();
  outbox.add("pool", saying("lost"));
  await tick();
  outbox.add("target", saying("outdated"));

  outbox.clear();
  outbox.add("pool", saying("snapshot"));
  await tick();
  outbox.add("pool", saying("delta"));
  outbox.confirm(1);
  await tick();
  expect(posted).toEqual(["1: lost", "2: snapshot"]);
});
