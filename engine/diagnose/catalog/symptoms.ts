/** What the lines about probes, suspicions and keys say about a member's health. */
import { ipOf } from "../../base/hostPort.ts";
import type { LoggedSymptom } from "../evidence/logFact.ts";
import type { Names } from "./entry.ts";
import type { Meaning } from "./lookup.ts";

export type BareSymptom = Pick<LoggedSymptom, "kind" | "member" | "ip">;

const about =
  (kind: LoggedSymptom["kind"]) =>
  ({ member, by, address = "" }: Names): BareSymptom => ({ kind, member: member ?? by ?? "", ip: address });

const NO_CONNECTION =
  /\bdial tcp \[?([^\s\]]+)\]?:\d+: (?:i\/o timeout|.*no route to host|.*(connection refused))/;
const NO_ANSWER = /\bread tcp \S+->\[?([^\s\]]+)\]?:\d+: i\/o timeout/;

function failedConnection({ member = "", reason = "" }: Names): BareSymptom | undefined {
  const [, dialed, refusal] = NO_CONNECTION.exec(reason) ?? [];
  if (dialed !== undefined)
    return { kind: refusal === undefined ? "tcpSilent" : "tcpRefused", member, ip: dialed };
  const ip = NO_ANSWER.exec(reason)?.[1];
  return ip === undefined ? undefined : { kind: "tcpLate", member, ip };
}

function undecryptable({ reason = "", from = "" }: Names): BareSymptom | undefined {
  if (!/no installed keys could decrypt/i.test(reason)) return undefined;
  return { kind: "undecryptable", member: "", ip: ipOf(from) };
}

/** By the id of the catalog's entry. */
const READERS: Readonly<Partial<Record<string, (names: Names) => BareSymptom | undefined>>> = {
  "probe-timeout": about("udpSilent"),
  "udp-broken-tcp-works": about("tcpOnly"),
  suspect: about("suspected"),
  "refute-suspect": about("accusedBy"),
  "refute-dead": about("accusedBy"),
  "member-failed": about("failed"),
  "member-join": about("joined"),
  "member-leave": about("left"),
  "fallback-ping-failed": failedConnection,
  "push-pull-failed": failedConnection,
  "decrypt-failed": undecryptable,
  "receive-failed": undecryptable,
};

export function symptomOf(match: Meaning["match"]): BareSymptom | undefined {
  return match && READERS[match.of.id]?.(match.names);
}
