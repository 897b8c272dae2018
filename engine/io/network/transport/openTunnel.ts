/**
 * Opens the tunnel through which Lanekeeper reaches a gossip pool that this machine can't reach directly. The user names it
 * with the option `--via`, as in `--via ssh://bastion.example` or `--via socks5://127.0.0.1:1080`. Within a thread, all
 * connections through one SSH host share one login, until the thread ends.
 */
import { fail, ok, type Result } from "../../../base/result.ts";
import { t } from "../../../base/message.ts";
import { formatVia } from "../../../base/via.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { SshVia } from "./sshLogin.ts";
import { SocksTunnel, type Tunnel } from "./tunnel.ts";

type Opened = Result<Tunnel, PoolProblem>;

/** The ssh tunnels of this thread, by their `--via` text. */
const shared = new Map<string, Promise<Opened>>();

/** Undefined for a request without `via`. */
export async function openTunnel({
  via,
  sshSocket,
}: Pick<AttachRequest, "via" | "sshSocket">): Promise<Result<Tunnel | undefined, PoolProblem>> {
  if (via?.kind !== "ssh") return ok(via && new SocksTunnel(via));
  const name = formatVia(via);
  const opening = shared.get(name) ?? logIn(via, sshSocket);
  shared.set(name, opening);
  const opened = await opening;
  // Forget a failure, so that the next request tries again: the host may be back. But keep a refused login, so that
  // later requests fail without another attempt.
  if (!opened.ok && opened.error.kind !== "login") shared.delete(name);
  return opened;
}

/** `lent` is the control socket of a login that another thread keeps open. In a terminal, ssh may prompt the user. */
async function logIn(via: SshVia, lent: string | undefined): Promise<Opened> {
  const [{ SshLogin }, { SshTunnel }] = await Promise.all([
    import("./sshLogin.ts"),
    import("./sshTunnel.ts"),
  ]);
  const login = new SshLogin(via, lent);
  const mayAsk = process.stderr.isTTY;
  if (mayAsk) process.stderr.write(`lanekeeper: ${t`logging in to ${via.host} with ssh`}\n`);
  const problem = await login.open(mayAsk);
  if (problem === undefined) return ok(new SshTunnel(via, login));
  login.end();
  return fail(problem);
}
