/** When a real pool cannot be observed, each cause has its own kind of problem. */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, expect, it } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { keyFingerprint } from "../../engine/base/secret.ts";
import { attachGuest } from "../../engine/io/network/attach.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { attachRequest } from "./watching.ts";

const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const key = randomBytes(16);
const other = randomBytes(16);
const agents: RunningAgent[] = [];

beforeAll(async () => {
  if (isSkipped) return;
  agents.push(await startAgent("serf", { name: "plain", ip: `${LOOPBACK}.20.1` }));
  agents.push(
    await startAgent("serf", { name: "locked", ip: `${LOOPBACK}.20.2`, key: key.toString("base64") }),
  );
});

afterAll(() => Promise.all(agents.map((agent) => agent.stop())));

it.skipIf(isSkipped).each([
  ["the wrong key", `${LOOPBACK}.20.2`, 7946, other, "wrongKey"],
  ["no key for an encrypted pool", `${LOOPBACK}.20.2`, 7946, undefined, "keyNeeded"],
  ["a key for a plain pool", `${LOOPBACK}.20.1`, 7946, key, "keyNotNeeded"],
  ["nobody listening", `${LOOPBACK}.20.9`, 7946, undefined, "noListener"],
  ["a name without addresses", "no-such-host.invalid", 7946, undefined, "unresolved"],
] as const)("%s", async (_, host, port, given, kind) => {
  const request = attachRequest({ host, port, plane: "lan", key: given, cidrs: [] });
  expect(await attachGuest(request)).toMatchObject({ ok: false, error: { kind } });
});

it.skipIf(isSkipped)("a key that is refused is not tried again", async () => {
  const locked = agents[1];
  const refusals = (): number => locked?.log().split(/no installed keys could decrypt/i).length ?? 0;
  const before = refusals();
  const request = attachRequest({
    host: `${LOOPBACK}.20.2`,
    port: 7946,
    plane: "lan",
    key: other,
    cidrs: [],
  });
  const attached = await attachGuest(request);
  expect(attached.ok || textOf(attached.error.advice)).toContain(`fingerprint ${keyFingerprint(other)}.`);
  // The agent's log may arrive later than its answer.
  await eventually("the refusal in the agent's log", () => Promise.resolve(refusals() > before));
  expect(refusals() - before).toBe(1);
});
