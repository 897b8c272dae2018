/**
 * The CAs that are trusted if the user names none: Node's own, and those that a Go program such as `consul` finds on
 * this machine. Source: Go crypto/x509, root_unix.go, root_linux.go and root_bsd.go.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import tls from "node:tls";

/** Only the first of these that exists is read. */
const BUNDLES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/usr/local/etc/ssl/cert.pem",
  "/etc/ssl/cert.pem",
];
const FOLDERS = ["/etc/ssl/certs", "/etc/pki/tls/certs"];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** By the values of the variables. Like Go, we read the files only once. */
const loaded = new Map<string, string[]>();

/** The TLS options that trust `named`, or else the machine's CAs. */
export function trusting(named?: string): { ca?: string | string[]; allowPartialTrustChain?: true } {
  const ca = named ?? machineCas();
  // Like Go, trust every certificate of the list, an intermediate one too. Since Node 20.18.
  return named === undefined && ca.length === 0 ? {} : { ca, allowPartialTrustChain: true };
}

function machineCas(): string[] {
  const { SSL_CERT_FILE = "", SSL_CERT_DIR = "", NODE_EXTRA_CA_CERTS = "" } = process.env;
  const key = [SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS].join("\n");
  const cas = loaded.get(key) ?? load(SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS);
  loaded.set(key, cas);
  return cas;
}

/** Empty if the machine adds nothing to what Node trusts by itself. */
function load(namedBundle: string, namedFolders: string, extraFile: string): string[] {
  // On Windows, any user may create a folder \etc. macOS keeps its CAs in the keychain.
  const hasStore = process.platform === "win32" || process.platform === "darwin";
  const usual = hasStore ? { bundles: [], folders: [] } : { bundles: BUNDLES, folders: FOLDERS };
  const bundles = namedBundle === "" ? usual.bundles : [namedBundle];
  const folders = namedFolders === "" ? usual.folders : namedFolders.split(path.delimiter);

  const found = [
    ...(bundles.map(certificatesIn).find((bundle) => bundle.length > 0) ?? []),
    ...folders.flatMap(filesIn).flatMap(certificatesIn),
    ...(hasStore ? systemStore() : []),
  ];
  if (found.length === 0) return [];

  // A list of CAs replaces Node's own. Most are in several files, with different line breaks.
  const all = [...tls.rootCertificates, ...certificatesIn(extraFile), ...found];
  return [...new Map(all.map((pem) => [pem.replace(/\s/g, ""), pem])).values()];
}

/** Node can read the stores of macOS and Windows since 22.15. */
function systemStore(): string[] {
  return (tls as { getCACertificates?: (store: "system") => string[] }).getCACertificates?.("system") ?? [];
}

function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder).map((name) => path.join(folder, name));
  } catch {
    return [];
  }
}

function certificatesIn(file: string): string[] {
  try {
    return statSync(file).isFile() ? (readFileSync(file, "utf8").match(CERTIFICATE) ?? []) : [];
  } catch {
    return [];
  }
}
