/** The CPU time of processes, from Linux's /proc. */
import { readFileSync } from "node:fs";

/** User and system time, in seconds. */
export function cpuS(pid: number | undefined): number {
  return sumOfFields(String(pid), 11);
}

/** The same for all children of this process that have ended. */
export function cpuOfChildrenS(): number {
  return sumOfFields("self", 13);
}

function sumOfFields(pid: string, first: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").replace(/.*\) /, "").split(" ");
  return (Number(fields[first]) + Number(fields[first + 1])) / 100;
}
