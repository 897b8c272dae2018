/**
 * What a finding or a problem is about. Its detector knows that; it is never taken from where the evidence was read.
 * A "datacenter" is also a region of Nomad. A ring or a plain pool has the name "".
 */
export type Subject =
  /** web-7 has failed. `datacenters` are theirs, as far as known. */
  | { readonly kind: "members"; readonly names: readonly string[]; readonly datacenters: readonly string[] }
  /** ams has no leader, or is cut off from all others. */
  | { readonly kind: "datacenter"; readonly name: string }
  /** fra doesn't reach ams, and nothing shows which is at fault. The end that misses the other comes first. */
  | { readonly kind: "link"; readonly between: readonly [string, string] }
  /** A merge or a split, in or between these datacenters. */
  | { readonly kind: "sides"; readonly datacenters: readonly string[] }
  /** Our own way in: a key, a token, a route. `address` is "" if it is about this machine. `datacenter` is the one that it reads. */
  | { readonly kind: "source"; readonly address: string; readonly datacenter?: string };

/** The datacenters in which the trouble is. A link blames neither of its ends. */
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

/** Whether two cuts are one trouble: they are the same, or one is of a datacenter and the other of one of its links. */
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

/** Stands for the address in a command about another datacenter. The name comes from the network, so it is made plain. */
export function urlPlaceholder(datacenter: string): string {
  return `URL_OF_A_SERVER_IN_${datacenter.replace(/[^\w.-]/g, "_")}`;
}

/** Where to look for the trouble. For a link, that is the end that isn't reached: a dead datacenter looks like a cut link at first. */
export function whereIs(subject: Subject): readonly string[] {
  if (subject.kind === "source") return subject.datacenter ? [subject.datacenter] : [];
  return subject.kind === "link" ? subject.between.slice(1) : datacentersIn(subject);
}

/** Removes the `.datacenter` that a WAN pool adds to a name. */
export function withoutDatacenter(name: string, places: readonly string[]): string {
  const place = places.find((each) => name.endsWith(`.${each}`));
  return place === undefined ? name : name.slice(0, -place.length - 1);
}

/** `name.datacenter`, as in a WAN pool. It tells members of one name in two datacenters apart. */
export function fullName(name: string, datacenter = ""): string {
  return datacenter === "" || name.endsWith(`.${datacenter}`) ? name : `${name}.${datacenter}`;
}
