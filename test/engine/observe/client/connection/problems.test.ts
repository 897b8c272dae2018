import { expect, it } from "vitest";
import { apiFailure, httpRefusal } from "../../../../../engine/observe/client/connection/apiProblems.ts";
import {
  peerProblem,
  streamProblem,
  unresolved,
  waitsForUser,
  wireProblem,
} from "../../../../../engine/observe/client/connection/problems.ts";
import type { WireError } from "../../../../../engine/protocol/wire/error.ts";
import { worded } from "../../../../support/worded.ts";
import { textOf } from "../../../../../engine/base/message.ts";

const error = (kind: WireError["kind"]): WireError => ({
  kind,
  offset: 3,
  layer: "stream",
  message: "so it is",
});
const head = (text: string): Uint8Array => new TextEncoder().encode(text);

it.each([
  ["HTTP/1.1 400 Bad Request", "an HTTP server"],
  ["SSH-2.0-OpenSSH_9.2", "an SSH server"],
  ["220 mail ESMTP", "a mail or FTP server"],
])("knows %j for %s", (banner, what) => {
  const problem = wireProblem("10.0.0.1:22", error("unsupported"), head(banner), false);
  expect(worded(problem)).toMatchObject({
    kind: "notGossip",
    message: `10.0.0.1:22 is ${what}, not a gossip port.`,
  });
  expect(textOf(problem.advice).includes("http://10.0.0.1:22")).toBe(what === "an HTTP server");
});

it.each([
  ["encrypted", "keyNeeded"],
  ["noKeyFits", "wrongKey"],
  ["notEncrypted", "keyNotNeeded"],
  ["labelMismatch", "labelMismatch"],
  ["tooLarge", "tooLarge"],
  ["malformed", "garbage"],
] as const)("has its own words for %s", (kind, problem) => {
  expect(wireProblem("a:1", error(kind), head("x"), true).kind).toBe(problem);
});

it.each([
  ["refused", 0, "noListener"],
  ["unreachable", 0, "unreachable"],
  ["timeout", 0, "timeout"],
  ["timeout", 9, "stalled"],
  ["ended", 0, "labelMismatch"],
  ["reset", 9, "garbage"],
] as const)("a stream that ended %s after %i bytes: %s", (reason, bytes, kind) => {
  expect(streamProblem("a:1", reason, bytes).kind).toBe(kind);
});

it("expects a member that has answered before to answer again", () => {
  const problem = streamProblem("a:1", "reset", 0, { hasAnswered: true });
  expect([problem.kind, waitsForUser(problem)]).toEqual(["stalled", false]);
});

it.each([
  ["Remote state is encrypted and encryption is not configured", "keyNotNeeded"],
  ["Encryption is configured but remote state is not encrypted", "keyNeeded"],
  ["no installed keys could decrypt the message", "wrongKey"],
  ["something new", "refused"],
])("understands the peer's %j", (text, kind) => {
  expect(peerProblem("a:1", text).kind).toBe(kind);
});

it("says in upstream's words that a name has no addresses", () => {
  expect(worded(unresolved("x").message)).toBe('hostname "x" had no resolvable IPs.');
});

it.each([
  ["10.0.0.1:7373", "10.0.0.1:7373 did not answer in time."],
  ["http://10.0.0.1:8500", "10.0.0.1:8500 did not answer in time."],
  ["10.0.0.1:8500", "10.0.0.1:8500 did not answer in time. That is usually Consul's HTTP port."],
  ["http://10.0.0.1:8301", "10.0.0.1:8301 did not answer in time. That is usually Consul's gossip port."],
])("for %s, names the usual service of the port only if it is not the one we want", (address, message) => {
  expect(worded(apiFailure(address, "timeout", "").message)).toBe(message);
});

it.each([
  [403, "Permission denied", "forbidden"],
  [429, "", "stalled"],
  [500, "No cluster leader", "stalled"],
  [407, "", "forbidden"],
  [404, "404 page not found", "notAgent"],
] as const)("an API that answers %i %s: %s", (status, body, kind) => {
  expect(httpRefusal("http://10.0.0.1:8500", "/v1/agent/members", status, body).kind).toBe(kind);
});

it.each(["unreachable", "timeout"] as const)("knows that a loopback address may not exist: %s", (reason) => {
  const advice = (address: string, hasAnswered = false): string =>
    textOf(streamProblem(address, reason, 0, { hasAnswered }).advice);
  expect(advice("127.77.1.1:7946")).toContain("macOS has only 127.0.0.1");
  expect(advice("127.77.1.1:7946", true)).toContain("Check the route");
  expect(advice("10.1.0.1:7946")).toContain("Check the route");
});
