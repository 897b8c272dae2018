import { expect, it } from "vitest";
import { fail, ok } from "../../../../../../engine/base/result.ts";
import { FailedRequests } from "../../../../../../engine/io/network/api/consulNomad/failedRequests.ts";

const REFUSAL = { kind: "forbidden", message: "ACL not found", advice: "" } as const;

/** Asks every 10 s for three minutes, and returns the seconds at which a request was really sent. */
async function sentAt(isRefused: (second: number) => boolean): Promise<number[]> {
  const failed = new FailedRequests();
  const sent: number[] = [];
  for (let second = 0; second < 180; second += 10)
    await failed.ask("members", second * 1_000, () => {
      sent.push(second);
      return Promise.resolve(isRefused(second) ? fail(REFUSAL) : ok(true));
    });
  return sent;
}

it("tries a token that has never worked once a minute", async () => {
  expect(await sentAt(() => true)).toEqual([0, 60, 120]);
});

it("tries one that has worked in each round, until the refusal has lasted", async () => {
  expect(await sentAt((second) => second > 0)).toEqual([0, 10, 20, 30, 40, 50, 110, 170]);
});

it("is as patient with each restart of the agent", async () => {
  expect(await sentAt((second) => second % 60 === 10)).toHaveLength(18);
});
