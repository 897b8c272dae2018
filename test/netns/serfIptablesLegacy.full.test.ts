import { describeSerfCut, WATCHED } from "./serfIsolation.ts";

// A rule for each protocol and range: members .11 to .14 are three ranges.
describeSerfCut({
  firewallFormat: "iptables",
  prefix: "lksl",
  tool: "iptables-legacy",
  rulesOnHost: 6,
  ...WATCHED,
});
