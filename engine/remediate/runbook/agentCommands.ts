/**
 * Commands for an agent's own machine: save Raft's state, stop and start, delete files, join an own peer.
 * Source: test/netns runs them on real agents: consulRaftRunbook, consulMingle, consulFederation, nomadRaft and serfReturns.
 */
import { formatAddress } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { t } from "../../base/message.ts";
import { shellWord } from "../../base/shell.ts";
import type { SideKey } from "../firewall/sides.ts";
import {
  DATA_DIR,
  DATA_DIR_NOTE,
  hostNames,
  onEach,
  RUN_NOTE,
  serverTools,
  startLine,
  stopLine,
  unitOf,
} from "./agentText.ts";
import type { CaseMember, RunbookCase } from "./case.ts";
import { memberNames } from "./checks.ts";
import { partitionsOf } from "./forceLeave.ts";
import { downMembers, type Journal } from "./journal.ts";
import type { Action, ActionCommands } from "./step.ts";

type AgentAction = Exclude<
  Action,
  { kind: "cut" | "forceLeave" | "lift" | "rollBack" | "recoverPeers" | "restart" | "forget" }
>;

export function agentCommands(journal: Journal, action: AgentAction): ActionCommands {
  switch (action.kind) {
    case "saveSnapshots":
      return saveCommands(journal);
    case "restoreSnapshot":
      return restoreCommands(journal, action.on);
    case "rejoin":
      return rejoinCommands(journal, action.members);
    case "stopAll":
      return stopCommands(journal);
    case "clean":
      return cleanCommands(journal);
    case "startServers":
      return startCommands(journal, true);
    case "startClients":
      return startCommands(journal, false);
    case "forgetWan":
      return forgetWanCommands(journal);
    case "readSnapshots":
      return snapshotCommands(journal);
    default:
      return unreachable(action);
  }
}

function saveCommands({ case: runbookCase }: Journal): ActionCommands {
  const sides = sidesOf(runbookCase);
  const { snapshot, folder, beforeRetry } = serverTools(runbookCase.poolKind);
  return {
    title: t`Save a snapshot of Raft`,
    where:
      sides.length === 1
        ? t`On one server of ${runbookCase.names.a}, with a token that may (ACL: management).`
        : t`On one server of ${runbookCase.names.a}, and on one of ${runbookCase.names.b}, with a token that may (ACL: management).`,
    files: [],
    lines: sides.flatMap((side) => [
      ...onEach(hosts(runbookCase, side).filter(isServer), t`one of them is enough`),
      `for try in 1 2 3 4 5 6; do ${snapshot} save -stale ${snapshotName(runbookCase, side)} && break; ${beforeRetry}; done`,
      `${snapshot} inspect ${snapshotName(runbookCase, side)}`,
      `cat ${folder}/node-id"`,
    ]),
    notes: [
      t`\`-stale\` lets that very server answer, with a leader or without; note the index that \`inspect\` prints.`,
      t`The command is tried for half a minute: \`cannot take snapshot now\` means that servers were just added or removed. If this continues, there is no leader. Open the RPC port between the sites again first.`,
      t`The file has all keys and tokens of the datacenter. Keep it where only its operators can read it.`,
      DATA_DIR_NOTE,
    ],
  };
}

function restoreCommands({ case: runbookCase }: Journal, on: SideKey): ActionCommands {
  const servers = hosts(runbookCase, on).filter(isServer);
  const file = snapshotName(runbookCase, on);
  const { snapshot, stateSum } = serverTools(runbookCase.poolKind);
  return {
    title: t`Restore the state of ${runbookCase.names[on]}`,
    where: t`On the servers of ${runbookCase.names[on]} only: ${hostNames(servers)}.`,
    files: [],
    lines: [
      ...onEach(servers, t`on each, before and after; all sums must be equal`),
      stateSum,
      ...onEach(servers, t`on one of them`),
      `${snapshot} restore ${file}`,
    ],
    notes: [
      t`${file} is the snapshot that this runbook had saved on a server of this site.`,
      t`Everything that was written on this site after that snapshot is lost.`,
    ],
  };
}

function rejoinCommands(journal: Journal, ids: readonly number[]): ActionCommands {
  const { members, poolType, poolKind } = journal.case;
  const down = downMembers(journal);
  const stuck = members.filter(({ id }) => ids.includes(id));
  const peerOf = (member: CaseMember): CaseMember | undefined =>
    members.find(
      ({ id, side, ip, state }) =>
        side === member.side &&
        id !== member.id &&
        ip !== "" &&
        state !== "left" &&
        !down.has(id) &&
        !ids.includes(id),
    );
  const [partition] = partitionsOf(journal.case);
  const join =
    poolKind === "nomad"
      ? "nomad server join"
      : poolKind === "consul"
        ? `consul join${poolType === "wan" ? " -wan" : partition === undefined ? "" : ` -partition ${shellWord(partition)}`}`
        : "serf join";
  const alone = stuck.filter((member) => peerOf(member) === undefined);
  return {
    title: t`Let ${memberNames(stuck)} join another of your own members again`,
    where: t`On the machine of each of them.`,
    files: [],
    lines: stuck.flatMap((member) => {
      const peer = peerOf(member);
      return peer === undefined ? [] : [...onEach([member]), `${join} ${shellWord(formatAddress(peer))}`];
    }),
    notes: [
      ...(alone.length === 0
        ? []
        : [t`No other member of the same side has a known address: ${memberNames(alone)}.`]),
      ...(poolKind === "nomad"
        ? [t`With ACLs, Nomad 2.1 and later needs a token with agent:write in NOMAD_TOKEN.`]
        : []),
    ],
  };
}

function stopCommands({ case: runbookCase }: Journal): ActionCommands {
  const all = hosts(runbookCase, "a");
  const unit = unitOf(runbookCase.poolKind);
  return {
    title: t`Stop all agents of the datacenter`,
    where: t`Root on every host, clients first: ${all.length} hosts.`,
    files: [],
    lines: [
      ...onEach(
        all.filter((member) => !member.isServer),
        t`first the clients`,
      ),
      `systemctl kill --signal=SIGKILL ${unit}; ${stopLine(runbookCase.poolKind)}`,
      ...onEach(all.filter(isServer), t`then the servers`),
      stopLine(runbookCase.poolKind),
    ],
    notes: [
      RUN_NOTE,
      t`A client leaves when it gets SIGTERM unless leave_on_terminate is false, so it is killed; a server must have leave_on_terminate false, which is the default, and a unit that does not run \`consul leave\`.`,
      t`Agents of other datacenters whose WAN list shows the LAN port must be stopped too; they are not in this list.`,
    ],
  };
}

function cleanCommands({ case: runbookCase }: Journal): ActionCommands {
  const folder = `"\${${DATA_DIR}:?}/serf`;
  return {
    title: t`Delete the agents' snapshot files`,
    where: t`Root on every host, while its agent is stopped.`,
    files: [],
    lines: [...onEach(hosts(runbookCase, "a")), `rm -f ${folder}/local.snapshot" ${folder}/remote.snapshot"`],
    notes: [DATA_DIR_NOTE, t`Raft's data stays. Nothing else is deleted.`],
  };
}

function startCommands({ case: runbookCase }: Journal, servers: boolean): ActionCommands {
  const which = hosts(runbookCase, "a").filter((member) => member.isServer === servers);
  return {
    title: servers ? t`Start the servers` : t`Start the clients`,
    where:
      which.length === 0 ? t`Root on no hosts, because there are none.` : t`Root on ${hostNames(which)}.`,
    files: [],
    lines: [
      ...onEach(which),
      startLine(runbookCase.poolKind),
      ...(servers ? ["consul operator raft list-peers -stale"] : ["consul members"]),
    ],
    notes: [
      RUN_NOTE,
      t`No retry_join or start_join of theirs may name the WAN port: they join each other by the LAN port only.`,
    ],
  };
}

/** Prints whom the agent would join when it starts, as `address name`; later lines of a snapshot undo earlier ones. */
const REJOINS = `awk '/^alive: /{ at = $NF; sub(/^alive: /, ""); sub(/ [^ ]*$/, ""); alive[$0] = at } /^not-alive: /{ sub(/^not-alive: /, ""); delete alive[$0] } /^leave$/{ split("", alive) } END { for (name in alive) print alive[name], name }'`;

function snapshotCommands({ case: runbookCase }: Journal): ActionCommands {
  const { poolKind, poolType } = runbookCase;
  const file =
    poolKind === "consul"
      ? `"\${${DATA_DIR}:?}/serf/${poolType === "wan" ? "remote" : "local"}.snapshot"`
      : poolKind === "nomad"
        ? `"\${${DATA_DIR}:?}/server/serf/snapshot"`
        : '"${SNAPSHOT:?}"';
  return {
    title: t`Find snapshots that bring the other side back`,
    where: t`On every host, also where the agent is stopped. Nothing is changed.`,
    files: [],
    lines: (["a", "b"] as const).flatMap((side) => {
      const others = hosts(runbookCase, side === "a" ? "b" : "a").filter(({ ip }) => ip !== "");
      const addresses = others.map((member) => formatAddress(member).replace(/[.[\]]/g, "\\$&"));
      return [
        ...onEach(hosts(runbookCase, side)),
        `file=${file}`,
        `[ -r "$file" ] || echo "$file is not there, or can't be read"`,
        `[ ! -r "$file" ] || ${REJOINS} "$file" | grep -E '^(${addresses.join("|")}) ' || echo "$file names no member of the other side"`,
      ];
    }),
    notes: [
      t`If a line names a member, the agent joins it when it starts, whatever its configuration says. Stop that agent, delete the file, and start it again.`,
      poolKind === "consul" || poolKind === "nomad"
        ? DATA_DIR_NOTE
        : t`SNAPSHOT is the agent's snapshot_path on that host. An agent without one rejoins no members by itself.`,
    ],
  };
}

/** Restarts one server at a time, and the next one only after this one follows a leader again. */
function forgetWanCommands({ case: runbookCase }: Journal): ActionCommands {
  const servers = sidesOf(runbookCase).flatMap((side) => hosts(runbookCase, side).filter(isServer));
  return {
    title: t`Restart the servers without their snapshot of the WAN pool`,
    where: t`Root on ${servers.length} servers, never two of one side at a time.`,
    files: [],
    lines: servers.flatMap((server) => [
      ...onEach([server]),
      stopLine(runbookCase.poolKind),
      `rm -f "\${${DATA_DIR}:?}/serf/remote.snapshot"`,
      startLine(runbookCase.poolKind),
      "until consul operator raft list-peers; do sleep 1; done",
    ]),
    notes: [
      RUN_NOTE,
      DATA_DIR_NOTE,
      t`Keep the rules in place. The last line ends when this server follows a leader. Before you restart the next one, all peers of its own side must be healthy.`,
      t`From Consul 1.11 on, \`consul force-leave -wan NAME.DATACENTER\` on one server of each side does the same without a restart.`,
    ],
  };
}

/** Kind `lan-wan` has one side only. */
function sidesOf({ kind }: RunbookCase): SideKey[] {
  return kind === "lan-wan" ? ["a"] : ["a", "b"];
}

/** Each machine once: in a mingle a server is in the list twice. */
function hosts({ members }: RunbookCase, side: SideKey): CaseMember[] {
  const seen = new Set<string>();
  return members.filter(({ side: at, ip, name }) => {
    const place = ip === "" ? name : ip;
    if (at !== side || seen.has(place)) return false;
    seen.add(place);
    return true;
  });
}

function isServer(member: CaseMember): boolean {
  return member.isServer;
}

function snapshotName({ id }: RunbookCase, side: SideKey): string {
  return `lanekeeper_${id}_${side}.snap`;
}
