/**
 * The name under which a member is shown. Usually that is its gossip name. An Alertmanager takes a random name at each
 * start, such as `01JB8ZQ4M5X7T2W9K3R6D0FNVC`, so it is shown as its pod (`alertmanager-0`) or its address
 * (`10.1.0.4`).
 */
import { withPort } from "../../base/hostPort.ts";
import { PRODUCTS } from "../../base/products.ts";

interface Peer {
  readonly name: string;
  readonly ip?: string | undefined;
  readonly port?: number | undefined;
  readonly pod?: string | undefined;
}

/** Whether the name is a ULID, as Alertmanager's default names are. */
export function isRandomName(name: string): boolean {
  return name.length === 26 && /^0[0-9A-HJKMNP-TV-Z]+$/.test(name);
}

/** The pod if known, or else the name. A random name gives way to the address, without the port if that is the default. */
export function peerName({ name, ip, port, pod }: Peer): string {
  if (pod) return pod;
  if (!ip || !isRandomName(name)) return name;
  return !port || port === PRODUCTS.alertmanager.gossipPort ? ip : withPort(ip, port);
}
