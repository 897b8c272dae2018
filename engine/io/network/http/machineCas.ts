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

/** Like Go, we trust every certificate of a list, an intermediate one too. Since Node 20.18. */
export const TRUST_INTERMEDIATES = { allowPartialTrustChain: true };

/** By all that went into them. Making one takes 50 ms, which is too much for each connection. */
const contexts = new Map<string, tls.SecureContext | undefined>();
const CONTEXTS_MAX = 16;

/** The TLS options that trust the machine's CAs. A client's certificate has to be in the same context. */
export function machineTrust(client: { cert?: string; key?: string } = {}): {
  secureContext?: tls.SecureContext;
} {
  const { SSL_CERT_FILE = "", SSL_CERT_DIR = "", NODE_EXTRA_CA_CERTS = "" } = process.env;
  const key = [SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS, client.cert].join("\n");
  if (!contexts.has(key)) {
    if (contexts.size >= CONTEXTS_MAX) contexts.clear();
    const ca = load(SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS);
    contexts.set(
      key,
      ca.length === 0 ? undefined : tls.createSecureContext({ ca, ...TRUST_INTERMEDIATES, ...client }),
    );
  }

  const secureContext = contexts.get(key);
  return secureContext === undefined ? {} : { secureContext };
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
