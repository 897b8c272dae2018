/** A newcomer's walk through the demo, who clicks only what the screen says. */
import { expect } from "vitest";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { closeDrawer, members, openStep } from "../support/vscode/overview.ts";
import type { Workbench } from "../support/vscode/workbench.ts";

const SIDE_BAR_FROM_PX = 1280;
const UNWANTED =
  /can't tell|not checked(?!:)|\/etc\/|\d{4} ms|\blanes?\b|undefined|NaN|side unknown|has no server/i;

/** Words of each sentence, and what the page and the side bar show with it. Those with a name are photographed. */
const STORY: readonly { says: string; shows?: string | RegExp; row?: RegExp; name?: string }[] = [
  { says: "Each box is", shows: noneDown(15), row: /^cache3 members/, name: "start" },
  {
    says: "Watch east-client-2",
    shows: "east-client-2 is suspected",
    row: /^east1 suspect/,
    name: "suspected",
  },
  { says: "Watch that news spread", name: "refuting" },
  { says: "refuted the suspicion", shows: "are healthy" },
  {
    says: "get the command",
    shows: /west-client-3 \S+ is down/,
    row: /^west-client-3failed/,
    name: "failed",
  },
  {
    says: "The underlined address",
    shows: noneDown(14),
    row: /^west5 members/,
    name: "config",
  },
  {
    says: "has merged two pools",
    shows: /east and cache.* merged/,
    row: /^cachemerged with east/,
    name: "merged",
  },
  { says: "The config is right" },
  { says: "you have done its first", shows: "Remove what rejoins the pools" },
  { says: "Its firewall rules block gossip", shows: "For nftables.conf on the hosts of east", name: "rules" },
  { says: "force-leave its members", shows: "no longer gossip", name: "isolated" },
  { says: "no agent has saved an address" },
  { says: "the firewall rules can go" },
  { says: "separate pools again", shows: "are healthy", name: "apart" },
];

/** The number of members, if no member is suspect or failed. */
function noneDown(alive: number): RegExp {
  return new RegExp(`^${alive} alive(?!.*(suspect|failed))`);
}

export async function walkDemo(
  workbench: Workbench,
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
    if (says.startsWith("Watch") && !isFull) continue;
    await guide.getByText(says).waitFor();
    await dashboard.getByText(shows).first().waitFor();
    if (row !== undefined && isFull && isWide) await workbench.row(row).first().waitFor();
    if (name === "suspected" && isFull) await dashboard.locator(".halo-open").waitFor();
    if (name !== undefined) await photograph?.(`${index}-${name}`);
    expect(await dashboard.locator("body").innerText()).not.toMatch(UNWANTED);
    if (name === "merged") {
      await openStep(dashboard);
      await dashboard.getByText("serf-cache.json:7").first().waitFor();
      await closeDrawer(dashboard);
    }
    if (name === "isolated") expect(await members(dashboard).innerText()).toMatch(noneDown(14));
    if (says.startsWith("Watch")) continue;
    expect(await seriousFindings(dashboard)).toEqual([]);
    expect(await mainButtons.count()).toBe(1);
    if (name === "apart") break;
    await mainButtons.click();
    if (name !== "failed") continue;
    const sheet = dashboard.locator("dialog", { hasText: "consul force-leave west-client-3" });
    await sheet.waitFor();
    await photograph?.(`${index}-command`);
    await sheet.getByRole("button", { name: "Apply to Test Cluster" }).click();
  }

  await page.locator(".statusbar-item", { hasText: "Separating" }).waitFor({ state: "detached" });
  expect(workbench.violations).toEqual([]);
}
