/** A member is listed as soon as it is alive. Its join time is gossiped apart from that, a moment later. */
import { expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { encodeTags } from "../../../../engine/protocol/serf/tags.ts";
import type { PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";

type JoinTimes = Readonly<Record<string, number>>;

function server(name: string): PushPullNode {
  const ip = `10.1.${name.startsWith("blue") ? 0 : 1}.${name.slice(-1)}`;
  const tags = encodeTags(
    Object.entries({
      role: "consul",
      dc: "dc1",
      id: name,
      expect: "3",
      port: "8300",
      vsn: "2",
      build: "1.8.7",
    }),
  );
  if (!tags.ok) throw new Error(tags.error);
  return {
    name,
    ip,
    port: 8301,
    meta: tags.value,
    incarnation: 1,
    state: "alive",
    versions: [1, 5, 2, 2, 5, 4],
  };
}

/** The findings, and the servers that a question names as arrived, after each answer. The answers are 5 s apart, and follow half a minute with only the blue servers. */
function findingsAfter(...answers: readonly JoinTimes[]): string[][] {
  const observer = new Observer({
    id: "p",
    name: "p",
    kind: "consul",
    plane: "lan",
    environment: "unknown",
    attach: "shadow",
    encrypted: false,
  });
  let nowMs = 0;
  const answer = (green: JoinTimes): string[] => {
    const known = new Map(Object.entries({ blue1: 0, blue2: 1, blue3: 2, ...green }));
    const nodes = [...known.keys()].map(server);
    const rows = decodePushPullColumns(
      encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) }),
    );
    if (!rows.ok) throw new Error(rows.error.message);
    nowMs += 5_000;
    const time = Math.max(...known.values()) + 1;
    observer.handleState(nowMs, "10.1.0.1:8301", rows.value, { time, known, left: new Set() });
    const arrived = observer.viewBuilder.get("census")?.question?.arrived ?? [];
    return [...observer.viewBuilder.get("findings").map(({ id }) => id), ...arrived];
  };
  for (let count = 0; count < 6; count += 1) answer({});
  return answers.map(answer);
}

const EARLY = { green1: 3, green2: 0, green3: 0 };

it("new servers in another subnet raise no alarm while their join times are under way", () => {
  expect(findingsAfter(EARLY, { green1: 3, green2: 4, green3: 5 })).toEqual([[], []]);
});

it("they are asked about if the next answer still doesn't show that they joined this pool", () => {
  expect(findingsAfter(EARLY, EARLY).at(-1)).toEqual(["green1", "green2", "green3"]);
});
