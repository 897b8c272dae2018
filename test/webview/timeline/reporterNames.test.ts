import { expect, it } from "vitest";
import { addressOf, type PoolView } from "../../../engine/view/pool/poolView.ts";
import { withReporterNames } from "../../../webview/timeline/reporterNames.ts";
import { poolOf } from "../overview/scenes.ts";
import { happened, logOf } from "./sampleLog.ts";

it("names the member that reported an event, unless its address is unknown or was another's too", () => {
  const view = poolOf("lan", { east: "web-1 web-2" });
  const reporters = [addressOf(view, 1), "10.9.9.9:8301", "web-1", ""];
  const log = logOf(
    reporters.map((by) => ({ ...happened(1_000, "memberFailed"), by })),
    [],
  );
  const namesIn = (...views: PoolView[]) => withReporterNames(log, views).events.map(({ by }) => by);

  expect(namesIn(view, view)).toEqual(["web-2", ...reporters.slice(1)]);
  expect(namesIn(view, poolOf("lan", { east: "db-1 db-2" }))).toEqual(reporters);
});
