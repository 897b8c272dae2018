/** A stand-in for a server's RPC port: one byte selects TLS, and the handshake follows. */
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../../../engine/base/message.ts";
import { memberByName } from "../../../../../../engine/diagnose/evidence/member.ts";
import { testCertificates } from "../../../../../../engine/io/network/api/consulNomad/rpcCertificate.ts";
import { withCertificates } from "../../../../../../engine/observe/check/okToStop.ts";
import { agentFacts } from "../../../../../../engine/protocol/products/agentFacts.ts";
import { makeCertificates } from "../../../../../support/agents/certificates.ts";
import { ShellFolder } from "../../../../../support/shell.ts";

interface Scene {
  /** What the port of srv-2 does. */
  readonly port: "server" | "expired" | "hangsUp";
  readonly hasCa?: boolean;
  readonly asksServers?: boolean;
  readonly mustElect?: boolean;
}

async function answerFor({ port: shows, hasCa = true, asksServers = true, mustElect = true }: Scene) {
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
  const remaining = {
    cluster: "dc1",
    voters: [{ ...memberByName("srv-2"), ip: "127.0.0.1", agent }],
    mustElect,
  };
  const states = await testCertificates(remaining, {
    api: {
      kind: "consulHttp",
      url: "http://127.0.0.2:8500",
      tls: hasCa ? { ca: files["ca.pem"] ?? "" } : {},
    },
    seed: { host: "127.0.0.2", port: 8500 },
    confirmedCidrs: ["127.0.0.0/24"],
    asksServers,
  });
  const { verdict, reason } = withCertificates({ verdict: "yes", reason: "Fine.", remaining }, states);
  return { text: `${verdict}: ${textOf(reason)}`, firstBytes };
}

const LINKS = "yes: Fine. The links between the other voters, which the election needs, weren't tested";
const UNTESTED = `${LINKS}, and neither was the certificate of srv-2.`;
const EXPIRED = "no: The certificate of srv-2 has expired, so new connections there fail. Renew it first.";

it.each<[Scene, string]>([
  [{ port: "server" }, `${LINKS}.`],
  [{ port: "expired" }, EXPIRED],
  [{ port: "expired", hasCa: false, mustElect: false }, EXPIRED],
  [{ port: "server", hasCa: false }, UNTESTED],
  [{ port: "hangsUp" }, UNTESTED],
  [{ port: "hangsUp", mustElect: false }, "yes: Fine."],
])("answers for %o", async (scene, text) => {
  expect(await answerFor(scene)).toEqual({ text, firstBytes: [3] });
});

it("opens no connection with --no-ask-servers", async () => {
  expect(await answerFor({ port: "expired", asksServers: false })).toEqual({
    text: UNTESTED,
    firstBytes: [],
  });
});
