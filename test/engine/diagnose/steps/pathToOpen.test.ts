import { expect, it } from "vitest";
import type { Candidate } from "../../../../engine/diagnose/model/finding.ts";
import { pathToOpen } from "../../../../engine/diagnose/steps/pathToOpen.ts";

it("takes a peer for shut out by a firewall only if it doesn't answer with a refusal", () => {
  const cutOff = {
    kind: "cutOff",
    program: "serf",
    subject: { kind: "members" },
    members: [{ name: "web-2" }],
  } as unknown as Candidate;

  expect(pathToOpen(cutOff, "reconnectMember")).toEqual({ traffic: "gossip", at: ["web-2"], to: [] });
  expect(pathToOpen({ ...cutOff, refuses: "key" }, "reconnectMember")).toBeUndefined();
});
