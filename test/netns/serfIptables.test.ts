import { describeSerfCut } from "./serfIsolation.ts";

describeSerfCut({ firewallFormat: "iptables", prefix: "lkf2", tool: "iptables", rulesOnHost: 4 });
