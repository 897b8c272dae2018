import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { parseLane } from "../../../../engine/diagnose/census/sides.ts";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { memberlistPage, pod, podList } from "../../../support/pods.ts";
import { inOneWord } from "../answer/answer.ts";

function judge(members: string, pods: readonly object[] | string, lane?: string) {
  const texts = [
    { name: "members.txt", text: members },
    { name: "pods.json", text: typeof pods === "string" ? pods : podList(pods) },
  ];
  const parsed = parseLane(lane ?? "");
  const diagnosis = diagnose(texts, parsed.ok ? [parsed.value] : []);
  const found = diagnosis.findings.map(({ kind, certainty, step }) => `${kind} ${certainty} ${step}`);
  return {
    ...inOneWord(diagnosis),
    found,
    text: diagnosisText(diagnosis, ["members.txt", "pods.json"], undefined, true),
  };
}

const OTHER = pod("web", "shop/web-0", "10.1.9.9");

describe("a ring beside its pods", () => {
  const PROD = [0, 1].map((n) => pod("loki", `prod/loki-write-${n}`, `10.1.0.1${n}`));
  const DEV = [0, 1].map((n) => pod("loki", `dev/loki-write-${n}`, `10.1.0.2${n}`));
  const OWN = ["loki-write-0 10.1.0.10", "loki-write-1 10.1.0.11"];
  const STALE = memberlistPage([...OWN, "loki-write-2 10.1.0.20"]);
  const MERGED = memberlistPage([...OWN, "loki-write-0 10.1.0.20", "loki-write-1 10.1.0.21"]);

  it("is clear if all members run in one release", () => {
    expect(judge(memberlistPage(OWN), [...PROD, ...DEV]).verdict).toBe("apart");
  });

  it("has merged if two whole installations are in it, and they are its sides", () => {
    const { found, sides, text, censuses } = judge(MERGED, [...PROD, ...DEV]);
    expect(found).toEqual(["pools likely labelRings"]);
    expect(new Set(sides)).toEqual(new Set(["10.1.0.10,10.1.0.11", "10.1.0.20,10.1.0.21"]));
    expect(censuses[0]?.groups.map(({ label }) => textOf(label)).sort()).toEqual(["dev/loki", "prod/loki"]);
    expect(text).toContain("by namespace and release");
  });

  it("has merged all the same if one more member runs in a pod of Consul", () => {
    const page = memberlistPage([...OWN, "loki-write-0 10.1.0.20", "consul-server-0 10.1.0.30"]);
    const consul = pod("consulServer", "mesh/consul-server-0", "10.1.0.30");
    expect(judge(page, [...PROD, ...DEV, consul]).found).toEqual(["pools likely labelRings"]);
  });

  it("hasn't merged if the user says that both releases are one pool", () => {
    expect(judge(MERGED, [...PROD, ...DEV], "*").found).toEqual([]);
  });

  it("has one finding for two products of one release", () => {
    const pods = [
      pod("loki", "obs/lgtm-loki-ingester-0", "10.1.0.10", { release: "lgtm" }),
      pod("tempo", "obs/lgtm-tempo-ingester-0", "10.1.0.20", { release: "lgtm" }),
    ];
    const page = memberlistPage(["lgtm-loki-ingester-0 10.1.0.10", "lgtm-tempo-ingester-0 10.1.0.20"]);
    const { found, text } = judge(page, pods);
    expect(found).toEqual(["pools likely labelRings"]);
    expect(text).toContain("obs/lgtm-tempo");
  });

  it("only asks about a release without ingesters", () => {
    const reader = pod("loki", "prod/reads-querier-0", "10.1.0.30", { release: "reads" });
    const { found, verdict } = judge(memberlistPage([...OWN, "reads-querier-0 10.1.0.30"]), [
      ...PROD,
      reader,
    ]);
    expect([found, verdict]).toEqual([[], "unknown"]);
  });

  it("is warned when a member's address belongs to another release's agent", () => {
    const { found, text } = judge(STALE, [...PROD, ...DEV]);
    expect(found).toEqual(["reusedAddress likely compareLabels"]);
    expect(text).toMatch(/loki-write-2-\w+, 10\.1\.0\.20, now belongs to pod dev\/loki-write-0/);
  });

  it.each([
    { holder: pod("tempo", "dev/tempo-0", "10.1.0.20"), found: ["reusedAddress likely compareLabels"] },
    { holder: pod("web", "dev/web-0", "10.1.0.20"), found: ["reusedAddress possible compareLabels"] },
    { holder: pod("loki", "prod/loki-read-0", "10.1.0.20"), found: [] },
    { holder: pod("web", "prod/loki-gateway-0", "10.1.0.20", { release: "loki" }), found: [] },
    { holder: pod("loki", "dev/on-the-host", "10.1.0.20", { isHostNetwork: true }), found: [] },
    { holder: pod("loki", "dev/succeeded", "10.1.0.20", { phase: "Succeeded" }), found: [] },
    { holder: pod("loki", "dev/evicted", "10.1.0.20", { phase: "Failed" }), found: [] },
  ])("with $holder.metadata.name at a member's address has $found", ({ holder, found }) => {
    expect(judge(STALE, [...PROD, OTHER, holder]).found).toEqual(found);
  });

  it("hasn't merged if most of its members were lost at once, and their addresses reused", () => {
    const page = memberlistPage([
      "loki-write-0 10.1.0.10",
      "loki-write-2 10.1.0.20",
      "loki-write-3 10.1.0.21",
    ]);
    expect(new Set(judge(page, [...PROD, ...DEV]).found)).toEqual(
      new Set(["reusedAddress likely compareLabels"]),
    );
  });

  it("counts the newer of two pods that show one address", () => {
    const old = pod("loki", "prod/loki-write-2", "10.1.0.20");
    const next = pod("loki", "dev/loki-read-0", "10.1.0.20", { createdAt: "2021-01-01T00:00:00Z" });
    expect(judge(STALE, [next, ...PROD, old]).found).toEqual(["reusedAddress likely compareLabels"]);
  });

  it("gets no all-clear if members are in none of the listed pods", () => {
    const page = memberlistPage([...OWN, "loki-write-7 10.1.0.20"]);
    expect(judge(page, PROD)).toMatchObject({ verdict: "unknown", found: [] });
  });

  it("gets neither a finding nor an all-clear from the pods of another cluster with the same addresses", () => {
    const strangers = [pod("web", "a/web-0", "10.1.0.10"), pod("web", "b/web-0", "10.1.0.11")];
    expect(judge(memberlistPage(OWN), strangers)).toMatchObject({ verdict: "unknown", found: [] });
  });

  it("is warned by a table of custom columns, which isn't a list of members", () => {
    const table = [
      "NAMESPACE  NAME          PHASE    POD_IP",
      "dev        loki-write-0  Running  10.1.0.20",
      "prod       loki-write-0  Running  10.1.0.10",
      "prod       loki-write-1  Running  10.1.0.11",
      "prod       loki-write-2  Pending  <none>",
    ].join("\n");
    expect(judge(STALE, table)).toMatchObject({
      found: ["reusedAddress likely compareLabels"],
      read: { lists: 1 },
    });
  });

  it("is warned by a list with more lines than a paste may have, and by one among other text", () => {
    const list = podList([...PROD, ...DEV]);
    const texts = [list.replace("[", `[${"\n".repeat(400_000)}`), `$ kubectl get pods -A -o json\n${list}\n`];
    expect(texts.map((text) => judge(STALE, text).verdict)).toEqual(["problem", "problem"]);
  });

  it("gets no all-clear from a list that was cut off", () => {
    const list = podList([OTHER, ...PROD, ...DEV]);
    expect(judge(memberlistPage(OWN), list.slice(0, list.indexOf('"dev"'))).verdict).toBe("unknown");
  });

  it("is warned by `kubectl get pods -A -o wide` too", () => {
    const table = [
      "NAMESPACE   NAME           READY   STATUS    RESTARTS      AGE   IP          NODE     NOMINATED NODE   READINESS GATES",
      "dev         loki-write-0   1/1     Running   2 (5m ago)    9m    10.1.0.20   node-1   <none>           <none>",
      "prod        loki-write-0   1/1     Running   0             3d    10.1.0.10   node-1   <none>           <none>",
      "prod        loki-write-1   1/1     Running   0             3d    10.1.0.11   node-2   <none>           <none>",
      "prod        loki-write-2   0/1     Pending   0             4s    <none>      <none>   <none>           <none>",
    ].join("\n");
    expect(judge(STALE, table)).toMatchObject({
      found: ["reusedAddress likely compareLabels"],
      read: { lists: 1 },
      unreadCount: 0,
    });
  });
});

describe("Consul beside its pods", () => {
  const servers = (namespace: string, net: number, release = "consul") =>
    [0, 1, 2].map((n) =>
      pod("consulServer", `${namespace}/${release}-server-${n}`, `10.1.0.${net}${n}`, { release }),
    );
  const rows = (net: number, release = "consul"): string[] =>
    [0, 1, 2].map(
      (n) => `${release}-server-${n}  10.1.0.${net}${n}:8301  alive  server  1.8.7  2  dc1  <all>`,
    );
  const client = (state: string): string =>
    `node-1  10.1.0.40:8301  ${state}  client  1.8.7  2  dc1  <default>`;
  const table = (...lines: string[]): string =>
    ["Node  Address  Status  Type  Build  Protocol  DC  Segment", ...lines].join("\n");
  const devClient = pod("consulClient", "dev/consul-client-x7k2p", "10.1.0.40");

  it("is one installation with its servers and its clients in two releases", () => {
    const pods = [
      ...servers("prod", 1),
      pod("consulClient", "apps/agents-x7k2p", "10.1.0.40", { release: "agents" }),
    ];
    const { verdict, censuses } = judge(table(...rows(1), client("alive")), pods);
    expect(verdict).toBe("apart");
    expect(censuses[0]?.by).not.toContain("release");
  });

  it("gets no all-clear with a client of a release that has its own servers", () => {
    const pods = [...servers("prod", 1), ...servers("dev", 2), devClient];
    expect(judge(table(...rows(1), client("alive")), pods).verdict).toBe("unknown");
  });

  it("has merged with two sets of servers, and Raft is read before anything is blocked", () => {
    const pods = [...servers("shop", 1), ...servers("mail", 2, "kv")];
    const { found, text } = judge(table(...rows(1), ...rows(2, "kv")), pods);
    expect(found).toEqual(["raft likely readRaft"]);
    expect(text).toContain("mail/kv-consul");
  });

  it("puts a failed client on no side, although the other side has its address and a name like it", () => {
    const theirs = pod("consulClient", "mail/kv-client-x7k2p", "10.1.0.40", {
      release: "kv",
      node: "node-2",
    });
    const members = table(
      ...rows(1),
      ...rows(2, "kv"),
      client("failed"),
      client("alive").replace("node-1", "node-2"),
    );
    const { censuses } = judge(members, [...servers("shop", 1), ...servers("mail", 2, "kv"), theirs]);
    const groups = censuses[0]?.groups.map((group) => `${textOf(group.label)} ${group.members}`);
    expect(groups).toEqual(["mail/kv-consul 4", "shop/consul 3", "others 1"]);
  });

  it.each([
    {
      namespace: "mail",
      seen: "are seen",
      others: servers("mail", 2, "kv"),
      groups: ["mail/kv-consul 4", "shop/consul 3"],
    },
    {
      namespace: "apps",
      seen: "aren't seen yet",
      others: [],
      groups: ["shop/consul 3", "kv-* (no pod seen) 3", "others 1"],
    },
  ])(
    "doesn't count a client in $namespace to the first servers when others $seen",
    ({ namespace, others, groups }) => {
      const web = pod("consulClient", `${namespace}/web-2`, "10.1.0.40", { release: "web" });
      const { censuses } = judge(table(...rows(1), ...rows(2, "kv"), client("alive")), [
        ...servers("shop", 1),
        ...others,
        web,
      ]);
      expect(new Set(censuses[0]?.groups.map((group) => `${textOf(group.label)} ${group.members}`))).toEqual(
        new Set(groups),
      );
    },
  );

  it("is one installation with one server in each of three namespaces", () => {
    const pods = [0, 1, 2].map((n) => pod("consulServer", `zone-${n}/consul-server-${n}`, `10.1.0.1${n}`));
    expect(judge(table(...rows(1)), pods).verdict).toBe("apart");
  });

  it.each([
    { state: "failed", found: ["reusedAddress likely forgetAddress"] },
    { state: "left", found: [] },
  ])("with a $state client at the address of another release's client has $found", ({ state, found }) => {
    expect(judge(table(...rows(1), client(state)), [...servers("prod", 1), devClient]).found).toEqual(found);
  });
});

describe("Alertmanagers beside their pods", () => {
  // The names say that these peers started in January 2024.
  const status = (...ips: string[]): string => {
    const peers = ips.map((ip, n) => ({ name: `01HKXW0000000000000000000${n}`, address: `${ip}:9094` }));
    return JSON.stringify({ cluster: { name: peers[0]?.name, peers, status: "ready" } });
  };
  const own = (args: readonly string[] = []) =>
    [0, 1].map((n) => pod("alertmanager", `prod/main-${n}`, `10.1.0.1${n}`, { args }));
  const THREE = status("10.1.0.10", "10.1.0.11", "10.1.0.20");

  it("have merged if a peer runs in another release", () => {
    expect(judge(THREE, [...own(), pod("alertmanager", "dev/main-0", "10.1.0.20")]).found).toEqual([
      "pools likely labelAlertmanagers",
    ]);
  });

  it.each([
    { labels: ["", ""], found: ["reusedAddress likely compareLabels"] },
    { labels: ["one", "one"], found: ["reusedAddress likely compareLabels"] },
    { labels: ["prod", "dev"], found: [] },
  ])(
    "with a pod that is newer than the peer at its address, and labels $labels, have $found",
    ({ labels, found }) => {
      const [prod, dev] = labels.map((label) => [`--cluster.label=${label}`]);
      const holder = pod("alertmanager", "dev/main-0", "10.1.0.20", {
        createdAt: "2025-01-01T00:00:00Z",
        args: dev ?? [],
      });
      expect(judge(THREE, [...own(prod), holder]).found).toEqual(found);
    },
  );
});

it("pods alone get the command that lists the members", () => {
  const diagnosis = diagnose([
    { name: "pods.json", text: podList([OTHER, pod("loki", "prod/loki-0", "10.1.0.10")]) },
  ]);
  expect(outcomeOf(diagnosis.report)).toBe("unknown");
  expect(diagnosisText(diagnosis)).toContain(
    "kubectl get --raw /api/v1/namespaces/prod/pods/loki-0:3100/proxy/memberlist",
  );
});

it("finished pods aren't counted as deployed Alertmanagers", () => {
  const text = ["a", "b"].map((id) => `alertmanager-${id} 0/1 Evicted 0 5d <none> node-1`).join("\n");
  expect(readPaste(text, "paste").evidence.counts).toEqual([]);
});

it.each(["app=loki", "<none>"])("reads a pod with the labels %s and no address", (labels) => {
  const { pods } = readPaste(`loki-0 1/1 Running 0 5d ${labels}`, "paste").evidence;
  expect(pods).toMatchObject([{ pods: [{ name: "loki-0", ips: [] }] }]);
});
