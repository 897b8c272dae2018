/**
 * Loads the certificate authorities that HTTPS requests trust if the user gave no CA file: Node's built-in ones, plus
 * those installed on this machine. So a company CA in /etc/ssl/certs works for Lanekeeper as it does for `consul`.
 *
 * The places are those that Go searches, including SSL_CERT_FILE and SSL_CERT_DIR. Source: Go crypto/x509,
 * root_unix.go, root_linux.go and root_bsd.go.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import tls from "node:tls";
import { decodeText } from "../../files/decodeText.ts";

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

/** Like Go, trust every certificate in a CA list, even an intermediate one. Node has this option since 20.18. */
export const TRUST_INTERMEDIATES = { allowPartialTrustChain: true };

/**
 * Cached TLS contexts, keyed by the CA variables and the client certificate. Creating one takes 50 ms, which is too
 * slow for each connection.
 */
const contexts = new Map<string, tls.SecureContext | undefined>();
const CONTEXTS_MAX = 16;

/**
 * The TLS options that trust the machine's CAs. Pass the client certificate, if any: it must be part of the same
 * context.
 */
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

/** All CAs to trust, as PEM. Empty if none was found on this machine, in which case Node's defaults apply. */
function load(namedBundle: string, namedFolders: string, extraFile: string): string[] {
  // Skip the Unix paths on Windows, where any user may create a folder \etc, and on macOS, which uses the keychain.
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

  // Passing a list replaces Node's built-in CAs, so include them. Then drop duplicates, which may differ in line
  // breaks.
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
    return statSync(file).isFile() ? (decodeText(readFileSync(file)).match(CERTIFICATE) ?? []) : [];
  } catch {
    return [];
  }
}
