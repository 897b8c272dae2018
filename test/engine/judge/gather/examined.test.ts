import { expect, it } from "vitest";
import { withPings } from "../../../../engine/judge/gather/examined.ts";
import { arePeersKnown, EMPTY_SURVEY, type Survey } from "../../../../engine/view/cluster/survey.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../../view/judged.ts";

const ONE = { peers: { named: 1, unnamed: 2 } };
const ALL = { peers: { named: 3, unnamed: 0 } };

it.each<[string, Partial<Survey>, Partial<Survey>, boolean]>([
  ["all URLs, and one gossip address", ALL, ONE, true],
  ["one URL, and all gossip addresses", ONE, ALL, true],
  [
    "one URL whose peers have all answered, and one gossip address",
    { ...ONE, arePeersRead: true },
    ONE,
    true,
  ],
  ["one peer's two addresses", ONE, ONE, false],
])("knows as much of the peers as its best source does: %s", (_, byUrl, byPings, areKnown) => {
  const pool = poolOf("lan", { fra: "am-1 am-2 am-3" });
  const gathered = (survey: Partial<Survey>) => ({ reasons: [], survey: { ...EMPTY_SURVEY, ...survey } });
  const twoSources = wholeOf(pool, { ...pool, info: { ...pool.info, id: "other" } });

  expect(arePeersKnown(withPings(gathered(byUrl), gathered(byPings), twoSources).survey)).toBe(areKnown);
});
