/** Mounts the dashboard. */
// Must be the first import: other modules translate their constants when they load.
import "./loadTranslation.ts";
import { mount } from "svelte";
import App from "./App.svelte";
import AllPools from "./pools/AllPools.svelte";
import { ALL_POOLS } from "./protocol.ts";
import { registerToolkit } from "./controls/toolkit.ts";
import "./theme.css";
import { keepState } from "./vscodeApi.ts";

// Each in a task of its own: together with loading this script, they would block for too long.
setTimeout(registerToolkit);
setTimeout(() => {
  const target = document.getElementById("app");
  if (target === null) return;
  const poolId = target.dataset["pool"];
  if (poolId !== undefined) keepState({ poolId });
  mount(poolId === ALL_POOLS ? AllPools : App, { target });
});
