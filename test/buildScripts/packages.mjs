import { existsSync, lstatSync, statSync } from "node:fs";

/** False if npm's packages are missing, or older than the lock file. */
export function arePackagesInstalled() {
  // A linked node_modules belongs to another checkout, and npm would empty it.
  if (lstatSync("node_modules", { throwIfNoEntry: false })?.isSymbolicLink()) return true;
  const mark = "node_modules/.package-lock.json";
  return existsSync(mark) && statSync(mark).mtimeMs >= statSync("package-lock.json").mtimeMs;
}
