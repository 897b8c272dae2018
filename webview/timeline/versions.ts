/** Which versions of Consul or Nomad the members run. Pure. */
import { isServer } from "../../engine/view/members/datacenters.ts";
import { isActive } from "../../engine/view/members/memberStates.ts";
import { isObserver } from "../../engine/view/members/role.ts";
import { stateOf, type PoolView } from "../../engine/view/pool/poolView.ts";
import { wholeText } from "../../engine/view/text/formatting.ts";
import { compareNames } from "../../engine/view/text/nameOrder.ts";
import { listed, t } from "../l10n.ts";
import { buildOf } from "../members/columns.ts";

export interface VersionUse {
  readonly version: string;
  /** Such as `3 servers and 12 clients`. */
  readonly members: string;
}

/** The newest first. Empty if all running members that name a version name the same. */
export function differingVersions(view: PoolView): VersionUse[] {
  const running = view.columns.state
    .keys()
    .take(view.count)
    .filter((id) => isActive(stateOf(view.columns.state[id])) && !isObserver(view, id));
  const byVersion = Map.groupBy(running, (id) => buildOf(view, id));
  byVersion.delete("");
  if (byVersion.size < 2) return [];

  return [...byVersion]
    .sort(([a], [b]) => compareNames(b, a))
    .map(([version, ids]) => {
      const servers = ids.filter((id) => isServer(view, id)).length;
      const clients = ids.length - servers;
      const counts = [
        servers > 0 && t`${wholeText(servers)} ${servers}{server|servers}`,
        clients > 0 && t`${wholeText(clients)} ${clients}{client|clients}`,
      ];
      return { version, members: t`${listed(counts.filter((text) => text !== false))}` };
    });
}
