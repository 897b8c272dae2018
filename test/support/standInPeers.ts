/** Three stand-ins for the pages of Alertmanager, at three addresses with one port. */
import { once } from "node:events";
import { createServer } from "node:http";
import { onTestFinished } from "vitest";
import { freePort } from "../../engine/io/network/transport/addresses.ts";
import { LOOPBACK } from "./agents/loopback.ts";

export const peerIp = (peer: number): string => `${LOOPBACK}.9.${peer}`;

type Pages = (self: number, listed: readonly number[]) => Readonly<Record<string, string>>;

export const alertmanagerPages: Pages = (self, listed) => {
  const nameOf = (peer: number): string => `01HZZZZZZZAAAAAAAAAAAAAAA${peer}`;
  const peers = listed.map((peer) => ({ name: nameOf(peer), address: `${peerIp(peer)}:9094` }));
  return { "/api/v2/status": JSON.stringify({ cluster: { name: nameOf(self), status: "ready", peers } }) };
};

/** `lists` says whom each peer lists. In `12 12 -`, the third is dead. Returns their URLs. */
export async function servePeers(pages: Pages, lists: string): Promise<string[]> {
  const port = await freePort(peerIp(1));
  const starting = lists.split(" ").map(async (list, at) => {
    const url = `http://${peerIp(at + 1)}:${port}`;
    if (list === "-") return url;

    const server = createServer((request, response) => {
      const page = pages(at + 1, Array.from(list, Number))[request.url ?? ""];
      response.writeHead(page === undefined ? 404 : 200).end(page);
    }).listen(port, peerIp(at + 1));
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return url;
  });
  return Promise.all(starting);
}
