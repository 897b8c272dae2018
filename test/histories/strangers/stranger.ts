/** A healthy cluster beside prod. It accepts prod's token, so nothing but its identity gives it away. */
import { clients, HOME, identify, servers } from "../acts.ts";
import { Api } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import type { Reply } from "../model/reply.ts";
import type { StrangerKind } from "./draw.ts";

/** In the name of each of its members. */
export const STRANGE = "stage";

export class Stranger {
  private readonly api: Api;
  private readonly ownIp: string;
  readonly model: Federation;

  /** One of its agents answers at `ip`. */
  constructor(
    private readonly kind: StrangerKind,
    private readonly ip: string,
  ) {
    this.model = new Federation([...servers(HOME, kind === "lone" ? 1 : 3), ...clients(HOME, 1)], 1);
    this.api = new Api(this.model);
    this.ownIp = identify(kind === "client" ? "fra-web-1" : "fra-srv-1").ip;
  }

  /** It is another model of fra, whose answers get other addresses, names and IDs. */
  answer(url: URL, hasToken: boolean): Reply {
    const reply = this.api.answer(Object.assign(new URL(url), { hostname: this.ownIp }), hasToken);
    const body = reply.body
      .replaceAll(/127\.77\.1\.(\d+)/g, (ip, host: string) =>
        ip === this.ownIp ? this.ip : `127.77.8.${host}`,
      )
      .replaceAll("fra-", `${STRANGE}-`)
      .replaceAll(/\b[\da-f]{8}(?=(?:-[\da-f]{4}){3}-[\da-f]{12}(?!\.consul))/g, "57a9e000");
    return {
      ...reply,
      body:
        this.kind === "federated" ? body.replaceAll(/\bfra\b/g, "lon") : body.replace("5e1f0c3a", "57a9e000"),
    };
  }
}
