/**
 * The agent builds that this version was tested with; `extension/docs/compatibility.md` says how. Other
 * builds are read in the same way, but untested.
 */
import { stateOf, type PoolView } from "./view.ts";

/**
 * The tested versions of each product, which is recognized by its `role` tags. `build` tags begin with the
 * version.
 */
const TESTED: readonly { readonly roles: readonly string[]; readonly builds: readonly string[] }[] = [
  { roles: ["consul", "node"], builds: ["1.8.7", "1.16.4"] },
  { roles: ["nomad"], builds: ["1.3.14", "1.7.7", "1.9.7", "1.11.3"] },
];

/** Marks a build that needs no remark. */
const TESTED_BUILD = "";
/** Cached by list of tag sets; a tag set never changes its meaning. */
const known = new WeakMap<PoolView["tagSets"], (string | undefined)[]>();

/** The most builds that are returned. */
const NAMED_MAX = 5;

/** Builds in the pool that were not tested, sorted. Ignores members that report no build. */
export function untestedBuilds(view: PoolView): readonly string[] {
  let builds = known.get(view.tagSets);
  if (builds === undefined) known.set(view.tagSets, (builds = []));
  const untested = new Set<string>();
  for (let id = 0; id < view.count; id += 1) {
    if (stateOf(view.columns.state[id]) === "reaped") continue;
    const set = view.columns.tags[id] ?? 0;
    const build = (builds[set] ??= buildOf(view, set) ?? TESTED_BUILD);
    if (build !== TESTED_BUILD) untested.add(build);
  }
  return [...untested].sort().slice(0, NAMED_MAX);
}

/** Consul's tag is `1.8.7:hash`, Nomad's `1.6.2+ent`. Undefined if the build was tested or is not known. */
function buildOf({ tagSets, strings }: PoolView, set: number): string | undefined {
  const tags = tagSets[set] ?? [];
  let role = "";
  let build = "";
  for (let i = 0; i < tags.length; i += 2) {
    const key = strings[tags[i] ?? 0];
    if (key === "role") role = strings[tags[i + 1] ?? 0] ?? "";
    else if (key === "build") build = strings[tags[i + 1] ?? 0]?.split(":")[0] ?? "";
  }
  const product = TESTED.find(({ roles }) => roles.includes(role));
  if (product === undefined || build === "" || product.builds.includes(build)) return undefined;
  return `${role === "nomad" ? "Nomad" : "Consul"} ${build}`;
}
