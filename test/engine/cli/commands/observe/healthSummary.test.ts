/** What people see of a health finding: the summary of `observe`, the pool's status, and the status bar. */
import { expect, it } from "vitest";
import { toTerminal } from "../../../../../engine/base/terminal.ts";
import { summaryDocument } from "../../../../../engine/cli/commands/observe/healthSummary.ts";
import { PoolWords } from "../../../../../engine/service/advice/accessArguments.ts";
import type { PoolView } from "../../../../../engine/view/pool/poolView.ts";
import { barSummary } from "../../../../../extension/status/statusSummary.ts";
import { GuestInPool } from "../../../../simulation/guestInPool.ts";
import { startPool, TROUBLES } from "../../../../simulation/sickPool.ts";
import { Playback } from "../../../incidents/playback.ts";
import { reportOn, statusAt } from "../../../view/judged.ts";

const pool = startPool(5, 1);
const [first, sick] = pool.members;
if (first === undefined || sick === undefined) throw new Error("the pool is too small");
const guest = new GuestInPool(pool, first, 1);
const viewAfter = (ms: number) => {
  pool.run(ms);
  return guest.observer.viewBuilder.snapshot(guest.nowMs);
};
const [start, healthy] = [viewAfter(1_000), viewAfter(20_000)];
TROUBLES.tcpBlocked(pool, sick);
const blocked = viewAfter(60_000);

const QUIET = { durationMs: 20_000, ended: [], open: [], count: 0 };

it("names the check only if some members that run were never pinged", () => {
  const words = new PoolWords("10.1.0.1:7946", { cidr: ["10.1.0.0/24"], plane: "lan" });
  const summary = (last: PoolView): string =>
    toTerminal(summaryDocument(QUIET, last, reportOn(last), { words }));
  expect(summary(healthy)).toBe("No incident in 20 s.\n");
  expect(summary(start)).toMatch(
    /confirmed \d of the 5 running members.*check-pool 10.1.0.1:7946 --cidr 10.1.0.0\/24/,
  );
  expect(summary({ ...start, info: { ...start.info, attach: "api" } })).not.toMatch(/ping/);
});

it("has each incident once, and ends with the step of the problem that lasts", () => {
  const report = reportOn(blocked);
  const { incident } = new Playback().see(report, 120)[0] ?? expect.fail("no incident");
  const earlier = { ...incident, label: "Quorum lost", startedAtMs: incident.startedAtMs - 60_000 };
  const ended = [{ kind: "ended", incident: earlier, endedAtMs: incident.startedAtMs }] as const;

  expect(
    toTerminal(summaryDocument({ ...QUIET, ended, open: [incident], count: 2 }, blocked, report)),
  ).toMatch(
    /^2 incidents in 20 s:\n +\S+ {2}Over.*Quorum lost\n +\S+ {2}Still open: TCP blocked: m1\n\n\[FAIL\] TCP [^]*\nOpen port/,
  );
});

it("shows the member and the cause in the status bar, but not as a merge", () => {
  const title = { id: "p", name: "p", address: "", environment: "unknown" } as const;
  const status = statusAt(title, blocked, false, blocked.atMs);
  expect(barSummary([status], true)).toMatchObject({
    text: "TCP blocked: m1",
    tone: "trouble",
  });
});
