/** What people call a member. An Alertmanager takes a random name at each start, so it goes by its pod or address. */
import { withPort } from "../../base/hostPort.ts";
import { PRODUCTS } from "../../base/products.ts";

interface Peer {
  readonly name: string;
  readonly ip?: string | undefined;
  readonly port?: number | undefined;
  readonly pod?: string | undefined;
}

/** Whether it is a ULID, as Alertmanager's default names are. */
export function isRandomName(name: string): boolean {
  return name.length === 26 && /^0[0-9A-HJKMNP-TV-Z]+$/.test(name);
}

/** An address has its port only if that isn't the usual one. */
export function peerName({ name, ip, port, pod }: Peer): string {
  if (pod) return pod;
  if (!ip || !isRandomName(name)) return name;
  return !port || port === PRODUCTS.alertmanager.gossipPort ? ip : withPort(ip, port);
}
