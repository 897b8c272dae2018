/** Cases for rehearsals: two pools that became one, as member lists show them. */
import { clusterSides, membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { roster, member } from "../../../remediate/firewall/rosters.ts";

const NOW = 1_790_000_000_000;
const OPTIONS = { firewallFormat: "nftables" as const, findings: [], nowMs: NOW };
const SERVER = { isServer: true, wanPort: 8302, rpcPort: 8300 };

function opened(found: ReturnType<typeof openCase>): RunbookCase {
  if (!found.ok) throw new Error(found.error);
  return found.value;
}

/** Four Serf agents a side. */
export function serfCase(): RunbookCase {
  const members = ["a", "b"].flatMap((side, at) =>
    [1, 2, 3, 4].map((n) =>
      member({
        id: at * 4 + n - 1,
        name: `${side}${n}`,
        ip: `10.77.${at + 1}.${10 + n}`,
        port: 7946,
        datacenter: `site-${side}`,
        build: "",
      }),
    ),
  );
  return opened(
    openCase(roster(members, { kind: "serf", name: "mixed" }), clusterSides(["site-a"], ["site-b"]), OPTIONS),
  );
}

/** Three servers and two clients a side, all of dc1, Raft merged. */
export function raftCase(): RunbookCase {
  const members = ["a", "b"].flatMap((side, at) =>
    [1, 2, 3, 4, 5].map((n) =>
      member({
        ...(n <= 3 ? SERVER : {}),
        id: at * 5 + n - 1,
        name: `${side}${n}`,
        ip: `10.77.${at + 1}.${10 + n}`,
        datacenter: "dc1",
      }),
    ),
  );
  const ids = members.filter(({ name }) => name.startsWith("b")).map(({ id }) => id);
  return opened(openCase(roster(members), membersAgainstRest("site b", ids), { ...OPTIONS, kind: "raft" }));
}

/** Three servers of Nomad a side, all of one region, Raft merged. As `nomad server members` shows them: without RPC ports. */
export function nomadRaftCase(): RunbookCase {
  const members = ["a", "b"].flatMap((side, at) =>
    [1, 2, 3].map((n) =>
      member({
        id: at * 3 + n - 1,
        name: `${side}${n}.global`,
        ip: `10.77.${at + 1}.${10 + n}`,
        port: 4648,
        datacenter: "global",
        isServer: true,
      }),
    ),
  );
  const mixed = roster(members, { kind: "nomad", plane: "wan" });
  return opened(openCase(mixed, membersAgainstRest("site b", [3, 4, 5]), { ...OPTIONS, kind: "raft" }));
}

/** Three servers, each twice, and two clients of one datacenter. */
export function lanWanCase(): RunbookCase {
  const servers = [1, 2, 3].flatMap((n) => {
    const place = { ip: `10.77.1.${10 + n}`, datacenter: "dc1", ...SERVER };
    return [
      member({ id: 2 * n - 2, name: `s${n}`, ...place }),
      member({ id: 2 * n - 1, name: `s${n}.dc1`, ...place, port: 8302 }),
    ];
  });
  const clients = [1, 2].map((n) =>
    member({ id: 5 + n, name: `c${n}`, ip: `10.77.1.${20 + n}`, datacenter: "dc1" }),
  );
  return opened(openCase(roster([...servers, ...clients]), clusterSides(["dc1"], ["dc2"]), OPTIONS));
}

/** Two federated datacenters' servers in one WAN pool. */
export function federationCase(build: string): RunbookCase {
  const members = ["dc1", "dc2"].flatMap((datacenter, at) =>
    [1, 2, 3].map((n) =>
      member({
        ...SERVER,
        id: at * 3 + n - 1,
        name: `s${at + 1}${n}.${datacenter}`,
        ip: `10.77.${at + 1}.${10 + n}`,
        port: 8302,
        datacenter,
        build,
      }),
    ),
  );
  const found = openCase(roster(members, { plane: "wan" }), clusterSides(["dc1"], ["dc2"]), {
    ...OPTIONS,
    kind: "federation",
  });
  return opened(found);
}
