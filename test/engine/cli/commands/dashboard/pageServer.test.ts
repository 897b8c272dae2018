import http from "node:http";
import { afterEach, describe, expect, it } from "vitest";
import { PoolWords } from "../../../../../engine/cli/input/accessArguments.ts";
import { pageHandlers } from "../../../../../engine/cli/commands/dashboard/pageHandlers.ts";
import { servePages, type PageServer } from "../../../../../engine/cli/commands/dashboard/pageServer.ts";
import { typedJson } from "../../../../../engine/cli/commands/dashboard/poolPages.ts";
import { poolOf } from "../../../../webview/overview/scenes.ts";
import { parseFilter } from "../../../../../engine/view/members/filter.ts";
import { readTypedJson } from "../../../../../webview/browser/typedJson.ts";
import { encodePush } from "../../../../../webview/channel.ts";
import { samplePool } from "../../../../webview/samplePool.ts";

const view = samplePool(500);
let server: PageServer | undefined;

afterEach(async () => {
  await server?.end();
  server = undefined;
});

async function serve(): Promise<URL> {
  const served = await servePages(0, "<dc1> LAN", (message) => Promise.resolve(JSON.stringify({ message })));
  if (!served.ok) throw new Error(served.error);
  server = served.value;
  return new URL(served.value.url);
}

/** Sends a request with this host name, as a page of another site would. */
function statusFor(url: URL, host: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    http
      .get(url, { headers: { host } }, (response) => {
        response.resume();
        resolve(response.statusCode);
      })
      .on("error", reject);
  });
}

describe("the pages that a browser gets", () => {
  it("are shown to who has the address with its token, and to nobody else", async () => {
    const url = await serve();
    expect(url.hostname).toBe("127.0.0.1");
    const page = await fetch(url);
    expect(await page.text()).toContain("<title>&lt;dc1&gt; LAN — Lanekeeper</title>");
    expect(page.headers.get("content-security-policy")).toContain("default-src 'none'");
    expect((await fetch(new URL("/", url))).status).toBe(404);
    expect((await fetch(new URL(`/${"0".repeat(32)}/`, url))).status).toBe(404);
    expect(await statusFor(url, "pool.example")).toBe(404);
    expect(await statusFor(url, "localhost:8080")).toBe(200);
  });

  it("hear what is posted, and get answers to what they ask", async () => {
    const url = await serve();
    const stream = (await fetch(new URL("events", url))).body?.getReader();
    const heard = async (): Promise<string> => new TextDecoder().decode((await stream?.read())?.value);
    expect(await heard()).toBe(": open\n\n");
    server?.post("news");
    expect(await heard()).toBe("data: news\n\n");
    const answer = await fetch(new URL("messages", url), { method: "POST", body: '{"id":1}' });
    expect(await answer.json()).toEqual({ message: { id: 1 } });
    await stream?.cancel();
  });

  it("read a snapshot as VS Code's webview does, typed arrays included", () => {
    const log = { fromMs: 1, dropped: 0, events: [], before: [] };
    const push = encodePush({ kind: "snapshot", view, log, vitals: [] });
    const read = readTypedJson(typedJson({ kind: "push", push }));
    expect(read).toEqual({ kind: "push", push });
  });
});

const words = new PoolWords("10.1.0.1:8301", { plane: "lan", cidr: [] });
const wan = {
  view: poolOf("wan", { fra: "fra-s1", ams: "ams-s1:failed" }),
  words: new PoolWords("10.1.0.1:8302", { plane: "wan", cidr: [] }),
};
const handlers = pageHandlers({
  poolOf: (id) => (id === "WAN" ? wan : { view, words }),
  readers: () => [],
  acceptCommand: () => undefined,
  history: () => Promise.resolve(null),
  cluster: () => expect.unreachable(),
  sendSnapshot: () => undefined,
});

it("names members and addresses of the pool that a request is about", async () => {
  await expect(handlers.forceLeaveCommands({ pool: "WAN", members: [1] })).rejects.toThrow(
    /ams-s1.* --from \S+:8302 --plane wan/,
  );
  await expect(handlers.openRecovery({ pool: "LAN", datacenter: "ams" })).rejects.toThrow(
    "peers-json URL_OF_A_SERVER_IN_ams",
  );
});

it("forces out the chosen members only", async () => {
  const everybody = Array.from({ length: view.count }, (_, id) => id);
  for (const id of everybody.slice(0, 20)) {
    const command = await handlers.forceLeaveCommands({ members: [id] }).catch(String);
    const filter = parseFilter(/--filter '?(.*?)'? --from/.exec(String(command))?.[1] ?? "");
    expect(everybody.filter((other) => filter.matches(view, other))).toEqual([id]);
  }
});

it("answers wishes that write something with the command that does it", async () => {
  await expect(handlers.chooseRuleSides({})).rejects.toThrow(
    "lanekeeper firewall --a dc1 --b dc2 --from 10.1.0.1:8301",
  );
  await expect(handlers.forceLeaveCommands({ members: [0, 1] })).rejects.toThrow(
    /force-leave --filter '"=[\w-]+" \| "=[\w-]+"' --from/,
  );
});
