/**
 * The interface of a lint rule: some metadata and one `check` function. Each rule's Markdown page documents
 * it, and its examples are tests.
 */
import type { Message } from "../base/message.ts";
import type { FindingTag, Fix, Severity } from "./finding.ts";
import type { Agent, GossipProduct } from "./model/agent.ts";
import type { Fleet } from "./model/fleet.ts";
import type { ConfigLane } from "./model/lane.ts";
import type { Relation } from "./model/relation.ts";
import type { Location } from "./model/source.ts";

/** What a rule yields: a location and a message. The session adds the rule's name, line and column. */
export interface RuleReport {
  readonly at: Location;
  readonly message: string;
  /** Tells apart several reports of one rule at one place, such as for each system of an umbrella chart. */
  readonly subject?: string;
  /** The relations between agents that the report assumes. It is an error only if all of them are certain. */
  readonly restsOn?: readonly Relation[];
  /** Set where this report is more or less severe than the rule. */
  readonly severity?: Severity;
  readonly related?: readonly RelatedReport[];
  readonly fix?: Fix;
  /** Alternative fixes, if the mistake has several explanations. Each title names its explanation. */
  readonly choices?: readonly Fix[];
  readonly tags?: readonly FindingTag[];
}

export interface RelatedReport {
  readonly at: Location;
  readonly message: string;
}

/** The texts of the files, for fixes that depend on the text around a value. */
export interface Texts {
  /** The whole file. */
  text(path: string): string;
}

interface RuleFacts {
  /** `GM101`. */
  readonly code: string;
  /** `lan-join-other-datacenter`; the file's name too. */
  readonly id: string;
  /** One line, without a final period. */
  readonly summary: Message;
  readonly severity: Severity;
}

export interface AgentRule {
  /** The products whose agents it checks; all, if absent. */
  readonly products?: readonly GossipProduct[];
}

/**
 * A rule's scope is what it may look at, which decides when it runs again:
 *
 *     agent  one agent                      when one of its files changes
 *     joins  one agent and those it joins   when one of them changes, and always while it has a finding
 *     lane   the agents of one lane         when one of them changes, is added or is removed
 *     fleet  everything                     after every change
 *
 * In a `joins` rule, only messages, severities and fixes may depend on the rest of the fleet. The first two scopes are not
 * run for `-dev` agents.
 */
export type Rule = RuleFacts &
  (
    | (AgentRule & { readonly scope: "agent"; check(agent: Agent, texts: Texts): Iterable<RuleReport> })
    | (AgentRule & { readonly scope: "joins"; check(agent: Agent, fleet: Fleet): Iterable<RuleReport> })
    | { readonly scope: "lane"; check(lane: ConfigLane, fleet: Fleet): Iterable<RuleReport> }
    | { readonly scope: "fleet"; check(fleet: Fleet): Iterable<RuleReport> }
  );
