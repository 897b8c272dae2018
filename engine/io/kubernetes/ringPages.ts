/** Finds and reads the pages of an installation's rings. Each is served by only some of its components. */
import { podName, proxyPath, type Pod, type SeenRing } from "../../diagnose/evidence/pods.ts";
import {
  needsReplicas,
  partitionsFailed,
  readInstances,
  readReplicas,
  ringNotRead,
} from "../../observe/client/rings/membersPage.ts";
import { readPartitions } from "../../observe/client/rings/partitionsPage.ts";
import { ringsOfKeys, takesWrites } from "../../view/members/ringRoles.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { Kubectl } from "./kubectl.ts";

/** Most pods that are tried for one page. */
const TRIES_MAX = 8;

type Cluster = Pick<Kubectl, "get" | "context">;

/** `keys`: the keys in the pool's store. They may include another system's, and an empty ring has none. */
export async function readRings(
  kubectl: Cluster,
  pods: readonly Pod[],
  keys: readonly string[],
): Promise<{ rings: SeenRing[]; problems: PoolProblem[] }> {
  const reading = ringsOfKeys(["ring", ...keys]).map(async ({ role, pages, partitions }) => {
    const found = await findPage(kubectl, pods, role, pages, readInstances);
    if (found === undefined) return [];

    const { pod, path, value: instances } = found;
    const ring = { from: `${podName(pod)}, ${path}`, role, instances, takesWrites: takesWrites(role, keys) };
    const isInDoubt =
      ring.takesWrites && needsReplicas(instances, ({ ip }) => pods.some(({ ips }) => ips.includes(ip)));
    const metric = isInDoubt
      ? await findPage(kubectl, pods, "distributor", ["/metrics"], readReplicas)
      : undefined;
    const owned = partitions && (await findPage(kubectl, [pod], role, [partitions.page], readPartitions));
    const page = { context: kubectl.context, pod, path };
    return { ...ring, page, replicas: metric?.value, partitions: owned?.value };
  });

  const rings = (await Promise.all(reading)).flat();
  const isIngesters = ({ role }: { readonly role: string }): boolean => role === "ingester";
  const isExpected = keys.length === 0 || ringsOfKeys(keys).some(isIngesters);
  if (isExpected && !rings.some(isIngesters)) return { rings, problems: [ringNotRead()] };

  // The store may have another product's partitions, left from a merge.
  const product = pods[0]?.agent?.product;
  const unread = ringsOfKeys(keys).flatMap(({ role, partitions }) =>
    partitions?.system === product && !rings.some((ring) => ring.role === role && ring.partitions)
      ? (partitions?.page ?? [])
      : [],
  );
  return { rings, problems: unread.map(partitionsFailed) };
}

/** Asks one pod of each component, first those that are named after the role. */
async function findPage<Value>(
  kubectl: Cluster,
  pods: readonly Pod[],
  role: string,
  paths: readonly string[],
  parse: (body: string) => Value | undefined,
): Promise<{ pod: Pod; path: string; value: Value } | undefined> {
  const tried = [...Map.groupBy(pods, componentOf).values()]
    .flatMap((same) => same.slice(0, 1))
    .sort((a, b) => Number(b.name.includes(role)) - Number(a.name.includes(role)));
  for (const pod of tried.slice(0, TRIES_MAX))
    for (const path of paths) {
      const answer = await kubectl.get(`${proxyPath(pod)}${path}`, {});
      if (!answer.ok) break;
      const value = answer.value.status === 200 ? parse(answer.value.body.toString()) : undefined;
      if (value !== undefined) return { pod, path, value };
    }
  return undefined;
}

/** A pod's name without the number of a StatefulSet or the hashes of a Deployment. */
function componentOf({ name }: Pod): string {
  return name.replace(/-(?:\d+|[a-z\d]{6,10}-[a-z\d]{5})$/, "");
}
