/** What a question for another datacenter carries. */
import { expect, it, onTestFinished } from "vitest";
import { Secret } from "../../../../../../engine/base/secret.ts";
import { ConsulHttp } from "../../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { serveApi } from "../../../../../support/standInApi.ts";

/** `own` and `far` are the statuses of requests without a token. The login is always needed. */
async function askTwice(own: number, far: number) {
  const hadToken: boolean[] = [];
  const api = await serveApi(({ url = "", headers }, response) => {
    const hasToken = "x-consul-token" in headers || "x-nomad-token" in headers;
    const isForwarded = url.includes("dc=dc2");
    if (isForwarded) hadToken.push(hasToken);

    if (!hasToken) response.statusCode = isForwarded ? far : own;
    if (headers.authorization === undefined) response.statusCode = 401;
    response.end(url.includes("leader") ? '"127.0.0.2:8300"' : '["127.0.0.2:8300"]');
  });
  const basicAuth = new Secret(Buffer.from("a:b"));
  const http = new ConsulHttp(new URL(api), new Secret(Buffer.from("token")), {}, { basicAuth });
  onTestFinished(() => http.end());

  await http.statusIn("consul", "dc2");
  return { isRead: (await http.statusIn("consul", "dc2")).ok, hadToken };
}

it("asks another datacenter without the token", async () => {
  expect(await askTwice(200, 200)).toEqual({ isRead: true, hadToken: [false, false, false, false] });
});

it.each([200, 500])("keeps it from a datacenter that refuses, while ours answers %i", async (own) => {
  expect(await askTwice(own, 403)).toEqual({ isRead: false, hadToken: [false, false] });
});

it.each([302, 401, 403, 404])("sends it once a proxy has demanded it with %i", async (status) => {
  expect(await askTwice(status, status)).toEqual({ isRead: true, hadToken: [false, true, true, true, true] });
});
