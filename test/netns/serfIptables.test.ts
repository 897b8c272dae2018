import { describeSerfCut } from "./serfIsolation.ts";

describeSerfCut({ dialect: "iptables", prefix: "lkf2", tool: "iptables", rulesOnHost: 4 });
