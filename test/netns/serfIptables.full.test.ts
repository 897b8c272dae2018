import { describeSerfCut, WATCHED } from "./serfIsolation.ts";

// A rule for each protocol and range: members .11 to .14 are three ranges.
describeSerfCut({ firewallFormat: "iptables", prefix: "lksk", tool: "iptables", rulesOnHost: 6, ...WATCHED });
