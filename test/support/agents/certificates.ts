/** Certificates for agents that speak TLS, made anew for each test. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";

/**
 * Writes a CA, and certificates of it for a server's `names` and for us, into a folder. They are good for two days, except
 * `expired.pem`. With `isIntermediate`, the CA is itself signed by a root, which is in no other file.
 */
export function makeCertificates(
  folder: string,
  isIntermediate = false,
  names = ["DNS:server.dc1.consul"],
): void {
  const openssl = (...words: string[]): void =>
    void execFileSync("openssl", words, { cwd: folder, stdio: "pipe" });
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
  const authority = (name: string, subject: string, ...signing: string[]): void =>
    openssl(
      "req",
      "-x509",
      ...key,
      "-days",
      "2",
      "-subj",
      subject,
      "-keyout",
      `${name}.key`,
      "-out",
      `${name}.pem`,
      ...signing,
    );
  if (isIntermediate) authority("root", "/CN=test root");
  authority("ca", "/CN=test CA", ...(isIntermediate ? ["-CA", "root.pem", "-CAkey", "root.key"] : []));
  writeFileSync(path.join(folder, "server.ext"), `subjectAltName=${names.join()}\n`);
  for (const name of ["server", "client", "expired"]) {
    openssl("req", ...key, "-subj", `/CN=${name}`, "-keyout", `${name}.key`, "-out", `${name}.csr`);
    const extensions = name === "client" ? [] : ["-extfile", "server.ext"];
    // With 0 days, it expires within a second. Current OpenSSL refuses fewer.
    const days = ["-days", name === "expired" ? "0" : "2"];
    const signing = ["-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", ...days, ...extensions];
    openssl("x509", "-req", "-in", `${name}.csr`, ...signing, "-out", `${name}.pem`);
  }
}
