/** The value of `--via`: what TCP connections go through when this machine can't reach a pool itself. */
import { formatAddress, parseIp } from "./address.ts";
import { t } from "./message.ts";
import { quoteIfNeeded } from "./shell.ts";
import { fail, ok, type Result } from "./result.ts";

/** The value of `--via` that means no tunnel. It overrides a tunnel that an earlier run has saved. */
export const NO_VIA = "none";

export type Via =
  /** What is undefined is left to the user's ssh config. */
  | { readonly kind: "ssh"; readonly host: string; readonly port?: number; readonly user?: string }
  | { readonly kind: "socks5"; readonly host: string; readonly port: number };

/** `ssh` puts the user and the host into the shell commands of its config, so they are plain words. */
const VIA = /^(ssh|socks5h?):\/\/(?:(\w[\w.@-]*)@)?(\w[\w.-]*|\[[\da-f:.]+\])(?::(\d{1,5}))?\/?$/i;
export const SOCKS_PORT = 1080;

/** The error never repeats the text, which may have a password. */
export function parseVia(text: string): Result<Via, string> {
  if (/^[^/]*\/\/[^@]*:.*@/.test(text))
    return fail(t`A password can't be part of this address, because printed commands repeat it.`);

  const [, scheme = "", user, name = "", portText] = VIA.exec(text.trim()) ?? [];
  const isSsh = scheme.toLowerCase() === "ssh";
  const ip = parseIp(name);
  const port = portText === undefined ? undefined : Number(portText);

  const isPort = port === undefined || (port >= 1 && port <= 65_535);
  const isHost = name.startsWith("[") ? ip.ok : name !== "";
  const isUserAllowed = isSsh || user === undefined;
  if (!isHost || !isPort || !isUserAllowed)
    return fail(t`Write ssh://HOST, ssh://USER@HOST:PORT, or socks5://HOST:PORT.`);

  const host = ip.ok ? ip.value : name;
  if (!isSsh) return ok({ kind: "socks5", host, port: port ?? SOCKS_PORT });
  return ok({
    kind: "ssh",
    host,
    ...(port === undefined ? {} : { port }),
    ...(user === undefined ? {} : { user }),
  });
}

export function formatVia(via: Via): string {
  const user = via.kind === "ssh" && via.user !== undefined ? `${via.user}@` : "";
  const address = formatAddress({ ip: via.host, port: via.port ?? 0 });
  return `${via.kind}://${user}${address.replace(/:0$/, "")}`;
}

/** The command that logs in to the host, for the user to copy. */
export function sshCommand(via: Via): string {
  const destination =
    via.kind === "ssh" ? quoteIfNeeded(formatVia(via).replace(/^ssh:\/\/(?=[^:]*$)/, "")) : "HOST";
  return ["ssh", destination].join(" ");
}
