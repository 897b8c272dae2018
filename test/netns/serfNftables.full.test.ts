import { describeSerfCut, WATCHED } from "./serfIsolation.ts";

describeSerfCut({ dialect: "nftables", prefix: "lksj", tool: "nft", rulesOnHost: 1, ...WATCHED });
