/** What a source hands to `makeReport`. None of it is ranked yet. */
import type { Message } from "../../base/message.ts";
import type { Background } from "./background.ts";
import type { SavedBlock } from "../kinds/closedPath.ts";
import type { Refused } from "../kinds/kindRow.ts";
import type { ProblemKind } from "../kinds/problemKinds.ts";
import type { Survey } from "../cluster/survey.ts";
import type { Subject } from "../kinds/subject.ts";
import type { FindingRow, NamedHost, PoolProblem } from "../pool/poolView.ts";
import type { WholeCluster } from "../cluster/wholeCluster.ts";
import type { Effect, Step } from "../kinds/reportParts.ts";
import type { TestClusterInfo } from "../pool/testClusterInfo.ts";

/** A finding with its members by name. */
export interface PlainFinding extends Omit<FindingRow, "members" | "sinceMs"> {
  readonly members: readonly string[];
  /** Only the names or networks of the members suggest it. */
  readonly isByLooks?: boolean | undefined;
  /** A log shows that something failed, but not why. */
  readonly isEffect?: boolean | undefined;
  /** Its log line has a cause on the agent's own host, such as a full disk. */
  readonly isLocal?: boolean | undefined;
  /** The pasted text whose log lines are its evidence. */
  readonly loggedIn?: string | undefined;
}

/** What rules out an all-clear without a finding: mostly something that wasn't read, or a question to the user. */
export interface Gap {
  readonly kind: ProblemKind;
  readonly sentence: Message;
  /** A few words for it, if its kind has none. */
  readonly label?: Message;
  /** By default the source itself. */
  readonly subject?: Subject;
  /** Its row in the report, if its kind doesn't say. With the status `ok` it is only a note. */
  readonly effect?: Effect;
  /** Set on a note that only says why these failed members weren't reached. */
  readonly aboutFailed?: readonly string[];
  /** Set if nothing answers at this address, where a peer may be missing. */
  readonly named?: Pick<NamedHost, "host" | "port">;
  /** Set if it refuses our label or key instead. */
  readonly refuses?: Refused;
  /** What to do about it. For a question, what protects data while it is open. */
  readonly step?: Step | undefined;
}

/** What one look has shown: pasted text, or the pings of one pool. */
export interface Examined {
  /** In the order in which to act on them. */
  readonly findings: readonly PlainFinding[];
  readonly survey: Survey;
  readonly gaps: readonly Gap[];
  readonly pasted?: PastedSummary;
  readonly testCluster?: TestClusterInfo;
}

export interface PastedSummary {
  /** Without a member list, the text shows only what single agents saw. */
  readonly hasList: boolean;
  /** What the text proves if it has no problem: `Nothing wrong in these 80 lines.` */
  readonly allClear: Message;
  /** The sentence of the gap that says what a log line means. */
  readonly clue: Message | undefined;
}

/** What the sources of a live cluster show. `ClusterWatch.read` builds it for the command line, the editor and the dashboard. */
export interface LiveReadings {
  /** The sources that have answered. Undefined before the first answer. */
  readonly cluster?: WholeCluster | undefined;
  /** The sources that are awaited, or have failed. */
  readonly gaps?: readonly Gap[] | undefined;
  readonly background?: Background | undefined;
  /** There has been no answer, and a problem keeps the observer from asking. */
  readonly isFailing?: boolean | undefined;
  readonly cause?: PoolProblem | undefined;
}

/** A health check of a cluster that has been watched since. */
export interface EarlierPings {
  /** When the check ended, ms since 1970. */
  readonly atMs: number;
  readonly pools: readonly (Examined & { readonly name: string })[];
  /** The names of the pools that weren't pinged. */
  readonly skipped: readonly string[];
}

/** Words and commands that depend on how the user reached the cluster. They never change a status. */
export interface Hints {
  /** What would check these rows, where the caller knows better than the general advice. */
  readonly leader?: Message | undefined;
  readonly wan?: Message | undefined;
  readonly network?: Message | undefined;
  /** The arguments that reach the cluster, or name the pasted files. */
  readonly source?: string;
  /** The two sides of a merge or a question, and the command that goes on with them. */
  readonly sides?: readonly string[] | undefined;
  readonly separate?: string | undefined;
  /** The command that declares all members to be one pool. */
  readonly onePool?: string;
  /** The command that removes all failed members. */
  readonly leaveAll?: string | undefined;
  /** The command that writes the rules that open ports; "" on a page, which has a button. Without it, none are offered. */
  readonly openPorts?: string | undefined;
  /** None are offered across these. */
  readonly blocks?: readonly SavedBlock[] | undefined;
  /** It is a single check, which can't tell when a member failed. */
  readonly isOneLook?: boolean;
  /** What to do if something couldn't be read. */
  readonly toSettle?: Step;
  /** What to do about trouble that may pass by itself. */
  readonly toWait?: Step;
}
