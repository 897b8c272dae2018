/** GM606: LAN gossip on a public IP address. */
import { isPrivateIp } from "../../base/address.ts";
import { msg, t } from "../../base/message.ts";
import { rename } from "../fixes/edits.ts";
import type { Fix } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import { advertisedAddress, boundAddress, gossipAddress, ipOfSetting, isPublicIp } from "../model/gossip.ts";
import { isSockaddrTemplate } from "../model/placeholder.ts";
import type { Known, Located } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

export const lanGossipOnPublicAddress: Rule = {
  code: "GM606",
  id: "lan-gossip-on-public-address",
  summary: msg`LAN gossip uses a public address`,
  severity: "warning",
  scope: "agent",
  products: ["consul"],
  *check(agent, texts) {
    if (agent.settings.has("serf_lan_allowed_cidrs")) return;
    yield* addressReports(agent, texts);
    for (const { list, target, at } of agent.joins) {
      if (list !== "lan" || target.kind !== "autoJoin") continue;
      const wanted = target.autoJoin.values.get("addr_type") ?? target.autoJoin.values.get("address_type");
      if (wanted?.startsWith("public") !== true) continue;
      yield { at, message: t`The LAN pool uses public addresses (\`${wanted}\`). Use private ones.` };
    }
  },
};

function* addressReports(agent: Agent, texts: Texts): Iterable<RuleReport> {
  const address = gossipAddress(agent);
  if (address === undefined) return;
  const ip = ipOfSetting(address);
  const template = address.known ? address.value : address.text;
  if (isSockaddrTemplate(template) && /GetPublicI(P|nterfaces)/.test(template)) {
    yield report(agent, address, texts, t`a public address`);
  } else if (ip !== undefined && isPublicIp(ip)) {
    yield report(agent, address, texts, t`public address ${ip}`);
  } else if (ip !== undefined && isWanAddressOfPrivateBind(agent, ip)) {
    yield report(agent, address, texts, t`${ip}, which is its WAN address too`);
  }
}

/** Whether the LAN pool advertises the WAN address, although the agent binds a private one. */
function isWanAddressOfPrivateBind(agent: Agent, ip: string): boolean {
  const wan = agent.settings.scalar("advertise_addr_wan");
  const bound = ipOfSetting(boundAddress(agent));
  if (wan?.known !== true || bound === undefined || bound === ip || !isPrivateIp(bound)) return false;
  return advertisedAddress(agent) !== undefined && ipOfSetting(wan as Known<string>) === ip;
}

function report(
  { settings, isServer }: Agent,
  address: Located<string>,
  texts: Texts,
  what: string,
): RuleReport {
  const { at, written } = address;
  const isWanFree = !settings.has("advertise_addr_wan");
  const hint = isWanFree
    ? t`Move it to \`advertise_addr_wan\``
    : t`Use a private one: the WAN pool has its own address in \`advertise_addr_wan\``;
  const message = t`LAN gossip is advertised on ${what}. ${hint}.`;
  // A client has no WAN pool.
  return isWanFree && written === "advertise_addr" && isServer === true
    ? { at, message, fix: renamed(address, texts) }
    : { at, message };
}

/** Not safe: the LAN pool then advertises the bound address, which may be wrong. */
function renamed(address: Located<string>, texts: Texts): Fix {
  const edits = [rename(address, "advertise_addr_wan", texts)];
  return { title: t`Advertise it in the WAN pool only`, edits, isSafe: false };
}
