/**
 * The subject of a finding (a conclusion of the diagnosis, such as "Quorum lost") says which members, datacenter or
 * link it is about. The health report uses it to show the trouble in the right place. The subject doesn't depend on
 * where the evidence was read: if a server in fra logs that ams has no leader, the subject is ams.
 *
 * "Datacenter" also means a Nomad region. A pool without datacenters, such as Loki's, uses the name "".
 */
export type Subject =
  /** Some members, as in "web-7 has failed". `datacenters` are the ones that they belong to, as far as known. */
  | { readonly kind: "members"; readonly names: readonly string[]; readonly datacenters: readonly string[] }
  /** A whole datacenter, as in "ams has no leader" or "ams is cut off from all other datacenters". */
  | { readonly kind: "datacenter"; readonly name: string }
  /** The link between two datacenters. `["fra", "ams"]`: fra doesn't reach ams, and nothing shows which is at fault. */
  | { readonly kind: "link"; readonly between: readonly [string, string] }
  /** The sides of a merge (two pools became one) or of a split (one pool fell apart), and their datacenters. */
  | { readonly kind: "sides"; readonly datacenters: readonly string[] }
  /**
   * Lanekeeper's own access to the cluster, such as a wrong gossip key, a refused token or a missing route. `address`
   * is the address that we asked, or "" if the trouble is on this machine. `datacenter` is the one that we read there.
   */
  | { readonly kind: "source"; readonly address: string; readonly datacenter?: string };

/** The datacenters that the subject blames. Empty for a link, since either end may be at fault, and for our own access. */
export function datacentersIn(subject: Subject): readonly string[] {
  switch (subject.kind) {
    case "members":
    case "sides":
      return subject.datacenters;
    case "datacenter":
      return subject.name === "" ? [] : [subject.name];
    case "link":
    case "source":
      return [];
  }
}

/**
 * Whether two subjects describe the same loss of connectivity between datacenters. True for the same datacenter, for
 * the same link in either direction, and for a datacenter and one of its links, such as ams and fra-ams.
 */
export function areOneCut(a: Subject | undefined, b: Subject | undefined): boolean {
  const [fewer = [], more = []] = [a, b]
    .map((subject): readonly string[] => {
      if (subject?.kind === "link") return subject.between;
      return subject?.kind === "datacenter" ? [subject.name] : [];
    })
    .sort((one, other) => one.length - other.length);
  return fewer.length > 0 && fewer.every((name) => more.includes(name));
}

/** Each name once, sorted, and without the "" of members that have no datacenter. */
export function distinctDatacenters(names: Iterable<string>): string[] {
  return [...new Set(names)].filter((name) => name !== "").sort();
}

/**
 * A placeholder for a URL that the user must fill in, such as `URL_OF_A_SERVER_IN_ams`. The datacenter's name is
 * untrusted and ends up in a shell command, so unusual characters become `_`.
 */
export function urlPlaceholder(datacenter: string): string {
  return `URL_OF_A_SERVER_IN_${datacenter.replace(/[^\w.-]/g, "_")}`;
}

/**
 * The datacenters in which to look for the trouble. Unlike `datacentersIn`, this also has an answer for our own access
 * and for a link. If fra doesn't reach ams, it is ams, because a dead datacenter looks like a cut link at first.
 */
export function whereIs(subject: Subject): readonly string[] {
  if (subject.kind === "source") return subject.datacenter ? [subject.datacenter] : [];
  return subject.kind === "link" ? subject.between.slice(1) : datacentersIn(subject);
}

/** Removes the suffix that a WAN pool adds to a name: `srv-1.fra` becomes `srv-1` if `places` has the datacenter `fra`. */
export function withoutDatacenter(name: string, places: readonly string[]): string {
  const place = places.find((each) => name.endsWith(`.${each}`));
  return place === undefined ? name : name.slice(0, -place.length - 1);
}

/** `name.datacenter`, as in a WAN pool. It tells members of one name in two datacenters apart. */
export function fullName(name: string, datacenter = ""): string {
  return datacenter === "" || name.endsWith(`.${datacenter}`) ? name : `${name}.${datacenter}`;
}
