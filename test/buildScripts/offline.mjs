/**
 * Gives tests and benchmarks no route out. Fixtures list members at addresses such as 10.1.0.10, which may well be hosts
 * of the network that the tests run in.
 */
import { spawnSync } from "node:child_process";
import { networkInterfaces } from "node:os";

const LOOPBACK_UP = "PATH=$PATH:/usr/sbin:/sbin ip link set lo up";

/** Starts this process again, in a network namespace that has only loopback. Says so where the system has none to give. */
export function goOffline() {
  const interfaces = Object.values(networkInterfaces()).flat();
  if (interfaces.every(({ internal }) => internal)) return;

  const isRoot = process.getuid?.() === 0;
  const unshare = isRoot ? ["--net"] : ["--net", "--map-current-user", "--keep-caps"];
  if (spawnSync("unshare", [...unshare, "sh", "-c", LOOPBACK_UP]).status !== 0)
    return console.warn("No network namespace can be made here, so the tests have this machine's routes.");

  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  // With the namespace's capabilities, another user would ignore the modes of files.
  const asBefore = isRoot ? [] : ["setpriv", "--ambient-caps=-all", "--inh-caps=-all"];
  process.execve(
    "/usr/bin/env",
    ["env", "unshare", ...unshare, "sh", "-c", `${LOOPBACK_UP} && exec "$@"`, "sh", ...asBefore, ...again],
    { ...process.env, ...(isRoot && { LK_ONLINE: `/proc/${process.ppid}/ns/net` }) },
  );
}

/** The words of a command that downloads something. Only root can get out of the namespace for that. */
export function online(...command) {
  const outside = process.env.LK_ONLINE;
  return outside === undefined ? command : ["nsenter", `--net=${outside}`, ...command];
}
