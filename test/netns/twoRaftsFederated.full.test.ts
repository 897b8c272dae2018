/** Two Rafts in one pool: production, which is secured and federated with dc2, and a small staging without TLS. */
import { describe, expect, it } from "vitest";
import { COMMANDS_MAX, PatientOperator, startMerged } from "./patientOperator.ts";
import { CA_EACH, expectNoLoss, expectWanPools, isSkipped, TIMEOUT_MS } from "./twoRafts.ts";

const SCENE = { ...CA_EACH, servers: { a: 2, b: 1 }, more: ["a20"], isStagingOpen: true };

describe.skipIf(isSkipped)("two clusters, of which one is federated", { timeout: TIMEOUT_MS }, () => {
  it("are separated by one runbook with one set of rules, and the federation stays", async () => {
    const clusters = await startMerged("lk2f", SCENE);
    const operator = new PatientOperator(clusters);
    await operator.followCheck(clusters.laptopFlags("a1"), "Step 3 of 11");

    expect(operator.transcript()).not.toMatch(/rules\.sh|Save what this prints/);
    const answers = operator.typed.at(-1)?.stdout ?? "";
    const [, answer] = /to (?:a|10\.77\.1\.)\S*:\s+(lanekeeper unmix say .*)/.exec(answers) ?? [];
    await operator.follow(answer ?? expect.fail(answers), COMMANDS_MAX);

    const transcript = operator.transcript();
    expect(transcript.match(/Which side does dc2/g)).toHaveLength(1);
    expect(transcript.match(/sh rules\.sh apply/g)).toHaveLength(1);
    expect(transcript).not.toMatch(/STOP|WENT BACK|--kind federation/);
    expect(operator.typed.at(-1)?.stdout).toContain("the two pools are separate");

    await expectWanPools(clusters, ["a1", "a2", "a20"], clusters.servers("b"));
    expect((await clusters.api("a", "a20", "kv/app/db_url?raw&dc=dc1")).stdout).toBe("a");
    await expectNoLoss(clusters);
  });
});
