/** Each product's common failures are reported without another product's terms or ports. */
import { describe, expect, it } from "vitest";
import { hasRaft, PRODUCTS } from "../../engine/base/products.ts";
import { toTerminal } from "../../engine/base/terminal.ts";
import { chooseStep } from "../../engine/diagnose/steps/firstStep.ts";
import { inFull } from "../../engine/diagnose/steps/stepParts.ts";
import {
  apiFailure,
  httpRefusal,
  notConsul,
  serversUnreached,
  tokenWithheld,
} from "../../engine/observe/client/connection/apiProblems.ts";
import { streamProblem } from "../../engine/observe/client/connection/problems.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import { readMembersPage } from "../../engine/observe/client/rings/membersPage.ts";
import { reportDocument } from "../../engine/view/report/reportDocument.ts";
import { reportOn } from "../engine/view/judged.ts";
import { memberlistPage } from "../support/pods.ts";
import { alertmanagerPages, peerIp } from "../support/standInPeers.ts";
import { worded } from "../support/worded.ts";

const RINGS = ["loki", "tempo", "mimir"] as const;
const ALL = ["consul", "nomad", "serf", "alertmanager", ...RINGS] as const;
type Product = (typeof ALL)[number];

const TERMS: readonly (readonly [RegExp, readonly Product[]])[] = [
  [/consul|\b[LW]AN\b|datacenter|\b8[35]0\d\b/i, ["consul"]],
  [/nomad|region|\b464\d\b/i, ["nomad"]],
  [/Serf|\b7373\b/, ["serf"]],
  [/retry_join/, ["consul", "serf"]],
  [/raft|quorum|leader/i, ["consul", "nomad"]],
  [/force-leave|gossip key|key-file/i, ["consul", "nomad", "serf"]],
  [/\bagents\b/, ["consul", "nomad", "serf"]],
  [/UDP/, ["consul", "nomad", "serf", "alertmanager"]],
  [/alertmanager|--cluster\.|\b909[34]\b/i, ["alertmanager"]],
  [/loki|tempo|mimir|\brings?\b|ingester|join_members/i, RINGS],
  [/\b7946\b/, ["serf", ...RINGS]],
  [/01HZ/, []],
];

function foreignTerms(product: Product, text: string): string[] {
  return TERMS.flatMap(([term, owners]) =>
    owners.includes(product) || !term.test(text) ? [] : `${term} in ${text}`,
  );
}

/** What the first of three agents says while only these run. The third of Nomad's is in a region of its own. */
function readingOf(product: Product, running: readonly number[]) {
  const { poolKind, roles, gossipPort: port, membersPage = "" } = PRODUCTS[product];
  const body =
    product === "alertmanager"
      ? alertmanagerPages(1, running)[membersPage]
      : memberlistPage(running.map((peer) => `${product}-${peer} ${peerIp(peer)}`));
  const page = readMembersPage("agent", body ?? "");
  if (poolKind === "ring" && page.ok) return page.value;

  const members = [1, 2, 3].map((n) => {
    const region = n === 3 ? "west" : "east";
    const tags: Record<string, string> = roles
      ? { role: roles.server, dc: "dc1", build: "1.9.0", vsn: "2", ...(product === "nomad" && { region }) }
      : {};
    const status = running.includes(n) ? ("alive" as const) : ("failed" as const);
    return {
      name: product === "nomad" ? `s${n}.${region}` : `s${n}`,
      ip: `10.1.0.${n}`,
      port,
      status,
      tags: Object.entries(tags),
      versions: [],
    };
  });
  return {
    reporter: "agent",
    self: members[0]?.name,
    members,
    partial: undefined,
    isEncrypted: undefined,
    problems: [],
    coordinates: [],
  };
}

describe.each(ALL)("%s", (product) => {
  const { poolKind: kind, gossipPort: port, httpPort, isTcpOnly, onlyServersGossip } = PRODUCTS[product];

  it.each(["123", "12", "13", "1"])("has its own words while of three members %s run", (running) => {
    const plane = onlyServersGossip ? "wan" : "lan";
    const observer = new Observer({
      id: "p",
      name: "p",
      kind,
      plane,
      attach: "api",
      environment: "unknown",
      encrypted: undefined,
    });
    observer.handleReading(1_000, readingOf(product, [1, 2, 3]));
    const addresses = observer.findings.members().map(({ ip }) => ({ ip }));
    if (kind === "ring") observer.findings.handleName(1_000, { host: "peers", port, addresses });
    for (let nowMs = 20_000; nowMs <= 200_000; nowMs += 20_000)
      observer.handleReading(nowMs, readingOf(product, Array.from(running, Number)));

    const report = reportOn(observer.viewBuilder.snapshot(200_000));
    expect(report.problems.length > 0).toBe(running !== "123");
    const texts = [toTerminal(reportDocument(report)), ...report.problems.map(({ label }) => worded(label))];
    expect(foreignTerms(product, texts.join("\n"))).toEqual([]);
  });

  it("has its own words in the steps for trouble in the network", () => {
    const kinds = [
      "cutOff",
      "split",
      "notJoined",
      "viewsDiffer",
      "linkCut",
      "tcpBlocked",
      "unreachableAddress",
      "flapping",
      "crashLoop",
    ] as const;
    const steps = kinds.map((trouble) =>
      chooseStep({ kind: trouble, program: product, port, certainty: "likely", platform: "unknown" }),
    );
    expect(steps.flatMap(({ parts }) => foreignTerms(product, worded(inFull(parts))))).toEqual([]);
  });

  it("has its own ports if nothing listens", () => {
    const gossip = streamProblem(`10.1.0.1:${port}`, "refused", 0, { isRing: isTcpOnly });
    const api = apiFailure(httpPort ? `http://10.1.0.1:${httpPort}` : "10.1.0.1:7373", "refused", "");
    expect(worded(gossip.advice)).toContain(String(port));
    expect(worded(api.advice)).toContain(String(httpPort ?? 7373));
    expect(foreignTerms(product, worded(gossip.advice) + worded(api.advice))).toEqual([]);
  });
});

describe.each(["consul", "nomad", "alertmanager", "loki", "tempo"] as const)("a URL of %s", (product) => {
  const { httpPort, gossipPort } = PRODUCTS[product];

  it.each([httpPort, gossipPort])("has its own words for TLS and logins at port %d", (port) => {
    const url = `https://10.1.0.1:${port}`;
    const failures = ["plainServer", "untrusted", "wrongName", "clientCertificate", "closed"] as const;
    const problems = [
      ...failures.map((failure) => apiFailure(url, failure, "")),
      ...[401, 403, 404].map((status) => httpRefusal(url, "/", status, "")),
      ...(hasRaft(product) ? [serversUnreached(url), tokenWithheld(url, notConsul(url, ""))] : []),
    ];
    const texts = problems.flatMap(({ message, advice }) => [worded(message), worded(advice)]);
    expect(texts.flatMap((text) => foreignTerms(product, text))).toEqual([]);
  });
});
