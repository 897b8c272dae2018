/** What the commands say about the captured pages of real rings. */
import { expect, it } from "vitest";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { MIMIR, serveRing } from "../../../support/capturedRing.ts";
import { runInProcess } from "../../../support/inProcess.ts";

const LOKI = ["10.77.1.11", "10.77.1.12"];

async function check(...words: string[]) {
  const { status, stdout } = await runInProcess("check-pool", ...words);
  return { status, stdout, headline: stdout.split("\n")[0] };
}

it.each([
  ["before-split", 0, "All 4 peers of this pool are healthy"],
  ["one-killed", 1, "writes still have enough replicas (replication factor 3)"],
  ["two-leaving", 1, "Writes fail for lack of replicas: of 3 ingesters"],
  ["two-left", 1, "a write needs 2 ingesters"],
  ["one-cut-off", 1, "mimir-ingester-c-0 runs, but is cut off"],
  ["wrong-addresses", 2, `mimir-ingester-b-0 (${LOOPBACK}.8.1) and mimir-ingester-c-0 (${LOOPBACK}.8.2)`],
])("%s exits with %d, whichever URL comes first", async (scene, code, words) => {
  const urls = await serveRing(scene);
  for (const order of [urls, urls.toReversed()]) {
    const { status, stdout } = await check(...order);
    expect([status, stdout]).toEqual([code, expect.stringContaining(words)]);
    expect(stdout).not.toContain("wasn't read");
  }
});

it.each(["split-early", "split"])(
  "%s has both sides, says that writes fail, and forgets nothing",
  async (scene) => {
    const urls = await serveRing(scene);
    const { status, headline, stdout } = await check(...urls);
    expect([status, headline]).toEqual([
      1,
      expect.stringMatching(/split in two: mimir-distributor-0 and mimir-ingester-a-0 on one side/),
    ]);
    expect(stdout).toContain(
      "mimir-ingester-b-0 and mimir-ingester-c-0 run, but not in the ring of mimir-distributor-0 and mimir-ingester-a-0. Writes fail",
    );
    expect(stdout).not.toMatch(/forget=|merge\b/);
    expect((await runInProcess("force-leave", "--failed", ...urls)).stdout).toBe("");
  },
);

it("forgets an instance only if its own address was asked, or the user asks for that", async () => {
  const urls = await serveRing("one-killed");
  const [url = ""] = urls;
  const forget = `curl -d forget=mimir-ingester-c-0 ${url}/ingester/ring\n`;
  expect((await check(...urls)).stdout).toContain(forget);

  const { stdout } = await check(url);
  expect(stdout).not.toContain("forget=");
  expect(stdout).toContain(`lanekeeper force-leave --failed --http ${url}\n`);
  expect(await runInProcess("force-leave", "--failed", "--http", url)).toMatchObject({
    stdout: forget,
    stderr: expect.stringContaining("mimir-ingester-c-0 wasn't asked") as string,
  });
});

it("takes a URL that doesn't answer for the proof that its instance is dead, unless none answers", async () => {
  const urls = await serveRing("one-killed");
  const stdout = `curl -d forget=mimir-ingester-c-0 ${urls[0]}/ingester/ring\n`;
  for (const what of ["--failed", "mimir-ingester-c-0"]) {
    const all = await runInProcess("force-leave", what, ...urls.toReversed());
    expect(all).toMatchObject({ status: 0, stdout });
    expect(all.stderr).not.toContain("wasn't asked");
    expect(await runInProcess("force-leave", what, urls[3] ?? "")).toMatchObject({ status: 2, stdout: "" });
  }
});

it("names the pair while only one peer has given up another", async () => {
  const urls = await serveRing("before-split", MIMIR, (pages, ip) => {
    const list = JSON.parse(pages["/memberlist"] ?? "") as { SortedMembers: { Addr: string }[] };
    const SortedMembers = list.SortedMembers.filter(({ Addr }) => ip !== MIMIR[3] || Addr !== MIMIR[0]);
    return { ...pages, "/memberlist": JSON.stringify({ ...list, SortedMembers }) };
  });
  const { stdout } = await check(...urls);
  expect(stdout).toContain("mimir-ingester-c-0 doesn't list mimir-distributor-0");
  expect(stdout).not.toMatch(/but (?:is|are) cut off/);
});

it("judges a ring whose page it doesn't know, names its key, and prints no command for it", async () => {
  const urls = await serveRing("one-killed", MIMIR, (pages) => {
    const ingesters = {
      "mimir-ingester-a-0": { addr: "10.77.1.12:9095", timestamp: 1_000 },
      "mimir-ingester-c-0": { addr: "10.77.2.12:9095", timestamp: 900 },
    };
    return {
      ...pages,
      "/memberlist":
        pages["/memberlist"]?.replace('"Store":{', '$&"collectors/sorter":{"CodecID":"ringDesc"},') ?? "",
      "/memberlist?format=json&viewKey=collectors%2Fsorter": JSON.stringify({ ingesters }),
    };
  });
  const { stdout, stderr } = await runInProcess("force-leave", "--failed", ...urls);
  expect(stdout).toBe(`curl -d forget=mimir-ingester-c-0 ${urls[0]}/ingester/ring\n`);
  expect(stderr).toContain("doesn't know the page of the ring collectors/sorter");
  expect((await check(...urls)).stdout).toContain("collectors/sorter");
});

it("judges a ring whose page this member doesn't serve, and forgets on a member that does", async () => {
  const [url = ""] = await serveRing("before-split", MIMIR.slice(0, 1), (pages) => {
    const ingesters = {
      "mimir-ingester-b-0": { addr: "10.77.2.11:9095", timestamp: 1_000 },
      "mimir-store-gateway-1": { addr: "10.77.3.1:9095", timestamp: 900 },
    };
    return {
      ...pages,
      "/memberlist":
        pages["/memberlist"]?.replace('"Store":{', '$&"store-gateway":{"CodecID":"ringDesc"},') ?? "",
      "/memberlist?format=json&viewKey=store-gateway": JSON.stringify({ ingesters }),
    };
  });
  expect(await check(url)).toMatchObject({
    status: 1,
    headline: expect.stringContaining("mimir-store-gateway-1") as string,
  });
  expect((await runInProcess("force-leave", "--failed", url)).stdout).toBe(
    `curl -d forget=mimir-store-gateway-1 http://${LOOPBACK}.2.11:8080/store-gateway/ring\n`,
  );
});

it("gives no all-clear if a gossiped ring can be read in neither way", async () => {
  const [url = ""] = await serveRing("before-split", MIMIR.slice(0, 1), (pages) => ({
    ...pages,
    "/memberlist":
      pages["/memberlist"]?.replace('"Store":{', '$&"store-gateway":{"CodecID":"ringDesc"},') ?? "",
  }));
  const { status, stdout } = await check(url);
  expect(stdout).toContain("the store-gateway ring");
  expect(status).toBe(2);
});

it("forgets the other cluster's instances in each ring after a separation", async () => {
  const [url = ""] = await serveRing("cut-apart", LOKI);
  const { stdout } = await runInProcess("force-leave", "loki-3", "--from", url);
  expect(stdout).toBe(`curl -d forget=loki-3 ${url}/ring\ncurl -d forget=loki-3 ${url}/distributor/ring\n`);
});

it.each([
  ["one-killed", "/metrics", /.+/s, "", 1, "the replication factor wasn't read"],
  ["two-left", "/metrics", /.+/s, "", 2, "one ingester, which is enough only with replication factor 1"],
  ["two-leaving", "/metrics", /.+/s, "", 1, "Writes fail for lack of replicas"],
  ["before-split", "/ingester/ring", /.+/s, "<html>Sign in</html>", 2, "didn't show its ring"],
  [
    "before-split",
    "/ingester/ring",
    /[\d.]+:9095/g,
    "172.17.0.2:9095",
    1,
    "one address in the ingester ring",
  ],
  ["one-killed", "/ingester/ring", /UNHEALTHY/, "ACTIVE", 1, "mimir-ingester-c-0 is unhealthy"],
  [
    "one-killed",
    "/ingester/ring",
    /UNHEALTHY|(?<="now":")[^"]+/g,
    "ACTIVE",
    2,
    "mimir-ingester-c-0 takes no writes",
  ],
])("%s with another %s (%s)", async (scene, path, part, other, code, words) => {
  const urls = await serveRing(scene, MIMIR.slice(0, 1), (pages) => ({
    ...pages,
    [path]: pages[path]?.replace(part, other) ?? "",
  }));
  const { status, stdout } = await check(...urls);
  expect([status, stdout]).toEqual([code, expect.stringContaining(words)]);
});

/** The ingesters of zones b and c are read-only. */
function withReadOnly(pages: Readonly<Record<string, string>>): Record<string, string> {
  const ring = pages["/ingester/ring"]?.replace(/("mimir-ingester-[bc]-0"[^}]*"read_only":)false/g, "$1true");
  return { ...pages, "/ingester/ring": ring ?? "" };
}

it.each([
  ["with", "take none. They are read-only. With replication factor 3", {}],
  ["without", "are read-only. Only one zone takes writes.", { "/metrics": "" }],
])("names read-only ingesters that writes need, %s the replication factor", async (_, words, more) => {
  const urls = await serveRing("before-split", MIMIR, (pages) => ({ ...withReadOnly(pages), ...more }));
  const { status, stdout } = await check(...urls);
  expect([status, stdout]).toEqual([1, expect.stringContaining(words)]);
  expect(stdout).toContain("Make mimir-ingester-b-0 and mimir-ingester-c-0 take writes again");
});

it.each([
  ["LEAVING", 0, "no unhealthy instance"],
  ["UNHEALTHY", 1, "writes still have enough replicas"],
])(
  "doesn't count a read-only ingester in each zone that is %s against writes",
  async (state, code, words) => {
    const scaledDown = (pages: Readonly<Record<string, string>>) => {
      const { shards } = JSON.parse(pages["/ingester/ring"] ?? '{"shards":[]}') as {
        shards: { id: string }[];
      };
      const going = shards.map((each, at) => ({
        ...each,
        id: each.id.replace(/0$/, "1"),
        address: `10.77.3.${at + 1}:9095`,
        read_only: true,
        state,
      }));
      return { ...pages, "/ingester/ring": JSON.stringify({ shards: [...shards, ...going] }) };
    };
    const { status, stdout } = await check(
      ...(await serveRing("before-split", MIMIR.slice(0, 1), scaledDown)),
    );
    expect([status, stdout]).toEqual([code, expect.stringContaining(words)]);
  },
);

it("takes other addresses of all instances for a second network", async () => {
  const elsewhere = (pages: Readonly<Record<string, string>>) =>
    Object.fromEntries(
      Object.entries(pages).map(([path, page]) => [path, page.replace(/10\.77(?=[\d.]+:9095)/g, "172.17")]),
    );
  expect((await check(...(await serveRing("before-split", MIMIR, elsewhere)))).status).toBe(0);
});
