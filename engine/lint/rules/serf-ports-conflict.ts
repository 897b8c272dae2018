/** GM205: gossip ports that conflict with each other. */
import { msg, t } from "../../base/message.ts";
import { CONSUL } from "../../base/products.ts";
import { setValue } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import type { Known, Scalar } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const serfPortsConflict: Rule = {
  code: "GM205",
  id: "serf-ports-conflict",
  summary: msg`The LAN and WAN gossip ports are equal, or one is the other's default`,
  severity: "error",
  scope: "agent",
  products: ["consul"],
  *check(agent, texts) {
    const { lan, wan } = agent.ports;
    if (lan === undefined || wan === undefined) return;

    const isConflict = (lan === wan && lan > 0) || lan === CONSUL.wanPort || wan === CONSUL.gossipPort;
    const written = portSettings(agent);
    const at = written.wan?.at ?? written.lan?.at;
    if (!isConflict || at === undefined) return;

    yield {
      at,
      // A join that does reach the wrong pool is reported at its address.
      severity: lan === wan ? "error" : "information",
      message: t`\`ports.serf_lan\` (${lan}) and \`ports.serf_wan\` (${wan}) can lead members into the wrong pool. Use two different ports, and not the other pool's default.`,
      fix: {
        title: t`Use the default ports 8301 and 8302`,
        edits: [
          ...(written.lan === undefined ? [] : [setValue(written.lan, CONSUL.gossipPort, texts)]),
          ...(written.wan === undefined ? [] : [setValue(written.wan, CONSUL.wanPort, texts)]),
        ],
        isSafe: false,
      },
    };
  },
};

function portSettings({ settings }: Agent): {
  lan: Known<Scalar> | undefined;
  wan: Known<Scalar> | undefined;
} {
  const lan = settings.scalar("ports.serf_lan");
  const wan = settings.scalar("ports.serf_wan");
  return { lan: lan?.known === true ? lan : undefined, wan: wan?.known === true ? wan : undefined };
}
