/** Newcomers whose time lies ahead of the pool's clock: another pool that has lived longer, or an agent that kept its data. */
import { expect, it } from "vitest";
import { ViewBuilder } from "../../../../../engine/observe/client/members/viewBuilder.ts";
import { Origins } from "../../../../../engine/observe/client/origins/origins.ts";
import { ORIGINS } from "../../../../../engine/view/pool/columns.ts";

function newViewBuilder(): ViewBuilder {
  return new ViewBuilder({
    id: "p",
    name: "p",
    kind: "serf",
    plane: "lan",
    attach: "shadow",
    environment: "unknown",
    encrypted: false,
  });
}

/** The origin of `b1` after these answers: each its time in s, the clock, and when the newcomers announced themselves. */
function originOf(
  ...answers: readonly (readonly [number, number, Readonly<Record<string, number>>])[]
): string | undefined {
  const viewBuilder = newViewBuilder();
  const origins = new Origins(viewBuilder);
  for (const [second, time, newcomers] of [[0, 3, {}] as const, ...answers]) {
    const known = new Map(Object.entries({ a1: 1, a2: 2, a3: 3, ...newcomers }));
    for (const name of known.keys()) viewBuilder.table.idOf(name, second * 1_000);
    origins.handleAnswer(second * 1_000, "10.1.0.1:7946", { time, known, left: new Set() });
  }
  return ORIGINS[viewBuilder.table.columns.origin[viewBuilder.table.idOf("b1", 0)] ?? 0];
}

it("the members of a pool whose clock became ours come from elsewhere", () => {
  expect(originOf([60, 45, { b1: 0, b2: 0 }], [65, 45, { b1: 13, b2: 23 }])).toBe("elsewhere");
});

it("a member of which the first answer had not heard yet is not taken for one that restarts again and again", () => {
  const answers = [
    [0, 1, { a2: 0 }],
    [5, 2, { a2: 1 }],
    [10, 2, { a2: 1 }],
    [20, 3, { a2: 2, b0: 0, b1: 0 }],
    [25, 3, { a2: 2, b0: 0, b1: 1 }],
  ] as const;
  const viewBuilder = newViewBuilder();
  const origins = new Origins(viewBuilder);
  for (const [second, time, others] of answers) {
    const known = new Map(Object.entries({ a1: 0, ...others }));
    for (const name of known.keys())
      viewBuilder.setBelief(viewBuilder.table.idOf(name, second * 1_000), "alive", 1, 0);
    origins.handleAnswer(second * 1_000, `10.1.0.${second}:4648`, { time, known, left: new Set() });
  }
  expect(ORIGINS[viewBuilder.table.columns.origin[viewBuilder.table.idOf("b1", 0)] ?? 0]).toBe("elsewhere");
});

it("an agent that brings an old clock along, and who joins after it, are not called so", () => {
  expect(originOf([60, 46, { b1: 44, b2: 45 }])).toBe("here");
  expect(originOf([60, 46, { b1: 0, b2: 45 }], [65, 46, { b1: 44, b2: 45 }])).toBe("here");
});

it("an agent that joins while another one restarts again and again is not called so", () => {
  expect(originOf([60, 45, { b1: 20 }])).toBe("unknown");
});

it.each([
  [1_000, "unknown elsewhere either either"],
  [-1, "unknown unknown unknown here"],
])(
  "a merge that is remembered until %i gives old, new and later members the origins %s",
  (untilMs, expected) => {
    const viewBuilder = newViewBuilder();
    const origins = new Origins(viewBuilder, {
      untilMs,
      origins: [
        ["a1 :0", "unknown"],
        ["b1 :0", "elsewhere"],
      ],
    });
    const first = { a1: 1, b1: 2, meanwhile: 3 };
    for (const [atMs, members] of [
      [0, first],
      [60_000, { ...first, later: 4 }],
    ] as const) {
      const known = new Map(Object.entries(members));
      for (const name of known.keys())
        viewBuilder.setBelief(viewBuilder.table.idOf(name, atMs), "alive", 1, 0);
      origins.handleAnswer(atMs, "10.1.0.1:7946", { time: known.size + 1, known, left: new Set() });
    }
    expect([...viewBuilder.table.columns.origin.subarray(0, 4)].map((code) => ORIGINS[code]).join(" ")).toBe(
      expected,
    );
  },
);

it.each([
  ["left", "here"],
  ["failed", "here"],
  ["alive", "bridge"],
] as const)(
  "an old name that is first listed as %s gives a new member beside it the origin %s",
  (state, origin) => {
    const viewBuilder = newViewBuilder();
    const origins = new Origins(viewBuilder);
    for (const [second, time, others] of [
      [0, 9, {}],
      [10, 9, {}],
      [15, 9, { old: 4 }],
      [20, 10, { old: 4, fresh: 9 }],
    ] as const) {
      const known = new Map(Object.entries({ a1: 6, a2: 7, a3: 8, ...others }));
      for (const name of known.keys())
        viewBuilder.setBelief(
          viewBuilder.table.idOf(name, second * 1_000),
          name === "old" ? state : "alive",
          1,
          0,
        );
      origins.handleAnswer(second * 1_000, "10.1.0.1:8301", { time, known, left: new Set() });
    }
    expect(ORIGINS[viewBuilder.table.columns.origin[viewBuilder.table.idOf("fresh", 0)] ?? 0]).toBe(origin);
  },
);
