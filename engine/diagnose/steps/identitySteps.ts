/**
 * The steps for a member whose name or node ID is wrong. Reports, `diagnose` and `explain` all take them from here.
 * `stepParts.ts` explains `say`, `caution` and `detail`.
 */
import { msg } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { detail, say, type Parts } from "./stepParts.ts";

const COMMANDS_MAX = 5;

/** Frees names that the catalog has under another node ID. Without `datacenter`, that of the asked agent counts. */
export function deregisterOld(names: readonly string[], datacenter?: string): Parts {
  // Stays English, since a shell command must not be translated.
  const commands = names.slice(0, COMMANDS_MAX).map((name) => {
    const body = quoteIfNeeded(JSON.stringify({ Node: name, Datacenter: datacenter }));
    return `curl -X PUT -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" -d ${body} "\${CONSUL_HTTP_ADDR:-localhost:8500}/v1/catalog/deregister"`;
  });

  return [
    say(msg`If two hosts have one name, rename one.`),
    say(msg`If a host was rebuilt, deregister its old node. The agent then registers again:`, ...commands),
    ...(names.length > COMMANDS_MAX
      ? [say(msg`Do the same for the other ${names.length - COMMANDS_MAX}.`)]
      : []),
    detail(msg`The token needs write access to that node. With TLS, add your certificates to the command.`),
  ];
}
