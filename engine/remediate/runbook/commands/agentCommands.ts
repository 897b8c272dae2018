/**
 * A runbook is the guided procedure that separates two gossip pools which have merged by accident. This file writes the
 * commands that it has the user run on the agents' own hosts: stop and start an agent, search or delete its Serf snapshots,
 * and rejoin a member of its own side. The sides are the two groups of members to separate. A Serf snapshot is the file from
 * which a restarted agent rejoins the members that it knew, so it can merge the pools again.
 *
 * `commands.ts` calls `agentCommands` with an action. `{ kind: "rejoin", members: [4] }` gives lines like these:
 *
 *     # on web-7
 *     consul join '10.1.0.4:8301'
 *
 * `Journal` is the runbook's saved state. Its `case` describes the merge, and lists the members with their sides; `members:
 * [4]` is an index into that list. test/netns runs the commands on real agents.
 */
import { formatAddress } from "../../../base/address.ts";
import { unreachable } from "../../../base/assert.ts";
import { t } from "../../../base/message.ts";
import { agentProductOf, hasRaft, isWanPool, raftProductOf } from "../../../base/products.ts";
import { shellWord } from "../../../base/shell.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import type { RuleFile } from "../../firewall/format.ts";
import { commentText } from "../../firewall/plainText.ts";
import { agentControl } from "./agentControl.ts";
import { DATA_DIR, hostNames, onEach, serverFolder } from "./agentText.ts";
import {
  addressesOf,
  federatedServers,
  otherSide,
  sideKinds,
  wanCaseOf,
  type CaseMember,
  type RunbookCase,
} from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import { partitionsOf } from "../../forceLeave/leavePlan.ts";
import { downMembers, type Journal } from "../state/journal.ts";
import type { Action, ActionCommands } from "../state/step.ts";

type AgentAction = Extract<
  Action,
  { kind: "rejoin" | "stopAll" | "clean" | "startServers" | "startClients" | "forgetWan" | "readSnapshots" }
>;

export function agentCommands(journal: Journal, action: AgentAction): ActionCommands {
  switch (action.kind) {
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
      return forgetWanCommands(journal, action.members);
    case "readSnapshots":
      return snapshotCommands(journal);
    default:
      return unreachable(action);
  }
}

function rejoinCommands(journal: Journal, ids: readonly number[]): ActionCommands {
  const { members, plane, poolKind } = journal.case;
  const down = downMembers(journal);
  const stuck = members.filter(({ id }) => ids.includes(id));
  // The members in `stuck` join through a peer. That peer must have an address, must not have left or been stopped, and
  // must not be in `stuck` itself.
  const canBeJoined = ({ id, ip, state }: CaseMember): boolean =>
    ip !== "" && state !== "left" && !down.has(id) && !ids.includes(id);
  const peerOf = ({ side }: CaseMember): CaseMember | undefined =>
    members.find((peer) => peer.side === side && canBeJoined(peer));

  const [partition] = partitionsOf(journal.case);
  const inPartition = partition === undefined ? "" : ` -partition ${shellWord(partition)}`;
  const join = agentProductOf(poolKind).commands.join + (isWanPool(poolKind, plane) ? " -wan" : inPartition);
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
  const all = hostsOf(runbookCase, "a");
  const control = agentControl(runbookCase);

  return {
    title: t`Stop all agents of the datacenter`,
    where: t`Root on every host, clients first: ${new Set(all.map(machineOf)).size} hosts.`,
    files: [],
    lines: [
      ...onEach(
        all.filter((member) => !isServer(member)),
        t`first the clients`,
      ),
      control.kill,
      ...onEach(all.filter(isServer), t`then the servers`),
      control.stop,
    ],
    notes: [
      ...control.notes,
      t`A client leaves when it gets SIGTERM unless leave_on_terminate is false, so it is killed; a server must have leave_on_terminate false, which is the default, and a unit that does not run \`consul leave\`.`,
      t`Agents of other datacenters whose WAN list shows the LAN port must be stopped too; they are not in this list.`,
    ],
  };
}

function cleanCommands({ case: runbookCase }: Journal): ActionCommands {
  const control = agentControl(runbookCase);
  const folder = `\${${control.dataDir}:?}/serf`;
  return {
    title: t`Delete the agents' snapshot files`,
    where: t`Root on every host, while its agent is stopped.`,
    files: [],
    lines: [
      ...onEach(hostsOf(runbookCase, "a")),
      `rm -f "${folder}/local.snapshot" "${folder}/remote.snapshot"`,
    ],
    notes: [control.dataDirNote, t`Raft's data stays. Nothing else is deleted.`],
  };
}

function startCommands(journal: Journal, servers: boolean): ActionCommands {
  const control = agentControl(journal.case);
  const down = downMembers(journal);
  const which = hostsOf(journal.case, "a").filter((each) => isServer(each) === servers && !down.has(each.id));
  return {
    title: servers ? t`Start the servers` : t`Start the clients`,
    where:
      which.length === 0 ? t`Root on no hosts, because there are none.` : t`Root on ${hostNames(which)}.`,
    files: [],
    lines: [
      ...onEach(which),
      control.start,
      ...(servers ? ["consul operator raft list-peers -stale"] : ["consul members"]),
    ],
    notes: [
      ...control.notes,
      t`No retry_join or start_join of theirs may name the WAN port: they join each other by the LAN port only.`,
    ],
  };
}

/**
 * An awk program that reads a Serf snapshot, and prints the members that the agent would join when it starts, as
 * `address name`. Later lines of a snapshot undo earlier ones. Stays English (isn't translated), because it is code.
 */
const REJOINS_AWK = [
  '/^alive: /{ at = $NF; sub(/^alive: /, ""); sub(/ [^ ]*$/, ""); alive[$0] = at }',
  '/^not-alive: /{ sub(/^not-alive: /, ""); delete alive[$0] }',
  '/^leave$/{ split("", alive) }',
  "END { for (name in alive) print alive[name], name }",
].join(" ");

/** The variable SNAPSHOT, or else the setting in Serf's usual folder. */
const SERF_SNAPSHOT = String.raw`${"${"}SNAPSHOT:-$(sed -n 's/.*"snapshot_path" *: *"\([^"]*\)".*/\1/p' /etc/serf/*.json 2>/dev/null || :)}`;

/** A script for each side, which searches a host's Serf snapshot of the merged pool for the other side's addresses. */
function snapshotSearches(
  runbookCase: RunbookCase,
  prefix: string,
  hostsOn: (side: SideKey) => CaseMember[],
): { readonly file: RuleFile; readonly lines: string[] }[] {
  const { poolKind, plane } = runbookCase;
  const inFolder = isWanPool(poolKind, plane)
    ? "serf/remote.snapshot"
    : raftProductOf(poolKind).files.serfSnapshot;

  return (["a", "b"] as const).map((side) => {
    const kind = sideKinds(runbookCase)[side];
    const variable = hasRaft(kind) ? DATA_DIR : "SNAPSHOT";
    const addresses = runbookCase.members
      .filter((member) => member.side === otherSide(side))
      .flatMap(addressesOf)
      .filter(({ ip }) => ip !== "")
      .map((address) => formatAddress(address).replace(/[.[\]]/g, "\\$&"));
    const script = [
      "#!/bin/sh",
      `# ${commentText(t`Prints the members of ${runbookCase.names[otherSide(side)]} that this host's agent would join when it starts. Changes nothing.`)}`,
      `file=${hasRaft(kind) ? `"${serverFolder(kind)}/${inFolder}"` : SERF_SNAPSHOT}`,
      `[ -r "$file" ] || echo "NOT CHECKED: can't read '$file'. Set ${variable}, and run this again."`,
      `[ ! -r "$file" ] || awk '${REJOINS_AWK}' "$file" | grep -E '^(${addresses.join("|")}) ' || echo "$file names no member of the other side"`,
    ];
    const name = `${prefix}-${side}.sh`;
    return {
      file: { name, languageId: "shellscript", text: `${script.join("\n")}\n` },
      // Stays English: this is a shell command.
      lines: [...onEach(hostsOn(side)), `${variable}="$${variable}" sh ${name}`],
    };
  });
}

function snapshotCommands({ case: runbookCase }: Journal): ActionCommands {
  const kinds = sideKinds(runbookCase);
  const wanCase = wanCaseOf(runbookCase);
  const unaddressed = runbookCase.members.filter(({ ip }) => ip === "");
  const searches = [
    ...snapshotSearches(runbookCase, "check-snapshot", (side) => hostsOf(runbookCase, side)),
    ...(wanCase
      ? snapshotSearches(wanCase, "check-wan-snapshot", (side) => wanHostsOf(runbookCase, side))
      : []),
  ];

  return {
    title: t`Find snapshots that bring the other side back`,
    where: [
      t`On every host, also where the agent is stopped. Nothing is changed.`,
      ...[...new Set(Object.values(kinds))].map((kind) =>
        hasRaft(kind)
          ? t`First set ${DATA_DIR} to the agent's data_dir.`
          : t`Unless the agent's snapshot_path is in /etc/serf, first set SNAPSHOT to it. An agent without one needs no check.`,
      ),
    ].join(" "),
    files: searches.map(({ file }) => file),
    lines: searches.flatMap(({ lines }) => lines),
    notes: [
      t`If a line names a member, the agent joins it when it starts, whatever its configuration says. Stop that agent, delete the file, and start it again.`,
      ...(unaddressed.length === 0
        ? []
        : [
            t`These scripts can't find ${hostNames(unaddressed)}, whose addresses are unknown. Search the files for those names.`,
          ]),
    ],
  };
}

/** Restarts one server at a time, and the next one only after this one follows a leader again. */
function forgetWanCommands(journal: Journal, ids?: readonly number[]): ActionCommands {
  const { case: runbookCase } = journal;
  const control = agentControl(runbookCase);
  const down = downMembers(journal);
  const servers = sidesOf(runbookCase)
    .flatMap((side) => wanHostsOf(runbookCase, side))
    .filter(({ id }) => !down.has(id) && (ids?.includes(id) ?? true));
  return {
    title: t`Restart the servers without their snapshot of the WAN pool`,
    where: t`Root on ${servers.length} servers, never two of one side at a time.`,
    files: [],
    lines: [
      ...onEach(servers, t`one at a time`),
      control.stop,
      `rm -f "\${${control.dataDir}:?}/serf/remote.snapshot"`,
      control.start,
      "until consul operator raft list-peers; do sleep 1; done",
    ],
    notes: [
      ...control.notes,
      control.dataDirNote,
      t`Keep the rules in place. The last line ends when this server follows a leader. Before you restart the next one, all peers of its own side must be healthy.`,
      t`From Consul 1.11 on, \`consul force-leave -wan NAME.DATACENTER\` on one server of each side does the same without a restart.`,
      ...(runbookCase.kind === "raft"
        ? [
            t`Restored servers need the restart in any case: until then, they may issue no service certificates.`,
          ]
        : []),
    ],
  };
}

/** The sides that have members. A runbook for merged LAN and WAN pools puts all members on side a. */
export function sidesOf({ kind }: RunbookCase): SideKey[] {
  return kind === "lan-wan" ? ["a"] : ["a", "b"];
}

/** The members of a side, one per machine and role: merged LAN and WAN pools list each server twice. */
export function hostsOf({ members }: RunbookCase, side: SideKey): CaseMember[] {
  const seen = new Set<string>();
  return members.filter((member) => {
    const key = `${machineOf(member)} ${isServer(member) ? "server" : "client"}`;
    if (member.side !== side || seen.has(key)) return false;
    seen.add(key);
    return true;
  });
}

/** The servers of a side, with those of its other datacenters. */
function wanHostsOf(runbookCase: RunbookCase, side: SideKey): CaseMember[] {
  const others = federatedServers(runbookCase).filter((server) => server.side === side);
  return [...hostsOf(runbookCase, side).filter(isServer), ...others];
}

function machineOf({ ip, name }: CaseMember): string {
  return ip === "" ? name : ip;
}
