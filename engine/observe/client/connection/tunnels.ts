/**
 * Pools that this machine doesn't reach itself: how to recognize a tunnel that the user made, and the messages
 * for it and for `--via`. None of them blames a member.
 */
import { formatAddress, isLoopback, type Address } from "../../../base/address.ts";
import { msg, type Message } from "../../../base/message.ts";
import { formatVia, sshCommand, type Via } from "../../../base/via.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { lastWords, outOfReach, problem } from "./problems.ts";

/**
 * Whether a loopback address leads to another machine, as with `ssh -L` or `kubectl port-forward`. A local agent
 * answers on loopback too, but is listed at one of `ownIps`. Without a port, as for an API, only IPs are compared.
 */
export function looksLikeTunnel(
  { host, port }: { readonly host: string; readonly port?: number },
  members: readonly Address[],
  ownIps: readonly string[],
): boolean {
  const isAnyLoopbackMeant = port === undefined || host === "localhost";
  const isLocalIp = (ip: string): boolean =>
    ip === host || ownIps.includes(ip) || (isAnyLoopbackMeant && isLoopback(ip));
  const isHere = (member: Address): boolean =>
    (port === undefined || member.port === port) && isLocalIp(member.ip);
  return isLoopback(host) && !members.some(isHere);
}

/** `AGENT=HOST:PORT` says which member a tunnel leads to. */
export function splitMember(address: string): { readonly member?: string; readonly place: string } {
  const [, member, place] = /^([^=]+)=([^=/\\]+:\d+)$/.exec(address) ?? [];
  return member === undefined || place === undefined ? { place: address } : { member, place };
}

/** Stop trying members' own addresses after this many have failed and none has answered. */
const TRIES_MAX = 3;

/** Finds out whether a guest reaches the members themselves, or only the tunnel that it was given. */
export class Reach {
  /** `tunnel`: the seed is a tunnel, and the members' own addresses are still tried. `tunnelOnly`: those tries failed. */
  private state: "unknown" | "direct" | "tunnel" | "tunnelOnly" = "unknown";
  private readonly missed = new Set<string>();

  /** `ownIps` is undefined if the seed can't be a tunnel that the user made. */
  constructor(
    private readonly seed: Address,
    private readonly via: Via | undefined,
    private readonly ownIps: readonly string[] | undefined,
    private readonly readsOnly = false,
  ) {}

  get mayPing(): boolean {
    return !this.readsOnly && this.via === undefined && this.state !== "tunnelOnly";
  }

  /** Whether an unanswered request can be blamed on the member rather than on a tunnel or proxy. */
  get mayBlameMembers(): boolean {
    return this.via === undefined && !this.isTunnel;
  }

  get problems(): PoolProblem[] {
    if (this.via !== undefined) return [withoutUdp(this.via)];
    return this.isTunnel ? [tunnelSeen(formatAddress(this.seed), this.state === "tunnelOnly")] : [];
  }

  /** An address on trial gets only regular reads, and none after the tries have failed. */
  mayRead(address: string, isExtra: boolean): boolean {
    return !this.isOnTrial(address) || (this.state !== "tunnelOnly" && !isExtra);
  }

  /** Whether `address` bypasses the tunnel, while no member has yet answered directly. */
  isOnTrial(address: string): boolean {
    return this.isTunnel && address !== formatAddress(this.seed);
  }

  /** Records an answer, and its list if it has one. Returns whether `problems` has changed. */
  answered(address: string, rows?: PushPullColumns): boolean {
    const { seed, ownIps, state } = this;
    if (this.isOnTrial(address)) this.state = "direct";
    else if (state === "unknown" && rows !== undefined) {
      const members = rows.names.map((_, row) => ({ ip: rows.ip(row), port: rows.ports[row] ?? 0 }));
      const isTunnel =
        ownIps !== undefined && looksLikeTunnel({ host: seed.ip, port: seed.port }, members, ownIps);
      this.state = isTunnel ? "tunnel" : "direct";
      return isTunnel || this.via !== undefined;
    }
    return this.state !== state;
  }

  /** Records that one of `count` addresses didn't answer. Returns whether `problems` has changed. */
  unanswered(address: string, count: number): boolean {
    if (this.state !== "tunnel" || !this.isOnTrial(address)) return false;
    this.missed.add(address);
    if (this.missed.size < Math.min(TRIES_MAX, count)) return false;
    this.state = "tunnelOnly";
    return true;
  }

  private get isTunnel(): boolean {
    return this.state === "tunnel" || this.state === "tunnelOnly";
  }
}

function tunnelSeen(address: string, isOnlyWay: boolean): PoolProblem {
  return outOfReach(
    isOnlyWay ? "tunnelOnly" : "tunnel",
    isOnlyWay
      ? msg`${address} looks like a tunnel, and this machine reaches no member at its own address.`
      : msg`${address} looks like a tunnel: no member has this address.`,
    msg`A tunnel shows one member's list. To read every member, give a member's own address.`,
  );
}

export function notThatMember(address: string, name: string): PoolProblem {
  return problem(
    "refused",
    msg`The member behind ${address} doesn't answer as ${name}.`,
    msg`Check which agent this tunnel leads to.`,
  );
}

function withoutUdp(via: Via): PoolProblem {
  return problem(
    "via",
    msg`UDP is off, because ${formatVia(via)} carries only TCP.`,
    msg`Lists are read every few seconds, so short suspicions are missed and round-trip times are unknown.`,
  );
}

/** `instead` is what the user can do. */
export function needsUdp(via: Via, instead: Message): PoolProblem {
  return problem("via", msg`This needs UDP, and ${formatVia(via)} carries only TCP.`, instead);
}

/** The advice covers both a closed and a forbidden port, because `ssh` doesn't distinguish them. */
export function notReachedVia(via: Via, address: string): PoolProblem {
  return problem(
    "unreachable",
    msg`${address} doesn't answer through ${formatVia(via)}.`,
    via.kind === "ssh"
      ? msg`Check the address as ${via.host} sees it, and that its sshd forwards there (AllowTcpForwarding, PermitOpen).`
      : msg`Check the address as the proxy sees it.`,
  );
}

export function proxyDown(proxy: string, reason: string): PoolProblem {
  return problem(
    "unreachable",
    msg`The proxy ${proxy} can't be used: ${reason}.`,
    msg`Check that it runs, and that its address and login are right.`,
  );
}

export function sshMissing(reason: string): PoolProblem {
  return problem("refused", reason, "");
}

/** Prefix of an ssh prompt that couldn't be shown to the user. It stays English, like ssh's own words. */
export const ASKS = "ssh asks for";

// Source of these messages: OpenSSH's sshconnect.c, sshconnect2.c and kex.c.
const UNTRUSTED = /Host key verification failed/;
const REFUSED = /Permission denied \(|Too many authentication failures/;
/** What ssh says when the jump host or proxy command has ended. */
const PROXY_ENDED =
  /Connection closed by UNKNOWN|Write failed: Broken pipe|banner exchange: Connection to UNKNOWN/;
const TELLS_NOTHING =
  /^(?:kex_exchange_identification|stdio forwarding failed|Warning: Permanently added).*/gm;
const NO_CONNECTION = /open failed|resolve|connection refused|timed out|no route|unreachable/i;
/** Words that suggest a failed login. Proxy commands have no standard message for one. */
const ABOUT_LOGIN = /\b(?:log ?in|logged|sign.in|expired|credentials?|unauthori[sz]ed)\b|authenticat|token/i;

/** Why `ssh` ended before it had logged in. */
export function sshFailure(via: Via, stderr: string): PoolProblem {
  const login = sshCommand(via);
  const lines = stderr.replace(TELLS_NOTHING, "").split("\n");
  const ofProxy = lastWords(lines.filter((line) => !PROXY_ENDED.test(line)).join("\n"));
  if (PROXY_ENDED.test(stderr) && ofProxy !== "") {
    const isLogin =
      stderr.includes(ASKS) ||
      [UNTRUSTED, REFUSED].some((words) => words.test(stderr)) ||
      (ABOUT_LOGIN.test(ofProxy) && !NO_CONNECTION.test(ofProxy));
    return problem(
      isLogin ? "login" : "unreachable",
      msg`The jump host or proxy command before ${via.host} failed: ${ofProxy}.`,
      msg`Check that \`${login}\` works.`,
    );
  }

  if (UNTRUSTED.test(stderr))
    return problem(
      "login",
      msg`ssh doesn't trust the host key of ${via.host}: run \`${login}\` to check it.`,
      "",
    );
  if (REFUSED.test(stderr))
    return problem("login", msg`${via.host} refused the ssh login: check that \`${login}\` works.`, "");

  const said = lastWords(stderr.trim().split("\n").at(-1) ?? "").replace(/^ssh: /, "");
  const reason = PROXY_ENDED.test(said)
    ? msg`the connection through its jump host or proxy command ended without a message`
    : said || msg`it ended without a message`;
  return problem("unreachable", msg`ssh can't connect to ${via.host}: ${reason}.`, "");
}
