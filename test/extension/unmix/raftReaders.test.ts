import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { PoolProblem } from "../../../engine/index.ts";
import * as tools from "../../../engine/tools.ts";
import type { KnownPool } from "../../../extension/pools/pool.ts";
import type { Sessions } from "../../../extension/pools/sessions.ts";
import { RaftReaders, tokenId } from "../../../extension/unmix/raftReaders.ts";
import { sampleJournal } from "./sampleJournal.ts";
import { isServer } from "../../../engine/diagnose/evidence/member.ts";

const opened = sampleJournal();
const members = opened.case.members.map((member) => ({
  ...member,
  state: "alive" as const,
  agent: {
    ...member.agent,
    role: ["srv-1", "edge-1"].includes(member.name) ? ("server" as const) : ("client" as const),
  },
}));
const journal = { ...opened, case: { ...opened.case, members } };
const servers = members.filter(isServer);
const REFUSED: PoolProblem = { kind: "refused", message: "Refused.", advice: "" };

/** Readers whose sessions send nothing, and have `problem` from the start. */
function readersWith(problem: PoolProblem | undefined) {
  const started: { pool: KnownPool; token: string; end: () => void }[] = [];
  const observeForOwner = (...[pool, owners]: Parameters<Sessions["observeForOwner"]>) => {
    const end = vi.fn();
    const token = owners.find(({ ips }) => ips.includes(pool.host))?.secretsId ?? "";
    started.push({ pool, token, end });
    return Promise.resolve({ problem, hasEnded: false, worker: { end } });
  };
  const sessions = { observeForOwner } as unknown as Sessions;
  return { started, readers: new RaftReaders(sessions, { scheme: "https", port: 8501, tls: {} }) };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("asks each server once, with the token of its own side only", async () => {
  const { readers, started } = readersWith(undefined);
  readers.refresh(tools, journal);
  await vi.advanceTimersByTimeAsync(60_000);
  readers.refresh(tools, journal);
  expect(started.map(({ pool, token }) => [pool.api, token])).toEqual(
    servers.map(({ ip, side }) => [
      { kind: "consulHttp", url: `https://${ip}:8501` },
      tokenId(journal.case, side === "a" ? "a" : "b"),
    ]),
  );
  expect(new Set(started.map(({ token }) => token)).size).toBe(2);
});

it("says why a server didn't answer, asks it again later, and ends every session", async () => {
  const { readers, started } = readersWith(REFUSED);
  readers.refresh(tools, journal);
  await vi.advanceTimersByTimeAsync(3_000);
  readers.refresh(tools, journal);
  expect([started.length, [...readers.problems().values()]]).toEqual([2, [REFUSED, REFUSED]]);
  await vi.advanceTimersByTimeAsync(10_000);
  readers.refresh(tools, journal);
  readers.dispose();
  await vi.advanceTimersByTimeAsync(0);
  expect(started).toHaveLength(4);
  for (const { end } of started) expect(end).toHaveBeenCalledOnce();
});
