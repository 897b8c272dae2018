/** Virtual time for the whole process. Import it before the product, which keeps hold of `Date.now`. */
import { install } from "@sinonjs/fake-timers";
import { syncBuiltinESMExports } from "node:module";

const clock = install({
  now: Date.UTC(2026, 0, 1),
  toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"],
});
syncBuiltinESMExports();

/** Fires one timer after the other until `task` has ended. Each run begins at the same instant. */
export async function inVirtualTime<Result>(task: () => Promise<Result>): Promise<Result> {
  const run = { isOver: false };
  const result = task();
  void Promise.allSettled([result]).then(() => (run.isOver = true));

  for (await untilIdle(); !run.isOver; await untilIdle()) clock.next();
  clock.reset();
  return result;
}

/** As if the process were suspended for this long: each timer that falls due meanwhile fires once, at the end. */
export function skipTime(ms: number): void {
  clock.jump(ms);
}

/** Sets the system's time forward or back. Timers and the monotonic clock don't notice. */
export function shiftDate(ms: number): void {
  clock.setSystemTime(Date.now() + ms);
}

/** Reading a file takes no virtual time, however busy the machine is. */
async function untilIdle(): Promise<void> {
  do await new Promise((resolve) => setImmediate(resolve));
  while (process.getActiveResourcesInfo().some((resource) => /^(?:FSReq|CloseReq)/.test(resource)));
}
