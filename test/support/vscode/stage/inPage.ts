/** Runs in the dashboard's page, and shows sample pools of any size there, as the extension would. */
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { encodePush } from "../../../../webview/channel.ts";
import type { Page, Push } from "../../../../webview/protocol.ts";
import { samplePush } from "../../../webview/sampleDay.ts";
import { withPlaces } from "../../../webview/samplePlaces.ts";
import { samplePool } from "../../../webview/samplePool.ts";

export interface Stage {
  /** Shows a sample pool. With more than four members it is mixed, unless `isWell`. */
  show(members: number, isWell: boolean): void;
  turnTo(page: Page): void;
  /** Whether something is wider than the panel. */
  isTooWide(): boolean;
}

/** Sends the page a message as if it came from the extension. */
export function post(push: Push): void {
  const data = { kind: "push", push: encodePush(push) };
  window.dispatchEvent(new MessageEvent("message", { data }));
}

function well(view: PoolView): PoolView {
  const { columns } = view;
  const datacenter = columns.datacenter.slice().fill(columns.datacenter[0] ?? 0);
  return {
    ...view,
    edges: [],
    findings: [],
    accusations: [],
    columns: { ...columns, datacenter },
  };
}

const stage: Stage = {
  show: (members, isWell) => {
    const view = withPlaces(samplePool(members, Date.now()));
    post(samplePush(isWell ? well(view) : view));
  },
  turnTo: (page) => post({ kind: "page", page }),
  isTooWide: () => document.documentElement.scrollWidth > window.innerWidth + 1,
};
(globalThis as unknown as { stage: Stage }).stage = stage;
