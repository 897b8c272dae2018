/** Reads a pool in Kubernetes: what its pods say, the pods that have its members' addresses, and its Services. */
import { parseJson } from "../../base/foreignJson.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import type { Instant } from "../../base/time.ts";
import { membersPath, podName, proxyPath, type Pod, type SeenRing } from "../../diagnose/evidence/pods.ts";
import { readEndpointSlices, type EndpointSlice } from "../../diagnose/input/lists/podJson.ts";
import type { AgentReading } from "../../observe/client/members/answer.ts";
import { joinServices } from "../../observe/client/kubernetes/joinServices.ts";
import {
  endpointsUnseen,
  kubectlFailed,
  noPools,
  podsNotListed,
  podsSilent,
  severalPools,
} from "../../observe/client/kubernetes/kubeProblems.ts";
import {
  alwaysMembers,
  arePodsListed,
  findPools,
  unlistedPods,
  type KubePool,
} from "../../observe/client/kubernetes/kubeTarget.ts";
import type { KubeAccess } from "../../view/requests/poolProtocol.ts";
import { ALERTMANAGER, retriesMs, RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import type { PoolKind, PoolProblem, Plane } from "../../view/pool/poolView.ts";
import type { ApiAgent } from "../network/api/apiPool.ts";
import { ConsulAgent } from "../network/api/consulNomad/consulAgent.ts";
import { ConsulHttp } from "../network/api/consulNomad/consulHttp.ts";
import { FailedRequests } from "../network/api/consulNomad/failedRequests.ts";
import type { AgentClient } from "../network/http/agentClient.ts";
import { RingAgent } from "../network/api/ringAgent.ts";
import { findKubePools } from "./discovery.ts";
import { Kubectl } from "./kubectl.ts";
import { OtherNamespaces } from "./otherNamespaces.ts";
import { PodAgents, type Comparison, type PodReading } from "./podAgents.ts";
import { readRings } from "./ringPages.ts";

/** For requests that may hang at the leader: longer than Consul's hold of 7 s, and shorter than the wait for a pod. */
const SHORT_TIMEOUT_MS = 8_000;

export class KubeAgent implements ApiAgent {
  readonly kind: PoolKind;
  private readonly agents: PodAgents;
  private readonly others: OtherNamespaces;
  private readonly failed = new FailedRequests();
  /** What was read when the pods were last compared. */
  private compared: { readonly rings: readonly SeenRing[]; readonly problems: readonly PoolProblem[] } = {
    rings: [],
    problems: [],
  };

  /** The target must name one pool. */
  static async open(access: KubeAccess, plane: Plane): Promise<Result<KubeAgent, PoolProblem>> {
    const found = await findKubePools(access.context, access.target);
    if (!found.ok) return found;
    const { context, pools } = found.value;
    const [pool] = pools;
    const names = pools.map(({ name }) => name);
    if (pool === undefined || pools.length > 1) return fail(severalPools(access.target, names));
    const token = access.token === undefined ? undefined : new Secret(access.token);
    return ok(new KubeAgent(new Kubectl(context), pool, plane, token));
  }

  constructor(
    private readonly kubectl: Pick<Kubectl, "context" | "pods" | "get" | "end" | "traffic">,
    private pool: KubePool,
    plane: Plane,
    token?: Secret,
  ) {
    const { name, namespace, product } = pool;
    this.kind = product === "consul" ? "consul" : "ring";
    this.others = new OtherNamespaces(kubectl, namespace, retriesMs(product === ALERTMANAGER));
    this.agents = new PodAgents((pod) => {
      const client = this.clientOf(pod);
      if (product !== "consul") return new RingAgent(podName(pod), client, [membersPath(product)]);
      const http = new ConsulHttp(new URL(`kube://${name}`), token, {}, { tokenOf: "consul", client });
      return new ConsulAgent(http, plane);
    });
  }

  get reporter(): string {
    return this.agents.first === undefined ? this.pool.name : podName(this.agents.first);
  }

  get keyring(): ApiAgent["keyring"] {
    const agent = this.agents.current;
    return agent?.keyring?.bind(agent);
  }

  get traffic(): Kubectl["traffic"] {
    return this.kubectl.traffic;
  }

  /** Lists the pods after querying their agents, so that every new member's pod is in the list. */
  async read(now: Instant): Promise<Result<AgentReading, PoolProblem>> {
    const { pool } = this;
    const { name, namespace } = pool;
    const first = await this.agents.askOne(now, pool);
    const comparison = first.ok ? await this.agents.askOthers(now, pool, first.value) : undefined;
    if (comparison !== undefined) await this.compare(comparison);
    const ownPods = await this.kubectl.pods({ namespace });
    if (!ownPods.ok) return ownPods;
    this.pool = findPools(ownPods.value, name)[0] ?? { ...pool, pods: [] };
    if (!first.ok) return first;

    const { rings } = this.compared;
    const reading = comparison === undefined ? first.value : sumOf(first.value, comparison.answers);
    const { members } = reading;
    const slices = await this.failed.ask("endpoints", now, () => this.endpointSlices());
    const services = slices.ok ? joinServices(this.pool, ownPods.value, slices.value) : [];
    const { pods, isWhole, problems } = await this.others.read(now, members, ownPods.value, [
      ...rings.flatMap(({ instances }) => instances.map(({ ip }) => ip)),
      ...services.flatMap(({ strangers }) => strangers),
    ]);
    const isUnfiltered = reading.partial === undefined || reading.partial.kind === "onePartition";
    const missing = isUnfiltered ? unlistedPods(alwaysMembers(this.pool), members) : [];
    const kube = { context: this.kubectl.context, namespace };
    return ok({
      ...reading,
      pods: {
        ...{ from: name, pods: [...ownPods.value, ...pods], isWhole, kube, rings, services },
        arePodsListed: arePodsListed(this.pool, ownPods.value, members),
      },
      problems: [
        ...reading.problems,
        ...problems,
        ...this.compared.problems,
        ...(slices.ok ? [] : [endpointsUnseen(namespace, slices.error)]),
        ...(missing.length === 0 ? [] : [podsNotListed(reading.reporter, missing.map(podName))]),
      ],
    });
  }

  end(): void {
    this.kubectl.end();
  }

  private async compare({ answers, silent }: Comparison): Promise<void> {
    const { pool } = this;
    const answering = pool.pods.filter((pod) => pod.isReady && !silent.some((each) => each.pod === pod));
    const keys = answers.flatMap(({ stores = [] }) => stores.flatMap((store) => store.keys));
    const { rings = [], problems = [] } = RING_SYSTEMS.includes(pool.product)
      ? await readRings(this.kubectl, [...answers.slice(0, 1).map(({ pod }) => pod), ...answering], keys)
      : {};
    // Other components may not gossip, and Consul's clients often serve their API on loopback only.
    const needed = silent.filter(({ pod }) => alwaysMembers(pool).includes(pod));
    const names = needed.map(({ pod }) => podName(pod));
    this.compared = {
      rings,
      problems: [...problems, ...needed.slice(0, 1).map(({ problem }) => podsSilent(names, problem))],
    };
  }

  private async endpointSlices(): Promise<Result<EndpointSlice[], PoolProblem>> {
    const path = `/apis/discovery.k8s.io/v1/namespaces/${this.pool.namespace}/endpointslices`;
    const answer = await this.kubectl.get(`${path}?resourceVersion=0`, {});
    if (!answer.ok) return answer;
    const { status, body } = answer.value;
    // Before 1.21, Kubernetes has none.
    if (status === 404) return ok([]);
    const json = status === 200 ? parseJson(body.toString()) : undefined;
    return json?.ok === true
      ? ok(readEndpointSlices(json.value))
      : fail(kubectlFailed(this.kubectl.context, String(status)));
  }

  private clientOf(pod: Pod): AgentClient {
    const { kubectl } = this;
    return {
      name: podName(pod),
      traffic: kubectl.traffic,
      // The API server passes a request on as the pod's port takes it.
      isInClear: pod.agent?.api.isTls !== true,
      get: async (path, headers, timeoutMs) => {
        const answer = await kubectl.get(`${proxyPath(pod)}${path}`, headers, timeoutMs && SHORT_TIMEOUT_MS);
        return answer.ok ? answer : fail({ kind: "failed", message: "", problem: answer.error });
      },
      explainFailure: (_, { problem }) => problem ?? noPools(this.pool.name),
      withProxy: (problem) => problem,
      end: () => kubectl.end(),
    };
  }
}

/** The first answer, with the members that only others have. */
function sumOf(first: PodReading, answers: readonly PodReading[]): PodReading {
  const byName = new Map(first.members.map((member) => [member.name, member]));
  for (const member of answers.flatMap(({ members }) => members))
    if (!byName.has(member.name)) byName.set(member.name, member);
  const inRings = new Map(answers.flatMap(({ rings }) => [...(rings?.members ?? [])]));
  const rings = first.rings && { rings: { ...first.rings, members: inRings } };
  const isUndecided = answers.some((answer) => answer.isUndecided);
  return { ...first, ...rings, isUndecided, members: [...byName.values()], views: answers };
}
