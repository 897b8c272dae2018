/** Two sites of three Consul servers with one datacenter name. A LAN join merged their pools and their Rafts. */
import { parseCidr } from "../../engine/base/address.ts";
import { firewallFormatOf } from "../../engine/remediate/firewall/formats/index.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence, type Roster } from "../../engine/remediate/firewall/roster.ts";
import { buildPolicy, CAREFUL } from "../../engine/remediate/firewall/buildPolicy.ts";
import type { PolicyRefusal } from "../../engine/remediate/firewall/refusal.ts";
import { sideOfMembers, type SidesRule } from "../../engine/diagnose/census/sides.ts";
import type { PolicyOptions } from "../../engine/remediate/firewall/policy.ts";
import { eventually } from "../support/agents/agents.ts";
import type { Config } from "../support/agents/options.ts";
import { ConsulLab } from "./consulLab.ts";
import { complaints } from "./generated.ts";

export const SERVERS = ["a1", "a2", "a3", "b1", "b2", "b3"] as const;

/** Sides by subnet, since both sites have the same datacenter name. */
export const SITES: SidesRule = {
  a: { ...sideOfMembers("site A", []), ranges: cidr("10.77.1.0/24") },
  b: { ...sideOfMembers("site B", []), ranges: cidr("10.77.2.0/24") },
  apart: [],
};

export class RaftLab extends ConsulLab {
  /** Starts both sites apart, each with a leader and a key that names the site. */
  async apart(extraOf: (host: string) => Config = () => ({})): Promise<void> {
    await this.lab.build(SERVERS);
    await Promise.all(
      SERVERS.map((host) =>
        this.start(host, { datacenter: "dc1", bootstrapExpect: 3, extra: extraOf(host) }),
      ),
    );
    for (const host of SERVERS) await this.consul(host, "join", this.lab.ip(`${host[0] ?? ""}1`));
    for (const host of ["a1", "b1"]) {
      await eventually(`a leader seen by ${host}`, async () => (await this.leader(host)) !== undefined);
      const key = host.startsWith("a") ? "of-a" : "of-b";
      await eventually(`a write on ${host}`, () => this.put(host, key, key));
    }
  }

  /** Makes the accident, and waits until both sites share a Raft. The foreign servers may not have a vote yet. */
  async join(): Promise<void> {
    await this.consul("a1", "join", this.lab.ip("b1"));
    await this.everywhere(SERVERS, Object.fromEntries(SERVERS.map((host) => [host, "alive"])));
    await eventually(
      "one Raft",
      async () => (await this.peers("a1")).length > 3 || (await this.peers("b1")).length > 3,
    );
  }

  /**
   * Makes the accident so that site A loses its leader right after a change of its peers, as it often does by
   * chance. If its log is the longer one and both are in one term, its servers then apply no entry anymore.
   * One follower of site B has taken that log by then.
   */
  async joinAndStallA(lastKey: string): Promise<void> {
    const leader = (await this.leader("b1")) ?? "";
    const follower = leader === "b3" ? "b2" : "b3";
    const nft = (site: string, command: string): Promise<unknown> =>
      Promise.all(
        SERVERS.filter((host) => host[0] === site && host !== follower).map((host) =>
          this.lab.exec(host, "nft", [command]),
        ),
      );
    const closeRpc = (site: string, from: string): Promise<unknown> =>
      nft(
        site,
        `table ip hold { chain input { type filter hook input priority 0; ip saddr ${from} tcp dport 8300 reject; }; }`,
      );
    await Promise.all([closeRpc("a", "10.77.2.0/24"), closeRpc("b", "10.77.1.0/24")]);
    await this.join();
    for (const host of ["a1", leader])
      await eventually(`six peers on ${host}`, async () => (await this.peers(host)).length === 6);
    await eventually(`${lastKey} on ${follower}`, async () => (await this.get(follower, lastKey)) !== "");
    await this.consul("a1", "operator", "raft", "remove-peer", `-address=${this.lab.ip(leader)}:8300`);
    await nft("a", "delete table ip hold");
    // Site A's former leader still has requests under way, which would depose site B's. They end before all vote.
    await this.voters();
    await nft("b", "delete table ip hold");
  }

  async merge(): Promise<void> {
    await this.apart();
    await this.join();
  }

  /** Waits until autopilot has given every server a vote. */
  async voters(): Promise<void> {
    const count = async (host: string): Promise<number> =>
      (await this.peers(host)).filter(({ isVoter }) => isVoter).length;
    await eventually("six voters", async () => (await count("a1")) === 6 || (await count("b1")) === 6);
  }

  /** The leader that this server names. */
  async leader(host: string): Promise<string | undefined> {
    return (await this.peers(host)).find(({ state }) => state === "leader")?.name;
  }

  async put(host: string, key: string, value: string): Promise<boolean> {
    return (await this.consul(host, "kv", "put", key, value)).code === 0;
  }

  /** The value of a key on this very server; "" if it has none. */
  async get(host: string, key: string): Promise<string> {
    return (await this.consul(host, "kv", "get", "-stale", key)).stdout.trim();
  }

  /** The peers in the Raft configuration of this server. */
  async peers(host: string): Promise<{ name: string; state: string; isVoter: boolean }[]> {
    const { stdout } = await this.consul(host, "operator", "raft", "list-peers", "-stale");
    const rows = stdout
      .trim()
      .split("\n")
      .slice(1)
      .map((line) => line.split(/\s+/));
    return rows.map(([name = "", , , state = "", voter]) => ({ name, state, isVoter: voter === "true" }));
  }

  async roster(host: string): Promise<Roster> {
    const text = (await this.consul(host, "members")).stdout;
    const found = rosterOfEvidence(readPaste(text, host).evidence, host);
    if (found === undefined) throw new Error(`no list in: ${text}`);
    return found.roster;
  }

  /** Applies the generated nftables set on every server. If it is refused, returns the reason. */
  async cut(options: Partial<PolicyOptions>): Promise<PolicyRefusal | undefined> {
    const policy = buildPolicy(await this.roster("a1"), SITES, { ...CAREFUL, ...options });
    if (!policy.ok) return policy.error;
    const [rules] = firewallFormatOf("nftables")?.render(policy.value) ?? [];
    const outcomes = await Promise.all(
      SERVERS.map((host) => {
        const file = this.lab.write(host, "rules.sh", rules?.text ?? "");
        return this.lab.exec(host, "sh", [file, "apply", "--confirm-within", "0"]);
      }),
    );
    const said = complaints(outcomes);
    if (said.length > 0) throw new Error(said.join("\n"));
    return undefined;
  }
}

function cidr(text: string): SidesRule["a"]["ranges"] {
  const parsed = parseCidr(text);
  return parsed.ok ? [parsed.value] : [];
}
