import { describeSerfCut } from "./serfIsolation.ts";

describeSerfCut({
  firewallFormat: "nftables",
  prefix: "lkf1",
  tool: "nft",
  rulesOnHost: 1,
  forceLeaveWatchMs: 5_000,
});
