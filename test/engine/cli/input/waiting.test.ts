import { once } from "node:events";
import { get } from "node:http";
import { expect, it, vi } from "vitest";
import { whileReading } from "../../../../engine/cli/input/waiting.ts";
import * as progress from "../../../../engine/cli/progress.ts";
import { parseClusterAccess } from "../../../../engine/io/network/access/clusterAccess.ts";
import { withCapturedApi } from "../../../support/agents/captured.ts";

it("says which datacenter a request is waiting for, and why nothing is asked in between", async () => {
  vi.spyOn(progress, "isProgressShown").mockReturnValue(true);
  const shown = vi.spyOn(progress, "showProgress");

  await withCapturedApi({}, async (url) => {
    const access = await parseClusterAccess([url], { plane: "lan", cidr: [] });
    if (!access.ok) expect.fail(access.error);
    await whileReading(access.value, () => once(get(`${url}/v1/status/leader?stale&dc=ams`), "close"));
  });

  expect(shown.mock.calls.flat()).toEqual([
    expect.stringMatching(/^Waiting for .*127\.0\.0\.1.* to answer$/),
    "Waiting for ams to answer, through 127.0.0.1",
    "Waiting to ask again, to see whether this lasts",
  ]);
});
