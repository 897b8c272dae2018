import { describeSerfCut, WATCHED } from "./serfIsolation.ts";

describeSerfCut({
  firewallFormat: "nftables",
  prefix: "lksm",
  tool: "nft",
  agent: "serf-0.10",
  rulesOnHost: 1,
  ...WATCHED,
});
