/** `observe A B` of two Serf pools without tags. Once they have joined, only comparing the two lists shows it. */
import { Observer } from "../../engine/observe/client/observer.ts";
import type { ListedMember } from "../../engine/protocol/serf/tags.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import { INFO, START_MS } from "../engine/observe/recording/sampleRecording.ts";
import type { Case, Situation } from "./case.ts";

export const TWO_ADDRESSES: Situation = {
  name: "two addresses of one pool",
  read: () => {
    const a = viewOf("A", [1, 2, 3, 4, 5, 6]);
    const b = viewOf("B", [4, 5, 6, 1, 2, 3]);
    return [caseOf(a, b), caseOf(b, a)];
  },
};

function caseOf(own: PoolView, second: PoolView): Case {
  return {
    name: `from ${own.info.name}`,
    readings: { own, others: [], second },
    truth: { victims: [], bystanders: [], shows: "merge" },
    isSettled: true,
  };
}

/** As the first of these members lists them. */
function viewOf(name: string, numbers: readonly number[]): PoolView {
  const observer = new Observer({ ...INFO, id: name, name, kind: "serf", attach: "api" });
  const self = member(numbers[0] ?? 0);
  observer.handleReading(START_MS, {
    reporter: `${self.ip}:7373`,
    self: self.name,
    members: numbers.map(member),
    partial: undefined,
    isEncrypted: true,
    problems: [],
    coordinates: [],
  });
  return observer.viewBuilder.snapshot(START_MS);
}

function member(number: number): ListedMember {
  return {
    name: `node-${number}`,
    ip: `127.77.1.${number}`,
    port: 7946,
    status: "alive",
    tags: [],
    versions: [],
  };
}
