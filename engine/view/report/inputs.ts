/**
 * The inputs of `judge/makeReport.ts`: what was found in a cluster, what couldn't be read, and hints for wording the
 * advice. Nothing here is rated or ranked yet.
 *
 * `Examined` comes from a one-time examination, such as that of pasted `consul members` output. `LiveReadings` come
 * from a cluster that is being observed. A "finding" is something that a detector has found, such as "ams has no
 * leader". A "gap" is something that keeps the report from saying "healthy" without being a finding, such as "the WAN
 * pool didn't answer".
 */
import type { Message } from "../../base/message.ts";
import type { Background } from "./background.ts";
import type { SavedBlock } from "../kinds/closedPath.ts";
import type { Refused } from "../kinds/kindRow.ts";
import type { ProblemKind } from "../kinds/problemKinds.ts";
import type { Survey } from "../cluster/survey.ts";
import type { Subject } from "../kinds/subject.ts";
import type { FindingWords, NamedHost, PoolProblem } from "../pool/poolView.ts";
import type { WholeCluster } from "../cluster/wholeCluster.ts";
import type { Effect, Step } from "../kinds/reportParts.ts";
import type { ServerList } from "../pool/serverList.ts";
import type { TestClusterInfo } from "../pool/testClusterInfo.ts";

/** A finding with its members by name. */
export interface PlainFinding extends FindingWords {
  readonly members: readonly string[];
  /** Set if only the names or networks of the members suggest the finding. */
  readonly isByLooks?: boolean | undefined;
  /** A log shows that something failed, but not why. */
  readonly isEffect?: boolean | undefined;
  /** The finding's log line names a cause on the agent's own host, such as a full disk. */
  readonly isLocal?: boolean | undefined;
  /** The name of the pasted text whose log lines are the finding's evidence. */
  readonly loggedIn?: string | undefined;
}

/** A reason not to call the cluster healthy that isn't a finding: mostly something unread, or a question to the user. */
export interface Gap {
  readonly kind: ProblemKind;
  readonly sentence: Message;
  /** A short label, for a kind that has no label of its own. */
  readonly label?: Message;
  /** What the gap is about. Defaults to Lanekeeper's own source of data. */
  readonly subject?: Subject;
  /**
   * The report's row and status for this gap, instead of those of its kind. With the status `ok`, the gap is only a
   * note.
   */
  readonly effect?: Effect;
  /** On a note that only says why some failed members weren't reached: their names. */
  readonly aboutFailed?: readonly string[];
  /** An address that the user gave and at which nothing answers, so that a peer may be missing there. */
  readonly named?: Pick<NamedHost, "host" | "port">;
  /** Set if something does run at that address, but refuses our gossip label or key. */
  readonly refuses?: Refused;
  /** What to do about the gap. For a question: how to protect the data until it is answered. */
  readonly step?: Step | undefined;
}

/** The result of a one-time examination: of pasted text, or of the pings of one pool. */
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
  /** The sentence to show if the text has no problem, such as `Nothing wrong in these 80 lines.` */
  readonly allClear: Message;
  /** The lists are of pools that are apart. `allClear` says so, while "This pool is healthy" would hide it. */
  readonly hasSeveralPools?: boolean;
  /** The sentence of the gap that explains a log line. A headline shows it as it is, without "Can't tell:" in front. */
  readonly clue: Message | undefined;
}

/**
 * What the sources of a live cluster show. `ClusterReader.read` builds it for the command line, the editor and the
 * dashboard.
 */
export interface LiveReadings {
  /** The sources that have answered. Undefined before the first answer. */
  readonly cluster?: WholeCluster | undefined;
  /** One gap for each source that hasn't answered yet, or has failed. */
  readonly gaps?: readonly Gap[] | undefined;
  readonly background?: Background | undefined;
  /** The monitor's list for each datacenter. The pools' findings were made with them. */
  readonly serverLists?: readonly ServerList[] | undefined;
  /** There has been no answer, and a problem keeps the observer from asking. */
  readonly isFailing?: boolean | undefined;
  /** The problem behind `isFailing`, such as a wrong gossip key. */
  readonly cause?: PoolProblem | undefined;
}

/** The results of an earlier health check, which pinged the members of a cluster that is still being observed. */
export interface EarlierPings {
  /** When the check ended, ms since 1970. */
  readonly atMs: number;
  readonly pools: readonly (Examined & { readonly name: string })[];
  /** The names of the pools that weren't pinged. */
  readonly skipped: readonly string[];
}

/** Words and commands that depend on how the user reached the cluster. They never change a status. */
export interface Hints {
  /**
   * For the rows Leader, WAN and Network: how the user can get the row checked, such as "add the URL of an agent". They
   * replace the general advice.
   */
  readonly leader?: Message | undefined;
  readonly wan?: Message | undefined;
  readonly network?: Message | undefined;
  /** The same for the links between datacenters. */
  readonly links?: Message | undefined;
  /** The same for the members' pauses. */
  readonly pauses?: Message | undefined;
  /**
   * The command-line arguments that reach the cluster or name the pasted files, for the commands that the report
   * suggests.
   */
  readonly source?: string;
  /** The names of the two sides of a merge, or of the groups about which the user is asked "one pool or two?". */
  readonly sides?: readonly string[] | undefined;
  /** The command that starts to separate those sides. */
  readonly separate?: string | undefined;
  /** The command that declares all members to be one pool. */
  readonly onePool?: string;
  /** Such as `lanekeeper accept prod`; "" if nothing is stored of the watched cluster. If absent, advice names `--accept`. */
  readonly acceptCommand?: string | undefined;
  /** The command that removes all failed members. */
  readonly leaveAll?: string | undefined;
  /**
   * The command that writes firewall rules to open ports; "" on a page, which has a button. If absent, no rules are
   * offered.
   */
  readonly openPorts?: string | undefined;
  /**
   * The groups that the user has separated with saved firewall rules. The report never offers to open ports between
   * them.
   */
  readonly blocks?: readonly SavedBlock[] | undefined;
  /** Set for a single check, such as `check-pool`. Unlike continuous observing, it can't tell when a member failed. */
  readonly isOneLook?: boolean;
  /** What to do if something couldn't be read. */
  readonly toSettle?: Step;
  /** Set if the screen renews the report by itself, so that the advice needn't say to check again. */
  readonly isWatching?: boolean;
}
