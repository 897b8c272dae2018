/** Named clusters as a user has them: `connect`, and then other commands with the name. */
import { readFileSync, writeFileSync } from "node:fs";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { User } from "../../../../promises/user.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { StandInCluster } from "../../../../support/standInCluster.ts";
import { alertmanagerPages, peerIp, servePeers } from "../../../../support/standInPeers.ts";

let user: User;
let fra: StandInCluster;
let ams: StandInCluster;
let urls: [string, string, string];

const run = (line: string, variables = {}) =>
  user.run(`lanekeeper() { command lanekeeper "$@" --clusters-file names.yaml; }; ${line}`, variables);
const saved = (): string => readFileSync(`${user.folder}/names.yaml`, "utf8");
const save = (text: string): void => writeFileSync(`${user.folder}/names.yaml`, text);
const entry = (name: string, ...addresses: string[]): string =>
  `${name}:\n  addresses: [${addresses.join(", ")}]\n  token-file: token.txt\n  cluster-id: aaaaaaaa-2222-3333-4444-555555555555\n`;

/** An agent of ams answers at the address of fra-2. */
beforeEach(async () => {
  user = new User();
  onTestFinished(() => user.leave());
  [fra, ams] = [new StandInCluster("fra", `${LOOPBACK}.1`), new StandInCluster("ams", `${LOOPBACK}.2`)];
  fra.meshId = "aaaaaaaa-2222-3333-4444-555555555555.consul";
  ams.meshId = "bbbbbbbb-2222-3333-4444-555555555555.consul";
  writeFileSync(`${user.folder}/token.txt`, fra.token);

  const first = await fra.serve("fra-1");
  const port = Number(new URL(first).port);
  urls = [
    first,
    await ams.serve("ams-1", fra.agent("fra-2").ip, port),
    await fra.serve("fra-3", undefined, port),
  ];
});

it("saves only spares that prove to be of the cluster, and prints the command that saves a variable's token", async () => {
  const variables = { CONSUL_HTTP_ADDR: urls[0], CONSUL_HTTP_TOKEN: fra.token };
  writeFileSync(`${user.folder}/prod.token`, "of-an-earlier-prod");
  const { code, out, err } = await run("lanekeeper connect prod --yes", variables);
  expect(saved()).toContain("prod-2.token");
  expect(code, err).toBe(0);
  expect(saved()).toContain(`addresses: [${urls[0]}, ${urls[2]}]\n  cidr: [${LOOPBACK}.1.0/24]\n`);
  expect(saved() + out + err).not.toContain(fra.token);
  expect([...ams.tokens]).toEqual([]);

  const saveToken = /\(umask.*/.exec(out)?.[0] ?? "false";
  const checked = await run(`${saveToken} && lanekeeper check-pool prod`, { CONSUL_HTTP_TOKEN: fra.token });
  expect([checked.code, checked.out.split("\n")[0]], checked.err).toEqual([0, "[ OK ] fra is healthy"]);
});

it("saves nothing without an answer to its question, or while a merge is suspected", async () => {
  save("# none\n");
  const unasked = await run(`lanekeeper connect prod ${urls[0]} --token-file token.txt`);
  expect([unasked.code, unasked.out]).toEqual([2, expect.stringContaining(`${LOOPBACK}.1.0/24`)]);

  fra.agents.push(
    ...new StandInCluster("fra", `${LOOPBACK}.3`).agents.map((each) => ({
      ...each,
      name: `other-${each.name}`,
      raft: "removed" as const,
    })),
  );
  const merged = await run(`lanekeeper connect prod ${urls[0]} --token-file token.txt --yes`);
  expect([merged.code, merged.err]).toEqual([1, expect.stringContaining("members of another cluster")]);
  expect(saved()).toBe("# none\n");
});

it("reads a spare when the first address is dead, and gives the token to none of another cluster", async () => {
  save(entry("prod", ...urls));
  fra.kill("fra-1");
  fra.agent("fra-1").raft = "removed";
  fra.agent("fra-3").raft = "leader";
  // As after a merge, the stranger has the dead address as a Raft peer.
  ams.agent("ams-2").ip = fra.agent("fra-1").ip;

  const { code, out, err } = await run("lanekeeper check-pool prod");
  expect([code, out, err]).toEqual([
    1,
    expect.stringContaining("fra-1"),
    expect.stringContaining(`reads ${urls[2]}`),
  ]);
  expect([...ams.tokens]).toEqual([]);

  const recovery = await run("lanekeeper peers-json prod");
  expect([recovery.code, recovery.out]).toEqual([1, ""]);
  expect(recovery.err).toMatch(/read through fra-3 at[^]*nothing to recover/);
});

it("asks the server that is to be stopped itself, with the entry's token, and no stranger or stand-in", async () => {
  save(entry("prod", urls[0], urls[2]));
  const stop = (server: string) => run(`lanekeeper check-pool prod --ok-to-stop ${server}`);
  const yes = { code: 0, out: expect.stringContaining("fra-3") as string };
  expect(await stop("--server fra-3")).toMatchObject(yes);
  expect(await stop(`--server ${fra.agent("fra-3").ip}`)).toMatchObject(yes);

  expect((await stop("")).err).toContain("--ok-to-stop --server SERVER");
  expect(await stop("--server fra-2")).toMatchObject({
    code: 2,
    out: expect.stringContaining("doesn't belong") as string,
  });
  fra.kill("fra-1");
  expect(await stop("--server fra-1")).toMatchObject({
    code: 2,
    out: expect.stringContaining("Can't tell") as string,
  });
  expect([...ams.tokens]).toEqual([]);
});

it("takes a token in quotes, and names the line of a key file that has no key", async () => {
  save(entry("prod", urls[0]));
  writeFileSync(`${user.folder}/token.txt`, `"${fra.token}"\n`);
  expect(await run("lanekeeper check-pool prod")).toMatchObject({ code: 0 });

  save(`prod: { addresses: [${LOOPBACK}.1.1:1], key-file: token.txt }`);
  expect((await run("lanekeeper check-pool prod")).err).toContain("token.txt: line 1: ");
});

it("says that the data was replaced if the ID isn't the entry's, and saves the new one only with an address", async () => {
  save(entry("prod", urls[0]));
  fra.meshId = "cccccccc-2222-3333-4444-555555555555.consul";
  const replaced = expect.stringContaining("its ID was aaaaaaaa, and is now cccccccc") as string;
  expect(await run("lanekeeper check-pool prod")).toMatchObject({ code: 2, err: replaced });
  expect(await run("lanekeeper connect prod --yes")).toMatchObject({ code: 1, err: replaced });
  expect([saved(), [...fra.tokens]]).toEqual([entry("prod", urls[0]), []]);

  const rebuilt = await run(`lanekeeper connect prod ${urls[0]} --token-file token.txt --yes`);
  expect(rebuilt.out).toContain("This isn't the cluster that is saved as prod");
  expect(await run("lanekeeper check-pool prod")).toMatchObject({ code: 0 });
});

it("names a stranger at the first address, and `connect` drops only that address", async () => {
  save(entry("prod", urls[1], urls[2], urls[0]));
  const { code, out } = await run("lanekeeper check-pool prod");
  expect([code, out]).toEqual([2, expect.stringContaining(`${urls[1]} doesn't belong to prod`)]);

  fra.kill("fra-1");
  fra.meshId = undefined;
  await run("lanekeeper connect prod --yes");
  expect(saved()).toContain(`addresses: [${urls[2]}, ${urls[0]}]`);
  expect(saved()).toMatch(/cluster-id: aaaaaaaa[^]*datacenter: fra/);
  expect([...ams.tokens]).toEqual([]);
});

it.each([
  ["123 123 123", 0, "All 3 peers"],
  ["- 23 23", 1, `Peer ${peerIp(1)} is missing`],
])("reads every Alertmanager of an entry, whose peers list %s", async (lists, code, headline) => {
  const peers = await servePeers(alertmanagerPages, lists);
  save(`alerts: { addresses: [${peers.join(", ")}], spares: false }`);
  const { out, ...result } = await run("lanekeeper check-pool alerts");
  expect([result.code, out]).toEqual([code, expect.stringContaining(headline)]);
  expect(out).not.toContain("--accept");
});

it("saves Alertmanagers as peers, and not as spares", async () => {
  const peers = await servePeers(alertmanagerPages, "12 12");
  save("");
  await run(`lanekeeper connect alerts ${peers[0]} --yes`);
  expect(saved()).toContain(`addresses: [${peers.join(", ")}]\n`);
  expect(saved()).toContain("spares: false");
});

it("gives each of several clusters its own name in advice", async () => {
  writeFileSync(`${user.folder}/ams.txt`, ams.token);
  save(`${entry("prod", urls[0])}staging: { addresses: [${await ams.serve("ams-2")}], token-file: ams.txt }`);
  for (const [at, { agents, datacenter }] of [fra, ams].entries())
    agents.push({ name: `${datacenter}-web`, ip: `${LOOPBACK}.${at + 1}.9`, datacenter, status: "failed" });

  const { out } = await run("lanekeeper observe prod staging --once");
  expect([...out.matchAll(/lanekeeper accept .* (\S+ \S+)`/g)].map(([, words]) => words)).toEqual([
    "prod fra-web",
    "staging ams-web",
  ]);
});

it("prints one row for each name, and takes two names for one pool as a merge", async () => {
  save(`${entry("prod", urls[0])}bad:\n  token: x\n`);
  const { code, out } = await run("lanekeeper check-pool --all");
  expect([code, out]).toEqual([
    2,
    expect.stringMatching(/\[ \?\? \] bad .* line 6: .*\n +\[ OK \] prod +fra is healthy/),
  ]);

  save(entry("prod", urls[0]) + entry("staging", urls[2]));
  const both = await run("lanekeeper check-pool prod staging --format json");
  const merged = { verdict: "problem", check: { assessment: { outcome: "merged" } } };
  expect([both.code, JSON.parse(both.out)]).toMatchObject([1, { clusters: [merged, merged] }]);

  const observed = await run("lanekeeper observe prod staging --once");
  expect([observed.code, observed.out]).toEqual([
    3,
    expect.stringContaining("prod and staging are one pool"),
  ]);
});

it("accepts a condition for a name that no watcher has used, and completes names", async () => {
  save(entry("prod", urls[0]));
  fra.agents.push({ name: "web-1", ip: `${LOOPBACK}.1.9`, datacenter: "fra", status: "failed" });
  const { out } = await run("lanekeeper accept prod web-1 && lanekeeper check-pool prod");
  expect(out).toContain("Accepted: the absence of web-1.");

  const tab =
    'eval "$(lanekeeper completion bash)"; COMP_WORDS=(lanekeeper accept pr); COMP_CWORD=2; _lanekeeper; echo $COMPREPLY';
  const completed = await user.run(
    `mkdir lanekeeper && cp names.yaml lanekeeper/clusters.yaml && XDG_CONFIG_HOME=$PWD bash -c '${tab}'`,
  );
  expect(completed.out).toBe("prod\n");
});
