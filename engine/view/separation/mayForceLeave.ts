/**
 * Answers "may this member be force-left?" for every feature that offers a force-leave: the dashboard's button, the
 * command for one member, the cleanup of failed clients, and the scripts that separate two pools which merged by
 * mistake. The caller gathers the facts (for a live pool, with `../report/leaveFacts.ts`). If the answer is no, it
 * shows a text from `REFUSALS`:
 *
 *     web-7 can't be force-left: srv-2 still lists it as alive. Check the network, or wait until …
 */
import { joinMessages, msg, t, type Message } from "../../base/message.ts";
import { hasLeft, isGone, STATE_NAMES } from "../members/memberStates.ts";
import type { MemberState } from "../pool/poolView.ts";
import { CLI } from "../text/commandWords.ts";

/** What one member list says about the member. */
export interface ListedAs {
  /** Undefined if the list doesn't have the member. */
  readonly state: MemberState | undefined;
  /** The agent or pool whose list it is. Absent for the list that the user sees, and for one of unknown origin. */
  readonly by?: string | undefined;
}

export interface LeaveFacts {
  /**
   * The member lists that count. When two merged pools are being separated, those are only the lists of the pool that
   * removes the member.
   */
  readonly listings: readonly ListedAs[];
  readonly isServer: boolean;
  /** Whether another member has the same name. */
  readonly hasNamesake: boolean;
  /** Whether the servers of two merged pools may share one Raft cluster. */
  readonly mayShareRaft: boolean;
  /** Whether a force-leave is of use even after it has left, such as to prune its name. For a server, it always is. */
  readonly mayHaveLeft: boolean;
  /** Whether a finding says that the agent runs under a new name, and that this one must be pruned. */
  readonly isOldName?: boolean;
  /**
   * Set if nobody chose this member by name, as with `force-leave --failed`. Then only a member that is known to be a
   * client, and has no other trouble, may be force-left.
   */
  readonly inBulk?: BulkFacts;
}

export interface BulkFacts {
  /** Why no agent is known on which to run the command. */
  readonly noAgent: "otherDatacenter" | "onlyInCatalog" | "noAnswer" | undefined;
  readonly isKnownClient: boolean;
  /** A problem that says more than that the member has failed, such as a crash loop. */
  readonly trouble: Message | undefined;
}

export interface LeaveRefusal {
  readonly kind: keyof typeof REFUSALS;
  /** The list that objects. */
  readonly listing?: ListedAs;
  readonly trouble?: Message;
}

/** Undefined if the member may be force-left. */
export function refuseForceLeave(facts: LeaveFacts): LeaveRefusal | undefined {
  const { listings, isServer, inBulk } = facts;
  if (inBulk?.noAgent === "otherDatacenter") return { kind: inBulk.noAgent };
  if (facts.hasNamesake) return { kind: "namesake" };
  if (inBulk !== undefined && isServer) return { kind: "serverInBulk" };

  const listing = listings.find(({ state }) => !isGone(state));
  if (listing !== undefined) return { kind: whyNotGone(listing, isServer), listing };

  if (isServer && facts.mayShareRaft) return { kind: "sharedRaft" };
  if (
    !isServer &&
    !facts.mayHaveLeft &&
    !facts.isOldName &&
    listings.length > 0 &&
    listings.every(({ state }) => hasLeft(state))
  )
    return { kind: "left" };

  if (inBulk === undefined) return undefined;
  if (inBulk.noAgent !== undefined) return { kind: inBulk.noAgent };
  if (!inBulk.isKnownClient) return { kind: "unknownRole" };
  return inBulk.trouble === undefined ? undefined : { kind: "trouble", trouble: inBulk.trouble };
}

function whyNotGone({ state, by }: ListedAs, isServer: boolean): LeaveRefusal["kind"] {
  if (state === "unknown") return "unknownState";
  if (by !== undefined) return "disputed";
  if (state === "suspect") return "suspected";
  return isServer ? "serverRuns" : "runs";
}

export interface RefusalWords {
  /** Follows the members' names and a colon: "it is still alive". */
  readonly reason: Message;
  readonly advice: Message;
}

/** The values that are filled into the texts of `REFUSALS`. In those, `${n}{it is|they are}` picks the form by `n`. */
interface Blanks {
  /** The number of members that are refused for this reason. */
  readonly n: number;
  readonly state: Message;
  readonly by: string;
  readonly trouble: Message;
}

const REFUSALS = {
  runs: ({ n, state }) => ({
    reason: msg`${n}{it is|they are} still ${state}`,
    advice: msg`Stop or isolate ${n}{it|them} first, because a member that runs comes back at once.`,
  }),
  serverRuns: ({ n, state }) => ({
    reason: msg`${n}{it is|they are} still ${state}`,
    advice: msg`Stopping or isolating a server can cost the quorum or data, so run ${CLI.checkPool} first.`,
  }),
  suspected: ({ n }) => ({
    reason: msg`${n}{it is|they are} only suspected`,
    advice: msg`Wait until ${n}{it is|they are} listed as failed.`,
  }),
  disputed: ({ n, state, by }) => ({
    reason: msg`${by} still lists ${n}{it|them} as ${state}`,
    advice: msg`Check the network, or wait until every agent lists ${n}{it|them} as failed.`,
  }),
  unknownState: ({ n }) => ({
    reason: msg`${n}{its|their} state is not known`,
    advice: msg`Read a complete member list. ACLs can hide members.`,
  }),
  left: ({ n }) => ({
    reason: msg`${n}{it has|they have} already left`,
    advice: msg`To erase a name from the list at once, force-leave it with \`-prune\`. To keep a member from rejoining, remove its join and set its data folder aside, or rotate the gossip key.`,
  }),
  namesake: ({ n }) => ({
    reason: msg`${n}{this name means|each name means} more than one member`,
    advice: msg`A force-leave can't tell them apart. Rename one of the agents, and let it rejoin its own pool.`,
  }),
  sharedRaft: () => ({
    reason: msg`two clusters may share Raft, and removing a server now can cost the quorum`,
    advice: msg`Follow ${CLI.runbook}, which saves the data first.`,
  }),
  serverInBulk: () => ({
    reason: msg`removing a server changes Raft`,
    advice: msg`Use ${CLI.leaveOne} for one server at a time.`,
  }),
  unknownRole: () => ({
    reason: msg`gossip has forgotten which are servers`,
    advice: msg`Add the URL of an agent that lists them.`,
  }),
  otherDatacenter: ({ n }) => ({
    reason: msg`a force-leave works only in ${n}{its|their} own datacenter`,
    advice: msg`Ask an agent there.`,
  }),
  onlyInCatalog: ({ n }) => ({
    reason: msg`only Consul's catalog has ${n}{it|them}, and no agent that was asked`,
    advice: msg`Ask a server of ${n}{its|their} datacenter.`,
  }),
  noAnswer: ({ n }) => ({ reason: msg`no agent that lists ${n}{it|them} answers now`, advice: "" }),
  trouble: ({ n, trouble }) => ({
    reason: msg`${n}{it is|they are} part of an open problem`,
    advice: msg`Settle this first: ${trouble}`,
  }),
} satisfies Record<string, (blanks: Blanks) => RefusalWords>;

/** `count` is the number of members that share this refusal. */
export function refusalWords({ kind, listing, trouble = "" }: LeaveRefusal, count = 1): RefusalWords {
  const state = STATE_NAMES[listing?.state ?? "unknown"];
  return REFUSALS[kind]({ n: count, state, by: listing?.by ?? "", trouble });
}

/** The refusal as whole sentences. `who` is a name, or words such as "3 members". */
export function refusalText(who: Message, { reason, advice }: RefusalWords): string {
  return t`${joinMessages([msg`${who} can't be force-left: ${reason}.`, advice])}`;
}
