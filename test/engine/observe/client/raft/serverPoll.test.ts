import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatAddress } from "../../../../../engine/base/address.ts";
import type { Input, Outbox } from "../../../../../engine/base/machine.ts";
import type { Member } from "../../../../../engine/diagnose/evidence/member.ts";
import { GuestTransport } from "../../../../../engine/observe/client/guest/guestTransport.ts";
import type { RaftReport } from "../../../../../engine/observe/client/raft/raftAnswers.ts";
import { validCidrs } from "../../../../../engine/observe/client/connection/ranges.ts";
import { ServerPoll, type HeardSuspicion } from "../../../../../engine/observe/client/raft/serverPoll.ts";
import { decodeStatus } from "../../../../../engine/protocol/products/statusCalls.ts";
import { MsgpackWriter } from "../../../../../engine/protocol/wire/msgpackWriter.ts";
import { sealStream } from "../../../../../engine/protocol/wire/stream.ts";
import { client, server } from "../../../diagnose/answer/lists.ts";

const SEED = server("s1", "10.1.0.1", "dc1");

function answerWith(leader: string, error = ""): Uint8Array {
  const writer = new MsgpackWriter();
  const field = (name: string, value: string): void => {
    writer.mapHeader(1);
    writer.text(name);
    writer.text(value);
  };
  field("Error", error);
  writer.text(leader);
  field("Error", "");
  writer.arrayHeader(1);
  writer.text("10.1.0.1:8300");
  field("Error", "");
  field("LastContact", "1.5s");
  return writer.finish();
}

const ANSWER = answerWith("10.1.0.1:8300");

/** Streams are numbered from 1. */
function poll(members: readonly Member[] = [SEED], ranges: readonly string[] = [], isSeedListed = false) {
  const dialed: string[] = [];
  const written: Uint8Array[] = [];
  const rounds: (readonly RaftReport[])[] = [];
  const out: Outbox<never> = {
    dial: (to) => dialed.push(formatAddress(to)),
    write: (_, bytes) => void written.push(bytes),
    close: () => undefined,
    send: () => expect.unreachable(),
    event: () => expect.unreachable(),
  };
  const transport = new GuestTransport({ label: "" }, [SEED], validCidrs(ranges));
  if (isSeedListed) transport.listsItself(SEED);
  const machine = new ServerPoll(
    transport,
    () => members,
    (reports) => rounds.push(reports),
  );
  let now = 0;
  const step = (input: Input<HeardSuspicion>): void => machine.step(now, input, out);
  const wait = (ms: number): void => {
    const end = now + ms;
    while (machine.deadline <= end) {
      now = machine.deadline;
      step({ kind: "deadline" });
    }
    now = end;
  };
  wait(0);
  return {
    dialed,
    written,
    rounds,
    step,
    wait,
    open: (stream = 1) => step({ kind: "streamOpened", stream, peer: SEED, dialed: true }),
    answer: (bytes = ANSWER) => step({ kind: "streamData", stream: 1, bytes }),
  };
}

it("asks only running servers without TLS, at a LAN address that was typed or confirmed", () => {
  const members = [
    SEED,
    server("confirmed", "10.2.0.1", "dc1", { tags: { port: "9300" } }),
    server("unconfirmed", "10.3.0.1", "dc1"),
    server("loopback", "127.0.0.1", "dc1"),
    server("tls", "10.2.0.2", "dc1", { tags: { use_tls: "1" } }),
    server("wan.dc1", "10.2.0.3", "dc1"),
    server("failed", "10.2.0.4", "dc1", { state: "failed" }),
    client("client", "10.2.0.5", "dc1"),
  ];
  expect(poll(members, ["10.2.0.0/16", "127.0.0.0/8"]).dialed).toEqual(["10.1.0.1:8300", "10.2.0.1:9300"]);
});

describe("outside the confirmed ranges", () => {
  const members = [
    SEED,
    server("s2", "10.3.0.1", "dc1"),
    server("public", "203.0.113.9", "dc1"),
    client("web", "10.1.0.5", "dc1"),
  ];
  const ACK = sealStream(
    { kind: "ackResp", seqNo: 1, payload: new Uint8Array(0) },
    { label: "", dialed: false, compress: false },
  );

  it("asks a server at a private address, once it has answered to its name", () => {
    const { dialed, written, open, step } = poll(members, [], true);
    expect(dialed).toEqual(["10.3.0.1:8301", "10.1.0.1:8300"]);

    open(1);
    expect(written).toHaveLength(1);
    step({ kind: "streamData", stream: 1, bytes: ACK });
    expect(dialed.at(-1)).toBe("10.3.0.1:8300");
  });

  it("leaves another agent at that address alone for a minute", () => {
    const { dialed, open, step, wait } = poll(members, [], true);
    open(1);
    step({ kind: "streamClosed", stream: 1, reason: "ended" });
    wait(58_000);
    expect(dialed.filter((address) => address.startsWith("10.3."))).toEqual(["10.3.0.1:8301"]);
  });

  it("asks no server if the seed isn't a listed member's address", () => {
    expect(poll(members).dialed).toEqual(["10.1.0.1:8300"]);
  });
});

it("sends three calls that name no datacenter, again and again on one connection", () => {
  const { dialed, written, rounds, open, answer, wait } = poll();
  open();
  for (const byte of ANSWER) answer(Uint8Array.of(byte));
  wait(2_000);
  answer();
  expect(dialed).toHaveLength(1);
  expect(
    Buffer.concat(written.slice(1))
      .toString("latin1")
      .match(/[A-Za-z.]+/g),
  ).toEqual(
    ["Leader", "Peers", "RaftStats"].flatMap((call) => [
      "ServiceMethod",
      `Status.${call}`,
      "Seq",
      "AllowStale",
    ]),
  );
  const status = { leader: "10.1.0.1:8300", peers: ["10.1.0.1:8300"], lastContactMs: 1_500 };
  expect(rounds).toMatchObject([[{ self: "s1", status }], [{ self: "s1", status }]]);
});

it.each<[string, Input<never>]>([
  ["closes the connection", { kind: "streamClosed", stream: 1, reason: "ended" }],
  ["answers with an error", { kind: "streamData", stream: 1, bytes: answerWith("", "Permission denied") }],
  ["answers with a command", { kind: "streamData", stream: 1, bytes: answerWith("$(reboot):1") }],
  [
    "answers too much",
    { kind: "streamData", stream: 1, bytes: answerWith("a".repeat(90_000)).subarray(0, 20_000) },
  ],
])("never asks again if a server %s", (_, input) => {
  const { dialed, rounds, open, step, wait } = poll();
  open();
  step(input);
  wait(600_000);
  expect([dialed.length, rounds.flat()]).toEqual([1, []]);
});

describe("Nomad's servers, which have no tag for TLS,", () => {
  function opened() {
    const tags = { role: "nomad", region: "eu", port: "4647" };
    const polled = poll(
      [1, 2, 3].map((at) => server(`s${at}.eu`, `10.1.0.${at}`, "dc1", { tags })),
      ["10.1.0.0/24"],
    );
    for (const stream of [1, 2, 3]) polled.open(stream);
    return polled;
  }

  it("get no call after the first of them has refused one", () => {
    const { dialed, written, rounds, step, wait } = opened();
    step({ kind: "streamClosed", stream: 1, reason: "ended" });
    expect(rounds).toEqual([[]]);
    wait(600_000);
    expect([dialed.length, written.length]).toEqual([3, 1]);
  });

  it.each(["answers", "is frozen"])("are all asked in the first round if the first %s", (what) => {
    const { written, rounds, answer, wait } = opened();
    if (what === "answers") answer();
    else wait(1_000);
    expect([written.length, rounds]).toEqual([3, []]);
  });
});

it("asks again after a server was frozen and then killed", () => {
  const { dialed, open, answer, step, wait } = poll();
  open();
  answer();
  wait(12_000);
  open(2);
  step({ kind: "streamClosed", stream: 2, reason: "reset" });
  wait(2_000);
  expect(dialed).toHaveLength(3);
});

it("reports the others within 2 s if one server is silent", () => {
  const { rounds, open, answer, wait } = poll([SEED, server("s2", "10.1.0.2", "dc1")], ["10.1.0.0/24"]);
  open();
  answer();
  wait(2_000);
  expect(rounds).toMatchObject([[{ self: "s1" }]]);
});

it.each([
  ["s1", 2],
  ["a client", 1],
])("hurries only for a server: after a suspicion of %s, there are %i rounds", (suspect, count) => {
  const { written, open, answer, step, wait } = poll();
  open();
  answer();
  step({ kind: "command", command: { suspect } });
  wait(500);
  expect(written).toHaveLength(count);
});

it("reads nothing but addresses from a damaged answer", async () => {
  const damaged = fc.tuple(fc.nat(ANSWER.length), fc.uint8Array({ maxLength: 6 }));
  await fc.assert(
    fc.property(damaged, ([at, bytes]) => {
      const status = decodeStatus(Buffer.concat([ANSWER.subarray(0, at), bytes, ANSWER.subarray(at + 1)]));
      const texts = typeof status === "string" ? [] : [status.leader, ...status.peers];
      expect(texts.join("")).toMatch(/^[\w.:[\]-]*$/);
    }),
    { seed: 77, numRuns: 2_000 },
  );
});
