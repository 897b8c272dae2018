import { readFileSync } from "node:fs";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { attachPool } from "../../../../../engine/io/network/attach.ts";
import { attachRequest } from "../../../../../engine/io/network/access/clusterAccess.ts";
import { RingAgent } from "../../../../../engine/io/network/api/ringAgent.ts";
import { isIncomplete } from "../../../../../engine/view/members/poolFacts.ts";

const page = (name: string): string =>
  readFileSync(`test/fixtures/cases/text/pages-of-a-ring/${name}`, "utf8");

/** Reads a server that has these pages, with a token of Consul in the environment. */
async function observe(pages: Readonly<Record<string, string>>, path = "") {
  const headers: IncomingHttpHeaders[] = [];
  const server = createServer((request, response) => {
    headers.push(request.headers);
    const body = pages[request.url ?? ""];
    response.writeHead(body === undefined ? 404 : 200).end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const http = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  const options = { http, ring: true, plane: "lan", cidr: [] } as const;
  const request = await attachRequest(undefined, options, { CONSUL_HTTP_TOKEN: "for-consul" });
  if (!request.ok) throw new Error(request.error);
  const attached = await attachPool(request.value);
  const view = attached.ok ? attached.value.snapshot() : undefined;
  if (attached.ok) await attached.value.detach();
  server.close();
  return { view, headers, problem: attached.ok ? undefined : attached.error.kind };
}

describe("a ring that is read by its page", () => {
  it.each(["memberlist.html", "memberlist.json"])(
    "shows the merge in %s, and gets no token",
    async (name) => {
      const { view, headers } = await observe({ "/memberlist": page(name) });
      expect(view?.findings.map(({ kind }) => kind)).toEqual(["pools"]);
      expect(JSON.stringify(headers)).not.toContain("for-consul");
    },
  );

  it.each(["/loki", "/loki/memberlist"])("is found at %s", async (path) => {
    const { view } = await observe({ "/loki/memberlist": page("own-memberlist.json") }, path);
    expect(view).toMatchObject({ count: 3, findings: [] });
  });

  it("is partly seen if a row isn't understood", async () => {
    const damaged = page("own-memberlist.json").replace('"Name"', '"Nome"');
    const { view } = await observe({ "/memberlist": damaged });
    expect(view && isIncomplete(view)).toBe(true);
  });

  it.each([
    {},
    { "/memberlist": "<html><title>Log in</title></html>" },
    { "/memberlist": "This instance doesn't use memberlist." },
    { "/api/v2/status": '{"cluster":{"peers":[],"status":"disabled"}}' },
  ])("is refused if the server has %o", async (pages) => {
    expect((await observe(pages)).problem).toBe("notAgent");
  });
});

it("reads a ring whose page appears later, and says when that page fails or goes away", async () => {
  const members = page("own-memberlist.json").replace("collectors/ring", "collectors/compactor");
  let status = 404;
  let hasIngesters = false;
  const server = createServer(({ url }, response) => {
    if (url === "/memberlist") response.end(members);
    else if (url === "/ring" && hasIngesters) response.end('{"shards":[]}');
    else response.writeHead(url === "/compactor/ring" ? status : 404).end('{"shards":[]}');
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const agent = RingAgent.at({ kind: "ringPage", url, tls: {} });
  onTestFinished(() => {
    agent.end();
    server.close();
  });
  const read = async () => {
    const reading = await agent.read();
    if (!reading.ok) throw new Error(reading.error.kind);
    const { ringCopy, problems } = reading.value;
    return { rings: ringCopy?.rings.map(({ role }) => role), problems: problems.map(({ kind }) => kind) };
  };

  expect(await read()).toEqual({ rings: undefined, problems: [] });

  status = 200;
  for (let times = 0; times < 12; times += 1) await read();
  expect(await read()).toEqual({ rings: ["compactor"], problems: [] });

  status = 500;
  expect(await read()).toEqual({ rings: undefined, problems: ["partial"] });

  hasIngesters = true;
  expect(await read()).toEqual({ rings: ["ingester"], problems: ["partial"] });

  status = 200;
  hasIngesters = false;
  expect(await read()).toEqual({ rings: ["compactor"], problems: ["partial"] });
  expect(await agent.read()).toMatchObject({ value: { unreadRings: [{ role: "ingester", isLost: true }] } });
});
