/** When a certificate expires, and whether that is soon. */
import { X509Certificate } from "node:crypto";
import type { CertificateDate } from "../../../view/pool/raft.ts";
import type { TlsIdentity } from "../../../view/requests/poolProtocol.ts";
import { wallMs } from "../../clock.ts";

interface Api {
  readonly url: string;
  readonly tls: TlsIdentity;
}

const NOTICE_MS = 14 * 24 * 3_600_000;

/** A certificate that lives for three days is renewed by a program, so it is `expiring` only in the last tenth of its life. */
export function dateOf(
  { validFrom, validTo }: Pick<X509Certificate, "validFrom" | "validTo">,
  nowMs: number,
): CertificateDate {
  const expiresAtMs = Date.parse(validTo);
  const noticeMs = Math.min(NOTICE_MS, (expiresAtMs - Date.parse(validFrom)) / 10);
  if (expiresAtMs < nowMs) return { state: "expired", expiresAtMs };
  return { state: expiresAtMs - nowMs < noticeMs ? "expiring" : "valid", expiresAtMs };
}

/** Undefined for a URL without TLS, which doesn't depend on that certificate. */
export function clientCertificateDate({
  url,
  tls: { clientCertificate = "" },
}: Api): CertificateDate | undefined {
  if (clientCertificate === "" || !url.startsWith("https:")) return undefined;
  const certificate = certificateIn(clientCertificate);
  return certificate && dateOf(certificate, wallMs());
}

export function isRenewalDue(api: Api): boolean {
  return (clientCertificateDate(api)?.state ?? "valid") !== "valid";
}

export function certificateIn(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
