/**
 * Which members are let in: allowed address ranges, joins with `lookFirst`, and what each side knows after a refusal.
 */
import { expect, it } from "vitest";
import { parseCidr, type Cidr } from "../../../../engine/base/address.ts";
import { SILENT_DELEGATE, type SwimDelegate } from "../../../../engine/protocol/swim/delegate.ts";
import { SwimLab } from "./swimLab.ts";

function range(text: string): Cidr {
  const read = parseCidr(text);
  if (!read.ok) throw new Error(read.error);
  return read.value;
}

const refusesAll: SwimDelegate = { ...SILENT_DELEGATE, notifyMerge: () => "they are none of ours" };

it("takes in no member from outside the allowed ranges, whoever reports it", () => {
  const lab = new SwimLab();
  lab.add("a", { config: { cidrsAllowed: [range("10.0.0.0/24")] } });
  lab.add("b");
  lab.add("far", { address: { ip: "10.9.0.1", port: 7946 } });
  lab.join("b", "a");
  // b has no list, so it takes the stranger in and tells a about it.
  expect(lab.join("far", "b")).toEqual([]);
  lab.run(10_000);
  expect(lab.sees("b")).toEqual(["a", "b", "far"]);
  expect(lab.sees("a")).toEqual(["a", "b"]);
  const refusals = lab.events.flatMap(({ name, event }) =>
    name === "a" && event.kind === "aliveRefused" ? [event.reason] : [],
  );
  expect(new Set(refusals)).toEqual(new Set(["10.9.0.1 is not allowed here"]));
});

it("takes in no other member if only its own address is allowed", () => {
  const lab = new SwimLab();
  lab.add("a", { config: { cidrsAllowed: [range("10.0.0.1/32")] } });
  lab.add("b");
  lab.join("b", "a");
  expect(lab.sees("a")).toEqual(["a"]);
});

it("with lookFirst, a node that refuses the other side has told it nothing", () => {
  const lab = new SwimLab();
  lab.add("pool");
  lab.add("guest", { delegate: refusesAll });
  expect(lab.join("guest", "pool", true)).toEqual(["they are none of ours"]);
  expect(lab.sees("guest")).toEqual(["guest"]);
  expect(lab.sees("pool")).toEqual(["pool"]);
});

it("without lookFirst, a node that refuses the other side has already told it all, and gossip still makes it a member, as upstream", () => {
  const lab = new SwimLab();
  lab.add("pool");
  lab.add("guest", { delegate: refusesAll });
  expect(lab.join("guest", "pool")).toEqual(["they are none of ours"]);
  // A merge delegate is asked only at joins; later gossip from the pool is believed.
  expect(lab.sees("guest")).toEqual(["guest", "pool"]);
  expect(lab.sees("pool")).toEqual(["guest", "pool"]);
});

it("with lookFirst, a node that refuses nothing becomes an ordinary member", () => {
  const lab = new SwimLab();
  lab.add("pool");
  lab.add("guest");
  expect(lab.join("guest", "pool", true)).toEqual([]);
  expect(lab.sees("pool")).toEqual(["guest", "pool"]);
});

it("with verifiesBeforeReply, a stranger whom we refuse learns none of our members", () => {
  const lab = new SwimLab();
  lab.add("ours", { delegate: refusesAll, config: { verifiesBeforeReply: true } });
  lab.add("stranger");
  expect(lab.join("stranger", "ours")).toHaveLength(1);
  expect(lab.sees("stranger")).toEqual(["stranger"]);
  expect(lab.sees("ours")).toEqual(["ours"]);
});
