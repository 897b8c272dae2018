import { describe, expect, it } from "vitest";
import {
  askableServers,
  listedIpOfApi,
} from "../../../../../engine/observe/client/connection/listedServers.ts";

describe("a listed server is asked by default", () => {
  it.each([
    ["10.1.0.4", "10.9.0.5", true],
    ["10.1.0.4", "192.168.7.5", true],
    ["fd00::4", "fd12::5", true],
    ["203.0.113.4", "203.0.113.5", true],
    ["203.0.113.4", "198.51.100.5", false],
    ["10.1.0.4", "203.0.113.5", false],
    ["10.1.0.4", "127.0.0.1", false],
    ["10.1.0.4", "169.254.169.254", false],
    ["169.254.169.4", "169.254.169.254", false],
    ["127.0.0.1", "127.9.0.2", true],
    ["127.0.0.1", "10.1.0.5", false],
  ])("beside a member at %s, at %s: %s", (listedIp, ip, isAsked) => {
    expect(askableServers(listedIp, [], listedIp)({ ip, port: 8300 })).toBe(isAsked);
  });

  it("never through a tunnel or a balancer, unless its range is confirmed", () => {
    const server = { ip: "10.1.0.5", port: 8300 };
    expect(askableServers("10.1.0.99", [], undefined)(server)).toBe(false);
    expect(askableServers("10.1.0.99", ["10.1.0.0/24"], undefined)(server)).toBe(true);
  });
});

describe("an API is a listed member's", () => {
  const members = ["10.1.0.4", "10.1.0.5"];

  it.each([
    { at: "its own address", ips: ["10.1.0.4"], ownIps: [], listedIp: "10.1.0.4" },
    { at: "a name of its address", ips: ["fd00::1", "10.1.0.5"], ownIps: [], listedIp: "10.1.0.5" },
    { at: "loopback, on its own host", ips: ["127.0.0.1"], ownIps: ["10.1.0.4"], listedIp: "10.1.0.4" },
    { at: "loopback, on a laptop", ips: ["127.0.0.1"], ownIps: ["192.168.1.9"], listedIp: undefined },
    {
      at: "a tunnel from another member's host",
      ips: ["127.0.0.1"],
      ownIps: ["10.1.0.5"],
      listedIp: undefined,
    },
    { at: "a balancer", ips: ["10.1.0.99"], ownIps: [], listedIp: undefined },
    { at: "a name that only a proxy resolves", ips: [], ownIps: [], listedIp: undefined },
  ])("at $at: $listedIp", ({ listedIp, ...route }) => {
    expect(listedIpOfApi(route, members, "10.1.0.4")).toBe(listedIp);
  });
});
