/** Adds what VS Code showed to the error of a failed test, because CI keeps no screenshots. */
import { afterEach } from "vitest";
import { Workbench } from "./workbench.ts";

afterEach(async ({ task }) => {
  const error = task.result?.errors?.[0];
  if (error === undefined) return;
  for (const workbench of Workbench.running)
    error.message += `\nVS Code shows:\n${await workbench.shownText()}`;
});
