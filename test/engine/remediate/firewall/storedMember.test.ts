import { expect, it } from "vitest";
import { fromStoredMember, toStoredMember } from "../../../../engine/remediate/firewall/storedMember.ts";
import { member } from "../../diagnose/answer/lists.ts";

const STORED = {
  id: 0,
  name: "s1",
  ip: "10.1.0.1",
  port: 4648,
  state: "alive",
  isServer: true,
  wanPort: 0,
  rpcPort: 4647,
  build: "1.11.3",
} as const;

it.each([
  {
    kind: "consul",
    more: { datacenter: "dc1", partition: "team-a", nodeId: "id-1", expect: 3 },
    place: { datacenter: "dc1", region: "" },
  },
  { kind: "nomad", more: { datacenter: "eu" }, place: { datacenter: "", region: "eu" } },
  {
    kind: "ring",
    more: { datacenter: "loki", system: "loki", roles: "ingester" },
    place: { datacenter: "", region: "" },
  },
] as const)(
  "a stored member of $kind is read with its place, and stored again as it was",
  ({ kind, more, place }) => {
    const read = fromStoredMember({ ...STORED, ...more }, kind);
    expect(read.agent).toMatchObject(place);
    expect(toStoredMember(read)).toEqual({ ...STORED, ...more });
  },
);

it("stores no pasted text", () => {
  const row = { from: "a.txt", line: 2, text: "s1 [masked] alive token=hunter2" };
  expect(JSON.stringify(toStoredMember({ ...member("s1", ""), id: 0, row }))).not.toContain("hunter2");
});
