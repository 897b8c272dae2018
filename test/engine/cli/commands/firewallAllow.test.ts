import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runInProcess } from "../../../support/inProcess.ts";

const FRA = "--allow-from=fra=10.1.0.0/16";
const AMS = "--allow-from=ams=10.2.0.0/16";
const server = (datacenter: string, more = ""): string =>
  `datacenter = "${datacenter}"\nserver = true\nbootstrap_expect = 3\nretry_join = ["192.168.9.9"]\n${more}\n`;
const FEDERATION = {
  "fra.hcl": server("fra", 'bind_addr = "10.1.0.1"'),
  "ams.hcl": server("ams", 'primary_datacenter = "fra"\nports { serf_lan = 9301 }'),
};

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-allow-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  return folder;
}

async function allow(files: Readonly<Record<string, string>>, ...words: string[]): Promise<string> {
  const { status, stdout, stderr } = await runInProcess("firewall", "--allow", folderWith(files), ...words);
  return `exit ${status} ${stdout}${stderr}`.replace(/ +/g, " ");
}

it("takes the ports from the configs and the sources from the ranges, never from a join", async () => {
  const said = await allow(FEDERATION, FRA, AMS, "--format=ufw");
  expect(said).toContain("all members of ams 9301 TCP+UDP ams (10.2.0.0/16) LAN gossip");
  expect(said).toContain("the servers of fra 8300 TCP fra, and servers of ams (10.1.0.0/16, 10.2.0.0/16)");
  expect(said).toMatch(/Not covered: the HTTP API, DNS[^]*doesn't prevent a merge/);
  expect(said).not.toMatch(/192\.168|10\.2\.0\.0\/16 to any port 8301/);
});

it.each(["nftables", "iptables", "ufw", "firewalld"])(
  "shows the bare rules for %s on a terminal, and gives a pipe their script",
  async (format) => {
    const piped = await allow(FEDERATION, FRA, AMS, `--format=${format}`);
    expect(piped).toMatch(/Not open yet[^]*To undo that/);

    const { isTTY } = process.stdout;
    onTestFinished(() => void (process.stdout.isTTY = isTTY));
    process.stdout.isTTY = true;
    const shown = await allow(FEDERATION, FRA, AMS, `--format=${format}`);
    expect(shown).toMatch(/On the servers of fra[^]*10\.2\.0\.0\/16.*8300[^]*-o FOLDER/);
    expect(shown).not.toMatch(/Not open yet|lanekeeper-allow/);
  },
);

it("opens nothing between datacenters that aren't federated", async () => {
  const said = await allow({ "fra.hcl": server("fra"), "ams.hcl": server("ams") }, FRA, AMS);
  expect(said).toContain("the servers of fra 8302 TCP+UDP servers of fra (10.1.0.0/16)");
  expect(said).toContain("The files don't federate ams and fra");
});

it("opens nothing between the servers of datacenters that have mesh gateways, and names their port", async () => {
  const gateways = 'primary_datacenter = "fra"\nconnect { enable_mesh_gateway_wan_federation = true }\n';
  const files = {
    "fra.hcl": server("fra", gateways),
    "ams.hcl": server("ams", `${gateways}primary_gateways = ["192.0.2.10:8443"]`),
  };
  const said = await allow(files, FRA, AMS);
  expect(said).toContain("the servers of fra 8300 TCP fra (10.1.0.0/16)");
  expect(said).toContain("the servers of ams 8302 TCP+UDP servers of ams (10.2.0.0/16)");
  expect(said).toMatch(/through mesh gateways[^]*TCP\sport\s8443/);
});

it("admits a watcher everywhere, and opens no LAN gossip between the datacenters for that", async () => {
  const said = await allow(FEDERATION, FRA, AMS, "--allow-from=watcher=10.9.0.5");
  expect(said).toContain("all members of ams 9301 TCP+UDP ams, and the watcher (10.2.0.0/16, 10.9.0.5)");
  expect(said).toContain("all members of fra 8301 TCP+UDP fra, and the watcher (10.1.0.0/16, 10.9.0.5)");
  expect(said).not.toContain("overlap");
});

it("opens only TCP for a ring, with its gRPC port", async () => {
  const loki =
    "auth_enabled: false\nserver:\n  grpc_listen_port: 9096\nmemberlist:\n  bind_port: 7947\n  join_members: [loki]\n";
  expect(await allow({ "loki.yaml": loki }, "--allow-from=10.1.0.0/16")).toMatch(
    /7947 TCP all.*\nall members 9096 TCP all/,
  );
});

it.each([
  [[], /^exit 2.*--allow-from ams=RANGE --allow-from fra=RANGE/],
  [[FRA, "--allow-from=asm=10.2.0.0/16"], /^exit 2.*--allow-from ams=RANGE/],
  [["--allow-from=10.0.0.0/8"], /^exit 2.*Say whose range it is/],
  [[FRA, "--allow-from=ams=RANGE"], /^exit 2.*RANGE isn't an IP range/],
  [[FRA, "--allow-from=ams=10.2.0.4/16"], /^exit 2.*did you mean 10\.2\.0\.0\/16/],
  [[FRA, AMS, "--only=udp:web-2"], /^exit 2.*needs a live cluster/],
  [[FRA, AMS, "--only=web-2"], /^exit 2.*as in udp:web-2/],
  [[FRA, AMS, "--format=cilium"], /^exit 2.*nftables/],
  [[FRA, "--allow-from=ams=10.0.0.0/8"], /overlap, so these rules open LAN gossip/],
  [["--allow-from=fra=10.2.0.0/16,ams=10.1.0.0/16"], /\(10\.1\.0\.1\) is outside the ranges/],
])("answers the slip %j", async (words, answer) => {
  expect(await allow(FEDERATION, ...words)).toMatch(answer);
});

it("writes a script and its undo for each kind of host, and keeps the undo of earlier rules", async () => {
  const output = folderWith({});
  for (const format of ["ufw", "nftables"])
    expect(await allow(FEDERATION, FRA, AMS, `--format=${format}`, "-o", output)).toMatch(/^exit 0/);
  expect(readdirSync(output).filter((name) => name.includes("fra"))).toEqual([
    "allow-fra-clients.sh",
    "allow-fra-servers.sh",
    ...["clients", "clients", "servers", "servers"].map((role): unknown =>
      expect.stringContaining(`undo-fra-${role}-`),
    ),
  ]);
});
