import { expect, it } from "vitest";
import { ok } from "../../../../../engine/base/result.ts";
import { resolveHost, SeedName } from "../../../../../engine/io/network/transport/addresses.ts";
import type { PoolProblem } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";

const never = (): Promise<readonly string[]> => Promise.reject(new Error("was asked"));

it.each([
  ["an address is taken as it is, nobody is asked", "10.1.0.4", never, ["10.1.0.4"]],
  [
    "a name with several addresses: all of them",
    "a",
    () => ["10.1.0.4", "10.1.0.5"],
    ["10.1.0.4", "10.1.0.5"],
  ],
  ["IPv4 first", "a", () => ["fd00::1", "10.1.0.4"], ["10.1.0.4", "fd00::1"]],
  ["a name with IPv6 only", "a", () => ["fd00::1"], ["fd00::1"]],
  ["the same address twice is one", "a", () => ["10.1.0.4", "10.1.0.4"], ["10.1.0.4"]],
])("%s", async (_, host, addressesOf, ips) => {
  expect(await resolveHost(host, () => Promise.resolve(addressesOf()))).toEqual({ ok: true, value: ips });
});

it.each([
  ["a name that nobody knows", never],
  ["a name without any address", () => Promise.resolve([])],
])("%s says so in upstream's words", async (_, addressesOf) => {
  expect(worded(await resolveHost("db.example", addressesOf))).toMatchObject({
    ok: false,
    error: {
      kind: "unresolved",
      message: expect.stringContaining('hostname "db.example" had no resolvable IPs'),
    },
  });
});

const problem = (kind: PoolProblem["kind"]): PoolProblem => ({ kind, message: "", advice: "" });

/** A name that leads to `ips`, and the addresses that were taken from it. */
function named(ips: string[]): { readonly name: SeedName; readonly moves: string[] } {
  const moves: string[] = [];
  const seed = { ip: "10.0.0.1", port: 7946 };
  const name = new SeedName(
    "loki",
    seed,
    ({ ip }) => moves.push(ip),
    () => Promise.resolve(ok(ips)),
  );
  return { name, moves };
}

it("is looked up again when nobody answers at its address for long, and leads to the machine that took its place", async () => {
  const ips = ["10.0.0.1"];
  const { name, moves } = named(ips);
  const fails = async (address: string): Promise<void> => {
    for (let i = 0; i < 3; i += 1) await name.recordResult(address, problem("noListener"));
  };
  await fails("10.0.0.1:7946");
  expect(moves).toEqual([]);
  ips[0] = "10.0.0.7";
  await fails("10.0.0.9:7946");
  expect(moves).toEqual([]);
  await fails("10.0.0.1:7946");
  expect(moves).toEqual(["10.0.0.7"]);
});

it("is looked up at once when something else is at its address, and each of its addresses gets its turn", async () => {
  const { name, moves } = named(["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
  for (const ip of ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    await name.recordResult(`${ip}:7946`, problem("notGossip"));
  expect(moves).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.1"]);
});
