import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { deregisterOld } from "../../../../engine/diagnose/steps/identitySteps.ts";

/** The arguments that curl gets in a shell with these variables. */
function curlWords(id: string, variables: Record<string, string>): string[] {
  const [line = ""] = deregisterOld([{ name: "web-1", id }], "fra").flatMap(({ commands = [] }) => commands);
  const script = `curl() { printf '%s\\n' "$@"; }; cat() { echo "content of $1"; }; ${textOf(line)}`;
  return execFileSync("/bin/sh", ["-c", script], { env: variables, encoding: "utf8" }).trim().split("\n");
}

it.skipIf(process.platform === "win32")(
  "deregisters with a secured cluster's variables, and only under the old ID",
  () => {
    const variables = {
      CONSUL_HTTP_ADDR: "https://c:8501",
      CONSUL_HTTP_TOKEN_FILE: "my token",
      CONSUL_CACERT: "my ca.pem",
      CONSUL_CLIENT_CERT: "cli.pem",
      CONSUL_CLIENT_KEY: "cli.key",
    };
    expect(curlWords("c5dc5b48", variables)).toEqual([
      ...["-X", "PUT", "-H", "X-Consul-Token: content of my token"],
      ...["--cacert", "my ca.pem", "--cert", "cli.pem", "--key", "cli.key", "-d"],
      '[{"Node":{"Verb":"get","Node":{"Node":"web-1","ID":"c5dc5b48"}}},{"Node":{"Verb":"delete","Node":{"Node":"web-1"}}}]',
      "https://c:8501/v1/txn?dc=fra",
    ]);
    expect(curlWords("", {}).join(" ")).toMatch(/ -d .*"ID":"OLD_NODE_ID".* localhost:8500/);
  },
);
