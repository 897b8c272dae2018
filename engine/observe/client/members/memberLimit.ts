/** Limits how many members a view takes in, and reports those that are left out. */
import { msg, type Message } from "../../../base/message.ts";
import { stateCode, type PoolProblem } from "../../../view/pool/poolView.ts";
import { wholeText } from "../../../view/text/formatting.ts";
import type { ViewTable } from "./viewTable.ts";

/** The default limit on members. One is needed because names come from the network. */
const MEMBERS_MAX = 20_000;
/**
 * Longer names fit in no gossip packet, so no agent can have them. Source: memberlist config.go,
 * UDPBufferSize.
 */
const NAME_LENGTH_MAX = 1_400;

export class MemberLimit {
  private leftOut = 0;
  private isMisnamed = false;

  constructor(
    private readonly table: ViewTable,
    private readonly membersMax = MEMBERS_MAX,
  ) {}

  /** Resets the counts before a new list. */
  begin(): void {
    this.leftOut = 0;
    this.isMisnamed = false;
  }

  /** Whether a name has a row or may get one. Counts those that may not. */
  takesIn(name: string): boolean {
    if (name.length > NAME_LENGTH_MAX) {
      this.isMisnamed = true;
      return false;
    }
    if (this.table.count < this.membersMax || this.table.find(name) !== undefined) return true;
    this.leftOut += 1;
    return false;
  }

  problems(): readonly PoolProblem[] {
    const problems: PoolProblem[] = [];
    const shown = wholeText(this.membersMax);
    const more = wholeText(this.leftOut);

    if (this.leftOut > 0) {
      problems.push({
        kind: "tooLarge",
        message: msg`${shown} members are shown, and ${more} more are left out.`,
        advice: this.adviceWhenFull(),
      });
    }

    if (this.isMisnamed) {
      problems.push({
        kind: "garbage",
        message: msg`Names of more than ${wholeText(NAME_LENGTH_MAX)} characters are left out, because no gossip packet can carry them.`,
        advice: msg`Find out what answers at that address. It isn't an agent.`,
      });
    }

    return problems;
  }

  /** If machines come and go, members that are gone fill the table over time. */
  private adviceWhenFull(): Message {
    const { columns, count } = this.table;
    const gone = columns.state.subarray(0, count).filter((state) => state === stateCode("reaped")).length;
    if (gone === 0) return msg`In VS Code, the setting lanekeeper.observe.maxMembers raises this limit.`;
    return msg`${wholeText(gone)} of those shown are gone. Stop observing and start again to make room.`;
  }
}
