/** A laptop reads Consul's API through a bastion and through proxies, wherever `consul members` does. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { makeCertificates } from "../support/agents/certificates.ts";
import { Bastion, bastionObstacle } from "./bastion.ts";
import { ConsulLab } from "./consulLab.ts";
import { Operator } from "./operator.ts";

const obstacle = bastionObstacle("consul");
const API = "http://10.77.1.11:8500";
/** A forward proxy that wants a login for plain HTTP. */
const PROXY = `const http = require("http");
http.createServer((request, response) => {
  const { url, headers } = request;
  if (headers["proxy-authorization"] !== "Basic " + btoa("jane:hunter2")) return response.writeHead(407).end();
  http.get(url, { headers }, (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers)));
}).on("connect", ({ url }, client) => {
  const server = require("net").connect(url.split(":")[1], url.split(":")[0]);
  for (const each of [client, server]) each.on("error", () => undefined);
  client.write("HTTP/1.1 200 OK\\r\\n\\r\\n");
  client.pipe(server).pipe(client);
}).listen(3128, "10.77.9.1", () => console.log("ready"))`;

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("Consul's API, from a laptop", () => {
  const consul = new ConsulLab("lkpr");
  const { lab } = consul;
  const bastion = new Bastion(lab);
  let operator: Operator;
  const observe = (variables: string, words = `--http ${API}`) =>
    operator.type(`env -u NO_PROXY -u no_proxy ${variables} lanekeeper observe ${words} --once`);

  beforeAll(async () => {
    await lab.build(["a1", "b1"]);
    makeCertificates(lab.folder, true);
    const tls = { cert_file: `${lab.folder}/server.pem`, key_file: `${lab.folder}/server.key` };
    const extra = { client_addr: "0.0.0.0", ports: { https: 8501, dns: -1 }, ...tls };
    const role = { datacenter: "dc1", bootstrapExpect: 1, extra };
    await Promise.all(["a1", "b1"].map((host) => consul.start(host, role)));
    await bastion.build();
    operator = new Operator(await consul.driven(["a1", "b1"]), "laptop");
    lab.start("rt", "proxy", process.execPath, ["-e", PROXY]);
    await eventually("the proxy", () => Promise.resolve(lab.log("proxy").includes("ready")));
  });
  afterAll(() => consul.remove());

  it("is read through ssh, whatever proxy the environment names", async () => {
    const { stdout } = await observe("HTTP_PROXY=10.77.9.1:1", `--http ${API} --via ssh://bastion`);
    expect(stdout).toMatch(/^a1 +10\.77\.1\.11:8301 +alive/m);
    await bastion.idle();
  });

  it.each(["http://jane:hunter2@10.77.9.1:3128", "socks5://127.0.0.1:1081"])(
    "is read through %s",
    async (proxy) => {
      if (proxy.startsWith("socks")) await bastion.forward("socks", "-D", "1081");
      const own = await operator.type(`HTTP_PROXY=${proxy} ${findAgent("consul")} members -http-addr ${API}`);
      for (const { stdout, stderr } of [own, await observe(`HTTP_PROXY=${proxy}`)])
        expect(stdout, stderr).toMatch(/^a1 +10\.77\.1\.11:8301 +alive/m);
    },
  );

  it("is read over TLS in each way, with the intermediate CA alone", async () => {
    const https = `--http https://10.77.1.11:8501 --ca-file ../ca.pem --tls-server-name server.dc1.consul`;
    for (const { stdout, stderr } of [
      await observe("", `${https} --via ssh://bastion`),
      await observe("HTTPS_PROXY=10.77.9.1:3128", https),
      await observe("HTTPS_PROXY=socks5://127.0.0.1:1081", https),
    ])
      expect(stdout, stderr).toMatch(/^a1 +10\.77\.1\.11:8301 +alive/m);
  });

  it("names the proxy that fails, and never its password", async () => {
    const refused = await observe("HTTP_PROXY=http://jane:wrong-one@10.77.9.1:3128");
    expect(refused.stderr).toMatch(/wants a login.*HTTP_PROXY sends this request through 10\.77\.9\.1:3128/);
    const down = await observe("http_proxy=http://jane:wrong-one@10.77.9.1:1");
    expect(down.stderr).toContain("The proxy 10.77.9.1:1 can't be used");
    expect(operator.typed.map(({ stderr }) => stderr).join()).not.toContain("wrong-one");
  });

  it("asks a range of NO_PROXY directly, and tunnels too, where two of them show a merge", async () => {
    await bastion.strayPackets();
    const direct = await observe("HTTP_PROXY=http://jane:hunter2@10.77.9.1:3128 NO_PROXY=10.77.0.0/16");
    expect(direct.stderr).toContain("--via ssh://BASTION");
    expect(await bastion.strayPackets()).toBeGreaterThan(0);

    await bastion.forward("tunnels", "-L", "18501:10.77.1.11:8500", "18502:10.77.2.11:8500");
    const both = () => observe("HTTP_PROXY=10.77.9.1:1", "--http 127.0.0.1:18501 --http 127.0.0.1:18502");
    expect((await both()).stdout).toMatch(/^b1 +10\.77\.2\.11:8301/m);
    await consul.consul("a1", "join", lab.ip("b1"));
    await consul.everywhere(["a1", "b1"], { a1: "alive", b1: "alive" });
    expect(await both()).toMatchObject({ code: 3, stdout: expect.stringContaining("are one pool") });
  });

  it("gives a runbook each server's Raft through the way that it remembers", async () => {
    await lab.stop("tunnels");
    // Each lone server has kept its own Raft. Without `--kind`, the short cure would begin, which contacts nothing.
    const sides = "--a 10.77.1.0/24 --b 10.77.2.0/24 --kind pools";
    const plan = await operator.type(
      `lanekeeper unmix plan --from 10.77.1.11 --via ssh://bastion ${sides} -o unmix`,
    );
    const printed = /lanekeeper unmix next .*--http .*/.exec(plan.stdout)?.[0] ?? plan.stderr;
    expect(printed).not.toContain("--via");
    await bastion.strayPackets();
    const next = await operator.type(printed.replace(/ --done \d+| --wait/g, ""));
    expect(next.stdout, operator.transcript()).toMatch(/last read +2 member lists.*Raft of 2 agents/);
    expect(await bastion.strayPackets()).toBe(0);
  });
});
