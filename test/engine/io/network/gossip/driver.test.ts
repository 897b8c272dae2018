/** A machine that listens: packets and streams come in as inputs, and what it writes before closing arrives. */
import { createSocket } from "node:dgram";
import { createConnection } from "node:net";
import { networkInterfaces } from "node:os";
import { afterEach, expect, it } from "vitest";
import type { Input, Machine, Outbox } from "../../../../../engine/base/machine.ts";
import { noTraffic } from "../../../../../engine/protocol/wire/traffic.ts";
import { Driver } from "../../../../../engine/io/network/gossip/driver.ts";
import { freePort } from "../../../../../engine/io/network/transport/addresses.ts";
import { eventually } from "../../../../support/agents/agents.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { itOnUnix } from "../../../../support/system.ts";

const ip = `${LOOPBACK}.90.1`;
const drivers: Driver<string, string>[] = [];
afterEach(() => {
  for (const driver of drivers.splice(0)) driver.end();
});

/** Answers a stream with many bytes and closes it; reports the kind of each input. */
class Echo implements Machine<string, string> {
  readonly deadline = Infinity;
  constructor(private readonly answerBytes = 1_000_000) {}

  step(_now: number, input: Input<string>, out: Outbox<string>): void {
    out.event(input.kind);
    if (input.kind === "streamData") {
      out.write(input.stream, new Uint8Array(this.answerBytes).fill(7));
      out.close(input.stream);
    }
  }
}

it("hears packets and streams at one port, and a stream is closed only when all that was written has left", async () => {
  const heard: string[] = [];
  const port = await listening((kind) => heard.push(kind));
  const socket = createSocket("udp4");
  socket.send("x", port, ip);
  const received = await new Promise<number>((resolve, reject) => {
    let bytes = 0;
    const stream = createConnection({ host: ip, port }, () => stream.write("hello"));
    stream
      .on("data", (chunk) => (bytes += chunk.length))
      .on("end", () => resolve(bytes))
      .on("error", reject);
  });
  expect(received).toBe(1_000_000);
  await eventually("the packet", () => Promise.resolve(heard.includes("datagram")));
  socket.close();
  expect(heard).toEqual(expect.arrayContaining(["deadline", "datagram", "streamOpened", "streamData"]));
  // "x" was a packet, "hello" and its answer were not.
  expect(drivers.at(-1)?.traffic).toMatchObject({
    packetsIn: 1,
    bytesIn: 6,
    packetsOut: 0,
    bytesOut: 1_000_000,
  });
});

// Under Wine, the system takes a whole write, so nothing is left to cut off.
itOnUnix("leaves no stream open at its end, though the peer has not read what was written", async () => {
  const port = await listening(() => undefined, 64_000_000);
  const stream = createConnection({ host: ip, port }, () => stream.write("hello"));
  await new Promise((resolve) => stream.once("readable", resolve));
  drivers.at(-1)?.end();
  let bytes = 0;
  stream.on("error", () => undefined).on("data", (chunk) => (bytes += chunk.length));
  await new Promise((resolve) => stream.once("close", resolve));
  expect(bytes).toBeLessThan(64_000_000);
});

it("says that an address is in use, and leaves nothing open", async () => {
  const port = await listening(() => undefined);
  const second = new Driver(new Echo(), () => undefined);
  await expect(second.listen({ ip, port })).rejects.toMatchObject({ code: "EADDRINUSE" });
  second.end();
  second.end();
});

it("carries out what a listener asks for after the step, not inside of it", async () => {
  const order: string[] = [];
  class Nested implements Machine<string, string> {
    readonly deadline = Infinity;
    step(_now: number, input: Input<string>, out: Outbox<string>): void {
      if (input.kind !== "command") return;
      order.push(`begin ${input.command}`);
      out.event(input.command);
      order.push(`end ${input.command}`);
    }
  }
  const driver: Driver<string, string> = new Driver(new Nested(), (event) => {
    if (event === "first") driver.command("second");
  });
  drivers.push(driver);
  await driver.listen({ ip, port: await freePort(ip) });
  driver.command("first");
  expect(order).toEqual(["begin first", "end first", "begin second", "end second"]);
});

it.each([
  { ip, port: 0 },
  { ip: "", port: 8301 },
  { ip: "localhost", port: 8301 },
])("sends nothing to $ip:$port, which somebody on the network made up", async (to) => {
  const told: string[] = [];
  class Gullible implements Machine<string, string> {
    readonly deadline = Infinity;
    step(_now: number, input: Input<string>, out: Outbox<string>): void {
      if (input.kind === "streamClosed") out.event(input.reason);
      if (input.kind !== "command") return;
      out.send(to, new Uint8Array(1));
      out.dial(to);
    }
  }
  const driver = new Driver(new Gullible(), (event) => told.push(event));
  drivers.push(driver);
  await driver.listen({ ip, port: await freePort(ip) });
  driver.command("go");
  await eventually("the end of the stream", () => Promise.resolve(told.length > 0));
  expect([told, driver.traffic]).toEqual([["unreachable"], noTraffic()]);
});

async function listening(onEvent: (event: string) => void, answerBytes?: number, at = ip): Promise<number> {
  const port = await freePort(at);
  const driver = new Driver(new Echo(answerBytes), onEvent);
  drivers.push(driver);
  await driver.listen({ ip: at, port });
  return port;
}

it("can be ended by a listener in the middle of a step", async () => {
  class Talker implements Machine<string, string> {
    readonly deadline = Infinity;
    step(_now: number, _input: Input<string>, out: Outbox<string>): void {
      out.event("heard");
      out.send({ ip, port: 9 }, Uint8Array.of(1));
      out.dial({ ip, port: 9 });
    }
  }
  const driver: Driver<string, string> = new Driver(new Talker(), () => driver.end());
  await driver.start({ ip, port: 9 });
  expect(driver.traffic).toEqual(noTraffic());
});

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === "::1"),
);

it.skipIf(!hasIpv6)("reaches members of both families of addresses", async () => {
  const heard: string[] = [];
  const ips = [ip, "::1"];
  const ports = await Promise.all(
    ips.map((each) => listening((kind) => heard.push(`${kind} ${each}`), 1, each)),
  );
  class Pinger implements Machine<string, string> {
    readonly deadline = Infinity;
    step(_now: number, _input: Input<string>, out: Outbox<string>): void {
      for (const [i, port] of ports.entries()) out.send({ ip: ips[i] ?? "", port }, Uint8Array.of(1));
    }
  }
  const driver: Driver<string, string> = new Driver(new Pinger(), () => undefined);
  drivers.push(driver);
  await driver.start({ ip, port: ports[0] ?? 0 });
  const isHeard = (): boolean => ips.every((each) => heard.includes(`datagram ${each}`));
  await eventually("both to hear", () => Promise.resolve(isHeard()));
});
