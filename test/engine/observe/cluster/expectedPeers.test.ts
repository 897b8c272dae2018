/** Watches of Alertmanagers in virtual time. A list such as `12` has the peers at 10.1.0.1 and 10.1.0.2. */
import { describe, expect, it } from "vitest";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { memoryOfApi } from "../../../../engine/observe/client/connection/poolMemory.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { readMembersPage } from "../../../../engine/observe/client/rings/membersPage.ts";
import { ClusterReader } from "../../../../engine/observe/cluster/clusterReader.ts";
import type { Session } from "../../../../engine/observe/cluster/session.ts";
import type { NamedAddress } from "../../../../engine/view/pool/poolView.ts";
import type { PoolMemory } from "../../../../engine/view/requests/poolProtocol.ts";
import { hostOf, sessionOf } from "../../../outputs/watch.ts";

const ipOf = (peer: string): string => `10.1.0.${peer}`;
const at = (peers: string, answer?: NamedAddress["answer"]): NamedAddress[] =>
  Array.from(peers, (peer) => ({ ip: ipOf(peer), ...(answer && { answer }) }));

function source(self: string, memory?: PoolMemory) {
  const host = ipOf(self);
  const pool = { id: host, name: host, kind: "ring", plane: "lan" } as const;
  const observer = new Observer(
    { ...pool, attach: "api", environment: "unknown", encrypted: undefined },
    undefined,
    memory,
  );
  const session = sessionOf(
    { ...pool, host, port: 9093, confirmedCidrs: [], api: { kind: "ringPage" } },
    undefined,
  );

  return (nowMs: number, list: string, addresses = at(self)): Session => {
    const nameOf = (peer: string): string => `01HZZZZZZZAAAAAAAAAAAAAAA${peer}`;
    const peers = Array.from(list, (peer) => ({ name: nameOf(peer), address: `${ipOf(peer)}:9094` }));
    const page = readMembersPage(host, JSON.stringify({ cluster: { name: nameOf(self), peers } }));

    if (list !== "-" && page.ok) observer.handleReading(nowMs, page.value);
    else observer.reporterFailed(nowMs, host, { kind: "noListener", message: "Refused.", advice: "" });
    observer.findings.handleName(nowMs, { host, port: 9093, addresses });
    return { ...session, problem: undefined, view: observer.viewBuilder.snapshot(nowMs) };
  };
}

/** Reads one list from each URL for some seconds, and returns the problems. `dns` is what a host name resolves to. */
function watch() {
  let sources = ["1", "2", "3"].map((self) => source(self));
  const sessions: Session[] = [];
  let nowMs = 1_000_000;
  const clusters = new ClusterReader(hostOf(sessions), () => nowMs);

  const restart = (): void => {
    const stored = JSON.stringify(sessions.map(({ view }) => view && memoryOfApi(view, "")));
    sources = (JSON.parse(stored) as PoolMemory[]).map((memory, n) => source(`${n + 1}`, memory));
  };

  const read = (lists: string, seconds: number, dns?: NamedAddress[]): string[] => {
    for (const endMs = nowMs + 1_000 * seconds; nowMs < endMs; nowMs += 10_000)
      sessions.splice(0, 3, ...lists.split(" ").flatMap((list, n) => sources[n]?.(nowMs, list, dns) ?? []));

    const problems = clusters.clusters().flatMap(({ readings }) => makeReport(readings).problems);
    return problems.map(({ status, kind, names }) => [status, kind, ...names].join(" "));
  };
  return Object.assign(read, { restart });
}

describe("with all URLs", () => {
  it("a peer may restart, but stays an error until it is back", () => {
    const read = watch();
    expect(read("123 123 123", 10)).toEqual([]);
    expect(read("- 23 23", 30)).toEqual(["warning peerMissing 10.1.0.1"]);
    expect(read("- 23 23", 900)).toEqual(["error peerMissing 10.1.0.1"]);
    expect(read("123 123 123", 10)).toEqual([]);
  });

  it("a peer that another has replaced is only a warning", () => {
    const read = watch();
    read("123 123 123", 10);
    read("12 12 -", 90);
    expect(read("124 124 -", 10)).toEqual(["warning peerReplaced"]);
  });

  it("a cut is one problem, and its repair is no merge", () => {
    const read = watch();
    read("123 123 123", 10);
    expect(read("12 12 3", 120)).toEqual(["error peersApart"]);
    expect(read("123 123 123", 10)).toEqual([]);
  });

  it("two clusters that were apart and become one have merged", () => {
    const read = watch();
    expect(read("13 24", 10)).toEqual([]);
    expect(read("1234 1234", 10)).toContain("error pools");
  });
});

describe("with one address", () => {
  it("a loss is a warning that neither an earlier restart nor time hides", () => {
    const read = watch();
    for (const list of ["123", "13", "123", "12", "124"]) read(list, 10);
    expect(read("12", 900)).toEqual(["warning vanished 10.1.0.4"]);
    expect(read("125", 10)).toEqual([]);
  });

  it("another peer's restart at a new address replaces only that peer", () => {
    const read = watch();
    for (const list of ["1234", "123", "12"]) read(list, 10);
    expect(read("125", 10)).toEqual(["warning vanished 10.1.0.4"]);
  });
});

describe("with a host name", () => {
  it("a missing peer stays an error when it leaves DNS, until it is replaced", () => {
    const read = watch();
    read("123", 10, at("123"));
    expect(read("12", 90, [...at("12"), ...at("3", "none")])).toEqual(["error vanished 10.1.0.3"]);
    expect(read("12", 900, at("12"))).toEqual(["error vanished 10.1.0.3"]);
    expect(read("124", 10, at("124"))).toEqual([]);
  });

  it("a peer that leaves the list and DNS together may have been scaled down", () => {
    const read = watch();
    read("123", 10, at("123"));
    expect(read("12", 900, at("12"))).toEqual(["warning vanished 10.1.0.3"]);
  });

  it.each([
    ["asPeer", ["error cutOff 10.1.0.3"]],
    ["none", ["warning vanished 10.1.0.3"]],
    ["forOthers", []],
  ] as const)("an unlisted address that answers %s gives %j", (answer, problems) => {
    expect(watch()("12", 10, [...at("12"), ...at("3", answer)])).toEqual(problems);
  });
});

describe("after a restart of the watcher", () => {
  function withoutThird() {
    const read = watch();
    read("123", 10, at("123"));
    read("12", 90, [...at("12"), ...at("3", "none")]);
    read("12", 10, at("12"));
    read.restart();
    return read;
  }

  it("a peer that has left DNS is still missing, also after a watch that got no answer", () => {
    const read = withoutThird();
    read("-", 10);
    read.restart();
    expect(read("12", 10, at("12"))).toEqual(["error vanished 10.1.0.3"]);
    expect(read("12", 900, at("12"))).toEqual(["error vanished 10.1.0.3"]);
  });

  it.each(["123", "124"])("no peer is missing if the pool has become %s meanwhile", (list) => {
    expect(withoutThird()(list, 10, at(list))).toEqual([]);
  });

  it("a peer that has gone meanwhile is missed", () => {
    const read = watch();
    read("123", 10);
    read.restart();
    expect(read("12", 10)).toEqual(["warning vanished 10.1.0.3"]);
  });

  it("a peer has no second minute for its own restart", () => {
    const read = watch();
    const dns = [...at("12"), ...at("3", "none")];
    read("123", 10, at("123"));
    expect(read("12", 50, dns)).toEqual(["warning vanished 10.1.0.3"]);
    read.restart();
    expect(read("12", 20, dns)).toEqual(["error vanished 10.1.0.3"]);
  });

  it("a peer that had just joined replaces the one that goes next", () => {
    const read = watch();
    for (const list of ["123", "1234"]) read(list, 10);
    read.restart();
    expect(read("124", 10)).toEqual([]);
  });
});
