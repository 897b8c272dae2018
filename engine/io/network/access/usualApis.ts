/**
 * Finds an API to ask when the user gave no address, by looking where the `consul`, `nomad` and `serf` commands would:
 * in variables such as CONSUL_HTTP_ADDR, and at the default ports of this machine (127.0.0.1:8500 and 127.0.0.1:4646).
 * Both the command line and the extension use it.
 */
import { CONSUL, NOMAD } from "../../../base/products.ts";
import { withoutLogin } from "../../../protocol/products/apiUrl.ts";
import type { ApiFlags } from "./apiAccess.ts";
import { hasLocalAgent, type Environment } from "./logins.ts";

interface FoundApi {
  /** Where it was found: a variable such as "NOMAD_ADDR", or for a local agent, the product's name. */
  readonly origin: string;
  /** The address without any `name:password@`, so that it can be shown. */
  readonly address: string;
  /** The flags that select this API. */
  readonly flags: Pick<ApiFlags, "http" | "rpc" | "isUnpaired">;
}

const LOCAL_AGENTS = [
  { product: CONSUL, http: true },
  { product: NOMAD, http: `http://127.0.0.1:${NOMAD.api.ports.http}` },
] as const;

/** The APIs in CONSUL_HTTP_ADDR and NOMAD_ADDR. If neither is set, the one in SERF_RPC_ADDR, if any. */
export function namedApis(variables: Environment = process.env): FoundApi[] {
  const valueOf = (variable: string): string => variables[variable] ?? "";
  const apiIn = (origin: string, flags: FoundApi["flags"]): FoundApi => ({
    origin,
    address: withoutLogin(valueOf(origin)),
    flags,
  });

  // If only one variable is set, use a bare `--http` (`true`), which reads it and keeps printed commands short.
  const set = [CONSUL, NOMAD].map(({ api }) => api.addressVariable).filter(valueOf);
  if (set.length > 0) return set.map((each) => apiIn(each, { http: set.length === 1 || valueOf(each) }));
  return valueOf("SERF_RPC_ADDR") ? [apiIn("SERF_RPC_ADDR", { rpc: true })] : [];
}

/** The agents on this machine. It opens a connection to each default port to see who listens, and sends nothing. */
export async function localApis(variables: Environment = process.env): Promise<FoundApi[]> {
  const local: FoundApi[] = [];
  for (const { product, http } of LOCAL_AGENTS) {
    const port = product.api.ports.http;
    if (await hasLocalAgent({ host: "127.0.0.1", port }, variables))
      local.push({ origin: product.name, address: `127.0.0.1:${port}`, flags: { http, isUnpaired: true } });
  }
  return local;
}
