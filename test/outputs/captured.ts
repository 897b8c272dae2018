/** The captures of real clusters, read by gossip and by API. */
import path from "node:path";
import { findCaptures, readCapture, type Capture } from "../scenes/capture.ts";
import { backgroundOf, viewByApi, viewByGossip } from "../scenes/replay.ts";
import type { Case, Situation, Truth } from "./case.ts";

export const CAPTURED: Situation[] = findCaptures("test/fixtures/scenes").map((folder) => ({
  name: path.basename(folder),
  read: () => casesOf(readCapture(folder)),
}));

async function casesOf(capture: Capture): Promise<Case[]> {
  const views = { gossip: viewByGossip(capture.gathered), api: await viewByApi(capture) };
  return Object.entries(views).flatMap(([way, own]) => {
    if (own === undefined) return [];
    const truth = { ...placesIn(capture), shows: shownBy(capture, way === "api") };
    return {
      name: `by ${way}`,
      readings: { own, others: [], background: backgroundOf(capture.accepted ?? []) },
      truth,
      isSettled: true,
    };
  });
}

/** A scene's acts hit only its own site. */
function placesIn({ scene, troubles }: Capture): Omit<Truth, "shows"> {
  const [own, remote] = scene.product === "nomad" ? ["global", "west"] : ["dc1", "dc2"];
  return {
    victims: troubles.length === 0 ? [] : [own],
    bystanders: scene.agents.some(({ site }) => site === "remote") ? [remote] : [],
  };
}

function shownBy({ troubles }: Capture, isApi: boolean): Truth["shows"] {
  if (troubles.length === 0) return "nothing wrong";
  if (troubles.includes("merged")) return "merge";
  if (troubles.includes("quorumLost") || (isApi && troubles.includes("noLeader"))) return "outage";
  if (troubles.includes("serverDown") || (isApi && troubles.includes("notFollowing"))) return "trouble";
  return undefined;
}
