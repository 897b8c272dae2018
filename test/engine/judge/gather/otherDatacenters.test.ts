import { expect, it } from "vitest";
import { PIPE, toTerminal } from "../../../../engine/base/terminal.ts";
import { datacentersOf } from "../../../../engine/view/cluster/clusterDatacenters.ts";
import { datacenterLine } from "../../../../engine/view/members/datacenters.ts";
import type { FederatedDatacenter, FederatedServer } from "../../../../engine/view/pool/otherDatacenters.ts";
import { toCheckVerdict } from "../../../../engine/view/report/verdicts.ts";
import { reportDocument } from "../../../../engine/view/report/reportDocument.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { pictureOf } from "../../../../webview/overview/picture/picture.ts";
import { askedAt, poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../../view/judged.ts";
import { LivedIn, named } from "../livedIn.ts";

function server(number: number, more: Partial<FederatedServer> = {}): FederatedServer {
  const node = `ams-s${number}`;
  const peer = {
    id: `id-${node}`,
    node,
    address: `10.2.0.${number}:8300`,
    voter: true,
    leader: number === 1,
  };
  return { ...peer, state: "alive", isDown: false, ...more };
}

/** What a client of fra tells. */
function told(ams: Partial<FederatedDatacenter>, areClientsCounted = false): PoolView {
  const reached = { size: 3, proof: "reached", areFollowersRead: false } as const;
  const usual = { name: "ams", servers: [1, 2, 3].map((number) => server(number)), size: 3, mayFail: 1 };
  return {
    ...askedAt(poolOf("lan", { fra: "web-1 fra-s1 fra-s2 fra-s3" }), "web-1"),
    servers: [
      {
        ...reached,
        cluster: "fra",
        running: 3,
        leader: "fra-s1",
        mayFail: 1,
        isAutopilotRead: true,
        isNoneBehind: true,
      },
      { ...reached, cluster: "ams", size: 0, running: 0, leader: "10.2.0.1:8300", mayFail: undefined },
    ],
    federated: {
      datacenters: [{ ...usual, failedClients: [], areClientsRead: true, ...ams }],
      areClientsCounted,
    },
  };
}

function textOn(...views: [PoolView, ...PoolView[]]): string {
  return toTerminal(reportDocument(reportOn(...views)), PIPE).replace(/\s+/g, " ");
}

it("says 'may fail' only of the asked agent's own Raft", () => {
  const text = textOn(told({}));
  expect(text).toMatch(
    /\[ OK \] WAN ams 3 of 3 servers, can lose 1, led by ams-s1 .*Not checked: WAN gossip/,
  );
  expect(text.match(/may fail/g)).toHaveLength(1);
});

it("names failed clients, and counts them only on request", () => {
  const failedClients = ["web-7"];
  expect(textOn(told({ failedClients }))).toContain(
    "Failed clients: web-7. They count only with --federation.",
  );
  expect(toCheckVerdict(reportOn(told({ failedClients })), "warning")).toBe("healthy");
  expect(toCheckVerdict(reportOn(told({ failedClients }, true)), "warning")).toBe("problem");
});

it("warns of a datacenter without a server to spare, unless it has only one", () => {
  expect(textOn(told({ servers: [server(1), server(2)], mayFail: 0 }))).toContain(
    "[WARN] ams has 2 voters, and can't lose one",
  );
  expect(reportOn(told({ servers: [server(1)], size: 1, mayFail: 0 })).problems).toEqual([]);
});

it("shows a server that a watch saw go in the report, the side bar and the picture", () => {
  const view = told({
    servers: [server(1), server(2), server(3, { state: "left", isDown: true })],
    mayFail: 0,
    failedClients: ["web-7"],
  });
  expect(textOn(view)).toContain("[FAIL] Server ams-s3 is down, and ams can't lose another");

  const whole = wholeOf(view);
  expect(datacentersOf(whole).map(datacenterLine)[1]).toBe(
    "2 of 3 servers · 1 failed client · leader ams-s1 · can't lose a server",
  );
  const { cards, links } = pictureOf(whole, reportOn(view));
  expect(cards.map(({ datacenter, tone }) => `${datacenter} ${tone}`)).toEqual(["fra well", "ams trouble"]);
  expect(links.map(({ proofs }) => proofs)).toEqual([["requests"]]);
});

it("leaves the servers to the WAN pool where that is read", () => {
  const wan = poolOf("wan", { fra: "fra-s1 fra-s2 fra-s3", ams: "ams-s1 ams-s2 ams-s3" });
  expect(wholeOf(told({ failedClients: ["web-7"] }), wan).view.count).toBe(8);
  expect(reportOn(told({ servers: [server(1), server(2)], mayFail: 0 }), wan).problems).toEqual([]);
});

it("says what wasn't read, without a problem", () => {
  const view = told({ unread: "refused", servers: [] });
  expect(textOn(view)).toMatch(
    /\[ \?\? \] WAN ams led by 10.2.0.1:8300 .*Not checked: the votes and clients of ams \(it refuses the token\)/,
  );
  expect(toCheckVerdict(reportOn(view))).toBe("healthy");
  expect(textOn(told({ areClientsRead: false }))).toContain("Not checked: failed clients of ams");
});

it.each(["left", "pruned"])("a datacenter whose first servers have all %s isn't newly federated", (fate) => {
  const consul = new LivedIn(2, "ams");
  consul.watch(2);
  for (const at of [1, 2, 3]) {
    consul.set("alive", `srv-${at + 3}.ams`).watch(3);
    consul.set("left", `srv-${at}.ams`).watch(1);
    if (fate === "pruned") consul.prune(`srv-${at}.ams`);
    consul.watch(12);
  }
  expect(consul.report.problems.map(({ kind }) => kind)).toEqual([]);

  consul.set("alive", ...named("srv", 1, 3).map((name) => `${name}.lon`)).watch(1);
  expect(consul.report.problems.map(({ kind }) => kind)).toEqual(["newFederation"]);
});
