/** What `--ok-to-stop` and the test of certificates tell each other. */
import type { Member } from "../../../diagnose/evidence/member.ts";

/** The voters that have to keep the quorum. If the asked server leads, they must also elect one of them. */
export interface RemainingVoters {
  readonly cluster: string;
  readonly voters: readonly Member[];
  readonly mustElect: boolean;
}

/** What a new connection to a server's RPC port has shown. */
export type CertificateState = "valid" | "expired" | "untested";
