/**
 * The addresses of a browser's pages, such as `?cluster=prod&tab=members&filter=state:failed`. They are relative, since a
 * proxy may add a path. What a page keeps of the user's choices is in its address if a link should share it.
 */
import type { PageState } from "../vscodeApi.ts";

/** The query parameter of each such choice. */
const PARAMETERS = { page: "tab", range: "range", incident: "incident", filter: "filter" } as const;
type Shared = keyof typeof PARAMETERS;
export type Place = Pick<PageState, Shared>;

export function clusterLink(cluster: string, place: Place = {}): string {
  return withPlace(new URLSearchParams({ cluster }).toString(), place);
}

/** The cluster that the address names, which may no longer be served. */
export function linkedCluster(): string | null {
  return new URLSearchParams(location.search).get("cluster");
}

/** A choice that the query lacks is undefined, so that it overrides what was stored. */
export function placeIn(query: string): Place {
  const given = new URLSearchParams(query);
  return Object.fromEntries(entries().map(([key, name]) => [key, given.get(name) ?? undefined]));
}

/** The query with these choices. The Overview is the default, and isn't named. */
export function withPlace(query: string, place: Place): string {
  const all = new URLSearchParams(query);
  for (const [key, name] of entries()) {
    const value = place[key] ?? "";
    if (value === "" || (key === "page" && value === "overview")) all.delete(name);
    else all.set(name, value);
  }
  return all.size === 0 ? "" : `?${all.toString()}`;
}

/** Back returns from another tab, range or incident, but not from each letter of a filter. */
export function isStep(from: string, to: string): boolean {
  const withoutFilter = (query: string) => withPlace("", { ...placeIn(query), filter: "" });
  return withoutFilter(from) !== withoutFilter(to);
}

function entries(): [Shared, string][] {
  return Object.entries(PARAMETERS) as [Shared, string][];
}
