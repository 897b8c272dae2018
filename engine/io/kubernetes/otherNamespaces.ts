/**
 * Finds the pods of other namespaces that have the address of a member. Listing all pods is costly in a large
 * cluster, so it is done only while the pool's own namespace doesn't account for every address.
 */
import type { Instant } from "../../base/time.ts";
import type { Pod, PodList } from "../../diagnose/evidence/pods.ts";
import { addressesUnseen } from "../../observe/client/kubernetes/kubeProblems.ts";
import type { ListedMember } from "../../protocol/serf/tags.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { Kubectl } from "./kubectl.ts";

/** The pause after a list of all pods keeps it below about 500 kB of JSON per second. */
const PAUSE_MS_PER_POD = 20;
/** Each refusal is an entry in the cluster's audit log. */
const PAUSE_AFTER_FAILURE_MS = 60_000;

interface Listing {
  readonly pods: readonly Pod[];
  /** The addresses that were looked up. For any other address, this listing may be outdated. */
  readonly ips: ReadonlySet<string>;
  readonly problem?: PoolProblem;
}

export class OtherNamespaces {
  /** When each address was last that of a member. */
  private readonly listedAt = new Map<string, Instant>();
  private last: Listing | undefined;
  private dueAt: Instant = -Infinity;

  /** `retriesMs`: how long the pool still tries the address of a member that it has dropped. */
  constructor(
    private readonly kubectl: Pick<Kubectl, "pods">,
    private readonly namespace: string,
    private readonly retriesMs: number,
  ) {}

  /** `otherIps` are looked for too, although the pool sends no gossip there. */
  async read(
    now: Instant,
    members: readonly ListedMember[],
    ownPods: readonly Pod[],
    otherIps: readonly string[],
  ): Promise<Pick<PodList, "pods" | "isWhole"> & { readonly problems: readonly PoolProblem[] }> {
    for (const { ip, status } of members) if (status !== "left") this.listedAt.set(ip, now);
    for (const [ip, at] of this.listedAt) if (now - at > this.retriesMs) this.listedAt.delete(ip);

    const own = new Set(ownPods.flatMap(({ ips }) => ips));
    const wanted = new Set([...this.listedAt.keys(), ...otherIps].filter((ip) => !own.has(ip)));
    // The first request is sent even if nothing is wanted, so that a missing right is known before it matters.
    const isNeeded = wanted.size > 0 || this.last === undefined || this.last.problem !== undefined;
    if (this.last === undefined || (isNeeded && now >= this.dueAt)) this.last = await this.list(now, wanted);

    const { pods, ips, problem } = this.last;
    const unseen = [...wanted].filter((ip) => !ips.has(ip));
    const atRisk = unseen.filter((ip) => this.listedAt.has(ip));
    return {
      pods: pods.map((pod) => ({ ...pod, ips: pod.ips.filter((ip) => wanted.has(ip) && ips.has(ip)) })),
      isWhole: problem === undefined && unseen.length === 0,
      problems: [
        ...(problem === undefined ? [] : [problem]),
        ...(atRisk.length === 0 ? [] : [addressesUnseen(atRisk)]),
      ],
    };
  }

  private async list(now: Instant, ips: ReadonlySet<string>): Promise<Listing> {
    const all = await this.kubectl.pods(ips.size === 0 ? { limit: 1 } : {});
    this.dueAt = now + (all.ok ? PAUSE_MS_PER_POD * all.value.length : PAUSE_AFTER_FAILURE_MS);
    if (!all.ok) return { pods: [], ips: new Set(), problem: all.error };
    // Consul's servers show which releases are installations of their own.
    const isKept = (pod: Pod): boolean => pod.agent?.isServer === true || pod.ips.some((ip) => ips.has(ip));
    return { pods: all.value.filter((pod) => pod.namespace !== this.namespace && isKept(pod)), ips };
  }
}
