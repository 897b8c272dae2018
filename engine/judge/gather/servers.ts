/**
 * Adds problems to a health report from what the servers of Consul or Nomad say about Raft: there is no leader, too few
 * servers run, a server isn't ready, or our request to the leader has failed. For example: "There is no leader in fra. An
 * election may be under way." A `Reason` is such a problem, and its `effect` says which of the report's status lines gets
 * which status.
 *
 * The input is `survey.servers`, with one `Leadership` for each datacenter (`cluster`): its leader ("" for none, undefined
 * if not read), how many servers it should have (`size`), and how many run. `proof` is the outcome of our test request to
 * the leader.
 *
 * These problems appear at once, without waiting for a diagnosis. If the diagnosis then finds the cause, such as a lost
 * quorum, `explain/explanations.ts` shows that cause in their place.
 */
import { joinMessages, msg, technical, type Message } from "../../base/message.ts";
import { leadershipOf } from "../../view/cluster/survey.ts";
import { noLeaderSentence, type Leadership, type UnreadyServer } from "../../view/pool/raft.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import type { Gathered, Reason } from "../reason.ts";
import type { Mark } from "../../base/document.ts";

/** Adds these reasons for every datacenter. `home` are the datacenters whose agents we send our requests to. */
export function withServers(gathered: Gathered, home: readonly string[]): Gathered {
  const { reasons, survey } = gathered;
  const added = [...new Set(survey.servers.map(({ cluster }) => cluster))]
    .map((name) => leadershipOf(name, survey))
    .flatMap((servers) =>
      servers.leader === ""
        ? noLeader(servers, reasons)
        : [
            ...tooFewServers(servers, gathered),
            ...unreadyServers(servers),
            ...failedRequest(servers, reasons, home),
          ],
    );
  return { reasons: [...reasons, ...added], survey };
}

function noLeader(servers: Leadership, reasons: readonly Reason[]): Reason {
  const { cluster, mayHaveLeader } = servers;
  const place = placeOf(servers);
  return {
    kind: "election",
    subject: { kind: "datacenter", name: cluster },
    sentence: joinMessages([noLeaderSentence(place, mayHaveLeader), whyLeaderless(servers, reasons)]),
    label: mayHaveLeader ? msg`no leader seen in ${place}` : msg`no leader in ${place}`,
    effect: { check: "leader", status: leaderStatus(servers) },
  };
}

/**
 * Reports missing servers that no other reason accounts for. A server that is listed as down has its own reason, and so
 * has one that has just come back, but isn't counted as running yet.
 */
function tooFewServers(servers: Leadership, { survey, reasons }: Gathered): Reason[] {
  const { cluster, size = 0, running = 0, gone = [] } = servers;
  const down = survey.down.filter((member) => member.isServer && ["", cluster].includes(member.cluster));
  const returned = reasons.flatMap(({ kind, member }) =>
    kind === "returned" && member?.cluster === cluster ? member.name : [],
  );
  const back = gone.filter((name) => returned.includes(name) && !down.some((member) => member.name === name));
  if (running + down.length + back.length >= size) return [];

  const place = placeOf(servers);
  return [
    {
      kind: "fewServers",
      subject: { kind: "datacenter", name: cluster },
      sentence: msg`Only ${running} of the ${size} servers of ${place} ${running}{runs|run}.`,
      label: msg`too few servers in ${place}`,
      effect: { check: "servers", status: "warning" },
    },
  ];
}

const UNREADY: Readonly<Record<UnreadyServer["why"], (name: string, place: Message) => Message>> = {
  leaving: (name, place) => msg`Server ${name} of ${place} is leaving.`,
  noVote: (name, place) => msg`Server ${name} of ${place} runs, but has no vote yet.`,
  behind: (name, place) => msg`Server ${name} of ${place} hasn't caught up with the leader.`,
};

/**
 * A server passes through these states at every restart. So they are only warnings, which hold up a rolling restart,
 * but alert nobody.
 */
function unreadyServers(servers: Leadership): Reason[] {
  const { cluster, unready = [] } = servers;
  return unready.map(({ name, why }) => ({
    kind: "serverUnready",
    subject: { kind: "members", names: [name], datacenters: distinctDatacenters([cluster]) },
    names: [name],
    sentence: UNREADY[why](name, placeOf(servers)),
    label: msg`${name} isn't ready`,
    effect: { check: "servers", status: "warning" },
    step: [
      {
        text: msg`Don't stop another server yet. Check again in a minute. If it lasts, read the log of ${name}.`,
      },
    ],
  }));
}

const CHECK_AGAIN = msg`Check again in a minute. If it lasts, read the log of the agent, or of its proxy.`;
const ASK_ANOTHER = msg`The asked agent is that leader. Check through another agent whether requests reach its RPC port.`;

/** Reports that our request to the datacenter's leader has failed, or else the one for Autopilot's health. */
function failedRequest(servers: Leadership, reasons: readonly Reason[], home: readonly string[]): Reason[] {
  const { cluster, proof, failure } = servers;
  const check = proof === "failed" || proof === "broken" ? "leader" : "servers";
  // If the agent that we ask has itself refused the request, that is already reported, as a `gap` in the same status line.
  const isRefused =
    home.includes(cluster) && reasons.some((each) => each.kind === "gap" && each.effect?.check === check);
  if (failure === undefined || isRefused) return [];

  const place = placeOf(servers);
  const what =
    check === "leader"
      ? msg`A request to the leader of ${place} failed.`
      : msg`The health of the servers of ${place} wasn't read.`;
  return [
    {
      kind: "requestFailed",
      subject: { kind: "datacenter", name: cluster },
      route: [...home, cluster],
      sentence: msg`${what}${technical(failure)}`,
      label: msg`failed requests to ${place}`,
      effect: { check, status: "unchecked" },
      step: [{ text: servers.isProofOwn ? ASK_ANOTHER : CHECK_AGAIN }],
    },
  ];
}

function placeOf({ cluster }: Leadership): Message {
  return cluster || msg`the cluster`;
}

/**
 * The sentence that follows "There is no leader". A reason of the kind `raft` means that two clusters' Rafts may have
 * merged.
 */
function whyLeaderless({ isPastElection, suspectPort }: Leadership, reasons: readonly Reason[]): Message {
  if (isPastElection !== true) return msg`An election may be under way.`;
  if (suspectPort === undefined) return "";
  return reasons.some(({ kind }) => kind === "raft")
    ? msg`Is TCP port ${String(suspectPort)} blocked between the sides? Then waiting won't help. Copy Raft's folder and start the runbook before you open it.`
    : msg`Is TCP port ${String(suspectPort)} blocked between the servers?`;
}

/**
 * The status of a datacenter's leader. Elections are normal, so the first moments without a leader are only a warning.
 */
export function leaderStatus({ leader, isPastElection }: Leadership): Mark {
  if (leader === "") return isPastElection === false ? "warning" : "error";
  return leader === undefined ? "unchecked" : "ok";
}
