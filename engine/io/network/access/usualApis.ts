/** The APIs that the products' own commands would ask: those in variables such as `CONSUL_HTTP_ADDR`, and the local agents. */
import { once } from "node:events";
import { connect } from "node:net";
import { CONSUL, NOMAD } from "../../../base/products.ts";
import { withoutLogin } from "../../../protocol/products/apiUrl.ts";
import type { ApiFlags, Environment } from "./apiAccess.ts";

interface FoundApi {
  /** The variable that names it, or the product of a local agent. */
  readonly origin: string;
  /** Without a login, so that it can be shown. */
  readonly address: string;
  readonly flags: Pick<ApiFlags, "http" | "rpc" | "isUnpaired">;
}

const LOCAL_AGENTS = [
  { product: CONSUL, http: true },
  { product: NOMAD, http: `http://127.0.0.1:${NOMAD.api.ports.http}` },
] as const;

/** Two if there is both a Consul and a Nomad. */
export function namedApis(variables: Environment = process.env): FoundApi[] {
  const valueOf = (variable: string): string => variables[variable] ?? "";
  const apiIn = (origin: string, flags: FoundApi["flags"]): FoundApi => ({
    origin,
    address: withoutLogin(valueOf(origin)),
    flags,
  });

  // A bare flag reads the variable, and keeps printed commands short.
  const set = [CONSUL, NOMAD].map(({ api }) => api.addressVariable).filter(valueOf);
  if (set.length > 0) return set.map((each) => apiIn(each, { http: set.length === 1 || valueOf(each) }));
  return valueOf("SERF_RPC_ADDR") ? [apiIn("SERF_RPC_ADDR", { rpc: true })] : [];
}

/** Opens a connection to each default port, and sends nothing. */
export async function localApis(variables: Environment = process.env): Promise<FoundApi[]> {
  // Our tests set this variable, so that they never ask a contributor's own agent.
  if (variables["LANEKEEPER_NO_LOCAL_AGENT"]) return [];

  const local: FoundApi[] = [];
  for (const { product, http } of LOCAL_AGENTS) {
    const port = product.api.ports.http;
    if (await isListening(port))
      local.push({ origin: product.name, address: `127.0.0.1:${port}`, flags: { http, isUnpaired: true } });
  }
  return local;
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect({ host: "127.0.0.1", port, signal: AbortSignal.timeout(1_000) });
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
