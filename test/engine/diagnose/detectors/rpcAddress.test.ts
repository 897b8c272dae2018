import { expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { examine } from "../../../../engine/diagnose/examine/examine.ts";

it.each([
  ["10.4.0.N", "172.17.0.1", ["rpcAddress"]],
  ["10.4.0.N", "127.0.0.1", ["rpcAddress"]],
  ["10.4.0.N", "::1", ["rpcAddress"]],
  ["10.4.0.N", "10.4.9.9", []],
  ["10.4.0.1", "127.0.0.1", []],
  ["127.0.0.N", "127.0.0.1", []],
  ["172.17.0.N", "172.17.0.N", []],
])("Nomad servers at %s that advertise %s for RPC show %j", (ip, rpcIp, kinds) => {
  const row = `srvN.global  ${ip}  N648  alive  role=nomad,region=global,dc=dc1,port=N647,expect=3,rpc_addr=${rpcIp}`;
  const rows = ["4", "5", "6"].map((number) => row.replaceAll("N", number));
  const { evidence } = readPaste(["Name  Address  Port  Status  Tags", ...rows].join("\n"), "members.txt");
  expect(examine(evidence).findings.map(({ kind }) => kind)).toEqual(kinds);
});
