/** The runbook of merged rings, with pods that get a new name and a new address at each restart. */
import { expect, it } from "vitest";
import { labelsOf } from "../../../../../engine/remediate/firewall/formats/clusterLabels.ts";
import { parse } from "yaml";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import type { Evidence } from "../../../../../engine/diagnose/evidence/evidence.ts";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";
import { placeInsteadOf } from "../../../../../engine/lint/sources/charts.ts";
import { rosterOfEvidence } from "../../../../../engine/remediate/firewall/roster.ts";
import { membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import {
  toStoredJournal,
  openJournal,
  type Journal,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { forgetCommands } from "../../../../../engine/remediate/runbook/commands/labelCommands.ts";
import { NOTHING_SEEN, observeEvidence } from "../../../../../engine/remediate/runbook/state/observation.ts";
import {
  runbookStatus,
  currentStep,
  observe,
  recordStatement,
} from "../../../../../engine/remediate/runbook/runbook.ts";
import type { OwnedPartition, StrayInstance } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";
import { helmValuesOf } from "../helmValues.ts";

const A = ["prod-0", "prod-1"];
const B = ["dev-0", "dev-1"];
const ALL = [...A, ...B];

function page(hosts: readonly string[], starts: number): Evidence {
  const SortedMembers = hosts.map((host) => ({
    Name: `${host}-0000000${starts}`,
    Addr: `10.1.${starts}.${ALL.indexOf(host) + 1}`,
    Port: 7946,
    State: 0,
  }));
  return readPaste(JSON.stringify({ SortedMembers }), "page").evidence;
}

function opened(): Journal {
  const roster = rosterOfEvidence(page(ALL, 0), "pool")?.roster;
  const made =
    roster &&
    openCase(roster, membersAgainstRest("dev", [2, 3]), {
      firewallFormat: "nftables",
      findings: [],
      nowMs: 1,
    });
  if (made?.ok !== true) throw new Error("not opened");
  return openJournal(made.value, 1);
}

/** Confirms the open step and reads the pages; the first has `strays` if its rings are read. Saves and loads the journal. */
function after(
  journal: Journal,
  pages: readonly Evidence[],
  strays?: readonly StrayInstance[],
  partitions: readonly OwnedPartition[] = [],
): Journal {
  const nowMs = journal.stepSinceMs + 1_000;
  const seen = observeEvidence(
    pages.map((evidence) => ({ evidence, reporter: "" })),
    journal.case,
    nowMs,
  );
  const rings = (seen.rings ?? []).map((list, at) => ({
    ...list,
    partitions,
    strays: strays && (at === 0 ? strays : []),
  }));
  const said = recordStatement(journal, { step: currentStep(journal)?.id ?? "forget", what: "done" }, nowMs);
  const loaded = parseJournal(JSON.stringify(toStoredJournal(observe(said, { ...seen, rings }, nowMs))));
  if (!loaded.ok) throw new Error(loaded.error);
  return loaded.value;
}

const stepAfter = (...words: Parameters<typeof after>): string => currentStep(after(...words))?.id ?? "done";
const second = after(opened(), [page(ALL, 1)]);
const third = after(second, [page(ALL, 2)]);
const APART = [page(A, 3), page(B, 3)];
const last = after(third, APART);

it("ends a round only when all members have restarted and are back", () => {
  expect(stepAfter(second, [])).toBe("setLabels");
  expect(stepAfter(second, [page(ALL, 1)])).toBe("setLabels");
  expect(stepAfter(second, [page(ALL.slice(1), 2)])).toBe("setLabels");
  expect(stepAfter(second, [page(ALL, 2)])).toBe("verifyLabels");
});

it("counts a new suffix as a restart, although another list still has the old name", () => {
  const [fresh, stale] = [page(ALL, 2), page(["dev-1"], 1)];
  const nowMs = second.stepSinceMs + 1_000;
  const missing = (...pages: Evidence[]): string => {
    const seen = observeEvidence(
      pages.map((evidence) => ({ evidence, reporter: "" })),
      second.case,
      nowMs,
    );
    return runbookStatus(second, seen, nowMs).check.missing.map(worded).join(" ");
  };
  expect(missing(stale)).toContain("Not restarted in this step: dev-1-00000001");
  expect(missing(fresh, stale)).not.toContain("Not restarted");
});

it("forgets in the queriers' ring, and offers no script for a ring whose page it doesn't know", () => {
  expect(forgetCommands(last.case, "a", B).files?.[0]?.text).toContain(" /querier/ring ");

  const nowMs = last.stepSinceMs + 1_000;
  const seen = observeEvidence(
    APART.map((evidence) => ({ evidence, reporter: "" })),
    last.case,
    nowMs,
  );
  const strays = [{ key: "collectors/sorter", id: "dev-0", ip: "10.9.9.9", isUnhealthy: true }];
  const rings = (seen.rings ?? []).map((list, at) => ({ ...list, strays: at === 0 ? strays : [] }));
  const { actions, check } = runbookStatus(last, { ...seen, rings }, nowMs);
  expect(actions).not.toContainEqual(expect.objectContaining({ on: "a" }));
  expect(check.missing.map(worded).join(" ")).toContain("don't know the page of collectors/sorter");
});

it("calls the sides separate only when both were read, and neither is torn", () => {
  expect(stepAfter(third, [page(ALL, 3)])).toBe("verifyLabels");
  expect(stepAfter(third, [page(A, 3), page(A, 3)])).toBe("verifyLabels");
  expect(stepAfter(third, [...APART, page(B.slice(1), 3)])).toBe("verifyLabels");
  expect(stepAfter(third, APART)).toBe("forget");
});

it("isn't done while a ring has an instance that may be of the other side", () => {
  const stray = { key: "collectors/ring", ip: "10.9.9.9", isUnhealthy: false };
  expect(stepAfter(last, APART, [{ ...stray, id: "dev-0" }])).toBe("forget");
  expect(stepAfter(last, APART, [{ ...stray, id: "unknown" }])).toBe("forget");
  expect(stepAfter(last, APART, [])).toBe("done");
});

it("doesn't separate a side that would keep a partition without an owner", () => {
  const owned = (...owners: readonly (readonly string[])[]): OwnedPartition[] =>
    owners.map((hosts, number) => ({
      key: "partitions",
      number,
      members: hosts.map((host) => `${host}-00000002`),
    }));
  const stepWith = (partitions: OwnedPartition[]): string =>
    stepAfter(second, [page(ALL, 2)], [], partitions);
  expect(stepWith(owned(["prod-0", "dev-0"], ["dev-1"]))).toBe("setLabels");
  expect(stepWith(owned(["prod-0", "dev-0"], ["prod-1", "dev-1"]))).toBe("verifyLabels");
  // The other product doesn't read this ring.
  expect(stepWith(owned(["dev-0"], ["dev-1"]))).toBe("verifyLabels");
});

it("goes back when the sides merge again", () => {
  expect(stepAfter(last, [page(ALL, 4)])).toBe("verifyLabels");
});

it("offers to forget only the other side, and only in the last round", () => {
  const offered = (journal: Journal): unknown[] =>
    runbookStatus(journal, NOTHING_SEEN, 0).actions.filter(({ kind }) => kind === "forget");
  expect(offered(second)).toEqual([]);
  expect(offered(third)).toMatchObject([
    { on: "a", instances: B },
    { on: "b", instances: A },
  ]);
});

it("keeps an id with lines of its own out of the script", () => {
  const [script] = forgetCommands(last.case, "a", ["dev-0", "x\nEND OF INSTANCES\necho oops"]).files;
  expect(script?.text).toContain("\ndev-0\n");
  expect(script?.text).not.toContain("oops");
});

it("asks Mimir's Alertmanager and overrides exporter to forget too", () => {
  const [script] = forgetCommands(last.case, "a", B).files;
  expect(script?.text).toContain(" /multitenant_alertmanager/ring /overrides-exporter/ring");
});

it.each(["loki", "mimir"])(
  "prints the label of %s where the linter says that its chart reads it",
  (system) => {
    const place = placeInsteadOf(
      ["memberlist"],
      { kind: "object", entries: [], span: { start: 0, end: 0 } },
      system,
    );
    expect(parse(helmValuesOf(system, "setLabels"))).toHaveProperty(`${place}.cluster_label`, "prod");
  },
);

it("gives two labels to sides of which one is named like the other's default", () => {
  expect(labelsOf({ a: "side-b", b: "10.2.0.0/16" })).toEqual({ a: "side-b-a", b: "side-b-b" });
});
