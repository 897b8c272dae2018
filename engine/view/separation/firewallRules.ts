/**
 * The data for the dashboard's preview of firewall rules that separate two gossip pools which have joined by mistake.
 * The two groups of members are the "sides", `a` and `b`.
 *
 * `remediate/firewall/rulesView.ts` makes the preview, and `BlockSheet.svelte` shows it. If safe rules can't be
 * written yet, the preview has a question instead of a file, such as "Choose the side of web-7". The page then asks for
 * a new preview with the user's answer.
 */
import type { MemberId } from "../pool/poolView.ts";
import type { CommandGroup } from "./commandSheet.ts";

/** What is blocked between the two sides: the gossip ports, the servers' RPC port too, or whole addresses. */
export const RULE_SCOPES = ["gossip", "rpc", "everything"] as const;
export type RuleScope = (typeof RULE_SCOPES)[number];

/** The user's answers to a `RulesQuestion`. */
export interface RulesAnswers {
  /** Members that the user has assigned to a side. `apart` means to neither side. */
  readonly placed?: readonly { readonly members: readonly MemberId[]; readonly to: "a" | "b" | "apart" }[];
  /** The user has checked on every server that the two sides don't share a Raft cluster. */
  readonly raftIsApart?: boolean;
}

export interface RulesView {
  readonly sides: readonly [RulesSide, RulesSide];
  /** The id of the format that `group` is in. */
  readonly format: string;
  /** The firewall formats that the user can choose from. */
  readonly formats: readonly { readonly id: string; readonly title: string; readonly isTested: boolean }[];
  readonly scope: RuleScope;
  /**
   * What the user must do before applying the rules, such as saving Raft's data; "" if they can be applied right away.
   */
  readonly caution: string;
  readonly warnings: readonly string[];
  /** The file to apply; absent if there is a `refusal`. */
  readonly group?: CommandGroup;
  /** How to apply the file, in order. */
  readonly steps: readonly string[];
  readonly refusal?: RulesQuestion;
}

export interface RulesSide {
  readonly name: string;
  /** The number of members on this side. */
  readonly count: number;
  /** The names of the first few members, as one text. */
  readonly members: string;
  /** The traffic that the hosts of this side will drop, such as `tcp+udp to port 8301 from 10.2.0.0/24`. */
  readonly drops: readonly string[];
}

/** Why no rules were written, and the answers that the user can give to get them. Each answer is a button. */
export interface RulesQuestion {
  readonly text: string;
  readonly answers: readonly (RulesAnswers & { readonly label: string })[];
}
