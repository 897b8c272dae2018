import { expect, it, vi } from "vitest";
import type { Services } from "../../../extension/services.ts";
import { grantAccess } from "../../../extension/unmix/grantAccess.ts";
import { sampleJournal } from "./sampleJournal.ts";

vi.mock("vscode", () => ({}));
vi.mock("../../../extension/observe/observeDraft.ts", () => ({ startDraft: () => ({ tls: {} }) }));
vi.mock("../../../extension/unmix/askTls.ts", () => ({}));
vi.mock("../../../extension/workbench/quickInput.ts", () => ({
  typedPickStep: () => ({ kind: "next", value: { scheme: "http", port: 8500 } }),
  inputStep: () => ({ kind: "next", value: "typed" }),
  runSteps: async (_: string, steps: () => (() => Promise<unknown>)[]) => {
    for (const step of steps()) await step();
    return true;
  },
}));

it.each([
  [false, []],
  [true, ["typed", "typed"]],
])(
  "gives a runbook's servers only tokens that were typed for them (refused: %s)",
  async (isRefused, tokens) => {
    const journal = sampleJournal();
    const host = journal.case.members[0]?.ip ?? "";
    const pool = { id: "p", host, port: 8500, api: { kind: "consulHttp", url: `http://${host}:8500` } };
    const stored: string[] = [];
    const services = {
      runbooks: { fresh: () => ({ journal, isRefused, missingAccess: { kind: "api" } }), setApi: vi.fn() },
      sessions: { list: () => [{ pool }] },
      secrets: {
        token: () => Buffer.from("of the pool"),
        storeToken: (_: string, token: string) => stored.push(token),
      },
    };

    await grantAccess(services as unknown as Services, "r", "api");
    expect(services.runbooks.setApi).toHaveBeenCalledOnce();
    expect(stored).toEqual(tokens);
  },
);
