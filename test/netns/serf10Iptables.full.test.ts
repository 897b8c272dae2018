import { describeSerfCut, WATCHED } from "./serfIsolation.ts";

// A rule for each protocol and range: members .11 to .14 are three ranges.
describeSerfCut({
  firewallFormat: "iptables",
  prefix: "lksn",
  tool: "iptables",
  agent: "serf-0.10",
  rulesOnHost: 6,
  ...WATCHED,
});
