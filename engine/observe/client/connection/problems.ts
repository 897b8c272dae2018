/** A message for each way in which observing a pool fails: what happened, where, and what to do. */
import { portIn } from "../../../base/hostPort.ts";
import { isLoopback, parseHostPort } from "../../../base/address.ts";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import type { Outbox, StreamEnd } from "../../../base/machine.ts";
import { joinMessages, listed, mapArguments, msg, term, type Message } from "../../../base/message.ts";
import { PRODUCTS } from "../../../base/products.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { WireError } from "../../../protocol/wire/error.ts";
import type { Framing } from "../../../protocol/wire/packet.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { keyFingerprint } from "../../../base/secret.ts";
import { checkGossipPort } from "./usualPorts.ts";

const HTTP_SERVER = msg`an HTTP server`;
const TLS_SERVER = msg`a TLS server`;
/** First bytes that identify other services. */
const BANNERS: readonly (readonly [RegExp, Message])[] = [
  [/^HTTP\/|^<!doctype|^<html/i, HTTP_SERVER],
  [/^SSH-/, msg`an SSH server`],
  [/^\x16\x03|^\x15\x03/, TLS_SERVER],
  [/^220[ -]/, msg`a mail or FTP server`],
];

export interface StreamFacts {
  /** This address has answered earlier requests. */
  readonly hasAnswered?: boolean;
  /** The connection was accepted. */
  readonly isOpen?: boolean;
  /** It was asked as a member of a ring. */
  readonly isRing?: boolean;
}

/** Why a stream ended before an answer. */
export function streamProblem(
  address: string,
  reason: StreamEnd,
  receivedBytes: number,
  { hasAnswered = false, isOpen = false, isRing = false }: StreamFacts = {},
): PoolProblem {
  const isNeverReached = !hasAnswered && !isOpen && receivedBytes === 0;
  if ((reason === "unreachable" || reason === "timeout") && isNeverReached && isExtraLoopback(address))
    return problem(reason, msg`${address} cannot be reached from this machine.`, CHECK_LOOPBACK);

  switch (reason) {
    case "refused":
      return problem(
        "noListener",
        msg`Nothing listens on ${address} (connection refused).`,
        checkGossipPort(address, isRing),
      );
    case "unreachable":
      return outOfReach(
        "unreachable",
        msg`${address} cannot be reached from this machine.`,
        joinMessages([CHECK_ROUTE, CHECK_MACOS]),
      );
    case "timeout":
      if (receivedBytes > 0)
        return problem(
          "stalled",
          msg`${address} stopped after ${receivedBytes} bytes of its answer.`,
          CHECK_LOAD,
        );
      return isOpen && !hasAnswered
        ? problem(
            "timeout",
            msg`${address} accepted the connection, but did not answer in time.`,
            joinMessages([checkTunnel(address), checkGossipPort(address, isRing), CHECK_TLS]),
          )
        : outOfReach("timeout", msg`${address} did not answer in time.`, CHECK_ROUTE);
    case "ended":
    case "reset":
    case "failed":
      if (receivedBytes > 0) return cutOff(address, receivedBytes);
      return hasAnswered ? closedThisTime(address) : closedAtOnce(address, isRing);
  }
}

/** Why the bytes of an answer could not be read. `head` are its first bytes. */
export function wireProblem(
  address: string,
  error: WireError,
  head: Uint8Array,
  hasKey: boolean,
): PoolProblem {
  const banner = bannerOf(head);
  if (banner !== undefined) {
    const advice = joinMessages([
      banner === HTTP_SERVER ? msg`If it is an agent's API, give it as http://${address}.` : "",
      checkGossipPort(address),
      banner === TLS_SERVER ? CHECK_TLS : "",
    ]);
    return problem("notGossip", msg`${address} is ${banner}, not a gossip port.`, advice);
  }

  switch (error.kind) {
    case "encrypted":
      return problem("keyNeeded", msg`The pool at ${address} is encrypted.`, msg`Set its gossip key.`);
    case "noKeyFits":
      return problem("wrongKey", msg`None of the gossip keys fits the pool at ${address}.`, CHECK_KEY);
    case "notEncrypted":
      return noKeyThere(address);
    case "labelMismatch":
      return problem("labelMismatch", msg`The label does not fit: ${error.message}.`, CHECK_LABEL);
    case "tooLarge":
      return problem(
        "tooLarge",
        msg`The answer of ${address} is refused: ${error.message}.`,
        checkGossipPort(address),
      );
    case "truncated":
    case "malformed":
    case "unsupported":
    case "checksum":
      return notGossip(address, msg`${error.layer}, byte ${error.offset}: ${error.message}`, hasKey);
  }
}

export function notGossip(address: string, what: Message, hasKey: boolean): PoolProblem {
  const advice = hasKey ? joinMessages([checkGossipPort(address), CHECK_KEY]) : checkGossipPort(address);
  return problem("garbage", msg`The answer of ${address} isn't gossip: ${what}.`, advice);
}

/** The peer's own error text, as memberlist sends it. Source: memberlist net.go, errResp. */
export function peerProblem(address: string, text: string): PoolProblem {
  if (/remote state is not encrypted/i.test(text)) {
    return problem("keyNeeded", msg`The pool at ${address} is encrypted.`, msg`Set its gossip key.`);
  }
  if (/encryption is not configured/i.test(text)) {
    return noKeyThere(address);
  }
  if (/could decrypt/i.test(text)) {
    return problem("wrongKey", msg`None of the gossip keys fits the pool at ${address}.`, CHECK_KEY);
  }
  return problem(
    "refused",
    msg`${address} answered with an error: ${text.slice(0, 200)}.`,
    msg`See the agent's log.`,
  );
}

function udpBlocked(address: string): PoolProblem {
  return problem(
    "udpBlocked",
    msg`${address} answers over TCP but not over UDP. Suspicions are read every few seconds, so short ones are missed.`,
    msg`To see all of them, open UDP on the gossip port.`,
  );
}

/**
 * These members have the key, since they read our encrypted request, but answer in plain text. Source:
 * memberlist config.go, GossipVerifyOutgoing.
 */
function openAnswers(addresses: readonly string[]): PoolProblem {
  return problem(
    "keyNotNeeded",
    msg`Only a part of the pool encrypts its gossip. Answers without encryption come from ${listed(addresses)}.`,
    msg`Until \`encrypt_verify_outgoing\` and then \`encrypt_verify_incoming\` are true on every agent, others can read this gossip and add to it.`,
  );
}

export function quarantined(address: string, why: Message): PoolProblem {
  return problem(
    "quarantined",
    msg`Lanekeeper no longer asks ${address}: ${why}.`,
    joinMessages([
      isOnLoopback(address) ? msg`If this is a tunnel, it now leads to another pool.` : "",
      msg`If you expected that, stop observing and start again.`,
    ]),
  );
}

export function unresolved(host: string): PoolProblem {
  return problem(
    "unresolved",
    msg`hostname "${host}" had no resolvable IPs.`,
    msg`Check the name, or give an address.`,
  );
}

/** Problems that only the user can solve: asking again would not help. */
export function waitsForUser({ kind }: PoolProblem): boolean {
  return [
    "wrongKey",
    "keyNeeded",
    "keyNotNeeded",
    "labelMismatch",
    "notGossip",
    "quarantined",
    "unresolved",
  ].includes(kind);
}

/** Problems that may go away by themselves, unlike a wrong key. */
export function isTransient({ kind }: PoolProblem): boolean {
  return ["unresolved", "noListener", "unreachable", "timeout", "stalled"].includes(kind);
}

/** Problems with the key, which all members of a pool share. */
export function isAboutKey({ kind }: PoolProblem): boolean {
  return kind === "wrongKey" || kind === "keyNeeded" || kind === "keyNotNeeded";
}

const CHECK_ROUTE = msg`Check the route and the firewall between this machine and the member.`;
/** Since macOS 15, a program without this permission gets EHOSTUNREACH. */
export const CHECK_MACOS = msg`On macOS, also allow VS Code or your terminal in System Settings > Privacy & Security > Local Network.`;
const CHECK_LOOPBACK = msg`Check that this machine has that address: macOS has only 127.0.0.1. For a test cluster, use the address that it showed when it started.`;
const CHECK_TLS = msg`If the pool gossips over TLS (\`tls_enabled\`, \`--cluster.tls-config\`), Lanekeeper can't ask it: give its member page to ${CLI.diagnose}.`;
const CHECK_LOAD = msg`Ask another member, or try again later.`;
const CHECK_KEY = msg`Compare your key with the one in an agent's config, or in its keyring file if keys were rotated. During a key rotation, give both keys.`;
const CHECK_LABEL = msg`Give the label from the agents' config${CLI.label}.`;
const CHECK_RING = msg`If it is a pool of Loki, Tempo or Mimir, choose that${CLI.ring}. Lanekeeper asks them in another way.`;

export const OUTDATED_KEY: PoolProblem = {
  kind: "wrongKey",
  cause: "ownKey",
  message: msg`The members refuse Lanekeeper's gossip key, so it is probably out of date.`,
  advice: msg`Give Lanekeeper the pool's new key; a key file is read again by itself. Leave the agents as they are.`,
};

/** Says which keys were tried, in the form in which the linter shows the keys of configs. */
export function withTriedKeys(found: PoolProblem, keys: readonly Uint8Array[]): PoolProblem {
  if (found.kind !== "wrongKey") return found;
  const tried = msg`Tried the ${keys.length}{key with the fingerprint|keys with the fingerprints} ${listed(keys.map(keyFingerprint))}.`;
  return { ...found, advice: joinMessages([tried, found.advice]) };
}

function noKeyThere(address: string): PoolProblem {
  return problem(
    "keyNotNeeded",
    msg`The member at ${address} has no gossip key, but one was given.`,
    msg`Observe the pool without a key. If only some members encrypt their gossip, ask one that does.`,
  );
}

function isOnLoopback(address: string): boolean {
  const parsed = parseHostPort(address, 1);
  return parsed.ok && isLoopback(parsed.value.host);
}

function isExtraLoopback(address: string): boolean {
  return address.startsWith("127.") && !address.startsWith("127.0.0.1:");
}

/** A tunnel accepts a connection before it knows whether its far end does. */
export function checkTunnel(address: string): Message {
  return isOnLoopback(address) ? msg`If this is a tunnel, check that the agent at its far end runs.` : "";
}

function closedAtOnce(address: string, isRing: boolean): PoolProblem {
  const service = usualService(address);
  if (service !== undefined) {
    return problem(
      "notGossip",
      msg`${address} closed the connection without a byte; that is ${service}.`,
      checkGossipPort(address),
    );
  }
  return problem(
    "labelMismatch",
    joinMessages([
      msg`${address} closed the connection without an answer.`,
      isOnLoopback(address) ? msg`It may be a tunnel whose far end is down.` : "",
      msg`It may have another label, belong to another kind of pool, or not be a gossip port.`,
    ]),
    joinMessages([CHECK_LABEL, isRing ? CHECK_TLS : CHECK_RING, checkGossipPort(address, isRing)]),
  );
}

/**
 * A member that verifies labels closes a stream with the wrong label, without saying which one it expects.
 */
export function labelAppeared(address: string): PoolProblem {
  return problem(
    "labelMismatch",
    msg`${address} now closes connections without an answer. The pool probably has a new label.`,
    msg`Observe it again with its \`cluster_label\`, or Alertmanager's \`--cluster.label\`, as the label${CLI.label}.`,
  );
}

/** Happens when a hanging agent is killed, or when an agent behind a proxy restarts. */
function closedThisTime(address: string): PoolProblem {
  return problem(
    "stalled",
    msg`${address} closed the connection without an answer. It answered before.`,
    joinMessages([
      checkTunnel(address) || msg`Check whether the agent is running.`,
      msg`Lanekeeper keeps asking it.`,
    ]),
  );
}

function cutOff(address: string, receivedBytes: number): PoolProblem {
  return problem(
    "garbage",
    msg`${address} closed the connection after ${receivedBytes} bytes of its answer.`,
    CHECK_LOAD,
  );
}

function bannerOf(head: Uint8Array): Message | undefined {
  const text = String.fromCharCode(...head.subarray(0, 16));
  return BANNERS.find(([pattern]) => pattern.test(text))?.[1];
}

export function problem(kind: PoolProblem["kind"], message: Message, advice: Message): PoolProblem {
  return { kind, message: mapArguments(message, hideSecrets), advice };
}

/**
 * A program's last lines of output, joined for use in a sentence. Secrets are hidden before the lines are shortened,
 * because a truncated secret wouldn't be recognized.
 */
export function lastWords(text: string): string {
  const lines = hideSecrets(text.slice(-8_000)).match(/\S.*/g) ?? [];
  return lines
    .slice(-4)
    .map((line) => line.trimEnd().replace(/[.:]$/, "").slice(0, 300))
    .join("; ");
}

export function outOfReach(kind: PoolProblem["kind"], message: Message, advice: Message): PoolProblem {
  return { ...problem(kind, message, advice), mayNeedVia: true };
}

export interface PoolProblemsChanged {
  readonly kind: "poolProblems";
  readonly problems: readonly PoolProblem[];
}

/** Tracks temporary problems of the whole pool, and emits an event for each change. */
export class PoolProblems {
  private udpBlockedAt: string | undefined = undefined;
  /** Members that have the key, but whose last answer was not encrypted. */
  private readonly openly = new Set<string>();

  constructor(
    private readonly hasKey: boolean,
    private readonly reach: { readonly problems: readonly PoolProblem[] },
  ) {}

  get isUdpBlocked(): boolean {
    return this.udpBlockedAt !== undefined;
  }

  /** `at` answers over TCP, but not over UDP. */
  udpFails(at: string, out: Outbox<PoolProblemsChanged>): void {
    if (this.isUdpBlocked) return;
    this.udpBlockedAt = at;
    this.notify(out);
  }

  udpPasses(out: Outbox<PoolProblemsChanged>): void {
    if (!this.isUdpBlocked) return;
    this.udpBlockedAt = undefined;
    this.notify(out);
  }

  /**
   * While a pool is moving to encryption, a member with the key reads encrypted requests but answers in plain
   * text.
   */
  answered(from: string, framing: readonly Framing[], out: Outbox<PoolProblemsChanged>): void {
    const isOpen = this.hasKey && !framing.some(({ layer }) => layer === "encryption");
    if (isOpen === this.openly.has(from)) return;
    if (isOpen) this.openly.add(from);
    else this.openly.delete(from);
    this.notify(out);
  }

  notify(out: Outbox<PoolProblemsChanged>): void {
    const udp = this.udpBlockedAt === undefined ? [] : [udpBlocked(this.udpBlockedAt)];
    const open = this.openly.size === 0 ? [] : [openAnswers([...this.openly])];
    out.event({ kind: "poolProblems", problems: [...this.reach.problems, ...udp, ...open] });
  }
}

const COMMON_SERVICES: Readonly<Record<number, string>> = { 22: "SSH", 80: "HTTP", 443: "HTTPS" };

/** The service that usually listens on the port of `ip:port`, if any is known. */
export function usualService(address: string): Message | undefined {
  const port = portIn(address) ?? 0;
  for (const { name, services } of Object.values(PRODUCTS)) {
    const service = services[port];
    if (service !== undefined) return msg`${term(name)}'s ${term(service)} port`;
  }
  return COMMON_SERVICES[port];
}

/** Whether the address may have gone to another cluster or program, whose keys and certificates are others too. */
export function isMisfit(problem: PoolProblem): boolean {
  const kinds = ["stranger", "quarantined", "tls", "labelMismatch", "notGossip", "notAgent"];
  return kinds.includes(problem.kind) || isAboutKey(problem);
}
