import { expect, it } from "vitest";
import { MESSAGE_TYPE } from "../../../../engine/protocol/wire/messages.ts";
import { MessageTally } from "../../../../engine/protocol/wire/tally.ts";

it("counts what is heard and said by kind, and adds up several members", () => {
  const [one, other] = [new MessageTally(), new MessageTally()];
  one.countReceived(MESSAGE_TYPE.suspect);
  one.countReceived(MESSAGE_TYPE.suspect);
  one.countSent(MESSAGE_TYPE.suspect);
  one.countSent(MESSAGE_TYPE.hasLabel);
  other.countSent(MESSAGE_TYPE.pushPull);
  other.add(one);
  expect(other.received[MESSAGE_TYPE.suspect]).toBe(2);
  expect([other.sent[MESSAGE_TYPE.suspect], other.sent[MESSAGE_TYPE.pushPull]]).toEqual([1, 1]);
  expect(other.sent.reduce((sum, count) => sum + count)).toBe(2);
});
