/** The datacenters of a scene, or Nomad's regions, and whether a headline blames the wrong one. */
import type { PlannedAgent, Scene, Site } from "./scene.ts";

const DATACENTERS: Record<Site, string> = {
  own: "dc1",
  remote: "dc2",
  third: "dc3",
  foreign: "dc1",
  retired: "dc9",
};
const REGIONS: Record<Site, string> = {
  own: "global",
  remote: "west",
  third: "east",
  foreign: "global",
  retired: "north",
};

export function datacenterAt({ product }: Scene, site: Site): string {
  return (product === "nomad" ? REGIONS : DATACENTERS)[site];
}

/** By default all, the witness's first. */
export function datacentersOf(scene: Scene, agents: readonly PlannedAgent[] = scene.agents): string[] {
  return [...new Set(agents.map(({ site }) => datacenterAt(scene, site)))];
}

export function touchedDatacenters(scene: Scene): string[] {
  const touched = scene.agents.filter(({ name }) => scene.acts.some(({ names }) => names.includes(name)));
  return datacentersOf(scene, touched);
}

/** JSON has no field for the place, so this looks for the names of datacenters and of their agents. */
export function blamesBystander(scene: Scene, headline: string): boolean {
  const words = headline.split(/[^\w-]+/);
  if (words.includes(datacenterAt(scene, "retired"))) return true;

  const agents = scene.agents.filter(
    ({ name, site }) => words.includes(name) || words.includes(datacenterAt(scene, site)),
  );
  const named = datacentersOf(scene, agents);
  const touched = touchedDatacenters(scene);

  // Beside the one datacenter that was hit, another may be the far end: "dc1 doesn't reach dc3".
  if (touched.length === 1 && named.some((name) => touched.includes(name))) return false;
  return named.some((name) => !touched.includes(name));
}
