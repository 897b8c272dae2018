/** Reports a merge if the user named two pools, but their members list each other. */
import { msg, type Message } from "../../base/message.ts";
import { isAlertmanager, isRingView } from "../../view/ring.ts";
import { memberRow, type FindingRow, type PoolView } from "../../view/view.ts";
import { ViewReader } from "../evidence/fromView.ts";
import { FIRST } from "./steps.ts";

export interface NamedPool {
  /** As the user named it. */
  readonly name: string;
  readonly view: PoolView;
}

export type OnePoolFinding = Pick<
  FindingRow,
  "kind" | "certainty" | "sentence" | "evidence" | "toBeCertain" | "firstStep"
>;

/** Undefined unless each lists the other as alive. An outdated list only delays the finding. */
export function onePool(a: NamedPool, b: NamedPool): OnePoolFinding | undefined {
  const evidence = [listing(a, b), listing(b, a)].filter((line) => line !== undefined);
  if (evidence.length < 2) return undefined;
  return {
    kind: "onePool",
    certainty: "certain",
    toBeCertain: "",
    evidence,
    sentence: msg`${a.name} and ${b.name} are one pool: each lists the other as alive.`,
    firstStep: isRingView(a.view)
      ? msg`If they should be two pools: ${isAlertmanager(new ViewReader().list(a.view).members) ? FIRST.labelAlertmanagers : FIRST.labelRings}`
      : msg`If they should be two pools, don't force-leave any member yet. \`lanekeeper unmix plan --a RANGE --b RANGE --from ${a.name} -o unmix\` shows what to do first.`,
  };
}

export function areOnePool(a: NamedPool, b: NamedPool): boolean {
  return listing(a, b) !== undefined && listing(b, a) !== undefined;
}

/** Name and address must both match: either alone could be another member's. */
function listing(lister: NamedPool, { name, view }: NamedPool): Message | undefined {
  const self = view.reporters[0]?.member;
  if (self === undefined) return undefined;
  const asked = memberRow(view, self);
  const { count, columns, strings } = lister.view;
  const id = columns.name.subarray(0, count).indexOf(strings.indexOf(asked.name));
  if (id < 0) return undefined;
  const { address, state } = memberRow(lister.view, id);
  if (address !== asked.address || state !== "alive") return undefined;
  return msg`${lister.name} lists ${asked.name}, which is ${name}, as alive`;
}
