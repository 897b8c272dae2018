/** A stand-in for a server's RPC port: one byte selects TLS, and the handshake follows. */
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { CertificateReader } from "../../../../../../engine/io/network/api/consulNomad/rpcCertificate.ts";
import { ServerPermit } from "../../../../../../engine/io/network/api/consulNomad/serverPermit.ts";
import * as clock from "../../../../../../engine/io/clock.ts";
import { agentFacts } from "../../../../../../engine/protocol/products/agentFacts.ts";
import { makeCertificates } from "../../../../../support/agents/certificates.ts";
import { ShellFolder } from "../../../../../support/shell.ts";

interface Scene {
  /** What the port of srv-2 does. */
  readonly port: "server" | "expired" | "hangsUp";
  readonly hasCa?: boolean;
  readonly asksServers?: boolean;
  /** For Nomad: what the named server says about TLS on its RPC port. */
  readonly nomad?: { readonly hasRpcTls?: boolean };
}

async function stateFor({ port: shows, hasCa = true, asksServers = true, nomad }: Scene) {
  const folder = new ShellFolder();
  makeCertificates(folder.path);
  const files = folder.files();
  if (shows === "expired") await pause(1_100);

  const firstBytes: number[] = [];
  const server = createServer((socket) =>
    socket.once("readable", () => {
      firstBytes.push(...(socket.read(1) as Buffer));
      if (shows === "hangsUp") return void socket.destroy();
      const identity = { cert: files[`${shows}.pem`], key: files[`${shows}.key`] };
      new TLSSocket(socket, { isServer: true, ...identity }).on("error", () => undefined).resume();
    }),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const port = String((server.address() as AddressInfo).port);
  const agent = agentFacts({ role: "consul", dc: "dc1", build: "1.21.4:", vsn: "2", port, use_tls: "1" });
  const permit = new ServerPermit({
    seed: { host: "127.0.0.2", port: 8500 },
    confirmedCidrs: [],
    asksServers,
  });
  permit.learnPeers(["127.0.0.1", "127.0.0.2"]);

  const tls = hasCa ? { ca: files["ca.pem"] ?? "" } : {};
  const reader = new CertificateReader({ url: "http://127.0.0.2:8500", tls, tunnel: undefined }, permit);
  const servers = [{ name: "srv-2", ip: "127.0.0.1", agent, cluster: "dc1" }];
  const read = (now: number) => reader.read(now, nomad ? "nomad" : "consul", servers, nomad?.hasRpcTls);
  const states = (await read(0)).map(({ state }) => state);
  return { states, firstBytes, read, server };
}

it.each<[Scene, string]>([
  [{ port: "server" }, "valid"],
  [{ port: "expired" }, "expired"],
  [{ port: "expired", hasCa: false }, "expired"],
  [{ port: "server", hasCa: false }, "untested"],
  [{ port: "hangsUp" }, "untested"],
])("finds for %o that the certificate is %s", async (scene, state) => {
  expect(await stateFor(scene)).toMatchObject({ states: [state], firstBytes: [3] });
});

it("opens no connection with --no-ask-servers", async () => {
  expect(await stateFor({ port: "expired", asksServers: false })).toMatchObject({
    states: ["untested"],
    firstBytes: [],
  });
});

it.each([
  { hasRpcTls: true, states: ["expired"], firstBytes: [4] },
  { hasRpcTls: false, states: [], firstBytes: [] },
  { states: ["untested"], firstBytes: [] },
])(
  "goes by Nomad's switch for RPC, and not by the URL: $hasRpcTls",
  async ({ states, firstBytes, ...nomad }) => {
    expect(await stateFor({ port: "expired", nomad })).toMatchObject({ states, firstBytes });
  },
);

it("looks again only after a while, and takes no closed port for a renewal", async () => {
  const { read, firstBytes, server } = await stateFor({ port: "expired" });
  await read(5_000);
  expect(firstBytes).toHaveLength(1);

  server.close();
  expect(await read(60_000)).toEqual([{ name: "srv-2", state: "expired" }]);
});

it("warns in the last tenth of a short life, and looks again as soon as that has ended", async () => {
  const { read, firstBytes } = await stateFor({ port: "server" });
  const [{ expiresAtMs = 0 } = {}] = await read(0);
  const wallMs = vi.spyOn(clock, "wallMs");
  onTestFinished(() => wallMs.mockRestore());

  wallMs.mockReturnValue(expiresAtMs - 5 * 3_600_000);
  expect(await read(600_000)).toMatchObject([{ state: "valid" }]);
  wallMs.mockReturnValue(expiresAtMs - 9_000);
  expect(await read(1_200_000)).toMatchObject([{ state: "expiring", expiresAtMs }]);
  await read(1_210_000);
  expect(firstBytes).toHaveLength(4);
});

it("needs no timeout to pass over a closed port, since nothing would keep a check alive until then", async () => {
  const { read, server } = await stateFor({ port: "server" });
  server.close();
  const never = vi.spyOn(AbortSignal, "timeout").mockReturnValue(new AbortController().signal);
  onTestFinished(() => never.mockRestore());
  expect(await read(Infinity)).toEqual([
    { name: "srv-2", state: "valid", expiresAtMs: expect.any(Number) as number },
  ]);
});
