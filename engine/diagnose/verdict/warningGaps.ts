/** Warnings that make no finding, but that nothing shows to be harmless or over. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { hasRaft, PRODUCTS } from "../../base/products.ts";
import { kindRow } from "../../view/findingKinds.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import { roleOf, type Failure } from "../evidence/failure.ts";
import { peerName } from "../evidence/raft.ts";
import { isHarmless, WARNING_LEVEL } from "../input/messageGroups.ts";
import { askFor, type Ask } from "./checks.ts";
import { effectsIn, quotesBeside, wordsOf } from "./effects.ts";
import { quoted } from "./finding.ts";
import type { Case, Gap } from "./gaps.ts";
import { ringProduct } from "./setup.ts";
import { errorIn } from "./warnings.ts";

const UNKNOWN = msg`Lanekeeper doesn't know this warning.`;

export function openWarnings(given: Case): Gap[] {
  const worst = given.evidence.warnings.find(({ severity }) => severity !== "notice");
  const effects = effectsIn(given, "open");
  const failure = effects[0]?.failure;
  if (failure === undefined) return worst === undefined ? [] : [aboutWarning(worst, given)];

  // One "No cluster leader", or any number of them after `grep ERROR`.
  const what = joinMessages([
    ...effects.slice(0, 2).map(({ sentence }) => sentence),
    failure.isCurrent ? "" : msg`The log doesn't show whether that is still so.`,
    effects[0]?.kind === "noLeader" ? listedLeader(given) : "",
  ]);
  const check = kindRow(effects[0]?.kind ?? "")?.check;
  return [
    { kind: "warning", check, what, quotes: quotesBeside(failure, given), ask: askAbout(failure, given) },
  ];
}

function aboutWarning(warning: LoggedWarning, given: Case): Gap {
  const { shows, means, todo, isFailure, first } = warning;
  const isAboutRaft = given.pools.length > 0 && /raft|leader/i.test(first.text);
  const gap = {
    kind: "warning",
    quotes: quotesBeside(warning, given),
    ask: nextReading(given, isAboutRaft),
    check: isAboutRaft && hasRaft(given.program) ? "servers" : "members",
  } as const;

  if (shows === undefined) return { ...gap, what: UNKNOWN };
  if (shows === "cause" && !isFailure) return { ...gap, what: means, todo };
  return {
    ...gap,
    what: msg`This agent logged "${wordsOf(warning)}". The log doesn't show whether that is over.`,
  };
}

function listedLeader({ evidence }: Case): Message {
  for (const { from, peers } of evidence.raft)
    for (const peer of peers) if (peer.leader) return msg`In ${from}, ${peerName(peer)} leads.`;
  return "";
}

function askAbout(failure: Failure, given: Case): Ask {
  const { error, ringPage = PRODUCTS[ringProduct(given.evidence)].ingestersPage } = failure;
  if (error === "noPath" && given.program === "consul") return { command: "consul members -wan", where: "" };
  if (error !== "emptyRing" && error !== "tooFewInstances")
    return nextReading(given, error === "noLeader" || error === "noPeers" || roleOf(failure) === "rpc");

  return ringPage === undefined
    ? { command: "curl http://MEMBER/ingester/ring", where: msg`for that member (Loki: /ring)` }
    : { command: `curl http://MEMBER${ringPage}`, where: msg`for that member` };
}

/** Asks for a list that wasn't given yet, or else for a live check. */
function nextReading({ program, pools, evidence }: Case, isAboutRaft: boolean): Ask {
  if (isAboutRaft && hasRaft(program) && evidence.raft.length === 0) return askFor(program).raft;
  if (pools.length === 0) return askFor(program).members;
  return { command: `lanekeeper check-pool HOST:${PRODUCTS[program].gossipPort}`, where: "" };
}

/** Where nothing is open but that the logs are excerpts: their worst line, or that no line shows trouble. */
export function shownByExcerpt(given: Case, { ask }: Gap): Gap[] {
  const { warnings, logs } = given.evidence;
  const notice = warnings.find(({ end }) => end === undefined);
  if (notice !== undefined) return [aboutWarning(notice, given)];

  // "[WARN] agent: Check is now critical"
  const groups = given.texts.flatMap(({ messages }) => messages.groups);
  const other = groups.find(({ match, first }) => match === undefined && WARNING_LEVEL.test(first.level));
  if (other?.lines[0] !== undefined) {
    const first = { ...other.lines[0], text: errorIn(other) };
    return [{ kind: "warning", what: UNKNOWN, ask, quotes: [quoted({ first, count: other.count })] }];
  }

  // Only lines such as "[DEBUG] memberlist: Stream connection from=…".
  const isQuiet =
    groups.some((group) => group.isAboutPool && isHarmless(group)) &&
    groups.every(({ match, first }) => match !== undefined || first.level !== "") &&
    logs.every(({ symptoms = [] }) => symptoms.every(({ kind }) => kind === "joined"));
  const what = msg`Gossip shows no trouble in these lines, but they don't show the whole pool.`;
  const todo = msg`If requests fail, look at TLS, ACLs, storage, and the client's settings.`;
  return isQuiet ? [{ kind: "incomplete", what, ask, todo }] : [];
}
