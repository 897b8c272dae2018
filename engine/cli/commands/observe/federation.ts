/** `observe --federation`: with a LAN pool, its WAN pool and the LAN pools of the other datacenters. */
import type { Address } from "../../../base/address.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { jsonText } from "../../../base/json.ts";
import { t } from "../../../base/message.ts";
import { attachPool } from "../../../io/network/attach.ts";
import { contactable, missingRanges } from "../../../observe/client/ranges.ts";
import { WatchedSource } from "../../../observe/recording/updateSink.ts";
import { ownDatacenter } from "../../../view/datacenters.ts";
import { areLinked, lanAddressesOf, wanAddressesOf } from "../../../view/federation.ts";
import type { AttachRequest } from "../../../view/poolProtocol.ts";
import { isLastElected } from "../../../view/role.ts";
import { memberName, type PoolType, type PoolView } from "../../../view/view.ts";
import { problemText, warn } from "../../terminal.ts";

interface FederationOptions {
  readonly federation?: boolean;
  readonly poolType: PoolType;
  readonly record?: string;
  readonly attach?: "shadow" | "member";
  readonly output: "json" | "text";
}

/** Each server that doesn't answer takes up to 30 s. */
const TRIES_MAX = 3;

export function wrongFederation(pools: number, options: FederationOptions): string | undefined {
  if (options.federation !== true) return undefined;
  if (pools > 1 || options.poolType === "wan") return "--federation starts from one LAN pool";
  if (options.record !== undefined) return "--record saves one pool; leave out --federation";
  if (options.attach === "member") return "--federation observes as a guest; leave out --attach member";
  return undefined;
}

export interface Federation {
  /** The WAN pool, then the LAN pools. */
  readonly pools: readonly WatchedSource[];
  /** Set if the WAN pool exists but wasn't read: the server addresses at which to try again. */
  readonly unreadAt?: readonly Address[];
}

/** Attaches to the WAN pool and the other datacenters' LAN pools. Warns about each pool that can't be read. */
export async function attachFederation(lan: PoolView, request: AttachRequest): Promise<Federation> {
  const { api, seed, confirmedCidrs } = request;
  const advertised = wanAddressesOf(lan);
  if (advertised.length === 0) {
    warn(t`No alive server of this pool advertises a WAN pool.`);
    return { pools: [] };
  }
  const mayContact = contactable(seed.host, confirmedCidrs);
  const seeds = api === undefined ? advertised.filter(mayContact) : [{ ip: seed.host, port: seed.port }];
  if (seeds.length === 0) {
    const ranges = missingRanges(
      advertised.map(({ ip }) => ip),
      confirmedCidrs,
    );
    const advice = ranges.length === 0 ? "" : t`Add --cidr ${ranges.join(",")}.`;
    warn(t`The WAN pool isn't read, because no server may be contacted. ${advice}`.trimEnd());
  }
  const wan = await attachAtFirst({ ...request, poolType: "wan" }, "WAN", seeds, (view) =>
    areLinked(view, lan),
  );
  if (wan === undefined) return { pools: [], unreadAt: seeds };
  const wanView = wan.snapshot();
  const lans = [...(api === undefined ? lanAddressesOf(wanView, lan) : [])].map(([name, addresses]) => {
    const fits = (view: PoolView): boolean => ownDatacenter(view) === name && areLinked(wanView, view);
    return attachAtFirst(request, `${name} LAN`, addresses.filter(mayContact), fits);
  });
  return { pools: [wan, ...(await Promise.all(lans)).filter((pool) => pool !== undefined)] };
}

async function attachAtFirst(
  request: AttachRequest,
  poolName: string,
  seeds: readonly Address[],
  fits: (view: PoolView) => boolean,
): Promise<WatchedSource | undefined> {
  for (const { ip: host, port } of seeds.slice(0, TRIES_MAX)) {
    const attached = await attachPool({
      ...request,
      poolId: poolName,
      poolName,
      seed: { host, port },
      seedMember: undefined,
    });
    if (attached.ok && fits(attached.value.snapshot())) return new WatchedSource(attached.value);
    warn(`${poolName}: ${attached.ok ? t`Another pool answered on its port.` : problemText(attached.error)}`);
    if (attached.ok) await attached.value.detach();
  }
  return undefined;
}

export function leaderText(view: PoolView, output: FederationOptions["output"]): string {
  const { lastElected = -1 } = view;
  const name = isLastElected(view, lastElected) ? memberName(view, lastElected) : null;
  if (output === "json") return jsonText({ version: 1, lastElected: name });
  const text =
    name === null
      ? t`No leader heard of. A member that joined after the last election doesn't know it: ask a server.`
      : t`Last leader heard of: ${escapeControlChars(name)}. Gossip doesn't show whether it still leads.`;
  return `\n${text}`;
}
