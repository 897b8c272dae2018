import { expect, it } from "vitest";
import { RepeatedSecrets } from "../../../engine/base/repeatedSecrets.ts";

const TOKEN = "8fc5764a-c7cb-4215-8795-c61726dda046";

function hideAfter(log: string, line: string): string {
  const secrets = new RepeatedSecrets();
  secrets.collect(log);
  return secrets.hide(line);
}

it.each([
  `+ export CONSUL_HTTP_TOKEN=${TOKEN}`,
  `"tokens": {\n  "master": "${TOKEN}"\n}`,
  `password: |\n  ${TOKEN}`,
  `SecretID:     ${TOKEN}`,
  `curl -H 'X-Consul-Token: ${TOKEN}' # ${TOKEN}`,
  `first line\r\n{"secret_access_key":"${TOKEN}"}\r\nlast line`,
])("a secret that %s names is hidden in other lines", (log) => {
  expect(hideAfter(log, `+ '[' -z ${TOKEN} ']'`)).toBe("+ '[' -z ••• ']'");
  expect(hideAfter(log, `GET /v1/x/${TOKEN.slice(0, 20)}`)).toBe("GET /v1/x/•••");
});

it.each([
  `ACL token not found: accessorID=${TOKEN} node=consul-server-1`,
  "failed to read token: permission denied on consul-server-1",
  "token_file=/etc/consul-server-1/token",
])("%s names no secret", (log) => {
  const line = `permission consul-server-1 ${TOKEN}`;
  expect(hideAfter(log, line)).toBe(line);
});
