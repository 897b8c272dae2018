/**
 * Finds the hosts and ports in the text of a network error, so that a diagnosis can say who couldn't reach whom. For
 * example, `read tcp 10.0.0.1:51234->10.0.0.2:8300: i/o timeout` is a call from 10.0.0.1 to port 8300 of 10.0.0.2.
 * `failures.ts` is the main user.
 */

/** A host and its optional port, as two groups. People mask hosts, as in `<ip>:4647`. */
const ENDPOINT = String.raw`(\[[\da-f:.]+\]|\w[\w.-]*|<(?!nil>)[\w-]+>)(?::(\d{1,5}))?`;
/** A socket in an error of Go's: `read tcp 10.0.0.1:51234->10.0.0.2:8300`. The local end may be missing or `<nil>`. */
const SOCKET = new RegExp(
  String.raw`\b(?:dial|read|write) (?:tcp|udp)[46]? (?:(?:<nil>|${ENDPOINT})->)?${ENDPOINT}`,
);
/** The remote end in an error without a socket: `to join 10.0.0.2`, `https://srv-1:8501`, `server=10.0.0.2:8300`. */
const TARGET = new RegExp(String.raw`(?:to join |://|\b(?:to|server|addr|peer)[ =](?=\S+:\d))${ENDPOINT}`);
const SENDER = new RegExp(`(?:from|remote_addr|conn)=(?!from=)${ENDPOINT}`);

/** The host that called the agent; "" if the line names none. */
export function senderIn(line: string): string {
  return unbracketed(SENDER.exec(line)?.[1] ?? "");
}

/** The two ends of the failed call. A host that the line doesn't name is "", and such a port is 0. */
export function endpointsIn(line: string): { from: string; fromPort: number; to: string; port: number } {
  const socket = SOCKET.exec(line);
  const [from = "", fromPort = "0"] = socket?.slice(1, 3) ?? [];
  const [to = "", port = "0"] = socket?.slice(3) ?? TARGET.exec(line)?.slice(1) ?? [];
  return { from: unbracketed(from), fromPort: Number(fromPort), to: unbracketed(to), port: Number(port) };
}

function unbracketed(host: string): string {
  return host.replace(/^\[|\]$/g, "");
}
