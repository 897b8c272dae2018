/** All dialects: the measured ones first, in the order in which they are offered. */
import type { Dialect } from "../dialect.ts";
import { consulAllowedCidrs, gossipKeys } from "./agentConfig.ts";
import { awsNetworkAcl } from "./awsNetworkAcl.ts";
import { firewalld } from "./firewalld.ts";
import { iptables, iptablesRouter } from "./iptables.ts";
import { kubernetes } from "./kubernetes.ts";
import { nftables, nftablesRouter } from "./nftables.ts";
import { ufw } from "./ufw.ts";

export const DIALECTS: readonly [Dialect, ...Dialect[]] = [
  nftables,
  iptables,
  ufw,
  firewalld,
  nftablesRouter,
  iptablesRouter,
  awsNetworkAcl,
  kubernetes,
  consulAllowedCidrs,
  gossipKeys,
];

/** The dialect with that id; undefined if there is none. */
export function dialectOf(id: string): Dialect | undefined {
  return DIALECTS.find((dialect) => dialect.id === id);
}
