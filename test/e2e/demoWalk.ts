/** A newcomer's walk through the demo, who clicks only what the screen says. The waits are real. */
import { expect } from "vitest";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { members } from "../support/vscode/overview.ts";
import type { Workbench } from "../support/vscode/workbench.ts";

const LONGEST_STEP_MS = 200_000;
const SIDE_BAR_FROM_PX = 1280;
export const UNWANTED =
  /can't tell|not checked|\/etc\/|\d{4} ms|\blanes?\b|undefined|NaN|side unknown|has no server/i;

/** Words of each sentence, and what the page and the side bar show with it. Those with a name are photographed. */
const STORY: readonly { says: string; shows?: string | RegExp; row?: RegExp; name?: string }[] = [
  { says: "Each box is", shows: noneDown(15), row: /^cache3 members/, name: "start" },
  {
    says: "Watch east-client-2",
    shows: "east-client-2 is suspected",
    row: /^east1 suspect/,
    name: "suspected",
  },
  { says: "Watch the arrows go", row: /^demo15 alive/, name: "refuting" },
  { says: "refuted the suspicion", shows: noneDown(15) },
  {
    says: "get the command",
    shows: /west-client-3 \S+ is down/,
    row: /^west-client-3failed/,
    name: "failed",
  },
  {
    says: "the underlined address",
    shows: noneDown(14),
    row: /^west5 members/,
    name: "config",
  },
  { says: "has merged two pools", shows: "serf-cache.json:7", row: /^cachemerged with east/, name: "merged" },
  { says: "The config is right", shows: "No address found" },
  { says: "you have done its first", shows: "Remove what rejoins the pools" },
  { says: "has written firewall rules", shows: "sh rules.sh apply", name: "rules" },
  { says: "Watch the link" },
  { says: "The link is cut", shows: "no longer gossip", name: "isolated" },
  { says: "force-leave its members" },
  { says: "no agent has saved an address" },
  { says: "the firewall rules can go" },
  { says: "separate pools again", shows: noneDown(14), name: "apart" },
];

/** The number of members, if no member is suspect or failed. */
function noneDown(alive: number): RegExp {
  return new RegExp(`^${alive} alive(?!.*(suspect|failed))`);
}

/** Walks up to the step whose name is `last`. */
export async function walkDemo(
  workbench: Workbench,
  last: string,
  photograph?: (name: string) => Promise<void>,
): Promise<void> {
  const { page } = workbench;
  const isFull = photograph !== undefined;
  const isWide = (page.viewportSize()?.width ?? 0) >= SIDE_BAR_FROM_PX;
  const dashboard = await workbench.webview(".guide");
  const guide = dashboard.getByRole("group", { name: "Demo" });
  const mainButtons = dashboard.locator(".is-primary, vscode-button[appearance=primary]");
  await page.locator(".squiggly-error").waitFor();

  for (const [index, { says, shows = says, row, name }] of STORY.entries()) {
    // The slow motion passes by itself, so a busy machine may miss its details.
    if (name === "refuting" && !isFull) continue;
    await guide.getByText(says).waitFor({ timeout: LONGEST_STEP_MS });
    // With the next report, because a wrong headline would end by itself after half a minute.
    if (name === "apart")
      await expect
        .poll(() => dashboard.locator(".headline").innerText(), { timeout: 5_000 })
        .toContain("are healthy");
    await dashboard.getByText(shows).first().waitFor();
    if (row !== undefined && isFull && isWide) await workbench.row(row).first().waitFor();
    if (name === "suspected" && isFull) await dashboard.locator(".halo-open").waitFor();
    if (name !== undefined) await photograph?.(`${index}-${name}`);
    expect(await dashboard.locator("body").innerText()).not.toMatch(UNWANTED);
    while (says === "Watch the link" && (await guide.getByText(says).isVisible())) {
      expect(await members(dashboard).innerText()).toMatch(noneDown(14));
      await page.waitForTimeout(1_000);
    }
    if (says.startsWith("Watch") || name === "isolated") continue;
    expect(await seriousFindings(dashboard)).toEqual([]);
    expect(await mainButtons.count()).toBe(1);
    if (name === last) break;
    await mainButtons.click();
    if (name !== "failed") continue;
    const sheet = dashboard.locator("dialog", { hasText: "consul force-leave west-client-3" });
    await sheet.waitFor();
    await photograph?.(`${index}-command`);
    await sheet.getByRole("button", { name: "Apply to Test Cluster" }).click();
  }

  expect(workbench.violations).toEqual([]);
}
