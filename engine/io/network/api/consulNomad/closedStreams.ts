/**
 * Repeats a request at once if the agent has forwarded it on a stream that was closed. Consul 2.0.4 closes a stream that was
 * idle for 5 s, and its caller finds that out only by the next request, which fails with "rpc error making call: EOF".
 */
import type { Result } from "../../../../base/result.ts";
import type { HostError, HttpAnswer } from "../../http/agentClient.ts";

type Answer = Result<HttpAnswer, HostError>;

/** Source: consul lib/eof.go. */
const CLOSED_STREAM = /^rpc error.*: (?:EOF|stream closed|session shutdown)\s*$/;
/**
 * After each closed stream, the agent drops that connection and turns to the next server, whose stream may be closed too.
 * A datacenter has up to seven. Source: consul pool.go, rpc; rpc.go, forwardDC.
 */
const REPEATS_MAX = 7;

export class ClosedStreams {
  /** The paths whose every repetition has failed, as with mismatched TLS. Each try leaves an error in a log. */
  private readonly alwaysClosed = new Set<string>();

  async getPast(path: string, get: () => Promise<Answer>): Promise<Answer> {
    const repeatsMax = this.alwaysClosed.has(path) ? 1 : REPEATS_MAX;
    let answer = await get();
    for (let repeats = 0; isClosedStream(answer) && repeats < repeatsMax; repeats += 1) answer = await get();

    if (isClosedStream(answer)) this.alwaysClosed.add(path);
    else this.alwaysClosed.delete(path);
    return answer;
  }
}

function isClosedStream(answer: Answer): boolean {
  return (
    answer.ok && answer.value.status === 500 && CLOSED_STREAM.test(answer.value.body.toString("utf8", 0, 400))
  );
}
