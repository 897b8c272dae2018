#!/usr/bin/env node
/** The `lanekeeper` executable: checks Node's version before it loads the command line. */
import module from "node:module";

/** The extension runs this file too, with the Node of VS Code. */
const OLDEST_NODE = 22;

if (Number.parseInt(process.versions.node) < OLDEST_NODE) {
  process.stderr.write(
    `lanekeeper needs Node ${OLDEST_NODE} or newer; this is Node ${process.versions.node}.\n`,
  );
  process.exitCode = 2;
} else {
  // Since Node 22.8. The cache is in the temporary folder; NODE_DISABLE_COMPILE_CACHE=1 turns it off.
  module.enableCompileCache?.();
  void import("./cli.ts").then(({ lanekeeper }) => lanekeeper());
}
