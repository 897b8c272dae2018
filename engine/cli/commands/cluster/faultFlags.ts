/** Turns the arguments of `lanekeeper cluster fault` into a fault request. */
import { unreachable } from "../../../base/assert.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { durationMs } from "../../../protocol/products/reconnectTimeout.ts";
import { USUAL_TURNS, type FaultKind, type FaultRequest } from "../../../view/testCluster/testCluster.ts";

export const FAULT_KINDS = [
  "kill",
  "pause",
  "slow",
  "clockSlow",
  "leave",
  "loseQuorum",
  "partition",
  "loss",
  "delay",
  "duplicate",
  "reorder",
  "wrongKey",
  "rogueJoin",
  "blockUdp",
  "blockTcp",
  "dropLarge",
  "flap",
  "wrongAddress",
  "duplicateName",
  "separate",
] as const satisfies readonly FaultKind[];

export interface FaultFlags {
  readonly to?: readonly string[];
  readonly oneWay?: boolean;
  readonly for?: string;
  readonly percent?: string;
  readonly rate?: string;
  readonly bytes?: string;
  readonly delay?: string;
  readonly jitter?: string;
  readonly stopped?: string;
  readonly running?: string;
}

export function parseFault(
  kind: FaultKind,
  targets: readonly string[],
  flags: FaultFlags,
): Result<FaultRequest, string> {
  const times = readTimes(flags);
  if (!times.ok) return times;
  const { forMs, delayMs = 100, jitterMs = 0, stoppedMs, runningMs } = times.value;

  const percent = Number(flags.percent ?? "20");
  if (!(percent >= 0 && percent <= 100)) return fail(`--percent ${flags.percent} is not between 0 and 100`);

  const probability = percent / 100;
  const between = { from: targets, to: flags.to ?? ["all"], isOneWay: flags.oneWay === true };
  const lasting = forMs === undefined ? {} : { forMs };
  switch (kind) {
    case "kill":
    case "pause":
    case "leave":
    case "loseQuorum":
    case "wrongKey":
    case "rogueJoin":
    case "blockUdp":
    case "blockTcp":
    case "wrongAddress":
    case "duplicateName":
    case "separate":
      return ok({ fault: { kind, targets }, ...lasting });
    case "clockSlow":
      return ok({ fault: { kind, targets, rate: Number(flags.rate ?? "0.5") }, ...lasting });
    case "dropLarge":
      return ok({ fault: { kind, targets, bytesMax: Number(flags.bytes ?? "400") }, ...lasting });
    case "slow":
    case "flap": {
      const usual = USUAL_TURNS[kind];
      const turns = { stoppedMs: stoppedMs ?? usual.stoppedMs, runningMs: runningMs ?? usual.runningMs };
      return ok({ fault: { kind, targets, ...turns }, ...lasting });
    }
    case "partition":
      return ok({ fault: { kind, ...between }, ...lasting });
    case "loss":
    case "duplicate":
      return ok({ fault: { kind, probability, ...between }, ...lasting });
    case "delay":
      return ok({ fault: { kind, delayMs, jitterMs, ...between }, ...lasting });
    case "reorder":
      return ok({ fault: { kind, probability, byMs: delayMs, ...between }, ...lasting });
    default:
      return unreachable(kind);
  }
}

interface Times {
  readonly forMs?: number;
  readonly delayMs?: number;
  readonly jitterMs?: number;
  readonly stoppedMs?: number;
  readonly runningMs?: number;
}

/** Reads times such as `30s`, `200ms` or `1m`. */
function readTimes({ for: lasts, delay, jitter, stopped, running }: FaultFlags): Result<Times, string> {
  const times: Record<string, number> = {};
  const given = { forMs: lasts, delayMs: delay, jitterMs: jitter, stoppedMs: stopped, runningMs: running };
  for (const [name, text] of Object.entries(given)) {
    if (text === undefined) continue;
    const ms = durationMs(text);
    if (ms === undefined) return fail(`"${text}" isn't a time; write it like 30s or 200ms`);
    times[name] = ms;
  }
  return ok(times);
}
