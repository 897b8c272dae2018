/** The addresses of a browser's pages. They are relative, since a proxy may add a path. */

export function clusterLink(cluster: string): string {
  return `?${new URLSearchParams({ cluster }).toString()}`;
}

/** The incident of the alarm whose link has opened this page. */
export function linkedIncident(): string | null {
  return new URLSearchParams(location.search).get("incident");
}
