/** The rings of Loki, Tempo and Mimir in one form, whether gossip, a URL, Kubernetes or pasted text has shown them. */
import { productNamed, PRODUCTS } from "../../base/products.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { ringOfInstance, ringOfRole, systemOfName } from "../../view/ring.ts";
import type { DeadInstance } from "../../view/view.ts";
import type { Evidence } from "./evidence.ts";
import { systemOfMember, type Member } from "./member.ts";
import type { SeenRing } from "./pods.ts";

export function ringsIn({ lists, stores, pods }: Evidence): SeenRing[] {
  const pasted = lists
    .filter(({ ring }) => ring === "instances")
    .map(({ from, members }) => ({ from, role: "", instances: members, takesWrites: false }));
  return [...[...pods, ...stores].flatMap(({ rings = [] }) => rings), ...pasted];
}

/** The instances whose heartbeats have stopped. Those in Kubernetes are left out, since no URL leads to their page. */
export function deadInstances(
  evidence: Evidence,
  rings: readonly SeenRing[] = ringsIn(evidence),
): DeadInstance[] {
  const inPool = evidence.lists.flatMap(({ members }) => members);
  return rings
    .filter(({ page }) => page === undefined)
    .flatMap(({ role, instances, url }) =>
      instances
        .filter(({ state }) => state === "failed")
        .map(({ name }) => ({
          id: name,
          url: url ?? usualUrl(name, role, role === "" ? instances : inPool),
        })),
    )
    .sort((a, b) => compareNames(a.id, b.id));
}

/** The page of an instance's ring, with the product's usual port. A part that is unknown is in capitals. */
function usualUrl(id: string, ringRole: string, members: readonly Member[]): string {
  const ring = ringRole === "" ? ringOfInstance(id) : ringOfRole(ringRole);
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
