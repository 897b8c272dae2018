/**
 * The commands that separate two clusters, the sides, whose servers have merged into one Raft by accident. They belong to
 * the runbook (guided procedure) that does this with firewall rules, `../steps/raft.ts`. They save each side's data, protect
 * the leader's side, give the other side a Raft of its own with peers.json, and restore its data from a snapshot such as
 * `lanekeeper-3f2a-side-b.snap`. `commands.ts` calls one function for each action. test/netns/consulRaftRunbook and
 * nomadRaft run the commands, as printed, on merged clusters.
 *
 * `Journal` is the runbook's saved state, and its `case` lists the members with their sides. `on` is the side to act on.
 */
import { msg, t } from "../../../base/message.ts";
import { hasWanPool, membersCommandOf, PRODUCTS, raftProductOf, rpcPortOf } from "../../../base/products.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { isNodeId } from "../../../diagnose/evidence/raft.ts";
import { copyRaft } from "../../../diagnose/steps/steps.ts";
import type { PoolKind } from "../../../view/pool/poolView.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { agentControl } from "./agentControl.ts";
import { copyKeystore, DATA_DIR_NOTE, hostNames, onEach, serverFolder } from "./agentText.ts";
import { damageNotes, reviewCommands, SECRETS_SEEN, sharedKeyNote } from "../steps/aftermath.ts";
import { hostsOf, sidesOf } from "./agentCommands.ts";
import { otherSide, type CaseMember, type RunbookCase } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import { downMembers, offeredAt, type Journal } from "../state/journal.ts";
import { ALL_VOTE_NOTE, ownPeersJson, peersJson } from "../lostQuorum/peersJson.ts";
import type { ActionCommands, Remaining } from "../state/step.ts";

export function saveCommands(journal: Journal): ActionCommands {
  const { poolKind } = journal.case;
  const sides = sidesOf(journal.case);
  const { snapshot, listData } = raftProductOf(poolKind).raft;

  return {
    title: t`Copy Raft, then save a snapshot`,
    where: t`Root on the servers. With ACLs, use a management token of the server's own side.`,
    files: [],
    lines: [
      ...onEach(
        sides.flatMap((side) => runningServers(journal, side)),
        t`first all of them`,
      ),
      copyRaft(poolKind),
      ...copyKeystore(poolKind),
      ...sides.flatMap((side) => {
        const file = snapshotName(journal.case, side);
        return [
          ...onEach(runningServers(journal, side), t`then one of them`),
          ...saveLines(poolKind, file),
          `${snapshot} inspect ${file}`,
          listData,
        ];
      }),
    ],
    notes: [
      t`The line after \`inspect\` lists that server's data. Check that it belongs to the server's own side.`,
      t`Run this against the server itself, not a client or a load balancer. \`-stale\` makes that server answer instead of the leader.`,
      t`The loop tries for half a minute, and never replaces a file. If all servers of a side answer \`cannot take snapshot now\`, continue: a later step takes the snapshot.`,
      t`The files hold all data and tokens of the cluster. Keep them where only its operators can read them.`,
      DATA_DIR_NOTE,
    ],
  };
}

/**
 * Saves a snapshot unless the file exists: a later snapshot has more of the other side's writes, and may have none of
 * this side's data.
 */
function saveLines(kind: PoolKind, file: string): string[] {
  return [saveLoop(kind, file), `chmod 600 ${file}`];
}

/**
 * Tries up to six times to save a snapshot, with a harmless write after each failure: once servers were added, Raft
 * refuses to take a snapshot until something is written.
 */
function saveLoop(kind: PoolKind, file: string): string {
  const { snapshot, harmlessWrite } = raftProductOf(kind).raft;
  return `for try in 1 2 3 4 5 6; do [ -s ${file} ] || ${snapshot} save -stale ${file} && break; ${harmlessWrite} || :; sleep 5; done`;
}

/**
 * Saves a second snapshot of a side after its writes were paused. The user sets MARK to a KV key or job that only this
 * side has. If the new snapshot contains it, and so still has this side's data, it is kept as `*-paused.snap` beside the
 * first one.
 */
export function saveAgainCommands(journal: Journal, on: SideKey): ActionCommands {
  const { names, poolKind } = journal.case;
  const first = snapshotName(journal.case, on);
  const unchecked = snapshotName(journal.case, on, "-unchecked");
  const second = snapshotName(journal.case, on, "-paused");
  const mark = poolKind === "nomad" ? t`job` : t`KV key`;

  return {
    title: t`Before the rules, save ${names[on]} again`,
    where: t`Set MARK to an old ${mark} that only ${names[on]} has, and that nothing has written since the merge.`,
    files: [],
    // Stays English (isn't translated), because these are shell commands.
    lines: [
      ...onEach(runningServers(journal, on), t`the one of them that has ${first}`),
      `rm -f ${unchecked}`,
      saveLoop(poolKind, unchecked),
      `[ -n "$MARK" ] && tar xzOf ${unchecked} state.bin | grep -aF -e "$MARK" >/dev/null && install -m 600 ${unchecked} ${second} && echo "Saved again." || echo "No new snapshot has MARK=$MARK. The earlier file stands."`,
      `rm -f ${unchecked}`,
    ],
    notes: [t`If this fails, or the merge has overwritten the data by now, continue with the rules.`],
  };
}

/** Blocks RPC connections to side `on`, but not from it: its leader still needs the other side's votes. */
export function guardCommands(journal: Journal, on: SideKey): ActionCommands {
  const { names, poolKind } = journal.case;
  const own = names[on];
  const other = names[otherSide(on)];
  const servers = runningServers(journal, on);
  const ports = new Set(servers.map((server) => rpcPortOf(server, poolKind)));

  // Stays English (isn't translated), because it is a shell command.
  const rules = runningServers(journal, otherSide(on)).flatMap(({ ip }) =>
    [...ports].map(
      (port) =>
        `${ip.includes(":") ? "ip6tables" : "iptables"} -I INPUT -p tcp -s ${quoteIfNeeded(ip)} --dport ${port} -j DROP`,
    ),
  );

  return {
    title: t`Keep the servers of ${other} from connecting to those of ${own}`,
    where: t`Root on every server of ${own}: ${hostNames(servers)}. Not on those of ${other}.`,
    files: [],
    lines: [...onEach(servers), ...rules],
    notes: [
      t`Without these rules, ${other} would overwrite the data of ${own}: its servers kept their own Raft, and elect a leader as soon as ${own} removes them.`,
      t`${other} has no leader from now on, until it elects its own. Its clients may still write to ${own}, so pause its applications.`,
      t`Another firewall will do, if it blocks only this direction.`,
    ],
  };
}

function setRaftAside(folder: string): string {
  // Stays English (isn't translated), because it is a shell command.
  return `mv "${folder}/raft" "${folder}/raft.$(date +%s)"`;
}

/** Restarts a server without its Raft folder, so that it gets all data from its leader. The old folder is only renamed. */
export function resetCommands(runbookCase: RunbookCase, member: number): ActionCommands {
  const server = runbookCase.members.filter(({ id }) => id === member);
  const control = agentControl(runbookCase);
  const folder = serverFolder(runbookCase.poolKind, control.dataDir);

  return {
    title: t`Give ${hostNames(server)} the log of its own leader`,
    where: t`Root on ${hostNames(server)} only.`,
    files: [],
    lines: [...onEach(server), control.stop, setRaftAside(folder), control.start],
    notes: [
      t`This server took the other side's log, and takes no entries of its own leader. It starts empty and gets all data from that leader. Its old log stays on disk.`,
      t`A side of two servers has no leader while one of them restarts.`,
      ...control.notes,
      control.dataDirNote,
    ],
  };
}

/** A hint for a side that couldn't save a snapshot while Raft was shared, or has lost the server that had it. */
function saveLateNote({ case: runbookCase }: Journal, on: SideKey): string {
  const file = snapshotName(runbookCase, on);
  // Stays English (isn't translated), because it is a shell command.
  const save = `${raftProductOf(runbookCase.poolKind).raft.snapshot} save -stale ${file}`;
  return t`If no running server of ${runbookCase.names[on]} has ${file}, run \`${save}\` now, on one that lists the side's own data.`;
}

/**
 * The line that restores a side: from the second snapshot (`saveAgainCommands`) if there is one, otherwise from the
 * first.
 */
function restoreLine(journal: Journal, on: SideKey): string {
  const restore = `${raftProductOf(journal.case.poolKind).raft.snapshot} restore`;
  const first = snapshotName(journal.case, on);
  if (offeredAt(journal, "saveAgain") === undefined) return `${restore} ${first}`;

  const second = snapshotName(journal.case, on, "-paused");
  // Stays English (isn't translated), because it is a shell command.
  return `if [ -s ${second} ]; then ${restore} ${second}; else ${restore} ${first}; fi`;
}

/** Saves the side's current data as `*-replaced.snap`, restores its snapshot, and compares checksums across the servers. */
export function restoreCommands(journal: Journal, on: SideKey): ActionCommands {
  const { names, poolKind } = journal.case;
  const servers = runningServers(journal, on);
  const otherServers = runningServers(journal, otherSide(on));
  const leaderFile = snapshotName(journal.case, otherSide(on), "-leader");
  const own = names[on];
  const other = names[otherSide(on)];
  const { snapshot, listData, exportData } = raftProductOf(poolKind).raft;

  // Prints a checksum of the data. An empty or refused answer is an error, because without a token all servers would
  // print the same sum. Stays English (isn't translated), because it is a shell command.
  const stateSum = `data=$(${exportData}); case $data in "["*"{"*) echo "$data" | cksum ;; *) echo "no sum: the answer is empty or was refused" >&2; false ;; esac`;

  return {
    title: t`Restore the data of ${own}`,
    where: t`Restore on a server of ${own} only. Then compare the data on the servers of both sides.`,
    files: [],
    lines: [
      ...onEach(servers, t`the one of them that has the file`),
      ...saveLines(poolKind, snapshotName(journal.case, on, "-replaced")),
      restoreLine(journal, on),
      listData,
      ...onEach(servers, t`then each, and their sums must be equal`),
      stateSum,
      ...onEach(otherServers, t`and each of the other side, whose sums must be equal too`),
      stateSum,
    ],
    afterwards: {
      check: t`Only if the sums of ${other} differ while nothing writes, some of its servers took entries of ${own}. Then pause its writers, and give all its servers the data of its leader:`,
      lines: [
        ...onEach(otherServers, t`one of them`),
        `${snapshot} save ${leaderFile} && chmod 600 ${leaderFile} && ${snapshot} restore ${leaderFile}`,
      ],
    },
    notes: [
      poolKind === "nomad" ? t`The sums cover only jobs.` : t`The sums cover only KV keys.`,
      t`With ACLs, the servers of ${own} may know only the token of ${other} until the restore, and their own afterwards.`,
      t`If you have a backup of ${own} from before the merge, you can run \`${snapshot} restore BACKUP\` in place of the line that restores. It holds nothing of ${other}, but lacks what ${own} wrote after it.`,
      t`This runbook's snapshot is from after the merge, so it may hold data that ${other} wrote, secrets included. Correct that before you resume the writes of ${own}. Its data may be older than its file.`,
      saveLateNote(journal, on),
      journal.wasTakenOver === true
        ? t`${other} needs a restore too, with its own file.`
        : t`${other} keeps everything that either side wrote while they were merged, and may hold older data of ${own} too. Check its data as well.`,
    ],
  };
}

const STILL_FEDERATED = msg`If one side is federated, the other datacenters keep both sides in one WAN pool, and send requests to either. Separate that pool too: observe it ${CLI.inWan}.`;

/** What is left to do when the runbook has ended. */
export function reviewAfterRestore(journal: Journal): Remaining {
  const { names, poolKind } = journal.case;
  return {
    notes: [
      msg`${names.a} and ${names.b} may each hold data of the other, unless you restored a backup from before the merge. Values may have been overwritten or deleted.`,
      ...damageNotes(journal),
      SECRETS_SEEN,
      ...(hasWanPool(poolKind) ? [STILL_FEDERATED] : []),
      sharedKeyNote(journal.case),
    ],
    commands: reviewCommands(journal, hasWanPool(poolKind) ? [membersCommandOf(poolKind, "wan")] : []),
  };
}

/**
 * The command that undoes a restore, from the `*-replaced.snap` that `restoreCommands` saved. The pattern fits both
 * sides.
 */
export function undoRestoreCommand({ id, poolKind }: RunbookCase): string {
  return `${raftProductOf(poolKind).raft.snapshot} restore lanekeeper*${id.slice(-4)}*-replaced.snap`;
}

function runningServers(journal: Journal, side: SideKey): CaseMember[] {
  const down = downMembers(journal);
  return hostsOf(journal.case, side).filter((member) => isServer(member) && !down.has(member.id));
}

function snapshotName(runbookCase: RunbookCase, side: SideKey, suffix = ""): string {
  return `${baseName(runbookCase, side)}${suffix}.snap`;
}

/**
 * The start of a snapshot's file name. A runbook that an early release opened has no `edition`. It keeps the longer name,
 * because the user may already have saved a file under it.
 */
function baseName({ id, edition }: RunbookCase, side: SideKey): string {
  return edition === undefined ? `lanekeeper_${id}_${side}` : `lanekeeper-${id.slice(-4)}-side-${side}`;
}

const NOMAD_CLIENTS = msg`Clients are in no gossip pool, so no rule names them, and since the merge they know the servers of both sides. On each client, of both sides: \`nomad node config -update-servers\` with the servers of its own side.`;

/**
 * Writes one peers.json for all servers of the side, or none if the id or address of any of them is unknown.
 */
export function recoverCommands(journal: Journal, on: SideKey): ActionCommands {
  const { members, names, poolKind } = journal.case;
  const down = downMembers(journal);
  const { snapshot, port: usualPort } = raftProductOf(poolKind).raft;
  const control = agentControl(journal.case);
  const folder = serverFolder(poolKind, control.dataDir);

  const running = members.filter(isServer).filter(({ side, id }) => side === on && !down.has(id));
  const idOf = ({ id }: CaseMember): string => journal.raftIds[String(id)] ?? "";
  // These weren't in Raft when it was read. A server without Raft data refuses to start with a peers.json.
  const late = running.some(idOf) ? running.filter((server) => idOf(server) === "") : [];
  const servers = running.filter((server) => !late.includes(server));
  const unknown = servers.filter((server) => !isNodeId(idOf(server)) || server.ip === "");
  const isKnown = servers.length > 0 && unknown.length === 0;
  const onLate = (when: string, ...lines: string[]): string[] =>
    late.length === 0 ? [] : [...onEach(late, when), ...lines];
  const byDefault = servers.filter(({ agent }) => agent.rpcPort === 0);

  return {
    title: t`Recover Raft of ${names[on]}`,
    where: t`Root on every server of ${names[on]}: ${hostNames(servers)}. The same file goes to each.`,
    files: isKnown
      ? [{ name: "peers.json", languageId: "plaintext", text: peersJson(poolKind, servers, idOf) }]
      : [],
    lines: [
      ...onEach(servers, t`continue only if this passes on the one of them that has the file`),
      `${snapshot} inspect ${snapshotName(journal.case, on)}`,
      ...onLate(t`then what has joined during this runbook`, control.stop, setRaftAside(folder)),
      ...onEach(servers, t`then all of them`),
      control.stop,
      ...onEach(servers, t`then, while all are stopped`),
      `cp peers.json "${folder}/raft/peers.json"`,
      ownPeersJson(folder),
      ...onEach(servers, t`then all of them`),
      control.start,
      ...onLate(t`last`, control.start),
    ],
    notes: [
      ...(isKnown ? [] : [unknownText(servers, unknown, poolKind)]),
      ...(byDefault.length === 0
        ? []
        : [t`The RPC port of ${memberNames(byDefault)} is not known from here; ${usualPort} was taken.`]),
      saveLateNote(journal, on),
      ...control.notes,
      control.dataDirNote,
      ALL_VOTE_NOTE,
      ...(PRODUCTS[poolKind].onlyServersGossip ? [NOMAD_CLIENTS] : []),
      ...(late.length === 0
        ? []
        : [
            t`The file leaves out what has joined during this runbook: ${memberNames(late)}. The new leader adds and fills such a server.`,
          ]),
      ...(down.size === 0 ? [] : [t`Servers that are said to be stopped for good are not in the file.`]),
    ],
  };
}

function unknownText(servers: readonly CaseMember[], unknown: readonly CaseMember[], kind: PoolKind): string {
  if (servers.length === 0) return t`This side has no server that is known and not stopped.`;
  const folder = `"${serverFolder(kind)}`; // The sentence closes the quote, after the file name.
  const rpcPort = raftProductOf(kind).raft.port;
  return t`No peers.json was written: the node id (Raft protocol 3) or the address of ${memberNames(unknown)} was not read before. Read \`${folder}/node-id"\` there and write an array of {"id": NODE_ID, "address": "IP:${rpcPort}", "non_voter": false}, one entry a server.`;
}
