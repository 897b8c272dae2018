/** GM214: the two ends of a join disagree about the port or about TLS. */
import { msg } from "../../base/message.ts";
import { portReports } from "../joins/ports.ts";
import { tlsReports } from "../joins/tls.ts";
import type { Rule } from "../rule.ts";

export const joinCannotWork: Rule = {
  code: "GM214",
  id: "join-cannot-work",
  summary: msg`Agents of one cluster disagree about a port or about TLS`,
  severity: "error",
  scope: "fleet",
  check: (fleet) => [...portReports(fleet), ...tlsReports(fleet)],
};
