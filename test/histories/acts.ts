/** A federation, and what can be done to it. The model and real Consul play the same acts. */

/** `fra` is the primary datacenter, and the one that is asked. */
export const DATACENTERS = ["fra", "ams", "lon"] as const;
export const HOME = DATACENTERS[0];

/** A Serf agent that joins the LAN pool of `fra` when it starts. */
export const STRAY = "cache-1";

/** Another cluster that is also called fra. Its names and addresses tell nothing. */
export const TWIN = ["fra-srv-6", "fra-srv-7", "fra-srv-8", "fra-web-21", "fra-web-22"];

export type Role = "server" | "client" | "stray";

/** A name says it all: `ams-srv-2` is the second server of ams, at 127.77.2.2, and `fra-web-1` a client at 127.77.1.11. */
export interface Identity {
  readonly name: string;
  readonly datacenter: string;
  readonly role: Role;
  readonly ip: string;
}

export type Act =
  /** `leave` is `consul leave`. `start` keeps an agent's data, and also adds a new one. */
  | { readonly kind: "crash" | "leave" | "start" | "freeze" | "thaw"; readonly agents: readonly string[] }
  /** `consul force-leave` in fra, without or with `-prune`. For a server of another datacenter, it has `-wan`. */
  | { readonly kind: "forceLeave" | "prune"; readonly agents: readonly string[] }
  /** These agents have run as a cluster of their own, and one of them now joins fra. Its servers lose their data to fra's. */
  | { readonly kind: "merge"; readonly agents: readonly string[] }
  /** The RPC port drops every packet that arrives. */
  | { readonly kind: "closeRpc" | "openRpc"; readonly agents: readonly string[] }
  | ({ readonly kind: "cut" | "heal" } & Cut);

/** No packet gets from `others` to `agents`. Unless it is one-way, none gets back either. */
export interface Cut {
  readonly agents: readonly string[];
  readonly others: readonly string[];
  readonly isOneWay: boolean;
}

export function identify(name: string): Identity {
  if (name === STRAY) return { name, datacenter: HOME, role: "stray", ip: "127.77.9.1" };

  const [datacenter = "", word, number] = name.split("-");
  const role = word === "srv" ? "server" : "client";
  const subnet = DATACENTERS.findIndex((each) => each === datacenter) + 1;
  return { name, datacenter, role, ip: `127.77.${subnet}.${Number(number) + (role === "server" ? 0 : 10)}` };
}

export function servers(datacenter: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${datacenter}-srv-${index + 1}`);
}

export function clients(datacenter: string, count: number, first = 1): string[] {
  return Array.from({ length: count }, (_, index) => `${datacenter}-web-${first + index}`);
}

/** Those of the names that are in this datacenter, and have this role if one is given. */
export function within(names: readonly string[], datacenter: string, role?: Role): string[] {
  return names
    .map(identify)
    .filter((each) => each.datacenter === datacenter && each.role === (role ?? each.role))
    .map(({ name }) => name);
}

export function describeAct(act: Act): string {
  const text = `${act.kind} ${act.agents.join(", ")}`;
  if (!("others" in act)) return text;

  const others = act.others.length > 3 ? `${act.others.length} others` : act.others.join(", ");
  return `${text} ${act.isOneWay ? "<-" : "<->"} ${others}`;
}
