/** Says why a pool can't be read, and which option of the command line helps. */
import { joinMessages, msg, t, type Message } from "../../base/message.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { adviceWithFlags } from "../../view/text/commandWords.ts";
import { withTypedCommand } from "./typedCommand.ts";

/** What to type to solve each kind of problem. */
const HINTS: Readonly<Partial<Record<PoolProblem["kind"], Message>>> = {
  keyNeeded: msg`The option is --key-file.`,
  labelMismatch: msg`The option is --label.`,
  forbidden: msg`The option for a token is --token-file, and for Serf's key --auth-file.`,
  notGossip: msg`For an API, write http://HOST:PORT, or rpc://HOST:PORT for Serf.`,
  tls: msg`The options for TLS are --ca-file, --tls-server-name, --client-cert-file and --client-key-file.`,
};

export function problemText(problem: PoolProblem): string {
  const { message, advice } = describeProblem(problem);
  return t`${message} ${advice}`.trimEnd();
}

/** What happened, and what to do about it, each as a sentence. */
export function describeProblem(
  problem: PoolProblem,
  ownHints: typeof HINTS = {},
): Pick<PoolProblem, "message" | "advice"> {
  const { kind, message, cause } = problem;
  const advice = adviceWithFlags(withTypedCommand(problem));
  if (cause === "withheld") return { message, advice };
  return { message, advice: joinMessages([advice, ownHints[kind] ?? HINTS[kind] ?? ""]) };
}
