/** Each rule fires, also those that today's product never breaks. */
import { expect, it } from "vitest";
import type { Assessment } from "../scenes/answer.ts";
import type { Source } from "./draw.ts";
import type { Check } from "./play/play.ts";
import type { Page } from "./play/receiver.ts";
import { findFailures, kindOf } from "./rules.ts";

const SOURCE: Source = {
  asked: "fra-srv-1",
  reach: "url",
  acceptedLeftovers: 0,
  acceptedDatacenter: undefined,
};
const DOWN = { kind: "serverDown", datacenter: "fra", member: "fra-srv-3" } as const;

/** The server is down from 100 s to 400 s, and restarts at 700 s. */
const moments = Array.from({ length: 900 }, (_, atS) =>
  (atS >= 100 && atS < 400) || (atS >= 700 && atS < 705) ? [DOWN] : [],
);

function page(atS: number, endedAtS: number, name: string = DOWN.member): Page {
  const subject = { kind: "datacenter", name: "fra" } as const;
  const claims = [{ topic: "servers", kind: "serversDown", subject, names: [name] }] as const;
  return { incident: `${atS}`, atS, endedAtS, text: "", updates: [{ atS, claims }] };
}

function check(atS: number, code: number, outcome: Assessment["outcome"], okRow = "merges"): Check {
  return {
    fromS: atS,
    atS,
    code,
    said: { outcome, reasons: [], unchecked: [], checks: [{ check: okRow, status: "ok" }] },
  };
}

const RIGHT = page(135, 440);

it.each<[string, Page[], Check[]]>([
  ["", [RIGHT], [check(50, 0, "well"), check(102, 0, "well"), check(200, 1, "trouble")]],
  ["wrongAllClear serverDown", [RIGHT], [check(200, 0, "unknown")]],
  ["wrongRow serverDown", [RIGHT], [check(200, 1, "trouble", "servers")]],
  ["missedPage serverDown", [page(200, 440)], []],
  ["pagedTwice serverDown", [RIGHT, page(200, 440)], []],
  ["wrongPlace servers", [RIGHT, page(200, 240, "fra-srv-2")], []],
  ["earlyEnd serverDown", [page(135, 300)], []],
  ["earlyEnd serverDown,missedPage serverDown", [page(125, 140)], []],
  ["missedPage serverDown", [{ ...RIGHT, updates: [...RIGHT.updates, { atS: 150, claims: [] }] }], []],
  ["lateEnd servers", [page(135, Infinity)], []],
  ["needlessPage servers", [RIGHT, page(710, 750)], []],
  ["needlessError check", [RIGHT], [check(600, 2, "unknown")]],
  ["needlessError check", [RIGHT], [check(600, 1, "trouble")]],
])("the rules find %j", (kind, pages, checks) => {
  expect(findFailures(SOURCE, { moments, pages, checks }).map(kindOf).join()).toBe(kind);
});

it("the page about a second server must end when that one is back", () => {
  const second = { ...DOWN, member: "fra-srv-2" };
  const both = moments.map((_, atS) => (atS < 100 ? [] : atS >= 200 && atS < 300 ? [DOWN, second] : [DOWN]));
  const first = page(135, Infinity);
  const kindsFor = (endedAtS: number) => {
    const pages = [first, { ...page(235, endedAtS, second.member), incident: first.incident }];
    return findFailures(SOURCE, { moments: both, pages, checks: [] }).map(kindOf);
  };

  expect(kindsFor(340)).toEqual([]);
  expect(kindsFor(Infinity)).toEqual(["noOwnEnd serverDown"]);
});

it("a pruned datacenter excuses a doubt, but no error", () => {
  const pruned = moments.map(() => [
    { kind: "datacenterPruned", datacenter: "ams", mayBeOver: true } as const,
  ]);
  const checks = [check(200, 2, "unknown"), check(300, 1, "trouble")];

  expect(findFailures(SOURCE, { moments: pruned, pages: [], checks })).toEqual([
    { rule: "needlessError", about: "check", atS: 300 },
  ]);
});

it("a source that can't show a trouble must say what it hasn't checked", () => {
  const far = moments.map(() => [{ kind: "farServerDown", datacenter: "ams", member: "ams-srv-1" } as const]);
  const silent = check(200, 0, "well");
  const honest: Check = { ...silent, atS: 300, said: { ...silent.said, unchecked: ["otherDatacenters"] } };

  expect(
    findFailures({ ...SOURCE, asked: "fra-web-1" }, { moments: far, pages: [], checks: [silent, honest] }),
  ).toEqual([{ rule: "silentAllClear", about: "farServerDown", atS: 200 }]);
});
