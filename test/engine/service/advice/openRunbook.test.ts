import { expect, it } from "vitest";
import { hasOpenRunbook } from "../../../../engine/service/advice/openRunbook.ts";
import { STORED } from "../../../promises/user.ts";

it("finds an unfinished runbook in its folder", async () => {
  expect(await hasOpenRunbook(`${STORED}/short-cure`)).toBe(true);
  expect(await hasOpenRunbook(`${STORED}/missing`)).toBe(false);
});
