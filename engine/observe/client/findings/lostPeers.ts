/**
 * Remembers the peers that a pool has lost, since rings and Alertmanager forget their dead. A loss ends when a peer
 * runs at that address again, or a new one joins in its place.
 *
 *                         the user's name has its address    it hasn't
 *     seen to fail        gone                               gone
 *     seen to leave       gone after five minutes            scaled down
 *     no longer listed    gone after a minute                may be gone
 */
import { formatAddress } from "../../../base/address.ts";
import { isPresent, type Member } from "../../../diagnose/evidence/member.ts";
import type { Signal } from "../../../diagnose/evidence/signals.ts";
import { RESTART_MS } from "../../../view/members/namedPeers.ts";
import { ALERTMANAGER } from "../../../view/members/ringRoles.ts";
import type { KnownPeers, Loss, KnownPeer } from "../../../view/pool/knownPeers.ts";
import type { NamedAddress } from "../../../view/pool/poolView.ts";

const LOSSES_MAX = 1_000;

export class LostPeers {
  /** The maps are by `ip:port`, because such a peer takes a new name at each start. */
  private running: ReadonlyMap<string, KnownPeer> | undefined;
  private readonly losses: Map<string, Loss>;
  private readonly newcomers: Map<string, number>;

  /** Goes on from what an `earlier` watch knew, so the first list shows who has come or gone since. */
  constructor(earlier?: KnownPeers) {
    this.running = earlier && byAddress(earlier.running);
    this.losses = new Map(earlier?.losses.map((loss) => [formatAddress(loss.peer), loss]));
    this.newcomers = new Map(earlier?.newcomers);
  }

  /** Undefined before the first list. */
  get known(): KnownPeers | undefined {
    const { running, losses, newcomers } = this;
    return (
      running && { running: [...running.values()], losses: [...losses.values()], newcomers: [...newcomers] }
    );
  }

  update(nowMs: number, listed: readonly Member[], named: readonly NamedAddress[]): Signal[] {
    const peers = listed.map(peerOf);
    const present = listed.filter(isPresent).map(peerOf);
    this.compare(nowMs, byAddress(present));
    this.replace(nowMs);

    const byName = new Map(peers.map((peer) => [peer.name, peer]));
    const runningIps = new Set(present.map(({ ip }) => ip));
    const signals: Signal[] = [];

    for (const [address, loss] of this.losses) {
      const peer = byName.get(loss.peer.name) ?? loss.peer;
      const { name, ip, port, state } = peer;
      const isNamed = !runningIps.has(ip) && named.some((each) => each.ip === ip);
      const isOverdue = nowMs - loss.sinceMs >= RESTART_MS[state === "left" ? "announced" : "unannounced"];
      const isGone = loss.isGone || (state === "failed" && !byName.has(name)) || (isNamed && isOverdue);
      this.losses.set(address, { ...loss, peer, isGone });

      if (state === "failed" && !isGone) continue;
      if (isGone || isNamed || (state !== "left" && peer.leavesNoTrace))
        signals.push({ kind: "missing", member: name, ip, port, isGone });
      else if (nowMs - loss.sinceMs >= RESTART_MS.announced) this.losses.delete(address);
    }
    return signals;
  }

  private compare(nowMs: number, running: ReadonlyMap<string, KnownPeer>): void {
    const before = this.running ?? running;
    this.running = running;

    // The members of a pool that has merged with this one neither replace a peer, nor are missed.
    for (const [address, { isStranger }] of running)
      if (!before.has(address) && !this.losses.delete(address) && !isStranger)
        this.newcomers.set(address, nowMs);

    for (const [address, peer] of before) {
      if (running.has(address)) continue;
      this.newcomers.delete(address);
      if (!peer.isStranger && this.losses.size < LOSSES_MAX)
        this.losses.set(address, { peer, sinceMs: nowMs, isGone: false });
    }
  }

  /** A newcomer replaces the latest loss. It may have joined a moment before the pool missed that one. */
  private replace(nowMs: number): void {
    for (const [address, joinedAtMs] of this.newcomers) {
      const latest = [...this.losses.keys()].at(-1);
      const isRecent = nowMs - joinedAtMs < RESTART_MS.unannounced;
      if (isRecent && latest !== undefined) this.losses.delete(latest);
      if (!isRecent || latest !== undefined) this.newcomers.delete(address);
    }
  }
}

function peerOf({ name, ip, port, state, origin, system, release }: Member): KnownPeer {
  return {
    name,
    ip,
    port,
    ...((state === "failed" || state === "left") && { state }),
    ...(origin === "elsewhere" && { isStranger: true }),
    ...(system === ALERTMANAGER && release === undefined && { leavesNoTrace: true }),
  };
}

function byAddress(peers: readonly KnownPeer[]): Map<string, KnownPeer> {
  return new Map(peers.map((peer) => [formatAddress(peer), peer]));
}
