import { existsSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { overviewFor } from "../buildScripts/overview.ts";

const SOURCE = readFileSync("extension/overview.md", "utf8");
const REPOSITORY = "https://git.example/team/lanekeeper";

it("with the repository's address, has four pictures and the manual, as they are at the tag", () => {
  const targets = [...overviewFor(SOURCE, "v1.2.3", `${REPOSITORY}/`).matchAll(/\]\((.*?)\)/g)].map(
    ([, url = ""]) => url,
  );
  expect(targets.filter((url) => url.startsWith(`${REPOSITORY}/raw/v1.2.3/extension/media/`))).toHaveLength(
    4,
  );
  expect(targets).toContain(`${REPOSITORY}/blob/v1.2.3/extension/docs/README.md`);
  expect(targets.filter((url) => !existsSync(url.split("/v1.2.3/")[1] ?? ""))).toEqual([]);
});

it("without an address, has neither a picture nor a link", () => {
  const page = overviewFor(SOURCE, "v1.2.3");
  expect(page).not.toMatch(/\]\(|\n\n\n/);
  expect(page).toContain("The manual is installed");
});

it("refuses an address from which VS Code would load nothing", () => {
  expect(() => overviewFor(SOURCE, "v1.2.3", "git@git.example:team/lanekeeper")).toThrow("https://");
});
