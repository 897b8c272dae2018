/** Pages of the dashboard with made-up pools, in a plain browser without VS Code: how they look, and what axe says. */
import { readFileSync } from "node:fs";
import { chromium, type Browser, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { allocateColumns } from "../../engine/view/pool/columns.ts";
import { sheetHandlers } from "../../engine/service/http/pageHandlers.ts";
import { typedJson } from "../../engine/service/http/pageServer.ts";
import { NO_EVENTS } from "../../engine/view/pool/event.ts";
import { type PoolStatus } from "../../engine/incidents/poolStatus.ts";
import { answerRequest, encodePush } from "../../webview/channel.ts";
import { ADVANCED_PAGES, ALL_POOLS, PAGES, type Push } from "../../webview/protocol.ts";
import { skip } from "../support/agents/agents.ts";
import {
  OPENED_AT_MS,
  sampleJournal,
  shownCommands,
  viewOfRunbook,
} from "../extension/unmix/sampleJournal.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { openChecks } from "../support/vscode/overview.ts";
import { canBoot, CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS } from "../support/vscode/workbench.ts";
import { numbered, poolOf, withFinding } from "../webview/overview/scenes.ts";
import { troublesIn } from "../webview/overview/troubles.ts";
import { sampleWeek } from "../webview/timeline/sampleWeek.ts";
import { samplePush } from "../webview/sampleDay.ts";
import { samplePool } from "../webview/samplePool.ts";
import { reportOn, statusAt, wholeOf } from "../engine/view/judged.ts";
import { isFullRun } from "../support/fullRun.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const SCREENSHOTS = ".vscode-test/screenshots";
const complaints: string[] = [];
let browser: Browser;

beforeAll(async () => {
  if (!isSkipped) browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
});

afterAll(async () => {
  if (!isSkipped) await browser.close();
});

/** Opens the page of a pool. Nothing is served: the browser gets all files from here. */
async function open(
  poolId: string,
  pushes: readonly Push[],
  colorScheme: "dark" | "light",
  state?: object,
): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 }, colorScheme });
  page.setDefaultTimeout(PATIENCE_MS);
  page.on("pageerror", ({ message }) => complaints.push(message));
  await page.route("**/*", async (route) => {
    const name = new URL(route.request().url()).pathname.slice(1);
    const types: Readonly<Record<string, string>> = { css: "text/css", js: "text/javascript" };
    const contentType = types[name.split(".").at(-1) ?? ""];
    if (contentType !== undefined)
      return route.fulfill({ contentType, body: readFileSync(`dist/webview/${name}`, "utf8") });
    await route.fulfill({
      contentType: "text/html",
      body: `<!DOCTYPE html><html lang="en"><head><meta charset="UTF-8"><title>Lanekeeper</title>
<meta property="csp-nonce" content="x"><link rel="stylesheet" href="browser.css"><link rel="stylesheet" href="dashboard.css">
</head><body class="vscode-${colorScheme}"><div id="app" data-pool="${poolId}"></div><script src="dashboard.js"></script></body></html>`,
    });
  });
  const view = pushes.find((push) => push.kind === "snapshot")?.view ?? merged;
  const done = () => Promise.resolve();
  const handlers = {
    ...sheetHandlers({ whole: wholeOf(view), report: reportOn(view) }, {}),
    watchersJournal: () => Promise.resolve(null),
    wireMessages: () =>
      Promise.resolve({ kind: "unknown", reason: "No packets pass through here." } as const),
    snapshot: done,
    noteSelected: done,
    closeResult: done,
    writeRules: done,
  };
  await page.exposeFunction("answer", async (request: unknown) =>
    typedJson(await answerRequest(handlers, request)),
  );
  await page.addInitScript((kept) => {
    const arrays = { Uint8Array, Uint16Array, Uint32Array, Float32Array, Float64Array };
    const revive = (
      _key: string,
      value: { $typed?: keyof typeof arrays; base64?: string } | null,
    ): unknown => {
      if (value === null || typeof value !== "object" || value.$typed === undefined) return value;
      const bytes = Uint8Array.from(atob(value.base64 ?? ""), (letter) => letter.charCodeAt(0));
      return new arrays[value.$typed](bytes.buffer);
    };
    const receive = (text: string) =>
      globalThis.dispatchEvent(new MessageEvent("message", { data: JSON.parse(text, revive) }));
    const { answer } = globalThis as unknown as { answer: (request: unknown) => Promise<string> };
    const api = {
      postMessage: (request: unknown) => void answer(request).then(receive),
      getState: () => kept,
      setState: () => undefined,
    };
    Object.assign(globalThis, { acquireVsCodeApi: () => api, receive });
  }, state);
  await page.goto("http://127.0.0.1/");
  await page.locator("#app > *").first().waitFor({ state: "attached" });
  for (const push of pushes) await post(page, push);
  return page;
}

async function post(page: Page, push: Push): Promise<void> {
  await page.evaluate(
    (text) => (globalThis as unknown as { receive: (text: string) => void }).receive(text),
    typedJson({ kind: "push", push: encodePush(push) }),
  );
}

async function takePicture(page: Page, name: string): Promise<void> {
  if (isFullRun) await page.screenshot({ path: `${SCREENSHOTS}/page-${name}.png` });
}

async function look(page: Page, name: string): Promise<void> {
  await takePicture(page, name);
  expect(await seriousFindings(page.mainFrame())).toEqual([]);
  expect(complaints).toEqual([]);
  await page.close();
}

/** What VS Code leaves of a window of 820 px, with its side bar open. */
const NARROW = { width: 520, height: 720 };

const now = Date.now();
const merged = samplePool(500, now);
const small = { ...samplePool(3, now), info: { ...merged.info, id: "stage", name: "stage LAN" } };
const statusOf = (id: string, name: string, view: typeof merged, isFailing = false): PoolStatus =>
  statusAt({ id, name, address: "10.1.0.1:8301", environment: "unknown" }, view, isFailing, now);
const pools = [
  statusOf(merged.info.id, "dc1 LAN", merged),
  statusOf("prod", "prod LAN", small, true),
  statusOf("stage", "stage LAN", small),
];
const snapshot = (view: typeof merged): Push => ({
  ...{ kind: "snapshot", view, log: { ...NO_EVENTS, fromMs: now }, roundTrips: [] },
});

describe.skipIf(isSkipped)("pages for whoever is on call", () => {
  it.each(["dark", "light"] as const)("lists all pools, the merged one first, %s", async (scheme) => {
    const page = await open(ALL_POOLS, [{ kind: "pools", pools }], scheme);
    await page.getByRole("heading", { name: "1 pool of 3 is merged" }).waitFor();
    await page.locator("tbody tr:first-child", { hasText: "likely merged with dc2" }).waitFor();
    await page.locator("vscode-button", { hasText: "Separate Pools" }).waitFor();
    await look(page, `pools-${scheme}`);
  });

  it("shows on the page of a pool that is well that another one is merged", async () => {
    const page = await open("stage", [snapshot(small), { kind: "pools", pools }], "dark");
    await page.locator(".other-pool", { hasText: "dc1 LAN: likely merged with dc2" }).waitFor();
    await look(page, "other");
  });

  it("says in the headline of a merged pool that it is merged, and since when at the finding", async () => {
    const page = await open("lan/10.1.0.1:8301", [snapshot(merged), { kind: "pools", pools }], "light");
    await page.locator(".headline", { hasText: "probably merged" }).waitFor();
    await openChecks(page);
    await page.getByText("since before observing began").waitFor();
    await look(page, "merged");
  });

  it.each([
    ["a lone pool", ["fra"], 8],
    ["three datacenters", ["fra", "ams", "nyc"], 3],
    ["three large datacenters", ["fra", "ams", "nyc"], 40],
    ["five datacenters", ["fra", "ams", "nyc", "sfo", "sin"], 97],
  ])("moves no card or member of %s, whatever its state", async (name, datacenters, clients) => {
    const page = await open("a", [], "dark");
    const [calm = [], ...troubles] = troublesIn(datacenters, clients, Date.now());
    const places = async (pushes: readonly Push[]) => {
      for (const push of pushes) await post(page, push);
      await page
        .locator(".group")
        .nth(datacenters.length - 1)
        .waitFor();
      return page.locator(".picture").evaluate(async (picture) => {
        for (let frames = 0; frames < 2; frames += 1) await new Promise(requestAnimationFrame);
        return [...picture.querySelectorAll(".group, .dot, .crowd")].map((part) => {
          const { x, y, width, height } = part.getBoundingClientRect();
          return [part.getAttribute("data-member"), x, y, width, height];
        });
      });
    };

    for (const size of [NARROW, { width: 1_090, height: 800 }]) {
      await page.setViewportSize(size);
      const before = await places(calm);
      for (const [at, pushes] of troubles.entries())
        expect(await places(pushes), `trouble ${at}`).toEqual(before);

      await page.locator(".dot").first().click();
      await page.getByRole("complementary").waitFor();
      expect(await places([]), "with details").toEqual(before);
      await page.keyboard.press("Escape");
    }
    await look(page, `still-${name.replaceAll(" ", "-")}`);
  });

  it("shows the banner's step and its caution whole or not at all, in any width", async () => {
    const step = [
      { text: "Unless you have already recovered with peers.json, start fra-s2 and fra-s3 with their data." },
      { text: "Don't force-leave a server.", caution: "always" },
    ] as const;
    const view = withFinding(
      poolOf("lan", { fra: "fra-s1 fra-s2:failed fra-s3:failed" }),
      "quorumLost",
      /s[23]/,
      {
        brief: { names: ["fra-s2", "fra-s3"], step },
      },
    );
    const page = await open(view.info.id, [snapshot(view)], "dark");
    await page.locator(".banner-step").waitFor({ state: "attached" });
    const shownShare = (part: Element): number => {
      const text = document.createRange();
      text.selectNodeContents(part);
      const [{ x, y, width, height }, box] = [
        text.getBoundingClientRect(),
        part.parentElement?.getBoundingClientRect(),
      ];
      const shown = (from: number, size: number, start = 0, end = 0): number =>
        Math.max(0, Math.min(from + size, end) - Math.max(from, start)) / size;
      return (
        Math.round(20 * shown(x, width, box?.left, box?.right) * shown(y, height, box?.top, box?.bottom)) / 20
      );
    };

    const shares = new Set<number>();
    for (const width of [300, 400, 600, 901, 1_000, 1_400]) {
      await page.setViewportSize({ width, height: 800 });
      shares.add(await page.locator(".banner-step").evaluate(shownShare));
      expect(await page.locator(".banner .is-caution").evaluate(shownShare), String(width)).toBe(1);
      await takePicture(page, `banner-${width}`);
    }
    expect([...shares].sort()).toEqual([0, 1]);
    await page.close();
  });

  it.each([
    ["dark", 1_280],
    ["light", 400],
  ] as const)("shows the past and one incident of a cluster that is down, %s", async (scheme, width) => {
    const pushes: Push[] = [
      { kind: "journal", log: sampleWeek(Date.now()) },
      { kind: "detached", reason: "10.1.0.4:8301 doesn't answer." },
    ];
    const page = await open("a", pushes, scheme, { page: "timeline" });
    await page.setViewportSize({ width, height: 1_100 });
    await page.getByText("1 incident in the last 60 min, with 1 outage.").waitFor();
    await page.getByRole("button", { name: "7 d" }).click();
    await page.getByText(/^3 incidents in the last 7 d, with 1 outage\. Not watched for 2 h/).waitFor();
    await page.getByRole("region", { name: "Suspected most often" }).getByText("4 failures").waitFor();
    expect(await seriousFindings(page.mainFrame())).toEqual([]);
    await takePicture(page, `timeline-${scheme}`);

    const row = page.getByRole("row", { name: /Outage Quorum lost in ams/ });
    expect(await row.innerText()).toMatch(/Server down: ams-s2 \(recovered[^]*8 min/);
    await row.getByRole("button").click();
    await page.getByRole("heading", { name: "Quorum lost in ams" }).waitFor();
    const steps = await page
      .getByRole("region", { name: "What happened" })
      .getByRole("listitem")
      .allInnerTexts();
    expect(steps.join()).toMatch(
      /ams-s2: suspected.*delivered to Slack.*ams-s3: failed.*became the leader.*ams-s3: joined/s,
    );
    const alerted = page.getByRole("region", { name: "Who was alerted" }).getByRole("listitem");
    expect(await alerted.innerText()).toMatch(/^Slack\s+after 16 s$/);
    expect(await page.getByText("What to do now").count()).toBe(0);
    await look(page, `incident-${scheme}`);
  });

  it("tells who suspects a member when it has the focus, and pulses unless motion is unwanted", async () => {
    const [, suspected = []] = troublesIn(["fra"], 3, Date.now());
    const page = await open("a", suspected, "light");
    const dot = page.locator('[data-member="fra-web-2"]');
    await dot.focus();
    await page.locator(".tip", { hasText: /^fra-web-2: suspect.* by fra-s1/ }).waitFor();
    await page.getByRole("region", { name: "Recent" }).getByText("fra-s1 suspects fra-web-2").waitFor();

    const animations = () => page.evaluate(() => document.getAnimations().length);
    expect(await animations()).toBe(1);
    await page.emulateMedia({ reducedMotion: "reduce" });
    expect(await animations()).toBe(0);
    await look(page, "suspected");
  });

  it("explains a broken link beside the picture", async () => {
    const names = ["ams", "fra", "nyc", "sfo", "sin"];
    const servers = Object.fromEntries(names.map((name) => [name, numbered(`${name}-s`, 3)]));
    const page = await open("a", [snapshot(poolOf("wan", servers, now))], "dark");
    const wan = poolOf("wan", { ...servers, ams: "ams-s1:failed ams-s2 ams-s3" }, now);
    const subject = { kind: "link", between: ["fra", "sfo"] } as const;
    await post(page, snapshot(withFinding(wan, "wanUnreachable", /sfo/, { subject })));
    const link = page.getByRole("button", { name: /^fra ↔ sfo: broken/ }).first();
    await link.click();
    const details = page.getByRole("complementary", { name: "Details of fra ↔ sfo" });
    await details.getByTitle("More actions for this link").click();
    // Its left edge must not be cut off by the details.
    await details
      .getByRole("button", { name: "Block Traffic on fra ↔ sfo" })
      .click({ trial: true, position: { x: 2, y: 8 } });
    await details.getByTitle("More actions for this link").click();
    expect(await page.getByRole("tab").allInnerTexts()).toEqual(["Overview", "Members", "Timeline"]);
    await look(page, "link");
  });

  it("has a line for each link of four datacenters, and no label covers another", async () => {
    const servers = Object.fromEntries(
      ["ams", "fra", "nyc", "sfo"].map((name) => [name, numbered(`${name}-s`, 3)]),
    );
    const page = await open("a", [snapshot(poolOf("wan", servers, now))], "light");
    await page.setViewportSize(NARROW);
    await page.locator(".link-state").nth(5).waitFor();
    for (const label of await page.locator(".link-state").all()) await label.click({ trial: true });
    await look(page, "four");
  });

  it("no longer says healthy once its updates arrive late", async () => {
    const view = poolOf("lan", { fra: "fra-s1 fra-c1" }, now);
    const page = await open("a", [snapshot(view)], "dark");
    const rows = { ids: new Uint32Array(), columns: allocateColumns(0) };
    const update = async (step: number, delayMs: number): Promise<void> => {
      await page.clock.setFixedTime(now + delayMs);
      await post(page, {
        kind: "delta",
        delta: {
          revision: view.revision + step,
          atMs: now,
          count: view.count,
          strings: [],
          tagSets: [],
          rows,
        },
      });
    };

    await update(1, 0);
    await page.locator(".headline", { hasText: "Gossip in fra is healthy" }).waitFor();
    await update(2, 84_000);
    await page.locator(".headline", { hasText: "Can't tell" }).waitFor();
    expect(await page.locator(".drawing .layer-alive").count()).toBe(0);
    await look(page, "late");
  });

  it("cuts off no column of Members beside the side bar of a window of 1,440 pixels", async () => {
    const longName = "ip-10-120-134-156.eu-central-1.compute.internal";
    const view = poolOf("lan", { "eu-central-1": `${longName} web-2` }, now);
    const strings = [...view.strings, "build", "1.21.4-dev+ent:abcdef"];
    const tagSets = view.tagSets.map((set) => [...set, strings.length - 2, strings.length - 1]);
    const troubled = withFinding({ ...view, strings, tagSets }, "largePacketsDropped", /web-2/);

    const page = await open("a", [snapshot(troubled), { kind: "page", page: "members" }], "dark");
    await page.setViewportSize({ width: 1_090, height: 800 });
    await page.getByRole("gridcell", { name: "large packets dropped" }).waitFor();
    const clipped = await page
      .locator(".table, .table-head > *, [role=gridcell]")
      .evaluateAll((all) =>
        all
          .filter((each) => each.scrollWidth > each.clientWidth || each.scrollHeight > each.clientHeight)
          .map((each) => each.textContent),
      );
    expect(clipped).toEqual([]);
    await page.close();
  });

  it("selects one of many small dots by keys, and returns to it", async () => {
    const page = await open("a", [snapshot(poolOf("lan", { fra: numbered("web-", 50) }, now))], "dark");
    for (const key of ["ArrowRight", "Enter"]) await page.locator(".crowd").press(key);
    await page.getByRole("complementary", { name: "Details of web-2" }).locator(":focus").waitFor();
    await page.keyboard.press("Escape");
    expect(await page.locator(".crowd:focus").getAttribute("data-vscode-context")).toContain('"member":1,');
    await page.close();
  });

  it("gives a merge one main button, and the other actions under “…”", async () => {
    const page = await open("a", [snapshot(merged), { kind: "page", page: "separate" }], "dark");
    const card = page.locator(".finding");
    await card.getByTitle("More actions").click();
    expect(await card.locator("vscode-button[appearance=primary]").allTextContents()).toEqual([
      "Start Runbook…",
    ]);
    await card.getByRole("button", { name: "Include These Members…" }).waitFor();
    await page.getByText(/members can't be force-left: they are still alive/).waitFor();
    expect(await page.getByRole("button", { name: "Force-Leave…" }).isDisabled()).toBe(true);
    expect(await page.getByRole("search").count()).toBe(0);
    await look(page, "separate");
  });

  it("previews who is blocked from whom, in the format that was chosen last", async () => {
    const page = await open("a", [snapshot(merged), { kind: "page", page: "separate" }], "light");
    await page.setViewportSize(NARROW);
    const rules = page.getByRole("dialog");
    const show = () => page.getByRole("button", { name: "Block Traffic…", exact: true }).click();
    await show();
    await rules
      .getByText(/dc2.*Drops tcp\+udp to port 8301 from 10\.1\./)
      .last()
      .waitFor();
    const formats = rules.getByLabel("Firewall");
    expect(await formats.innerText()).not.toContain("not tested");
    await rules.getByRole("button", { name: "More" }).click();
    expect(await formats.innerText()).toContain("not tested");

    await formats.selectOption("ufw");
    await rules.locator(".plain", { hasText: "-A ufw-before-input" }).waitFor();
    await rules.getByRole("button", { name: "Close" }).click();
    await show();
    await rules.locator(".plain", { hasText: "-A ufw-before-input" }).waitFor();
    await look(page, "rules");
  });

  it("offers no firewall rules where they could cost the quorum", async () => {
    const findings = merged.findings.map((finding) => ({ ...finding, kind: "raft" }));
    const page = await open(
      "a",
      [snapshot({ ...merged, findings }), { kind: "page", page: "separate" }],
      "dark",
    );
    await page.getByTitle("More actions").click();
    await page.getByRole("button", { name: "Copy Incident Summary" }).waitFor();
    expect(await page.getByRole("button", { name: "Block Traffic…", exact: true }).count()).toBe(0);
    await look(page, "rules-raft");
  });

  it("opens a page that an earlier release stored, and keeps nothing green once the pool is gone", async () => {
    const page = await open("a", [snapshot(small)], "dark", { page: "suspicion" });
    await page.getByRole("tab", { name: "Timeline", selected: true }).waitFor();
    await page.getByRole("tab", { name: "Members" }).click();
    const colour = () =>
      page
        .locator(".table-body .state .shape")
        .first()
        .evaluate((dot) => getComputedStyle(dot).color);
    const green = await colour();
    await post(page, { kind: "detached", reason: "The cluster has stopped." });
    await page.getByText("last answer").waitFor();
    expect(await colour()).not.toBe(green);
    await page.locator(".table-body [role=row]").first().click();
    expect(await page.getByRole("button", { name: "Block Traffic…" }).isDisabled()).toBe(true);
    await look(page, "stale");
  });

  it("says that a test cluster is stopped, and raises no alarm for it", async () => {
    const stopped = { kind: "detached", reason: "The test cluster is stopped.", stopped: "cluster" } as const;
    const page = await open("a", [snapshot(small), stopped], "dark");
    await page.locator(".banner").getByRole("button", { name: "Start Again" }).waitFor();
    expect(await page.locator("body").innerText()).not.toMatch(/Can't tell|No member answers|What to Do|⚠/);
    await look(page, "stopped");
  });

  it("cuts off no tile, and has the advice and the checks beside the picture where there is room", async () => {
    const view = poolOf("lan", { fra: "fra-s1 fra-c1:failed fra-c2:suspect fra-c3:left fra-c4 fra-c5" }, now);
    const page = await open("a", [snapshot(withFinding(view, "udpBlocked", /c4/))], "light");
    await page.locator(".tile").first().waitFor();
    for (const width of [400, 720, 1_090, 1_440]) {
      await page.setViewportSize({ width, height: 800 });
      const cut = await page
        .locator(".tile, .tile > span")
        .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
      expect(cut, String(width)).toBe(0);
    }
    await page.getByRole("region", { name: "What to Do" }).waitFor();
    await page.getByRole("region", { name: "What Was Checked" }).getByText("Members").waitFor();
    await look(page, "wide");
  });

  it("fits every page into a narrow window, with the tabs on one line", async () => {
    const page = await open("a", [samplePush(merged)], "dark");
    await page.setViewportSize(NARROW);
    for (const name of [...PAGES, ...ADVANCED_PAGES]) {
      await post(page, { kind: "page", page: name });
      const { y = 0 } = (await page.locator(`.page-${name}`).boundingBox()) ?? {};
      if (PAGES.some((each) => each === name)) expect(y, name).toBeLessThan(NARROW.height / 8);
      expect(await page.evaluate(() => document.documentElement.scrollWidth), name).toBe(NARROW.width);
      await takePicture(page, `narrow-${name}`);
    }
    await look(page, "narrow");
  });

  it("has room for ten members at 200 % zoom", async () => {
    const page = await open("a", [snapshot(merged), { kind: "page", page: "members" }], "dark");
    // What VS Code leaves of a window of 1,280 × 900 px.
    await page.setViewportSize({ width: 592, height: 358 });
    const bottom = (): Promise<number> =>
      page.locator('[aria-rowindex="11"]').evaluate((row) => row.getBoundingClientRect().bottom);
    await expect.poll(bottom, { timeout: 30_000 }).toBeLessThanOrEqual(358);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(592);
    await look(page, "zoomed");
  });

  it.each(["dark", "light"] as const)("shows a runbook's step with its commands, %s", async (scheme) => {
    const journal = {
      ...sampleJournal(),
      verified: { freeze: OPENED_AT_MS, evidence: OPENED_AT_MS, lanes: OPENED_AT_MS },
    };
    const shown = shownCommands(journal, OPENED_AT_MS);
    const runbook = viewOfRunbook(journal, OPENED_AT_MS, { shown, answers: ["done"], canVerify: true });
    const remediation: Push = { kind: "remediation", remediation: { runbooks: [runbook] } };
    const page = await open("a", [snapshot(merged), remediation, { kind: "page", page: "separate" }], scheme);
    if (scheme === "light") await page.setViewportSize(NARROW);
    const step = await page.getByRole("heading", { name: ": Isolate" }).boundingBox();
    expect(step?.y).toBeLessThan(NARROW.height / 5);
    await page
      .getByRole("button", { name: "Put into terminal: sh rules.sh check; sh rules.sh apply" })
      .click({ trial: true });
    await look(page, `runbook-${scheme}`);
  });
});
