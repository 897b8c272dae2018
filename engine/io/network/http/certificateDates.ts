/** When a certificate expires, and whether that is soon. */
import { X509Certificate } from "node:crypto";
import type { CertificateDate } from "../../../view/pool/raft.ts";
import type { TlsIdentity } from "../../../view/requests/poolProtocol.ts";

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

export function clientCertificateDate(
  { clientCertificate }: TlsIdentity,
  nowMs: number,
): CertificateDate | undefined {
  const certificate = clientCertificate === undefined ? undefined : certificateIn(clientCertificate);
  return certificate && dateOf(certificate, nowMs);
}

export function certificateIn(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
