import { spawnSync } from "node:child_process";
import { findAgent } from "../agents.ts";
import type { Product } from "./product.ts";

const GOSSIP_PORT = 9094;

/** One that notifies nobody. */
export const alertmanager: Product = {
  gossipPort: GOSSIP_PORT,
  apiPort: 9093,

  config: () => ({ route: { receiver: "none" }, receivers: [{ name: "none" }] }),

  words: ({ ip, apiIp, join, configDir, dataDir }) => [
    `--config.file=${configDir}/agent.json`,
    `--storage.path=${dataDir}`,
    `--web.listen-address=${apiIp}:${alertmanager.apiPort}`,
    `--cluster.listen-address=${ip}:${GOSSIP_PORT}`,
    ...join.map((peer) => `--cluster.peer=${peer.includes(":") ? peer : `${peer}:${GOSSIP_PORT}`}`),
  ],
  wrapper: withTemplates,
  readyLine: () => /Listening on/,

  async members(access) {
    const { cluster } = (await access.read("/api/v2/status")) as {
      cluster: { peers: { name: string; address: string }[] };
    };
    return cluster.peers.map((peer) => ({ ...peer, status: "alive", tags: {} }));
  },
};

export function canRunAlertmanager(): boolean {
  const program = findAgent("alertmanager");
  return program !== undefined && spawnSync("env", [...withTemplates(program), "--version"]).status === 0;
}

/** Debian's Alertmanager reads its templates in /usr/share, so the unpacked one gets a mount namespace of its own. */
function withTemplates(program: string): string[] {
  const script = 'mount --bind "${0%/bin/*}/share" /usr/share && exec "$0" "$@"';
  return ["unshare", process.getuid?.() === 0 ? "-m" : "-rm", "sh", "-c", script, program];
}
