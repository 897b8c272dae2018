import { expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { memberRow, stateOf } from "../../../../engine/view/view.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";

const A = "10.1.0.1:7946";

it("lists members that Serf still remembers and memberlist has forgotten, from the first answer on", () => {
  const info = { id: "p", name: "p", kind: "serf", poolType: "lan", environment: "unknown" } as const;
  const observer = new Observer({ ...info, attach: "shadow", encrypted: false });
  const [meta, versions] = [new Uint8Array(0), [1, 5, 2, 2, 5, 4] as const];
  const alive = {
    name: "a",
    ip: "10.1.0.1",
    port: 7946,
    meta,
    incarnation: 1,
    state: "alive",
    versions,
  } as const;
  const rows = decodePushPullColumns(
    encodePushPull({ kind: "pushPull", join: false, nodes: [alive], userState: meta }),
  );
  if (!rows.ok) throw new Error(rows.error.message);
  const known = new Map(["a", "dead-1", "dead-2", "gone"].map((name) => [name, 1]));
  const serf = { time: 2, known, left: new Set(["gone"]) };
  for (const atMs of [0, 5_000]) {
    observer.handleState(atMs, A, rows.value, serf);
    const view = observer.viewBuilder.snapshot(atMs);
    const states = Array.from({ length: view.count }, (_, id) => memberRow(view, id)).map(
      ({ name, state }) => `${name} ${state}`,
    );
    expect(states).toEqual(["a alive", "dead-1 failed", "dead-2 failed", "gone left"]);
    expect(Array.from(view.reporters[0]?.states ?? [], stateOf)).toEqual([
      "alive",
      "failed",
      "failed",
      "left",
    ]);
  }
});
