/** GM405: gossip without encryption is accepted or sent. */
import { msg, t } from "../../base/message.ts";
import { removeEntry } from "../fixes/edits.ts";
import { agentName, clusterOf, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { acceptsJoin } from "../model/gossip.ts";
import { known } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const gossipVerificationOff: Rule = {
  code: "GM405",
  id: "gossip-verification-off",
  summary: msg`Gossip encryption isn't verified`,
  severity: "warning",
  scope: "joins",
  products: ["consul"],
  check: reportsOf,
};

function* reportsOf(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  if (!mayHaveKey(agent)) return;

  for (const [key, effect] of EFFECTS) {
    const setting = agent.settings.scalar(key);
    if (setting === undefined || String(known(setting)).toLowerCase() !== "false") continue;

    const fix = {
      title: t`Remove ${key} (the default is true)`,
      edits: [removeEntry(setting, fleet)],
      isSafe: false,
    };

    const strict = key === "encrypt_verify_outgoing" ? refuserOf(agent, fleet) : undefined;
    yield strict === undefined
      ? {
          at: setting.at,
          message: t`${effect} Use it only while you roll out or change a key.`,
          fix,
        }
      : {
          at: setting.at,
          severity: "error",
          message: t`\`${key} = false\` keeps this agent out of its own cluster: ${agentName(strict)} (${fleet.describe(strict.home)}) accepts only encrypted gossip. Remove the setting.`,
          related: [{ at: strict.home, message: t`refuses this agent` }],
          fix,
        };
  }
}

/** The first agent that this one LAN-joins, provided that all of them are in its cluster and reject its gossip. */
function refuserOf(agent: Agent, { contacts }: Fleet): Agent | undefined {
  const joined = contacts.of(agent).filter(({ join }) => join.list === "lan");
  const owners = joined.flatMap(({ owners }) => owners.filter((owner) => owner !== agent));
  const areAllKnown = joined.every((contact) => contact.owners.length > 0);
  const isRefused =
    areAllKnown &&
    owners.every((owner) => clusterOf(owner) === clusterOf(agent) && !acceptsJoin(owner, agent));
  return isRefused ? owners[0] : undefined;
}

/** What each setting does if it is false. Source: memberlist net.go, readStream and rawSendMsgStream. */
const EFFECTS = [
  [
    "encrypt_verify_incoming",
    msg`\`encrypt_verify_incoming = false\` takes in agents that do not encrypt their gossip.`,
  ],
  [
    "encrypt_verify_outgoing",
    msg`\`encrypt_verify_outgoing = false\` sends gossip that is not encrypted, which a cluster without a key takes in.`,
  ],
] as const;

/** False only if the agent certainly has no key: then these settings have no effect. */
function mayHaveKey({ key, hasKeyElsewhere, isClosed }: Agent): boolean {
  return key !== undefined || hasKeyElsewhere || !isClosed;
}
