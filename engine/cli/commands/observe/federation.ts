/** `observe --federation`: after a LAN pool, its last elected leader and the WAN pool that its servers advertise. */
import { formatAddress } from "../../../base/address.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { jsonText } from "../../../base/json.ts";
import { t } from "../../../base/message.ts";
import { missingRanges, wanSeeds } from "../../../observe/client/ranges.ts";
import { wanAddressesOf } from "../../../view/federation.ts";
import type { AttachRequest } from "../../../view/poolProtocol.ts";
import { isLastElected } from "../../../view/role.ts";
import { memberName, type PoolType, type PoolView } from "../../../view/view.ts";
import { exitWith, warn } from "../../terminal.ts";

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

/**
 * `observeWan` observes at a gossip address, or without one through the same API, and returns its exit code: 1
 * if there was no answer. So does this.
 */
export async function observeFederation(
  lan: PoolView,
  { api, seed, confirmedCidrs }: AttachRequest,
  output: FederationOptions["output"],
  observeWan: (address: string | undefined) => Promise<number>,
): Promise<number> {
  const advertised = wanAddressesOf(lan);
  if (advertised.length === 0) {
    warn(t`No alive server of this pool advertises a WAN pool.`);
    return 0;
  }
  if (api !== undefined) return observeWan(undefined);
  process.stdout.write(`${leaderText(lan, output)}\n`);
  const seeds = wanSeeds(lan, seed.host, confirmedCidrs);
  if (seeds.length === 0) {
    const ranges = missingRanges(
      advertised.map(({ ip }) => ip),
      confirmedCidrs,
    );
    const advice = ranges.length === 0 ? "" : t`Add --cidr ${ranges.join(" ")}.`;
    return exitWith(1, t`The WAN pool isn't read, because no server may be contacted. ${advice}`.trimEnd());
  }
  for (const address of seeds.slice(0, TRIES_MAX)) {
    const code = await observeWan(formatAddress(address));
    if (code !== 1) return code;
  }
  return 1;
}

function leaderText(view: PoolView, output: FederationOptions["output"]): string {
  const { lastElected = -1 } = view;
  const name = isLastElected(view, lastElected) ? memberName(view, lastElected) : null;
  if (output === "json") return jsonText({ version: 1, lastElected: name });
  const text =
    name === null
      ? t`No leader heard of. A member that joined after the last election doesn't know it: ask a server.`
      : t`Last leader heard of: ${escapeControlChars(name)}. Gossip doesn't show whether it still leads.`;
  return `\n${text}\n`;
}
