/**
 * What real members of a ring have answered in the scenes of `netns/ringScenes.ts`, from `fixtures/rings/dskit`.
 * Mimir's distributor is at 10.77.1.11, and its ingesters a-0, b-0 and c-0 at 10.77.1.12, 10.77.2.11 and 10.77.2.12.
 * loki-1 to loki-4 are at 10.77.1.11 to 10.77.1.14.
 */
import assert from "node:assert";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { onTestFinished } from "vitest";
import { freePort } from "../../engine/io/network/transport/addresses.ts";
import { decodePushPullColumns, type PushPullColumns } from "../../engine/protocol/wire/pushPullColumns.ts";
import { StreamOpener } from "../../engine/protocol/wire/stream.ts";
import { LOOPBACK } from "./agents/loopback.ts";

export const MIMIR = ["10.77.1.11", "10.77.1.12", "10.77.2.11", "10.77.2.12"];

/** By path. `gossip` is the answer to a push/pull, in hex. */
type Pages = Readonly<Record<string, string>>;

/** By the address of each member that ran. */
export function answersIn(scene: string): Readonly<Record<string, Pages>> {
  return JSON.parse(readFileSync(`test/fixtures/rings/dskit/${scene}.json`, "utf8")) as Record<string, Pages>;
}

/** Undefined if no member ran there. */
export function gossipIn(scene: string, ip: string): PushPullColumns | undefined {
  const hex = answersIn(scene)[ip]?.["gossip"];
  if (hex === undefined) return undefined;

  const plain = new StreamOpener({ label: "", dialed: true }).push(Buffer.from(hex, "hex"));
  const rows = plain?.ok === true ? decodePushPullColumns(plain.value) : undefined;
  assert(rows?.ok === true);
  return rows.value;
}

/** Serves the pages of these members, with their addresses moved to loopback. Returns their URLs. */
export async function serveRing(
  scene: string,
  ips = MIMIR,
  change = (pages: Pages, _ip: string): Pages => pages,
): Promise<string[]> {
  const moved = (text: string): string => text.replaceAll("10.77.", `${LOOPBACK}.`);
  const port = await freePort(moved("10.77.1.11"));

  const starting = ips.map(async (ip) => {
    const pages = answersIn(scene)[ip];
    if (pages !== undefined) {
      const server = createServer((request, response) => {
        const page = change(pages, ip)[request.url ?? ""];
        response.writeHead(page === undefined ? 404 : 200).end(moved(page ?? ""));
      }).listen(port, moved(ip));
      onTestFinished(() => void server.close());
      await once(server, "listening");
    }
    return `http://${moved(ip)}:${port}`;
  });
  return Promise.all(starting);
}
