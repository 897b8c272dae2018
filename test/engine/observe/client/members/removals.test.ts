import { describe, expect, it } from "vitest";
import type { AgentReading } from "../../../../../engine/observe/client/members/answer.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { findMember, stateOf } from "../../../../../engine/view/pool/poolView.ts";
import { poolOf } from "../../../../webview/overview/scenes.ts";

interface Round extends Pick<AgentReading, "hasAgentRun" | "catalog"> {
  readonly isListed?: true | undefined;
}

const LISTED: Round = {
  isListed: true,
  hasAgentRun: true,
  catalog: { failed: ["web-7"], hasLeaderRun: true },
};
const RESTARTED: Round = { ...LISTED, isListed: undefined, hasAgentRun: false };

/** What has become of the failed web-7 after these rounds. */
function fateAfter(...rounds: readonly Round[]): string {
  const observer = new Observer({ ...poolOf("lan", { fra: "web-1" }).info, attach: "api" });
  const member = (name: string, status: "alive" | "failed") => ({
    name,
    status,
    ip: "10.1.0.7",
    port: 8301,
    tags: [],
    versions: [],
  });

  for (const [at, { isListed, ...round }] of rounds.entries()) {
    const members = [member("web-1", "alive"), ...(isListed ? [member("web-7", "failed")] : [])];
    const rest = { self: "web-1", partial: undefined, isEncrypted: true, problems: [], coordinates: [] };
    observer.handleReading(5_000 * (at + 1), { reporter: "api", members, ...rest, ...round });
  }

  const view = observer.viewBuilder.snapshot(0);
  const id = findMember(view, "web-7") ?? -1;
  const state = stateOf(view.columns.state[id]);
  if (state !== "reaped") return state;
  return view.columns.wasRemoved[id] === 1 ? "removed" : "forgotten";
}

it("a node that only the catalog has as failed is failed", () => {
  expect(fateAfter(RESTARTED)).toBe("failed");
  expect(fateAfter(LISTED, RESTARTED)).toBe("failed");
});

it.each([
  [true, false, "removed"],
  [false, true, "removed"],
  [false, false, "forgotten"],
])(
  "when it vanishes, and agent (%s) or leader (%s) has run throughout, it is %s",
  (hasAgentRun, hasLeaderRun, fate) => {
    expect(fateAfter(LISTED, { hasAgentRun, catalog: { failed: [], hasLeaderRun } })).toBe(fate);
  },
);

describe("a server", () => {
  const server = (name: string, status: "alive" | "left") =>
    ({
      name,
      status,
      ip: "10.1.0.7",
      port: 8301,
      tags: [
        ["role", "consul"],
        ["dc", "fra"],
        ["build", "1.21.4:"],
        ["port", "8300"],
        ["vsn", "2"],
      ],
      versions: [],
    }) as const;

  /** Each round has whether the agent has run, and whether it still lists srv-2 as left, and the datacenter ams. */
  function removedAfter(
    ...rounds: readonly (readonly [hasAgentRun: boolean, isListed: boolean, doOthersList?: boolean])[]
  ) {
    const observer = new Observer({ ...poolOf("lan", { fra: "srv-1" }).info, attach: "api" });
    for (const [at, [hasAgentRun, isListed, doOthersList = isListed]] of rounds.entries())
      observer.handleReading(5_000 * (at + 1), {
        ...{
          reporter: "api",
          self: "srv-1",
          partial: undefined,
          isEncrypted: true,
          problems: [],
          coordinates: [],
        },
        members: [server("srv-1", "alive"), ...(isListed ? [server("srv-2", "left")] : [])],
        agentDatacenters: isListed ? ["fra", "ams"] : ["fra"],
        otherReports: doOthersList ? [{ reporter: "api, ams", self: undefined, forwardedTo: "ams" }] : [],
        hasAgentRun,
      });

    const view = observer.viewBuilder.snapshot(0);
    const isPruned = view.columns.wasRemoved[findMember(view, "srv-2") ?? -1] === 1;
    return [...(isPruned ? ["srv-2"] : []), ...(view.removedDatacenters ?? [])];
  }

  it("or a datacenter is removed if a server drops it without a restart", () => {
    expect(removedAfter([true, true], [true, false], [true, false])).toEqual(["srv-2", "ams"]);
  });

  it("or a datacenter is only forgotten by a restart, even if it had left", () => {
    expect(removedAfter([true, true], [false, false], [true, false], [true, false])).toEqual([]);
  });

  it("or a datacenter is only forgotten in a rolling restart, though other servers list it for longer", () => {
    expect(
      removedAfter([true, true], [false, false, true], [true, false, true], [true, false], [true, false]),
    ).toEqual([]);
  });
});

it("an agent's long run proves nothing about a member that it has never listed", () => {
  expect(fateAfter(RESTARTED, { hasAgentRun: true, catalog: { failed: [], hasLeaderRun: false } })).toBe(
    "forgotten",
  );
});
