import { install } from "@sinonjs/fake-timers";
import { expect, it, onTestFinished, vi } from "vitest";
import { afterRunningFor, WallClock } from "../../../engine/io/clock.ts";

it("knows the hour after a sleep in which the counting clock stood still, and returns to a clock that was set back without going back", () => {
  let [counted, calendar] = [10, 1_000_000];
  const clock = new WallClock(
    () => counted,
    () => calendar,
  );
  const after = (countedMs: number, calendarMs: number): number => {
    [counted, calendar] = [counted + countedMs, calendar + calendarMs];
    return clock.ms;
  };
  expect(after(0.25, 0)).toBe(1_000_000.25);
  expect(after(5_000, 5_003)).toBe(1_005_000.25);
  const woken = after(5, 3_600_000);
  expect(woken).toBe(calendar);
  expect(after(1_000, -60_000)).toBe(woken + 900);

  const times = Array.from({ length: 610 }, () => after(1_000, 1_000));
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(Math.abs(clock.ms - calendar)).toBeLessThan(500);
});

it("a timeout doesn't count the time in which the process was stopped", () => {
  const clock = install({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    clock.uninstall();
  });
  const expire = vi.fn();
  afterRunningFor(10_000, expire);

  clock.jump(60_000);
  clock.tick(8_000);
  expect(expire).not.toHaveBeenCalled();
  clock.tick(1_000);
  expect(expire).toHaveBeenCalledOnce();
});
