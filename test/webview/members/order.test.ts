import { expect, it } from "vitest";
import { parseFilter } from "../../../engine/view/members/filter.ts";
import { memberRow, stateOf } from "../../../engine/view/pool/poolView.ts";
import { shownIds, sortedBy, sortIds } from "../../../webview/members/order.ts";
import { wholeOf } from "../../engine/view/judged.ts";
import { poolOf } from "../overview/scenes.ts";
import { samplePool } from "../samplePool.ts";

const view = samplePool(500);
const all = shownIds(view, parseFilter(""), false);

it("finds the leader of each datacenter", () => {
  const led = (name: string) => ({
    ...poolOf("lan", { [name]: `${name}-s1 ${name}-c1` }),
    servers: [
      { cluster: name, leader: `${name}-s1`, running: 1, size: 1, mayFail: 0, areFollowersRead: false },
    ],
  });
  const whole = wholeOf(led("fra"), led("ams"));
  const leaders = shownIds(whole.view, parseFilter("is:leader"), false, whole);
  expect(leaders.map((id) => memberRow(whole.view, id).name)).toEqual(["fra-s1", "ams-s1"]);
});

it("sorts names as people count: web-2 before web-10", () => {
  const names = sortIds(view, [...all], [{ key: "name", isDescending: false }]).map(
    (id) => memberRow(view, id).name,
  );
  expect(names.indexOf("web-2")).toBe(names.indexOf("web-10") - 8);
});

it("puts members of another datacenter first when sorted by state, then suspects, then failed ones", () => {
  const sorted = sortIds(view, [...all], [{ key: "state", isDescending: false }]);
  expect(sorted.slice(0, 4).map((id) => memberRow(view, id).datacenter)).toEqual([
    "dc2",
    "dc2",
    "dc2",
    "dc2",
  ]);
  const states = sorted.slice(4).map((id) => stateOf(view.columns.state[id]));
  expect(states[0]).toBe("suspect");
  expect(states.lastIndexOf("suspect")).toBeLessThan(states.indexOf("failed"));
});

it("keeps never-measured round trips at the end", () => {
  const last = sortIds(view, [...all], [{ key: "rtt", isDescending: false }]).at(-1) ?? 0;
  expect(memberRow(view, last).rttMs).toBeUndefined();
});

it("sorts by a second column within the first, and by name within both", () => {
  const sorts = sortedBy(sortedBy([], "role", false), "inc", true);
  expect(sorts.map(({ key }) => key)).toEqual(["role", "inc"]);
  const rows = sortIds(view, all, sorts).map((id) => memberRow(view, id));
  const clients = rows.slice(0, -3);
  expect(rows.slice(-3).map(({ name }) => name.slice(0, 3))).toEqual(["srv", "srv", "srv"]);
  const incarnations = clients.map(({ incarnation }) => incarnation);
  expect(incarnations).toEqual(incarnations.toSorted((a, b) => a - b));
  const first = clients.filter(({ incarnation }) => incarnation === incarnations[0]);
  expect(first.map(({ name }) => name)).toEqual(
    sortIds(
      view,
      first.map(({ id }) => id),
      [{ key: "name", isDescending: false }],
    ).map((id) => memberRow(view, id).name),
  );
});

it("turns a column round when it is chosen again, alone or among others", () => {
  const role = { key: "role", isDescending: false } as const;
  expect(sortedBy([role], "role", false)).toEqual([{ key: "role", isDescending: true }]);
  expect(sortedBy([role], "inc", false)).toEqual([{ key: "inc", isDescending: false }]);
  expect(sortedBy([role, { key: "inc", isDescending: false }], "role", true)[0]?.isDescending).toBe(true);
});
