/** What earlier releases kept in VS Code opens whole in this build; what a newer release kept there says so and stays. */
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { afterEach, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { entryText } from "../../engine/incidents/journal.ts";
import { entriesIn } from "../../engine/incidents/past/journalLog.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { PoolSecrets } from "../../extension/pools/secrets.ts";
import { backgroundOf } from "../../engine/incidents/track.ts";
import { acceptArgument } from "../../engine/observe/monitor/decision.ts";
import { Decisions } from "../../engine/observe/monitor/decisions.ts";
import { Journals } from "../../engine/observe/monitor/journals.ts";
import { WorkspaceLogs } from "../../extension/pools/workspaceLogs.ts";
import { WorkspaceStore } from "../../extension/pools/workspaceStore.ts";
import { StoredState, TITLES } from "../../extension/workbench/storedState.ts";
import { reportOn, wholeOf } from "../engine/view/judged.ts";
import { Editor, Memento, Secrets } from "../support/vscode/editor.ts";
import { numbered, poolOf } from "../webview/overview/scenes.ts";
import { listening, STORED, User } from "./user.ts";

const POOL = "lan/127.93.1.1:7946";
const KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";
const TOKEN = new TextEncoder().encode("a-token");
const sample = storedIn("vscode-workspace-state.json");
const federation = storedIn("vscode-federation.json");
const cluster = storedIn("vscode-cluster.json");
const { "lanekeeper.versions": _versions, ...watch } = storedIn("vscode-watch.json");
const { "lanekeeper.versions": _journalVersions, ...journal } = storedIn("vscode-journal.json");
const workspace = { ...sample, "lanekeeper.quietPools": [POOL] };
/** Without pools of a last session, so that no editor here can have a reason to ask the sample's address. */
const unasked = { ...workspace, "lanekeeper.attachedPools": [] };
const global = { "lanekeeper.lastDialect": "iptables" };
const secrets = { [`lanekeeper.gossipKey.${POOL}`]: KEY, [`lanekeeper.token.${POOL}`]: "a-token" };
/** A finding of the sample's configs. */
const PLACE = { path: "dc1/agent.hcl", range: { startLine: 3, startColumn: 14, endLine: 3, endColumn: 25 } };
const demo = path.join(STORED, "lint");
const editors: Editor[] = [];
afterEach(async () => {
  await Promise.all(editors.splice(0).map((editor) => editor.close()));
});

function storedIn(file: string): Record<string, unknown> {
  return JSON.parse(readFileSync(path.join(STORED, file), "utf8")) as Record<string, unknown>;
}

function open(...words: ConstructorParameters<typeof Editor>): Editor {
  const editor = new Editor(...words);
  editors.push(editor);
  return editor;
}

/** The secrets that the editor's workspace has after its migration. */
async function secretsOf({ secrets: storage, workspaceState }: Editor): Promise<PoolSecrets> {
  const owner = () => workspaceState.get("lanekeeper.secretOwner") as { workspace: string };
  await expect.poll(owner).toBeDefined();
  return new PoolSecrets(storage, workspaceState, owner().workspace);
}

it("shows the pools, runbooks and rule sets of before", async () => {
  const editor = open(demo, { workspace: unasked, global, secrets });
  await expect
    .poll(() => editor.rows("lanekeeper.pools"), { timeout: 10_000 })
    .toContainEqual(expect.stringContaining("1 of 10: Remove what rejoins the pools"));
  const rows = await editor.rows("lanekeeper.pools");
  expect(rows.at(-1)).toBe("dc1 LAN: not observed");
  expect(await editor.tooltips("lanekeeper.pools")).toContain("Click to observe dc1 LAN at 127.93.1.1:7946.");
  expect(rows).toContainEqual(expect.stringContaining("nftables"));
  for (const name of ["dc1-client-1", "dc2-client-3", "rules.sh"]) expect(rows.join("\n")).toContain(name);
  expect(editor.said).toEqual([]);
});

it("shows a cluster with two ways in as one row, and removes both with their secrets", async () => {
  const token = "lanekeeper.token.api/lan/http://127.93.1.1:8500";
  const editor = open(demo, { workspace: cluster, secrets: { [token]: "a-token" } });
  expect(await editor.rows("lanekeeper.pools")).toEqual(["dc1 LAN: not observed"]);
  expect(await editor.tooltips("lanekeeper.pools")).toContain("Click to observe dc1 LAN at 127.93.1.1:8301.");
  expect(await (await secretsOf(editor)).token("api/lan/http://127.93.1.1:8500")).toEqual(TOKEN);

  await editor.run("lanekeeper.pool.remove");
  expect(await editor.rows("lanekeeper.pools")).toEqual([]);
  // Only the original is left, for workspaces that haven't been opened yet.
  expect(await editor.secrets.keys()).toEqual([token]);
});

it("calls a federation by its name of before", async () => {
  const editor = open(demo, { workspace: { ...unasked, ...federation } });
  expect(await editor.rows("lanekeeper.pools")).toContain("dc1 and dc2: not observed");
  expect(await editor.tooltips("lanekeeper.pools")).toContain(
    "Click to observe dc1 and dc2 at 127.93.1.1:7946.",
  );
});

it("goes on with the journal of before, and ends its open incident", () => {
  const journals = new Journals(new WorkspaceStore(new Memento(federation)));
  const servers = [
    { cluster: "dc1", size: 3, running: 3, leader: "dc1-s3", mayFail: 1, areFollowersRead: true },
  ];
  const healthy = reportOn({ ...poolOf("lan", { dc1: "dc1-s1 dc1-s2 dc1-s3" }), servers });
  for (let seconds = 1_200; seconds < 1_320; seconds += 5)
    journals.follow(POOL, [], healthy, seconds * 1_000);

  expect(entriesIn(journals.logOf(POOL)).map((entry) => textOf(entryText(entry)))).toEqual([
    "Quorum lost in dc1 (recovered after 3 min)",
    "dc1-s3 became the leader of dc1",
    "Not watched for 10 min",
    "Server down: dc1-s2 (recovered within 4 min)",
    "Not watched for 3 min",
  ]);
});

it("has a stored journal's events and open incident, and the cluster's servers", () => {
  const id = "named/prod/lan/127.93.1.1:8301";
  const memento = new Memento(journal);
  const store = new WorkspaceStore(memento);
  const log = new Journals(store, new WorkspaceLogs(memento)).logOf(id);

  expect(entriesIn(log).map((entry) => textOf(entryText(entry)))).toEqual(["Server down: srv-2 (ongoing)"]);
  expect(log.events.filter(({ kind }) => kind === "memberFailed").map(({ member }) => member)).toEqual([
    "web-2",
    "srv-2",
    "srv-2.dc1",
  ]);
  expect(store.read("servers")?.[0]?.lists).toMatchObject([
    { size: 3, servers: [{ name: "srv-2", state: "crashed" }, { name: "srv-1" }, { name: "srv-3" }] },
  ]);
});

it("keeps a stored outage open until as many servers run as before", () => {
  const journals = new Journals(new WorkspaceStore(new Memento(storedIn("vscode-outage.json"))));
  const id = "api/lan/http://127.93.1.1:8500";
  let nowMs = Date.parse("2027-01-04T12:00:00Z");
  const watch = (count: number): number => {
    const servers = [
      {
        cluster: "dc1",
        size: count,
        running: count,
        leader: "dc1-s1",
        mayFail: count - 2,
        areFollowersRead: true,
      },
    ];
    const report = reportOn({ ...poolOf("lan", { dc1: numbered("dc1-s", count) }), servers });
    for (let times = 0; times < 60; times += 1) journals.follow(id, [], report, (nowMs += 5_000));
    return journals.incidentsOf(id).length;
  };

  expect([watch(2), watch(3)]).toEqual([1, 0]);
});

it("goes on with the block of a stored merge", async () => {
  const editor = open(demo, {
    workspace: { ...storedIn("vscode-merge.json"), "lanekeeper.attachedPools": [] },
  });
  await expect
    .poll(() => editor.rows("lanekeeper.pools"), { timeout: 10_000 })
    .toEqual(
      expect.arrayContaining([
        "Separate east | west: pool not observed · 1 of 8: Isolate",
        "west: west-1, west-2",
      ]),
    );
  expect(editor.said).toEqual([]);
});

it("remembers a stored merge, although the other side is no longer listed", () => {
  const background = backgroundOf(
    new Journals(new WorkspaceStore(new Memento(storedIn("vscode-merge.json")))).trackingOf([POOL]),
  );
  expect(background.merges?.map(({ plane }) => plane)).toEqual(["lan"]);
  const east = poolOf("lan", { east: "east-1 east-2 east-3" }, background.merges?.[0]?.sinceMs);

  const [problem] = makeReport({ cluster: wholeOf(east), background }).problems;
  expect([problem?.kind, problem?.merge?.sides.map(({ name }) => name)]).toEqual([
    "pastMerge",
    ["east", "west"],
  ]);
});

it("remembers which pools were observed last", async () => {
  // The pool is a port of our own, should anything be asked after all.
  const ear = createServer((socket) => socket.destroy());
  const [host, port] = (await listening(ear)).split(":");
  const [pool] = sample["lanekeeper.knownPools"] as readonly object[];
  const state = { ...workspace, "lanekeeper.knownPools": [{ ...pool, host, port: Number(port) }] };
  const editor = open(demo, { workspace: state }, { "lanekeeper.observe.onStartup": "ask" });
  expect(editor.said).toEqual(["Observed when this window was last closed: dc1 LAN"]);
  ear.close();
});

it("writes rules in the format that was chosen last", async () => {
  const editor = open(demo, { global });
  await generateRules(editor);
  expect(await editor.rows("lanekeeper.pools")).toContainEqual(expect.stringContaining("iptables"));
});

it("reads the secrets of before, and stores their version from now on", async () => {
  const editor = open(demo, { workspace: unasked, secrets });
  const pools = await secretsOf(editor);
  expect(await pools.keys(POOL)).toEqual([new TextEncoder().encode("0123456789abcdef")]);
  expect(await pools.token(POOL)).toEqual(TOKEN);
  expect(await pools.isSettled(POOL)).toBe(true);
  await pools.storeToken(POOL, "another");
  const { prefix } = editor.workspaceState.get("lanekeeper.secretOwner") as { prefix: string };
  expect(await editor.secrets.get(`lanekeeper.token.${prefix}${POOL}`)).toBe("another");
  expect(await editor.secrets.get(`lanekeeper.tokenVersion.${prefix}${POOL}`)).toBe("1");
});

it("finds a workspace's own secrets by its stored prefix", async () => {
  const state = new Memento(storedIn("vscode-secret-owner.json"));
  const storage = new Secrets({
    [`lanekeeper.token.5d0c1f6e-3b7a-4c29-9e41-8a2f6b0d7c13/${POOL}`]: "a-token",
  });
  expect(await new PoolSecrets(storage, state, "file:///srv/ops").token(POOL)).toEqual(TOKEN);
});

const declared = { "lanekeeper.pools": [{ name: "dc1", kind: "serf", seed: "127.93.1.1:7946" }] };
const memories = { "lanekeeper.poolMemories": [[POOL, {}]] };

it.each([
  ["lists the pool in its settings", true, { "lanekeeper.attachedPools": [] }, declared],
  ["has observed the pool of another extension", true, memories, {}],
  ["lists other pools", false, cluster, {}],
  ["is new, and lists the pool in its settings", false, {}, declared],
])("gives the secrets of before to a workspace that %s: %s", async (_what, gets, state, settings) => {
  const pools = await secretsOf(open(demo, { workspace: state, secrets }, settings));
  expect(await pools.token(POOL)).toEqual(gets ? TOKEN : undefined);
});

it("keeps the tokens of a runbook's sides until it is removed", async () => {
  const [one] = sample["lanekeeper.runbooks"] as readonly { journal: { case: { id: string } } }[];
  const ids = ["a", "b"].map((side) => `runbook/${one?.journal.case.id}/${side}`);
  const editor = open(demo, {
    workspace: { "lanekeeper.runbooks": [{ ...one, api: { scheme: "http", port: 8500, tls: {} } }] },
    secrets: Object.fromEntries(ids.map((id) => [`lanekeeper.token.${id}`, "a-token"])),
  });
  const pools = await secretsOf(editor);
  expect(await Promise.all(ids.map((id) => pools.token(id)))).toEqual([TOKEN, TOKEN]);

  await expect.poll(() => editor.children("lanekeeper.pools"), { timeout: 10_000 }).toHaveLength(1);
  await editor.run("lanekeeper.unmix.remove", (await editor.children("lanekeeper.pools"))[0]);
  expect(await editor.secrets.keys()).toEqual([]);
});

it("leaves secrets of a newer release alone, and says why the pool cannot be read", async () => {
  const newer = {
    [`lanekeeper.gossipKey.${POOL}`]: "something new",
    [`lanekeeper.gossipKeyVersion.${POOL}`]: "2",
    [`lanekeeper.token.${POOL}`]: "something new",
    [`lanekeeper.tokenVersion.${POOL}`]: "2",
  };
  const storage = new Secrets(newer);
  const pools = new PoolSecrets(storage, new Memento(), "");
  await pools.migrate(() => [POOL]);
  const says = /^A newer version of Lanekeeper saved the pool's \w+/;
  await expect(pools.keys(POOL)).rejects.toThrow(says);
  await expect(pools.token(POOL)).rejects.toThrow(says);
  await expect(pools.store(POOL, KEY)).rejects.toThrow(says);
  await expect(pools.storeToken(POOL, "another")).rejects.toThrow(says);
  for (const [entry, value] of Object.entries(newer)) expect(await storage.get(entry)).toBe(value);
  await pools.forget(POOL);
  expect(await pools.token(POOL)).toBeUndefined();
});

const everything = {
  ...journal,
  ...watch,
  ...cluster,
  ...workspace,
  ...federation,
  ...global,
  ...storedIn("vscode-cluster-ids.json"),
  ...storedIn("vscode-secret-owner.json"),
  ...storedIn("vscode-answers.json"),
  ...storedIn("vscode-pools-apart.json"),
};

it("keeps the answers that hold, and not one that has lapsed", () => {
  const state = new StoredState(new Memento(storedIn("vscode-answers.json")), expect.unreachable);
  expect(new Decisions(new WorkspaceStore(state)).active(Date.now()).map(acceptArgument)).toEqual([
    "leftovers=20",
  ]);
});

it("has a sample of everything that the extension stores", () => {
  expect(Object.keys(everything).sort()).toEqual(Object.keys(TITLES).sort());
});

it.each(Object.entries(everything))("keeps %s with a version", async (entry, value) => {
  const said: string[] = [];
  const memento = new Memento({ [entry]: value });
  const state = new StoredState(memento, (message) => said.push(message));
  expect(state.get(entry)).toEqual(value);
  await state.update(entry, value);
  // As it was before, so that release 0.1.0 can read it again.
  expect(memento.get(entry)).toEqual(value);
  expect(memento.get("lanekeeper.versions")).toEqual({ [entry]: 1 });

  const versions = { [entry]: 2 };
  const newer = new Memento({ [entry]: "something new", "lanekeeper.versions": versions });
  const kept = new StoredState(newer, (message) => said.push(message));
  expect(said).toEqual([
    expect.stringMatching(/^A newer version of Lanekeeper saved [A-Za-z ]+\. Update the extension/),
  ]);
  expect(kept.get(entry, "nothing")).toBe("nothing");
  await kept.update(entry, value);
  expect(kept.get(entry)).toEqual(value);
  expect([newer.get(entry), newer.get("lanekeeper.versions")]).toEqual(["something new", versions]);
});

it("works beside what a newer release stored, and changes none of it", async () => {
  const entries = Object.keys({ ...workspace, ...storedIn("vscode-secret-owner.json") });
  const before = {
    ...Object.fromEntries(entries.map((entry) => [entry, { format: "new" }])),
    "lanekeeper.versions": Object.fromEntries(entries.map((entry) => [entry, 2])),
  };
  const editor = open(demo, { workspace: before });
  expect(editor.said).toEqual([expect.stringContaining("remembered pools")]);
  await generateRules(editor);
  expect(await editor.rows("lanekeeper.pools")).toContainEqual(expect.stringContaining("nftables"));
  for (const [entry, value] of Object.entries(before))
    expect(editor.workspaceState.get(entry)).toEqual(value);
});

it("leaves a runbook of a newer release alone beside one that it can read", async () => {
  const [one] = sample["lanekeeper.runbooks"] as readonly { readonly journal: object }[];
  const newer = { ...one, journal: { ...one?.journal, version: 2, somethingNew: true } };
  const editor = open(demo, { workspace: { ...unasked, "lanekeeper.runbooks": [newer, one] } });
  await expect.poll(() => editor.said).toEqual([expect.stringContaining("runbooks of dc1 LAN")]);
  const runbook = (await editor.children("lanekeeper.pools"))[0];
  expect(await editor.rows("lanekeeper.pools")).toContainEqual(
    expect.stringContaining("1 of 10: Remove what rejoins the pools"),
  );
  await editor.run("lanekeeper.unmix.remove", runbook);
  expect(editor.workspaceState.get("lanekeeper.runbooks")).toContainEqual(newer);
});

it.each([
  ["a newer baseline", "known.json", '{"version":2}', "createBaseline", []],
  ["a newer baseline", "known.json", '{"version":2}', "addToBaseline", [PLACE]],
  ["a baseline that cannot be read", "known.json", '{"version":1,"findings":[', "addToBaseline", [PLACE]],
  ["a newer lanekeeper.yaml", "lanekeeper.yaml", "version: 2\n", "override", [PLACE.path, "GM606"]],
])("does not change %s", async (_what, name, text, command, words) => {
  const user = new User();
  const folder = path.join(user.folder, "lint");
  writeFileSync(path.join(folder, name), text);
  const editor = open(folder, {}, { "lanekeeper.lint.baseline": "known.json" });
  await editor.run(`lanekeeper.lint.${command}`, ...words);
  expect(editor.said).toEqual([
    expect.stringMatching(new RegExp(`^${name}: (?:a newer Lanekeeper wrote it|it isn't JSON)`)),
  ]);
  expect(readFileSync(path.join(folder, name), "utf8")).toBe(text);
  await user.leave();
});

/** Writes rules between the two lanes of the workspace that would meet. */
async function generateRules(editor: Editor): Promise<void> {
  await editor.lint("dc2/agent.hcl");
  const view = "lanekeeper.agentConfigs";
  const lanes = await editor.children(view);
  const below = (await Promise.all(lanes.map((lane) => editor.children(view, lane)))).flat();
  await editor.run(
    "lanekeeper.firewall.generate",
    below.find((row) => "lanes" in row),
  );
}
