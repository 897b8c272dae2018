/** Certificates are made here with openssl, so that none can expire in the repository. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { tlsProblem } from "../../../../engine/io/network/http.ts";
import { worded } from "../../../support/worded.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-tls-"));
afterAll(() => rmSync(folder, { recursive: true }));

function made(name: string): { clientCertificate: string; clientKey: string } {
  const [key, certificate] = [`${name}.key`, `${name}.pem`].map((file) => path.join(folder, file));
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=${name}`;
  execFileSync("openssl", [...words.split(" "), "-keyout", key ?? "", "-out", certificate ?? ""], {
    stdio: "ignore",
  });
  return {
    clientCertificate: readFileSync(certificate ?? "", "utf8"),
    clientKey: readFileSync(key ?? "", "utf8"),
  };
}

const [own, other] = [made("own"), made("other")];
const DAY_MS = 86_400_000;

it.each([
  ["nothing", {}, 0, undefined],
  ["a whole pair", own, 0, undefined],
  ["an expired certificate", own, 3, /client certificate has expired/],
  ["one that begins later", own, -1, /not valid before/],
  ["the key of another", { ...own, clientKey: other.clientKey }, 0, /does not belong/],
  ["no key", { clientCertificate: own.clientCertificate }, 0, /without its key/],
  ["no certificate", { clientKey: own.clientKey }, 0, /without its certificate/],
  ["a key as certificate", { ...own, clientCertificate: own.clientKey }, 0, /no PEM certificate/],
  ["a CA file without one", { ca: "hello" }, 0, /CA file has no PEM/],
])("says of %s what is wrong", (_, tls, days, words) => {
  const problem = tlsProblem(tls, Date.now() + days * DAY_MS);
  if (words === undefined) expect(problem).toBeUndefined();
  else expect(worded(problem?.message)).toMatch(words);
});
