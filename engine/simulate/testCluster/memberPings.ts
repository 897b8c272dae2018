/** Has built-in members ping each other on request, and matches the answers to the requests. */
import type { Address } from "../../base/address.ts";
import type { ProbeAnswer } from "../../view/requests/poolProtocol.ts";
import type { RunningNode, Runtime } from "./runtime.ts";

/** The timeout of a ping in runtime ms; with a paused helper it would never end. */
const PING_MS_MAX = 5_000;

interface OpenPing {
  readonly helper: RunningNode;
  readonly target: string;
  end(answer: ProbeAnswer): void;
}

export class MemberPings {
  /** Oldest first. */
  private readonly open = new Set<OpenPing>();

  constructor(private readonly runtime: Runtime) {}

  send(helper: RunningNode, target: string, address: Address, onAnswer: (answer: ProbeAnswer) => void): void {
    const cancelTimer = this.runtime.after(PING_MS_MAX, () => ping.end({ kind: "silent" }));
    const ping: OpenPing = {
      helper,
      target,
      end: (answer) => {
        cancelTimer();
        this.open.delete(ping);
        onAnswer(answer);
      },
    };
    this.open.add(ping);
    helper.command({ kind: "ping", node: target, address });
  }

  /** `rttMs` is undefined if the target didn't answer. */
  finished(helper: RunningNode, target: string, rttMs: number | undefined): void {
    const ping = [...this.open].find((each) => each.helper === helper && each.target === target);
    ping?.end(rttMs === undefined ? { kind: "notReached" } : { kind: "reached", rttMs });
  }
}
