/**
 * npm runs this when somebody installs from a git URL, or installs the packages of a checkout: it builds `dist/`.
 *
 * `npm install --global GIT-URL` passes `--global` on to the installation of the packages that the build needs: it installs
 * none, and puts a link to its temporary folder where the command belongs (npm/cli#6984). Both are made good here.
 */
import { execSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from "node:fs";
import path from "node:path";

if (existsSync("node_modules/esbuild")) removeLink();
else {
  const env = { ...process.env, npm_config_global: "", npm_config_location: "" };
  execSync("npm ci --ignore-scripts --no-audit --no-fund", { env, stdio: "inherit" });
}
execSync("node esbuild.mjs", { stdio: "inherit" });

/** npm then unpacks into the folder. */
function removeLink() {
  if (process.env.npm_config_global !== "true") return;
  const place = path.join(execSync("npm root --global", { encoding: "utf8" }).trim(), "lanekeeper");
  if (!lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  if (!existsSync(place) || realpathSync(place) !== process.cwd()) return;
  unlinkSync(place);
  mkdirSync(place);
}
