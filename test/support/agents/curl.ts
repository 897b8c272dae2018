/** Asks an agent's API with curl, which can do so from inside a network namespace. */
import { execFile } from "node:child_process";
import { inNamespace } from "./launch.ts";

export interface HttpAnswer {
  /** 0 if there was no answer in time. */
  readonly status: number;
  readonly body: string;
  /** Those that begin with `x-consul-` or `x-nomad-`. */
  readonly headers?: Readonly<Record<string, string>>;
}

interface Request {
  readonly words?: readonly string[];
  readonly namespace?: string | undefined;
  /** Makes it a PUT. */
  readonly body?: object | undefined;
  readonly limitS?: number | undefined;
}

export async function curl(
  url: string,
  { words = [], namespace, body, limitS = 3 }: Request,
): Promise<HttpAnswer> {
  const command = [
    "curl",
    "--silent",
    "--include",
    "--noproxy",
    "*",
    "--max-time",
    `${limitS}`,
    ...words,
    url,
  ];
  if (body !== undefined) command.push("--request", "PUT", "--data", JSON.stringify(body));

  const output = await new Promise<string>((resolve) => {
    execFile("env", inNamespace(namespace, command), (error, stdout) =>
      resolve(error === null ? stdout : ""),
    );
  });

  const [head = "", ...rest] = output.split("\r\n\r\n");
  const headers = [...head.matchAll(/^(x-(?:consul|nomad)-\S+): (.*)/gim)];
  return {
    status: Number(head.split(" ")[1] ?? 0),
    body: rest.join("\r\n\r\n"),
    headers: Object.fromEntries(headers.map(([, name = "", value = ""]) => [name.toLowerCase(), value])),
  };
}
