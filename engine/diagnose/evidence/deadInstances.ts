/** The unhealthy instances in stores that gossip has read, and on pasted ring pages, with the page that can forget each. */
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { ringOfInstance, ringsOfKeys, systemOfName } from "../../view/ring.ts";
import type { Evidence } from "./evidence.ts";
import { systemOfMember, type Member } from "./member.ts";

export interface DeadInstance {
  readonly id: string;
  readonly ip: string;
  /** Where it was seen. */
  readonly from: string;
  /** Such as `http://10.1.0.4:3100/ring`, with the product's usual port. A part that is unknown is in capitals. */
  readonly url: string;
}

export function deadInstances({ lists, stores }: Pick<Evidence, "lists" | "stores">): DeadInstance[] {
  const inPool = lists.flatMap(({ members }) => members);
  const inStores = stores.flatMap(({ from, strays = [] }) =>
    strays
      .filter(({ isUnhealthy }) => isUnhealthy)
      .map(({ key, id, ip }) => ({ id, ip, from: `${from}, ${key}`, url: urlOf(id, key, inPool) })),
  );
  const onPages = lists.flatMap(({ from, ring, members }) =>
    members
      .filter(({ state }) => ring === "instances" && state === "failed")
      .map(({ name, ip }) => ({ id: name, ip, from, url: urlOf(name, "", members) })),
  );
  return [...inStores, ...onPages].sort((a, b) => (`${a.from}: ${a.id}` < `${b.from}: ${b.id}` ? -1 : 1));
}

/** `key` is "" for a pasted page, which doesn't say which ring it shows. */
function urlOf(id: string, key: string, members: readonly Member[]): string {
  const ring = key === "" ? ringOfInstance(id) : ringsOfKeys([key])[0];
  const isOfIngesters = ring?.role === "ingester";

  // Distributors show the ingesters' ring. Any other ring is shown by its own instances.
  const running = members.filter(({ state, ip }) => state === "alive" && ip !== "");
  const role = isOfIngesters ? "distributor" : ring?.role;
  const host = running.find(({ roles = "" }) => roles.split(",").some((each) => each === role)) ?? running[0];

  const system = (host && systemOfMember(host)) || systemOfName(id);
  const { httpPort = "PORT", ingestersPage } = PRODUCTS[productNamed(system)];
  const { ip = "MEMBER" } = host ?? {};
  const page = isOfIngesters ? (ingestersPage ?? PRODUCTS.mimir.ingestersPage) : ring?.pages[0];
  return `http://${ip.includes(":") ? `[${ip}]` : ip}:${httpPort}${page ?? "/PAGE"}`;
}
