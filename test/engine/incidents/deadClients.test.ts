import { assert, expect, it } from "vitest";
import { textOf } from "../../../engine/base/message.ts";
import { deadClientsAfter } from "../../../engine/incidents/deadClients.ts";
import { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { LivedIn } from "../judge/livedIn.ts";

function afterFailure(...accepted: string[]): LivedIn {
  const consul = new LivedIn(8).restart(...accepted);
  consul.watch(1);
  consul.set("failed", "web-7").watch(11);
  return consul;
}

function kindsAfter(consul: LivedIn, minutes = 1): string[] {
  expect(consul.watch(minutes)).toEqual([]);
  return consul.report.problems.map(({ kind }) => kind);
}

it("a dead client that the agents have forgotten stays a warning, and alerts nobody", () => {
  const consul = afterFailure().forget("web-7");
  expect(kindsAfter(consul, 15)).toEqual(["forgotten"]);
  expect(consul.report.status).toBe("warning");
  expect(textOf(consul.report.headline)).toBe("web-7 failed, and no agent lists it any more");
  expect(consul.report.problems[0]?.toAccept).toEqual([{ kind: "name", name: "web-7.fra" }]);
  expect(kindsAfter(consul.restart())).toEqual(["forgotten"]);
});

it.each<[string, (consul: LivedIn) => LivedIn]>([
  ["is back", (consul) => consul.set("alive", "web-7")],
  ["is replaced", (consul) => consul.set("alive", "web-9")],
  ["is accepted", (consul) => consul.restart("web-7")],
])("that ends when it %s", (_, change) => {
  const consul = afterFailure().forget("web-7");
  consul.watch(1);
  expect(kindsAfter(change(consul))).toEqual([]);
});

it("a client that was pruned, or accepted as a leftover, isn't missed", () => {
  expect(kindsAfter(afterFailure().prune("web-7"))).toEqual([]);
  expect(kindsAfter(afterFailure("leftovers=1").forget("web-7"))).toEqual([]);
});

it("a dead client is remembered once, although two views list it", () => {
  const consul = new LivedIn(8);
  consul.watch(1);
  consul.set("failed", "web-7").watch(1);
  const { report } = consul;
  const [lan] = report.whole?.pools ?? [];
  assert(lan !== undefined);
  const byGossip = { ...lan, view: { ...lan.view, info: { ...lan.view.info, id: "gossip" } } };
  const twice = { ...report, whole: new WholeCluster(lan, [byGossip]) };
  expect(deadClientsAfter([], twice, lan.nowMs).map(({ name }) => name)).toEqual(["web-7"]);
});
