/** Watches prod's Loki through a `kubectl` whose cluster the test changes. */
import { textOf } from "../../../../engine/base/message.ts";
import { fail, ok } from "../../../../engine/base/result.ts";
import type { Pod } from "../../../../engine/diagnose/evidence/pods.ts";
import { readPods } from "../../../../engine/diagnose/input/lists/podJson.ts";
import { KubeAgent } from "../../../../engine/io/kubernetes/kubeAgent.ts";
import type { PodQuery } from "../../../../engine/io/kubernetes/kubectl.ts";
import { missingRight, noAnswer } from "../../../../engine/observe/client/kubernetes/kubeProblems.ts";
import { findPools } from "../../../../engine/observe/client/kubernetes/kubeTarget.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { memberlistPage, pod, ringPage } from "../../../support/pods.ts";

const FORBIDDEN =
  'Error from server (Forbidden): pods is forbidden: User "tenant" cannot list resource "pods" in API group "" at the cluster scope';

interface Cluster {
  pods: readonly object[];
  members: readonly string[];
  /** By pod, where it lists others than `members`. */
  views: Readonly<Record<string, readonly string[]>>;
  /** The instances of the ingesters' ring; by default the members. */
  ring?: readonly string[];
  /** Further pages, by the end of their path. */
  pages: Readonly<Record<string, string>>;
  slices: readonly object[] | "forbidden";
  mayListAll: boolean;
  /** The pods that don't answer. */
  down: RegExp;
}

/** `loki-write-0 10.1.0.10` and so on. */
export function ingesters(count: number): string[] {
  return Array.from({ length: count }, (_, n) => `loki-write-${n} 10.1.0.${10 + n}`);
}

export function podsOf(members: readonly string[], namespace = "prod"): object[] {
  return members
    .map((member) => member.split(" "))
    .map(([name = "", ip = ""]) => pod("loki", `${namespace}/${name}`, ip));
}

export function watch(members: readonly string[], more: Partial<Cluster> = {}, target = "prod/loki") {
  const usual = { views: {}, pages: {}, slices: [], mayListAll: true, down: /^$/ };
  const cluster: Cluster = { pods: podsOf(members), members, ...usual, ...more };
  const requests: string[] = [];
  const podsIn = (namespace?: string): Pod[] =>
    (readPods({ items: cluster.pods }) ?? []).filter(
      (each) => (namespace ?? each.namespace) === each.namespace,
    );
  function page(path: string): string | undefined {
    const [, name = "", own = ""] = /pods\/([^:]+):\d+\/proxy(.*)/.exec(path) ?? [];
    const view = cluster.views[name] ?? cluster.members;
    const usualPages = { "/memberlist": memberlistPage(view), "/ring": ringPage(cluster.ring ?? view) };
    const pages: Cluster["pages"] = {
      "": JSON.stringify({ items: cluster.slices }),
      ...usualPages,
      ...cluster.pages,
    };
    return pages[`${name}${own}`] ?? pages[own];
  }
  const refused = fail(missingRight(FORBIDDEN) ?? noAnswer("lab"));
  const kubectl = {
    context: "lab",
    traffic: { requests: 0, bytesOut: 0, bytesIn: 0 },
    end: () => undefined,
    pods({ namespace, limit }: PodQuery) {
      requests.push(`list ${namespace ?? (limit === undefined ? "all" : "one")}`);
      return Promise.resolve(
        namespace === undefined && !cluster.mayListAll ? refused : ok(podsIn(namespace)),
      );
    },
    get(path: string) {
      requests.push(path.replace(/.*\/pods\/|:\d+\/proxy|.*\/(?=endpointslices)|\?.*/g, ""));
      if (path.includes("endpointslices") && cluster.slices === "forbidden") return Promise.resolve(refused);
      if (cluster.down.test(path)) return Promise.resolve(fail(noAnswer("lab")));
      const text = page(path);
      return Promise.resolve(ok({ status: text ? 200 : 404, headers: {}, body: Buffer.from(text ?? "") }));
    },
  };
  const [pool] = findPools(podsIn("prod"), target);
  if (pool === undefined) throw new Error("no pool was found");
  const agent = new KubeAgent(kubectl, pool, "lan");
  const observer = new Observer({
    ...{ id: "ring", name: target, kind: "ring", plane: "lan" },
    ...{ attach: "api", environment: "unknown", encrypted: undefined },
  });
  let nowMs = 1_700_000_000_000;
  async function round(afterMs = 5_000) {
    nowMs += afterMs;
    const reading = await agent.read(nowMs);
    if (reading.ok) observer.handleReading(nowMs, reading.value);
    else observer.reporterFailed(nowMs, agent.reporter, reading.error);
    const view = observer.viewBuilder.snapshot(nowMs);
    const events = observer.viewBuilder.takeEvents().filter(({ finding }) => finding !== undefined);
    const said = view.findings.flatMap(({ sentence, evidence, firstStep }) => [
      sentence,
      ...evidence,
      firstStep,
    ]);
    return {
      view,
      found: view.findings.map(({ kind }) => kind),
      text: said.map((each) => textOf(each)).join("\n"),
      announced: events.map(({ kind }) => kind),
    };
  }
  return { cluster, requests, round };
}
