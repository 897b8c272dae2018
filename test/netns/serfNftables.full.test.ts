import { describeSerfCut, WATCHED } from "./serfIsolation.ts";

describeSerfCut({ firewallFormat: "nftables", prefix: "lksj", tool: "nft", rulesOnHost: 1, ...WATCHED });
