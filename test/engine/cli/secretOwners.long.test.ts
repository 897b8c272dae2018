/**
 * Every command that takes a token or an auth key, beside two clusters that record what they get. fra is side A, and ams
 * is side B. Neither may ever get the secret of the other.
 */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect, createServer, type AddressInfo } from "node:net";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { freePort } from "../../../engine/io/network/transport/addresses.ts";
import { LiveMember } from "../../../engine/io/network/gossip/liveMember.ts";
import { serfAgent } from "../../../engine/protocol/serf/config.ts";
import { local } from "../../../engine/protocol/swim/config.ts";
import { surface } from "../../promises/surface.ts";
import { Commands } from "../../cases/commands.ts";
import { printed, User } from "../../promises/user.ts";
import { findAgent, skip } from "../../support/agents/agents.ts";
import { LOOPBACK } from "../../support/agents/loopback.ts";
import { startAgent } from "../../support/agents/start.ts";
import { serveApi } from "../../support/standInApi.ts";
import { StandInCluster } from "../../support/standInCluster.ts";

const [OF_FRA, OF_AMS] = ["token-of-fra", "token-of-ams"];
const BOTH = "--token-file fra.token --token-file-b ams.token";
const PLAN = "lanekeeper unmix plan --a fra --b ams -o unmix";
const PASTED = `${PLAN} members.txt >/dev/null &&`;
const NEXT = "lanekeeper unmix next unmix";

interface Row {
  /** A line of shell. `twoClusters` has its variables. */
  readonly line: string;
  /** The token that each cluster gets, if any. */
  readonly fra?: string;
  readonly ams?: string;
  readonly says?: string | RegExp;
  /** Each cluster has the server of the other among its Raft peers. */
  readonly isOneRaft?: boolean;
  /** The IDs of fra's and ams' service mesh. By default, they have none. */
  readonly ids?: readonly [fra: string, ams: string];
  /** A proxy in front of fra demands its token for every request. */
  readonly hasProxy?: boolean;
  readonly code?: number;
  /** It runs until it has printed this. */
  readonly until?: RegExp;
}

const SHELL_OF_AMS = "CONSUL_HTTP_ADDR=$AMS";
const SHELL_OF_FRA = `CONSUL_HTTP_ADDR=$FRA CONSUL_HTTP_TOKEN=${OF_FRA}`;
const meshId = (digit: string): string => `${digit.repeat(8)}-2222-3333-4444-555555555555.consul`;
const TWO_IDS = [meshId("a"), meshId("b")] as const;

/** Writes one request to an MCP server, and keeps its input open. The values are names of variables. */
function mcpCall(name: string, pools: Readonly<Record<string, string>>): string {
  const values = Object.entries(pools).map(([key, variable]) => `"${key}":"'$${variable}'"`);
  const params = `{"name":"${name}","arguments":{${values.join(",")}}}`;
  return `{ echo '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":${params}}'; sleep 60; }`;
}

const ROWS: Readonly<Record<string, Row>> = {
  "a variable's address of another cluster": {
    line: `${SHELL_OF_AMS} lanekeeper check-pool $FRA_GOSSIP --token-file fra.token`,
    says: "give its URL beside the gossip address",
  },
  "a variable's address that proves to be of the pool": {
    line: "CONSUL_HTTP_ADDR=$FRA_TUNNEL lanekeeper check-pool $FRA_GOSSIP --token-file fra.token",
    fra: OF_FRA,
  },
  "a watch by gossip": {
    line: `${SHELL_OF_AMS} lanekeeper observe --once $FRA_GOSSIP --token-file fra.token`,
  },
  "a dashboard by gossip": {
    line: `${SHELL_OF_AMS} lanekeeper dashboard $FRA_GOSSIP --token-file fra.token`,
    until: /open this address/,
  },
  "rules by gossip": {
    line: `${SHELL_OF_AMS} lanekeeper firewall --allow $FRA_GOSSIP --token-file fra.token`,
  },
  "a clean-up by gossip": {
    line: `${SHELL_OF_AMS} lanekeeper force-leave --failed $FRA_GOSSIP --token-file fra.token`,
  },
  "a recovery by gossip": {
    line: `${SHELL_OF_AMS} lanekeeper peers-json $FRA_GOSSIP --token-file fra.token`,
  },

  "a name for another cluster than the variables'": {
    line: `${SHELL_OF_FRA} lanekeeper connect staging $AMS --yes`,
    ids: TWO_IDS,
    fra: OF_FRA,
    says: /`lanekeeper connect staging http:\S+ --yes --token-file FILE`/,
    code: 1,
  },
  "a name with a token of its own": {
    line: `export ${SHELL_OF_FRA}; lanekeeper connect staging $AMS --token-file ams.token --yes && lanekeeper check-pool staging`,
    ams: OF_AMS,
  },

  "a typed URL": { line: `${SHELL_OF_AMS} lanekeeper check-pool $FRA --token-file fra.token`, fra: OF_FRA },
  "a typed URL of another program": { line: "lanekeeper check-pool $WEB_SITE --token-file fra.token" },
  "several typed URLs": {
    line: "lanekeeper observe --once $FRA $WEB_SITE $NOT_FOUND --token-file fra.token",
    fra: OF_FRA,
  },
  "the target of a join": {
    says: "--to-token-file",
    code: 1,
    line: `CONSUL_HTTP_TOKEN=${OF_FRA} lanekeeper check-join $FRA $AMS --token-file fra.token`,
    fra: OF_FRA,
  },
  "the target of an assistant's join": {
    line: `${mcpCall("check_join", { from: "FRA", to: "AMS" })} | lanekeeper mcp $FRA $AMS --token-file fra.token`,
    fra: OF_FRA,
    until: /"result"/,
  },

  "a variable's token, and the URL of another cluster": {
    line: `${SHELL_OF_FRA} lanekeeper check-pool $AMS --ok-to-stop`,
    ids: TWO_IDS,
    fra: OF_FRA,
    says: /That is another cluster.*`lanekeeper check-pool http:\S+ --ok-to-stop --token-file FILE`/,
    code: 2,
  },
  "a variable's token, and a tunnel to the same ID": {
    line: `${SHELL_OF_FRA} lanekeeper observe --once $FRA_TUNNEL`,
    ids: TWO_IDS,
    fra: OF_FRA,
    code: 0,
  },
  "a variable's token, and another datacenter with the same ID": {
    line: `${SHELL_OF_FRA} lanekeeper check-pool $AMS`,
    ids: [meshId("a"), meshId("a")],
    fra: OF_FRA,
    ams: OF_FRA,
  },
  "two IDs, although the clusters share their peers": {
    line: `${SHELL_OF_FRA} lanekeeper check-pool $AMS`,
    ids: TWO_IDS,
    isOneRaft: true,
    fra: OF_FRA,
    code: 2,
  },
  "no IDs, the same peers, and a member's address": {
    line: `${SHELL_OF_FRA} lanekeeper observe --once $FRA_CLIENT`,
    fra: OF_FRA,
    code: 0,
  },
  "no IDs, the same peers, and no member's address": {
    line: `${SHELL_OF_FRA} lanekeeper observe --once $FRA_TUNNEL`,
    fra: OF_FRA,
    says: "Nothing shows that both are of one cluster",
    code: 2,
  },
  "no IDs, a member's address, and other peers": {
    line: `${SHELL_OF_FRA} lanekeeper check-pool $AMS_ON_FRA`,
    fra: OF_FRA,
    code: 2,
  },
  "a token whose own address has TLS, and the same cluster in clear": {
    line: `CONSUL_HTTP_ADDR=https://$DOWN CONSUL_HTTP_TOKEN=${OF_FRA} lanekeeper check-pool $FRA`,
    says: /never sent without TLS.* use its HTTPS address/,
    code: 2,
  },
  "a token whose own address is down": {
    line: `CONSUL_HTTP_ADDR=http://$DOWN CONSUL_HTTP_TOKEN=${OF_FRA} lanekeeper check-pool $FRA`,
    says: /`lanekeeper check-pool http:\S+ --token-file FILE`/,
    code: 2,
  },
  "a first URL that is down": {
    line: "lanekeeper check-pool http://$DOWN $AMS --token-file fra.token",
    says: /If both are of one cluster, run `lanekeeper check-pool http:\S+ http:\/\/127.0.0.1:\d+ --token-file fra.token`/,
    code: 2,
  },
  "a first URL whose gateway may hide an agent": {
    line: "lanekeeper observe --once $NOT_FOUND $AMS --token-file fra.token",
    code: 2,
  },
  "a first URL of another program": {
    line: "lanekeeper observe --once $WEB_SITE $FRA --token-file fra.token",
    fra: OF_FRA,
  },
  "a file's token, and the URLs of two clusters": {
    line: "lanekeeper observe --once $FRA $AMS --token-file fra.token",
    fra: OF_FRA,
    says: /`lanekeeper observe --once http:\S+ --token-file FILE`/,
    code: 2,
  },
  "a file's token, and a check of two clusters": {
    line: "lanekeeper check-pool $FRA $AMS --token-file fra.token",
    fra: OF_FRA,
    says: "--token-file FILE",
    code: 2,
  },
  "a refused URL beside a gossip address": {
    line: `CONSUL_HTTP_ADDR=$AMS CONSUL_HTTP_TOKEN=${OF_AMS} lanekeeper check-pool $FRA $FRA_GOSSIP`,
    ams: OF_AMS,
    says: "--token-file FILE",
    code: 2,
  },
  "a variable's token without an address, and the URLs of two clusters": {
    line: `CONSUL_HTTP_TOKEN=${OF_FRA} lanekeeper observe --once $FRA $AMS`,
    fra: OF_FRA,
    code: 2,
  },
  "a file for one cluster, and the variables for the other": {
    line: `${SHELL_OF_FRA} lanekeeper observe --once $AMS $FRA --token-file ams.token`,
    fra: OF_FRA,
    ams: OF_AMS,
  },
  "a proxy's login in a variable, and the URL of another cluster": {
    line: `CONSUL_HTTP_ADDR=$FRA CONSUL_HTTP_AUTH=a:b lanekeeper check-pool $AMS --token-file ams.token`,
    fra: "Basic YTpi",
    ams: OF_AMS,
  },
  "an assistant's question about the second cluster": {
    line: `${mcpCall("list_members", { pool: "AMS" })} | lanekeeper mcp $FRA $AMS --token-file fra.token`,
    fra: OF_FRA,
    until: /lanekeeper mcp http:\S+ --token-file FILE/,
  },
  "an assistant's join from the second cluster": {
    line: `${mcpCall("check_join", { from: "AMS", to: "FRA" })} | lanekeeper mcp $FRA $AMS --token-file fra.token`,
    fra: OF_FRA,
    until: /"result"/,
  },
  "another datacenter behind a proxy that demands the token": {
    line: `${SHELL_OF_FRA} lanekeeper check-pool`,
    hasProxy: true,
    fra: OF_FRA,
    says: "judged only by the WAN list",
    code: 0,
  },

  "sides by address": { line: `${PASTED} ${NEXT} --http $FRA --http $AMS ${BOTH}`, fra: OF_FRA, ams: OF_AMS },
  "sides by name and through a tunnel": {
    line: `${PASTED} lanekeeper unmix status unmix --http $FRA_TUNNEL --http $AMS_NAME ${BOTH}`,
    fra: OF_FRA,
    ams: OF_AMS,
  },
  "a side without a token": {
    line: `${PASTED} ${NEXT} --http $FRA --http $AMS --token-file fra.token`,
    fra: OF_FRA,
    says: "because it belongs to ams. Add --token-file-b FILE.",
  },
  "sides that share their ACLs": {
    line: `${PASTED} ${NEXT} --http $FRA --http $AMS --token-file fra.token --token-file-b fra.token`,
    fra: OF_FRA,
    ams: OF_FRA,
  },
  "a variable's token, whose address is on side B": {
    line: `${PASTED} ${SHELL_OF_AMS} CONSUL_HTTP_TOKEN=${OF_AMS} CONSUL_HTTP_AUTH=a:b ${NEXT} --http $FRA --http $AMS_NAME`,
    ams: `${OF_AMS} Basic YTpi`,
    says: "Add --token-file FILE.",
  },
  "a variable's token without an address": {
    line: `${PASTED} CONSUL_HTTP_TOKEN=${OF_FRA} ${NEXT} --http $FRA --http $AMS`,
    says: "add --token-file for fra, and --token-file-b for ams",
  },
  "a tunnel to ams on a host of fra": {
    line: `${PASTED} ${NEXT} --http $AMS_ON_FRA ${BOTH}`,
    says: "it may belong to fra or ams",
  },
  "a side that the user has mixed up": {
    line: `${PASTED} ${NEXT} --http $AMS_NAME --assign $AMS_NAME=a ${BOTH}`,
    says: "You have assigned it to fra, but its address or its Raft peers say otherwise.",
  },
  "sides of one Raft, which the user has mixed up": {
    isOneRaft: true,
    line: `${PASTED} ${NEXT} --http $FRA --http $AMS --assign $FRA=b $AMS=a ${BOTH}`,
    says: "You have assigned it to ams",
  },
  "a tunnel into one Raft, before and after the user says whose it is": {
    isOneRaft: true,
    line: `${PASTED} ${NEXT} --http $FRA --http $AMS_NAME ${BOTH} && ${NEXT} --assign $AMS_NAME/=b`,
    fra: OF_FRA,
    ams: OF_AMS,
    says: /every step\n.*may belong to fra or ams\. Add `--assign.*\n$/,
  },
  "a side for an address that the runbook doesn't have": {
    line: `${PASTED} ${NEXT} --http $FRA --token-file fra.token && ${NEXT} --assign $FRA_TUNNEL=b`,
    fra: OF_FRA,
    says: "isn't an API of this runbook",
  },
  "the plan's option, repeated for a runbook that was planned from side B": {
    line: `${PLAN} $AMS --plane wan --token-file ams.token && ${NEXT} --http $FRA --token-file ams.token`,
    ams: OF_AMS,
    says: "that file is remembered for ams",
  },
  "a third cluster, and another program": {
    line: `${PASTED} ${NEXT} --http $THIRD --http $WEB_SITE --http $NOT_FOUND ${BOTH}`,
    says: /nothing shows whose it is\. Add `--assign http:\S+=a` if it belongs to fra/,
  },
  "a plan with the URLs of both sides": {
    isOneRaft: true,
    line: `${PLAN} $FRA $AMS --plane wan --token-file fra.token`,
    fra: OF_FRA,
    says: "The plan is made without it.",
  },
  "a plan from side B, whose token is remembered": {
    line: `${PLAN} $AMS_NAME --plane wan --token-file ams.token && ${NEXT} --http $FRA --http $AMS`,
    ams: OF_AMS,
    says: /remembers its secret as --token-file-b[^]*Add --token-file FILE/,
  },
  "a plan from side B, with a variable's token": {
    line: `export CONSUL_HTTP_TOKEN=${OF_AMS}; ${PLAN} $AMS_NAME --plane wan && ${NEXT} --http $FRA --http $AMS`,
    ams: OF_AMS,
    says: /^(?![^]*belongs to ams\.)[^]*Add --token-file FILE/,
  },
};

it("has a row for every command that takes a secret", async () => {
  const commands = new Commands();
  onTestFinished(() => commands.end());
  const { folder } = newUser();
  const offered = await surface((line) => commands.run(folder, line.split(/ +/).slice(1)));

  const takers = [...offered].flatMap((line) => /^(.*) --[\w-]*(?:token|auth)-file/.exec(line)?.[1] ?? []);
  const lines = Object.values(ROWS).map(({ line }) => line);
  expect(takers).toContain("lanekeeper check-pool");
  expect(takers.filter((command) => !lines.some((line) => line.includes(`${command} `)))).toEqual([]);
});

it.for(Object.entries(ROWS))("a token goes only to its owner: %s", async ([, row]) => {
  const user = newUser();
  const { fra, ams, others, variables } = await twoClusters(user);
  if (row.isOneRaft === true) for (const cluster of [fra, ams]) cluster.hasForeignPeers = true;
  [fra.meshId, ams.meshId] = row.ids ?? [];
  fra.hasProxy = row.hasProxy === true;

  const ended = row.until ? undefined : await user.run(row.line, variables);
  const said = row.until
    ? await printed(user.start(row.line, variables), row.until)
    : `${ended?.err}${row.code === undefined ? "" : ended?.out}`;

  const got = [fra.tokens, ams.tokens, others].map((tokens) => [...tokens].sort().reverse().join(" "));
  expect(got, said).toEqual([row.fra ?? "", row.ams ?? "", ""]);
  expect([...fra.forwarded, ...ams.forwarded], said).toEqual([]);
  if (row.code !== undefined) expect(ended?.code, said).toBe(row.code);
  if (row.says !== undefined) expect(said).toMatch(row.says);
  // A row that asks neither cluster would prove nothing.
  if (!/WEB_SITE --token|THIRD/.test(row.line))
    expect(fra.paths.length + ams.paths.length, said).toBeGreaterThan(0);
});

it("another region of Nomad gets no token, and the report says how to read its Autopilot", async () => {
  const peers = { prod: "127.0.0.1:4647", lab: "127.0.0.2:4647" };
  const members = Object.entries(peers).map(([region, peer]) => ({
    Name: `${region}-1.${region}`,
    Addr: peer.split(":")[0],
    Port: 4648,
    Status: "alive",
    Tags: { role: "nomad", region, dc: "dc1", port: "4647", expect: "1", id: `id-of-${region}` },
  }));
  const regionsWithToken = new Set<string>();
  const url = await serveApi((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://agent");
    const region = searchParams.get("region") === "lab" ? "lab" : "prod";
    if (request.headers["x-nomad-token"] !== undefined) regionsWithToken.add(region);

    const page = {
      "/v1/agent/members": { ServerName: "prod-1", ServerRegion: "prod", Members: members },
      "/v1/status/leader": peers[region],
      "/v1/status/peers": [peers[region]],
    }[pathname];
    response.writeHead(page === undefined ? 403 : 200).end(JSON.stringify(page));
  });

  // The shell is set up for lab, and the file is prod's.
  await newUser().run(
    `echo token-of-prod >prod.token; lanekeeper check-pool ${url} --token-file prod.token`,
    {
      NOMAD_ADDR: "http://127.0.0.2:1",
      NOMAD_REGION: "lab",
    },
  );

  const variables = { NOMAD_ADDR: url, NOMAD_TOKEN: "token-of-prod" };
  const { out } = await newUser().run("lanekeeper check-pool", variables);
  expect([...regionsWithToken], out).toEqual(["prod"]);
  expect(out).toMatch(/Not checked: .*Autopilot in lab.*`NOMAD_REGION=lab`/);
});

describe.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))(
  "Serf's auth key",
  () => {
    it("goes from its variable only to that variable's address, and to a member's", async () => {
      const user = newUser();
      const fra = await serfBehindTaps(user, "fra", `${LOOPBACK}.6.1`);
      const ams = await serfBehindTaps(user, "ams", `${LOOPBACK}.7.1`);
      const variables = { SERF_RPC_ADDR: fra.tunnel, SERF_RPC_AUTH: "key-of-fra" };

      const own = await user.run(`lanekeeper observe --once rpc://${fra.direct}`, variables);
      expect(own.code, own.err).toBe(0);

      const other = await user.run(`lanekeeper observe --once rpc://${ams.direct}`, variables);
      expect(ams.sent.join("")).not.toContain("key-of");
      expect([other.code, other.err]).toEqual([2, expect.stringContaining(`${ams.direct} --auth-file FILE`)]);
    });

    it("goes to the address of its side, and through a tunnel only once the user has said whose that is", async () => {
      const user = newUser();
      const sides = await Promise.all(
        ["fra", "ams"].map((name, at) => serfBehindTaps(user, name, `${LOOPBACK}.${at + 3}.1`)),
      );
      const [fra, ams] = sides;
      const keysSent = () =>
        sides.map(({ sent }) => [
          ...new Set(
            sent
              .splice(0)
              .join("")
              .match(/key-of-\w{3}/g),
          ),
        ]);
      const rows = sides.map(({ name, ip }) => `${name}-1  ${ip}:7946  alive  dc=${name}\n`);
      writeFileSync(path.join(user.folder, "members.txt"), rows.join(""));

      await user.run(`${PASTED} ${NEXT} --rpc ${fra?.direct} --rpc ${ams?.direct} --auth-file fra.key`);
      expect(keysSent()).toEqual([["key-of-fra"], []]);

      const { err } = await user.run(
        `${NEXT} --rpc ${fra?.direct} --rpc ${ams?.tunnel} --auth-file-b ams.key`,
      );
      expect(keysSent()).toEqual([["key-of-fra"], []]);
      expect(err).toContain(`\`--assign ${ams?.tunnel}=b\` if it belongs to ams`);

      await user.run(`${NEXT} --assign ${ams?.tunnel}=b`);
      expect(keysSent()).toEqual([["key-of-fra"], ["key-of-ams"]]);
      expect((await user.run(NEXT)).err).toBe("");
    });
  },
);

function newUser(): User {
  const user = new User();
  onTestFinished(() => user.leave());
  return user;
}

/** Both are in one WAN pool. `others` are the tokens that a third cluster and two other programs get. */
async function twoClusters(user: User) {
  const fra = new StandInCluster("fra", `${LOOPBACK}.1`, 1);
  const ams = new StandInCluster("ams", `${LOOPBACK}.2`, 1);
  const third = new StandInCluster("nyc", `${LOOPBACK}.5`, 1);
  fra.agents.push(ams.agent("ams-1"));
  ams.agents.push(fra.agent("fra-1"));

  const others = third.tokens;
  const program = (status: number) =>
    serveApi(({ headers }, response) => {
      if (headers["x-consul-token"] !== undefined) others.add(String(headers["x-consul-token"]));
      response.writeHead(status).end("Welcome");
    });

  const rows = fra.agents.map(
    ({ name, ip, datacenter }) => `${name}  ${ip}:8301  alive  server  1.21.4  2  ${datacenter}\n`,
  );
  const files = {
    "members.txt": `Node  Address  Status  Type  Build  Protocol  DC\n${rows.join("")}`,
    "fra.token": OF_FRA,
    "ams.token": OF_AMS,
  };
  fra.agents.push({ name: "web-1", ip: `${LOOPBACK}.1.9`, datacenter: "fra", status: "alive" });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(user.folder, name), text);

  const variables = {
    FRA: await fra.serve("fra-1"),
    AMS: await ams.serve("ams-1"),
    FRA_CLIENT: await fra.serve("web-1"),
    DOWN: `127.0.0.1:${await freePort("127.0.0.1")}`,
    FRA_TUNNEL: await fra.serve("fra-1", "127.0.0.1"),
    AMS_NAME: (await ams.serve("ams-1", "127.0.0.1")).replace("127.0.0.1", "localhost"),
    AMS_ON_FRA: await ams.serve("ams-1", fra.agent("fra-1").ip),
    THIRD: await third.serve("nyc-1", fra.agent("fra-1").ip),
    WEB_SITE: await program(200),
    NOT_FOUND: await program(404),
    FRA_GOSSIP: await gossipOfServer(fra.agent("fra-1").ip),
  };
  return { fra, ams, others, variables };
}

/** A server of fra whose tags say that it needs TLS, so that only an API can tell who leads. */
async function gossipOfServer(ip: string): Promise<string> {
  const address = { ip, port: await freePort(ip) };
  const tags = Object.entries({
    role: "consul",
    dc: "fra",
    port: "8300",
    build: "1.21.4:",
    vsn: "2",
    use_tls: "1",
  });
  const member = new LiveMember({ name: "fra-1", address, tags, config: serfAgent({ swim: local() }) });
  onTestFinished(() => member.end());
  await member.start();
  return `${ip}:${address.port}`;
}

/** A real agent with an auth key. `sent` has what it gets through a port at its own address, and through one at 127.0.0.1. */
async function serfBehindTaps(user: User, name: string, ip: string) {
  writeFileSync(path.join(user.folder, `${name}.key`), `key-of-${name}`);
  const agent = await startAgent("serf", {
    name: `${name}-1`,
    ip,
    tags: { dc: name },
    authKey: `key-of-${name}`,
  });
  onTestFinished(() => agent.stop());

  const sent: string[] = [];
  const tapAt = async (host: string): Promise<string> => {
    const tap = createServer((client) => {
      const upstream = connect(7373, ip).on("error", () => client.destroy());
      client.on("data", (bytes) => sent.push(bytes.toString("latin1"))).on("error", () => upstream.destroy());
      client.pipe(upstream).pipe(client);
    });
    onTestFinished(() => void tap.close());
    await once(tap.listen(0, host), "listening");
    return `${host}:${(tap.address() as AddressInfo).port}`;
  };
  return { name, ip, sent, direct: await tapAt(ip), tunnel: await tapAt("127.0.0.1") };
}
