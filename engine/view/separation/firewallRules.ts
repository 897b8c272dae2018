/** Firewall rules as a page previews them. `remediate/firewall/rulesView.ts` makes them. */
import type { MemberId } from "../pool/poolView.ts";

/** What is blocked between the two sides: the gossip ports, the servers' RPC port too, or whole addresses. */
export const RULE_SCOPES = ["gossip", "rpc", "everything"] as const;
export type RuleScope = (typeof RULE_SCOPES)[number];

/** The user's answers to a `RulesQuestion`. */
export interface RulesAnswers {
  readonly placed?: readonly { readonly members: readonly MemberId[]; readonly to: "a" | "b" | "apart" }[];
  readonly raftIsApart?: boolean;
}

export interface RulesView {
  readonly sides: readonly [RulesSide, RulesSide];
  /** The id of the format that `file` is in. */
  readonly format: string;
  readonly formats: readonly { readonly id: string; readonly title: string; readonly isTested: boolean }[];
  readonly scope: RuleScope;
  /** Why the rules must not be applied yet; "" if isolating is the next step. */
  readonly caution: string;
  readonly warnings: readonly string[];
  /** The file to apply; absent if the rules are refused. `bare`: its rules without the script around them. */
  readonly file?: { readonly name: string; readonly text: string; readonly bare: string };
  /** How to apply the file, in order. */
  readonly steps: readonly string[];
  readonly refusal?: RulesQuestion;
}

export interface RulesSide {
  readonly name: string;
  readonly count: number;
  /** The first few names. */
  readonly members: string;
  /** What its hosts drop, such as `tcp+udp to port 8301 from 10.2.0.0/24`. */
  readonly drops: readonly string[];
}

/** Why there are no rules, and the answers that would lead to some. */
export interface RulesQuestion {
  readonly text: string;
  readonly answers: readonly (RulesAnswers & { readonly label: string })[];
}
