import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { readTlsFiles } from "../../../extension/pools/pool.ts";
import { ShellFolder } from "../../support/shell.ts";

it("reads certificates and keys that PowerShell has saved", async () => {
  const file = path.join(new ShellFolder().path, "all.pem");
  writeFileSync(file, "\ufeffPEM", "utf16le");
  const files = { caFile: file, clientCertFile: file, clientKeyFile: file };
  expect(await readTlsFiles({ kind: "consulHttp", url: "https://consul.example", ...files })).toEqual({
    ca: "PEM",
    clientCertificate: "PEM",
    clientKey: "PEM",
  });
});
