/**
 * In a pool whose members reach each other, no member that runs is suspected, none is accused by the observer, and none
 * that has died comes back.
 */
import type { SerfCommand, SerfEvent } from "../../../engine/protocol/serf/events.ts";
import type { WorldListener } from "../../../engine/simulate/world/world.ts";
import { seconds } from "./checker.ts";

export class ObserverAccusesNobody implements WorldListener<SerfCommand, SerfEvent> {
  readonly violations: string[] = [];
  readonly killed = new Set<string>();
  /** `a b` if a has seen b fail. */
  private readonly seenToFail = new Set<string>();

  constructor(private readonly observer: string) {}

  onEvent(now: number, { name }: { readonly name: string }, event: SerfEvent): void {
    const wrong = name === this.observer ? undefined : this.whatIsWrong(name, event);
    if (wrong !== undefined) this.violations.push(`${seconds(now)}: at ${name}, ${wrong}`);
  }

  private whatIsWrong(at: string, event: SerfEvent): string | undefined {
    if (event.kind === "memberFailed" && this.killed.has(event.name))
      this.seenToFail.add(`${at} ${event.name}`);
    if (event.kind === "memberJoined" && this.seenToFail.has(`${at} ${event.name}`))
      return `${event.name} is back`;
    if (event.kind === "memberFailed" && this.runs(event.name)) return `${event.name} has failed`;
    if (event.kind !== "swim") return undefined;

    const heard = event.event;
    if (heard.kind === "refuted" && heard.from === this.observer) return "the observer is refuted";
    if (heard.kind !== "memberSuspected" && heard.kind !== "suspicionConfirmed") return undefined;
    const isWrong = heard.from === this.observer || this.runs(heard.name);
    return isWrong ? `${heard.from} suspects ${heard.name}` : undefined;
  }

  private runs(name: string): boolean {
    return name !== this.observer && !this.killed.has(name);
  }
}
