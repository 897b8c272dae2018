/**
 * What users stored with an earlier release opens whole in this build; what a newer release stored says so in one sentence and
 * stays as it is.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { userInfo } from "node:os";
import path from "node:path";
import { afterAll, assert, describe, expect, it } from "vitest";
import { parseEarlierAlerts } from "../../engine/service/alerts/earlierAlerts.ts";
import { parseJournal } from "../../engine/io/files/runbookFolder.ts";
import { readClustersFile } from "../../engine/io/network/access/clustersFile.ts";
import { listening, STORED, User } from "./user.ts";
import { toStoredJournal } from "../../engine/remediate/runbook/state/journal.ts";

const user = new User();
/** A port of our own that answers nothing, for commands that must refuse before they ask anybody. */
const ear = createServer((socket) => socket.destroy());
const nobody = listening(ear);
afterAll(async () => {
  await user.leave();
  ear.close();
});

const stored = (name: string): string => readFileSync(path.join(STORED, name), "utf8");
const NEWER =
  /a newer Lanekeeper wrote it, in format (?:2, and this one reads format 1|4, and this one reads format 3); it is left as it is/g;

describe("opens whole", () => {
  it("a recording", async () => {
    const wanted = ["finally state:alive = 6", "events memberFailed = 1", "ever findings P = 1"];
    const { code, err } = await user.run(
      `lanekeeper replay pool.lkrec ${wanted.map((each) => `--assert "${each}"`).join(" ")}`,
    );
    expect(err.match(/holds: /g), err).toHaveLength(3);
    expect(code).toBe(0);
  });

  it("a recording of two datacenters", async () => {
    const wanted = ["finally dc:fra state:alive = 4", "finally dc:ams = 1", "events memberFailed = 1"];
    const { code, out, err } = await user.run(
      `lanekeeper replay "$file" ${wanted.map((each) => `--assert "${each}"`).join(" ")}`,
      { file: path.join(STORED, "../v2/cluster.lkrec") },
    );
    expect([code, err.match(/holds: /g)?.length], err).toEqual([0, 3]);
    expect(out).toContain("fra can't reach ams, although its server is listed as alive");
  });

  it("a recording of version 3", async () => {
    const file = path.join(STORED, "../v3/incident.lkrec");
    const { code, out, err } = await user.run(
      `lanekeeper replay "$file" --assert "events memberFailed = 2"`,
      { file },
    );
    expect([code, err.match(/holds: /g)?.length], err).toEqual([0, 1]);
    expect(out).toMatch(/3 alive, 1 failed, 1 left {2}Server xa78c7432 \(243\.9\.5\.94\) is down/);
  });

  it("a named cluster with what its addresses must prove", async () => {
    const file = await readClustersFile(path.join(STORED, "clusters-with-proof.yaml"));
    assert(file.ok);
    expect(file.value.entries.get("prod")).toMatchObject({
      value: {
        datacenter: "dc1",
        servers: ["127.93.1.1", "127.93.1.2", "127.93.1.3"],
        members: { length: 3 },
      },
    });
  });

  it("named clusters, with every key", async () => {
    const file = await readClustersFile(path.join(STORED, "clusters.yaml"));
    assert(file.ok);
    const entries = [...file.value.entries.values()].map((entry) => (entry.ok ? entry.value : entry));
    expect(entries.map((entry) => Object.keys(entry).length)).toEqual([9, 3, 4, 5]);
    expect(entries[0]).toMatchObject({
      addresses: ["https://127.93.1.1:8501", "https://127.93.1.2:8501", "127.93.1.1:8301"],
      clusterId: ["2405b641-1d1d-fef8-ac68-c8a268597ec0"],
      tokenFile: path.resolve("/etc/lanekeeper/prod.token"),
    });
  });

  it("a runbook, with all that its journal has", async () => {
    const { code, out } = await user.run("lanekeeper unmix status runbook");
    expect([code, out.split("\n")[0]]).toEqual([0, "Step 5 of 10: Wait until failed"]);
    const text = stored("runbook/journal.json");
    const read = parseJournal(text);
    expect(read.ok && toStoredJournal(read.value)).toEqual(JSON.parse(text));
  });

  it("a recording with a member that was pruned", async () => {
    const wanted = ["finally state:alive = 3", "events memberFailed = 2", "events memberReaped = 1"];
    const { code, err } = await user.run(
      `lanekeeper replay outage.lkrec ${wanted.map((each) => `--assert "${each}"`).join(" ")}`,
    );
    expect([code, err.match(/holds: /g)?.length], err).toEqual([0, 3]);
  });

  it.each([
    ["addresses are assigned to its sides", "runbook-assigned"],
    ["cluster has got a new server", "short-cure-newcomer"],
  ])("a runbook whose %s", (_, folder) => {
    const text = stored(`${folder}/journal.json`);
    const read = parseJournal(text);
    expect(read.ok && toStoredJournal(read.value)).toEqual(JSON.parse(text));
  });

  it("an open alert that has counted servers, with the one that is down", () => {
    const alerts = parseEarlierAlerts(JSON.parse(stored("countedAlerts.json")));
    expect(alerts.map(({ incident }) => incident.symptoms)).toMatchObject([
      [{ kind: "serversDown", names: ["srv-3"] }],
    ]);
  });

  it("lanekeeper.yaml, with every key that it may have", async () => {
    const { code, out } = await user.run("cd lint && lanekeeper lint .");
    expect(code).toBe(1);
    expect(out).toContain("lan-join-other-datacenter");
    expect(out.match(/lan-gossip-on-public-address/g)).toHaveLength(3);
    expect(out).not.toContain("syntax");
  });

  it("a baseline, which knows the same findings", async () => {
    const { code, out } = await user.run("cd lint && lanekeeper lint . --baseline ../baseline.json");
    expect([code, out]).toEqual([0, expect.stringContaining("4 known findings in the baseline")]);
  });

  it("the status of a test cluster that still runs", async () => {
    const answer = stored("cluster-answer.json");
    const server = await clusterThatSays(answer, "old");
    const { code, out } = await user.run("lanekeeper cluster status --name old");
    server.close();
    const { status } = JSON.parse(answer) as { readonly status: object };
    expect([code, JSON.parse(out)]).toEqual([0, { version: 1, ...status }]);
  });
});

/** Files of a newer version, and the commands that read them or would write to them. */
const NEWER_FILES: readonly (readonly [name: string, text: string, lines: readonly string[]])[] = [
  [
    "newer.lkrec",
    stored("pool.lkrec").replace('"version":1', '"version":4'),
    ["replay newer.lkrec", "redact newer.lkrec"],
  ],
  [
    "newer/journal.json",
    stored("runbook/journal.json").replace('"version": 1', '"version": 2'),
    [
      "unmix status newer",
      "unmix next newer",
      "unmix say newer done",
      "unmix rehearse newer",
      "unmix verify --record newer --from $nobody",
    ],
  ],
  [
    "newer.json",
    stored("baseline.json").replace('"version": 1', '"version": 2'),
    ["lint lint --baseline newer.json", "lint lint --write-baseline newer.json"],
  ],
  [
    "configs/lanekeeper.yaml",
    "version: 2\nsomethingNew: true\n",
    ["lint configs", "rehearse configs", "lint lint --config configs/lanekeeper.yaml"],
  ],
];

describe.each(NEWER_FILES)("a newer %s", (name, text, lines) => {
  const file = path.join(user.folder, name);
  it.each(lines)("is left as it is by: lanekeeper %s", async (line) => {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    const { code, out, err } = await user.run(`lanekeeper ${line}`, {
      nobody: await nobody,
    });
    expect(err.match(NEWER), out + err).toHaveLength(1);
    expect([code, readFileSync(file, "utf8")]).toEqual([2, text]);
  });
});

it("is never overwrites by a new runbook", async () => {
  const plan = "lanekeeper unmix plan --a dc1 --b dc2 --from members.txt -o runbook";
  expect(await user.run(plan)).toMatchObject({ code: 2, err: expect.stringContaining("never overwrites") });
});

it("says that a test cluster belongs to a newer release", async () => {
  const server = await clusterThatSays('{"version":2}\n', "newer");
  const { code, err } = await user.run("lanekeeper cluster status --name newer");
  server.close();
  expect(err.match(NEWER), err).toHaveLength(1);
  expect(code).toBe(1);
});

/** Listens where the user's commands look for a cluster. */
async function clusterThatSays(answer: string, name: string): Promise<{ close(): void }> {
  const folder = path.join(path.dirname(user.folder), `lanekeeper-${userInfo().uid}`);
  mkdirSync(folder, { recursive: true });
  const server = createServer((socket) => socket.on("data", () => socket.write(answer)));
  await new Promise<void>((resolve) => server.listen(path.join(folder, `${name}.sock`), resolve));
  return server;
}
