/** What a rule is: a few facts and one function. The page beside it tells people the rest, and has its first tests. */
import type { Message } from "../base/message.ts";
import type { FindingTag, Fix, Severity } from "./finding.ts";
import type { Agent } from "./model/agent.ts";
import type { Fleet } from "./model/fleet.ts";
import type { ConfigLane } from "./model/lane.ts";
import type { Relation } from "./model/relation.ts";
import type { Location } from "./model/source.ts";

/** What a rule yields: a place and a sentence. The session adds the rule's name, line and column. */
export interface Report {
  readonly at: Location;
  readonly message: string;
  /** What it takes the agents to have to do with each other. It is an error only if all of that is certain. */
  readonly restsOn?: readonly Relation[];
  /** Set where this report is more or less severe than the rule. */
  readonly severity?: Severity;
  readonly related?: readonly RelatedReport[];
  readonly fix?: Fix;
  /** In place of a fix, where the fault has several explanations; each title says which one it stands for. */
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
  /** One line without a full stop. */
  readonly summary: Message;
  readonly severity: Severity;
}

/**
 * How much a rule looks at, which decides when it runs again:
 *
 *     agent   one agent, of one file or many  when one of its files changes
 *     joins   one agent, and those at its     when one of them changes, and always while the rule reports the agent:
 *             join addresses                  only its words and fixes may depend on the rest of the fleet
 *     lane    the agents meant to be one pool when one of them changes, joins the lane or leaves it
 *     fleet   everything                      after every change
 *
 * The first two kinds are not run for `-dev` agents.
 */
export type Rule = RuleFacts &
  (
    | { readonly scope: "agent"; check(agent: Agent, texts: Texts): Iterable<Report> }
    | { readonly scope: "joins"; check(agent: Agent, fleet: Fleet): Iterable<Report> }
    | { readonly scope: "lane"; check(lane: ConfigLane, fleet: Fleet): Iterable<Report> }
    | { readonly scope: "fleet"; check(fleet: Fleet): Iterable<Report> }
  );
