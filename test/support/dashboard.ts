/** Runs the built `lanekeeper dashboard`, and talks to it as a page does. */
import { spawn, type ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { PASS_HEADER, passFor } from "../../webview/browser/contract.ts";
import type { ShownRow } from "../../webview/feeds/shownRow.ts";
import type { FromExtension, PostedPush, RequestName } from "../../webview/protocol.ts";
import { printed } from "../promises/user.ts";

export interface RunningDashboard {
  readonly child: ChildProcess;
  readonly url: string;
  readonly secretFile: string;
  readonly secret: string;
  /** As it was printed. On a terminal, it logs one browser in. */
  readonly link: string;
  /** All that it has printed so far. */
  readonly output: () => string;
}

/** Takes a free port, unless `words` name one. The caller ends `child`. */
export async function startDashboard(
  words: readonly string[],
  isOnTerminal = false,
): Promise<RunningDashboard> {
  const port = words.includes("--port") || words.includes("--listen") ? [] : ["--port", "0"];
  const terminal = isOnTerminal ? ["--import", "data:text/javascript,process.stdout.isTTY=true"] : [];
  const child = spawn(process.execPath, [...terminal, "dist/lanekeeper.cjs", "dashboard", ...port, ...words]);
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => (output += text));

  const [link, secretFile] = await Promise.all([
    printed(child, /^(https?:\S+)\n/m),
    printed(child, /with the secret in (.+)\n/),
  ]);
  const secret = readFileSync(secretFile, "utf8").trim();
  return { child, url: link.replace(/#.*/, ""), secretFile, secret, link, output: () => output };
}

/** One open page: of a cluster, or the first page. */
export class PageClient {
  private readonly page = crypto.randomUUID();

  static async open(at: Pick<RunningDashboard, "url" | "secret">, cluster?: string): Promise<PageClient> {
    const challenge = String(await (await fetch(`${at.url}challenge`)).json());
    return new PageClient(at.url, passFor(at.secret, challenge), cluster);
  }

  private constructor(
    private readonly url: string,
    readonly pass: string,
    private readonly cluster: string | undefined,
  ) {}

  post(route: string, body: object = {}): Promise<Response> {
    return fetch(`${this.url}${route}`, {
      method: "POST",
      headers: { [PASS_HEADER]: this.pass },
      body: JSON.stringify({ page: this.page, cluster: this.cluster, ...body }),
    });
  }

  async updates(): Promise<PostedPush[]> {
    return (await (await this.post("updates")).json()) as PostedPush[];
  }

  async rows(): Promise<ShownRow[]> {
    return (await this.updates()).flatMap((push) => (push.kind === "clusters" ? push.rows : []));
  }

  async ask(request: RequestName, params: object): Promise<FromExtension> {
    return (await (
      await this.post("messages", { message: { id: 1, request, params } })
    ).json()) as FromExtension;
  }
}
