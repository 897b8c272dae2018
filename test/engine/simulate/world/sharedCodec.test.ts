import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { SharedCodec } from "../../../../engine/simulate/world/sharedCodec.ts";
import { SeededRandom } from "../../../../engine/base/random.ts";
import { serfAgent } from "../../../../engine/protocol/serf/config.ts";
import { Network, plainLink } from "../../../../engine/simulate/world/network.ts";
import { SerfWorld } from "../../../../engine/simulate/world/serfWorld.ts";
import { memberAddress } from "../../../../engine/simulate/world/swimPool.ts";
import { WIRE_CODEC, type SentMessage } from "../../../../engine/protocol/swim/codec.ts";

const plain = { label: "", crc: false, compress: false } as const;

/** The numbers with which a member hears these rumours in one packet. */
function numbersOf(...rumours: readonly SentMessage[]): readonly number[] | undefined {
  const codec = new SharedCodec();
  const opened = codec.open(
    codec.seal(
      rumours.map((rumour) => codec.encode(rumour)),
      plain,
    ),
    plain,
  );
  return opened.ok ? opened.value.received.map(({ number }) => number) : undefined;
}

it("counts one death once, whoever declares it, but every accuser and every further death", () => {
  const about = { node: "n1", incarnation: 1 } as const;
  expect(
    numbersOf(
      { kind: "dead", ...about, from: "n2" },
      { kind: "dead", ...about, from: "n3" },
      { kind: "dead", node: "n1", incarnation: 2, from: "n2" },
      { kind: "suspect", ...about, from: "n2" },
      { kind: "suspect", ...about, from: "n3" },
    ),
  ).toEqual([1, 1, 2, 3, 4]);
});

it("makes members send the same bytes at the same instants as members that decode everything", () => {
  const [shared, decoding] = [{}, { codec: WIRE_CODEC }].map((options) => {
    const world = new SerfWorld(
      new Network(new SeededRandom(1), plainLink({ kind: "constant", ms: 1 }, 0.1)),
    );
    const sent = createHash("md5");
    world.watch({
      onPacket: (now, from, _to, bytes) => sent.update(`${now} ${from.name}`).update(bytes),
      onStreamData: (bytes) => sent.update(bytes),
    });
    const members = Array.from({ length: 12 }, (_, index) =>
      world.start({
        ...options,
        name: `n${index}`,
        address: memberAddress(index),
        config: serfAgent(),
        tags: [],
      }),
    );
    for (const member of members.slice(1)) member.join(memberAddress(0));
    world.runFor(10_000);
    members[1]?.stop();
    members[2]?.command({ kind: "leave" });
    members[3]?.setPaused(true);
    world.runFor(30_000);
    members[3]?.setPaused(false);
    members[1]?.restart();
    world.runFor(60_000);
    return [members[0]?.aliveNames().length, sent.digest("hex")];
  });
  expect(shared).toEqual(decoding);
  expect(shared?.[0]).toBe(11);
});
