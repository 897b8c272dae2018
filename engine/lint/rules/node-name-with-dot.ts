/** GM304: node names that look like members of the WAN pool. */
import { msg, t } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { setValue } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const nodeNameWithDot: Rule = {
  code: "GM304",
  id: "node-name-with-dot",
  summary: msg`A node name contains a dot`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const datacenters = new Set(
      fleet.lanes.filter(({ product }) => hasWanPool(product)).map(({ name }) => name),
    );
    // Renaming a node is only worth it where several datacenters may share a WAN pool.
    const usual = datacenters.size > 1 ? "warning" : "information";

    for (const { nodeName } of fleet.index.filter(hasDot)) {
      if (nodeName?.known !== true) continue;
      const name = nodeName.value;
      const last = name.slice(name.lastIndexOf(".") + 1).toLowerCase();
      const isDatacenter = datacenters.has(last);

      yield {
        at: nodeName.at,
        severity: isDatacenter ? "error" : usual,
        message: isDatacenter
          ? t`Node name "${name}" looks like a member of the WAN pool, which has names such as "node.datacenter", and "${last}" is a datacenter. Use dashes.`
          : t`Node name "${name}" looks like a member of the WAN pool, which has names such as "node.datacenter". Use dashes.`,
        fix: {
          title: t`Rename it to "${name.replaceAll(".", "-")}"`,
          edits: [setValue(nodeName, name.replaceAll(".", "-"), fleet)],
          isSafe: false,
        },
      };
    }
  },
};

function hasDot({ product, isDev, nodeName }: Agent): boolean {
  return hasWanPool(product) && !isDev && nodeName?.known === true && nodeName.value.includes(".");
}
