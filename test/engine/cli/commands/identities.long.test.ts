/** What Consul 2 answered where a member's identity or address was wrong. */
import { readFileSync } from "node:fs";
import { it } from "vitest";
import { withCapturedApi, type CapturedApi } from "../../../support/agents/captured.ts";
import { captureOf, exitCodeOf, IDENTITY_SCENES } from "../../../support/agents/identities.ts";
import { runBuilt } from "../../../support/standInApi.ts";

function check([api, ...others]: readonly CapturedApi[], urls: string[] = []): ReturnType<typeof runBuilt> {
  return api === undefined
    ? runBuilt(["check-pool", "--no-ask-servers", ...urls])
    : withCapturedApi(api, (url) => check(others, [...urls, url]));
}

it.concurrent.for(Object.entries(IDENTITY_SCENES))(
  "%s gets its step",
  async ([scene, wanted], { expect }) => {
    const { code, out, err } = await check(
      JSON.parse(readFileSync(captureOf(scene), "utf8")) as CapturedApi[],
    );
    expect([code, out], err).toEqual([exitCodeOf(scene), expect.stringMatching(wanted)]);
  },
);
