/** Made-up pools whose members have ports. */
import type { PoolView } from "../../../../../engine/view/pool/poolView.ts";
import { poolOf } from "../../../../webview/overview/scenes.ts";

/** The LAN pool of east, on port 9301. */
export function lanOf(members: string): PoolView {
  const view = poolOf("lan", { east: members });
  view.columns.port.fill(9301);
  return view;
}

/** east has two servers, at 10.1.0.0 and .1. That of ams is at .2, and that of nyc, which has failed, at .3. */
export function federation(): [lan: PoolView, wan: PoolView] {
  const wan = poolOf("wan", { east: "east-s1 east-s2", ams: "ams-s1", nyc: "nyc-s1:failed" });
  wan.columns.port.fill(9302);

  const strings = [...wan.strings];
  const tagsOf = (datacenter: string): number[] =>
    ["role", "consul", "dc", datacenter, "port", "8300", "vsn", "2", "build", "1.21.4"].map(
      (text) => strings.push(text) - 1,
    );
  const tagSets = ["east", "east", "ams", "nyc"].map(tagsOf);
  wan.columns.tags.set([0, 1, 2, 3]);
  return [lanOf("east-s1 east-s2"), { ...wan, strings, tagSets }];
}
