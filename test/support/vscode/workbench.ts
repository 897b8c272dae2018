/** A real VS Code in a headless browser: boots the server, and drives the workbench by selectors that are stable. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { chromium, type Browser, type Frame, type Locator, type Page, type Request } from "playwright-core";
import { eventually } from "../agents/agents.ts";
import { LOOPBACK } from "../agents/loopback.ts";
import { bootServer, installServer } from "../../buildScripts/vscodeServer.mjs";

/** Chromium as root without background traffic. */
export const CHROMIUM_FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--disable-dev-shm-usage",
];
/** The shell has no window of its own to build, which saves three seconds of processor time at each start. */
const SHELL = "/usr/bin/chromium-headless-shell";
export const CHROMIUM = existsSync(SHELL) ? SHELL : "/usr/bin/chromium";
/** How long a click waits for what it clicks on, on a machine that does other things as well. */
export const PATIENCE_MS = Number(process.env["LK_PATIENCE_MS"] ?? 120_000);
/** How long to wait for what may need a second try. It doubles, so that a busy machine gets there too. */
const FIRST_TRY_MS = 1_500;
const FIRST_LOAD_MS = 60_000;
const SCREENSHOTS = ".vscode-test/screenshots";

/** Whether this machine can run VS Code in Chromium. */
export function canBoot(): boolean {
  return process.platform === "linux" && existsSync(CHROMIUM);
}

/** Restricted Mode, without the question whether to trust the folder. */
const RESTRICTED = {
  "security.workspace.trust.enabled": true,
  "security.workspace.trust.startupPrompt": "never",
};

/** Of VS Code's ninety own extensions, those that show our files. Starting the others costs seconds. */
export const BUILT_INS = [
  "json",
  "log",
  "markdown-basics",
  "markdown-language-features",
  "shellscript",
  "theme-defaults",
  "yaml",
];

/** Without a graphics card, the processor draws each animated frame. A resting pointer's tooltip would cover what is clicked next. */
const STILL = {
  "workbench.reduceMotion": "on",
  "editor.cursorBlinking": "solid",
  "editor.minimap.enabled": false,
  "workbench.hover.delay": 1_000_000,
};

/** Each of these would start a thread of its own, which no test needs. */
const LEAN = { "extensions.webWorker": false, "workbench.editor.languageDetection": false };

/** Other tests, and a developer, may have test clusters too. VS Code ignores this among a user's settings. */
const OWN_RANGE = { "lanekeeper.testCluster.addressRange": `${LOOPBACK}.0.0/16` };

/** Our commands that the palette doesn't list, by title. */
const UNLISTED = unlistedCommands();

function unlistedCommands(): ReadonlyMap<string, string> {
  type Item = Readonly<Record<"command" | "title" | "when", string>>;
  const { contributes } = JSON.parse(readFileSync("package.json", "utf8")) as {
    contributes: { commands: Item[]; menus: { commandPalette: Item[] } };
  };
  const texts = JSON.parse(readFileSync("package.nls.json", "utf8")) as Record<string, string>;
  const isUnlisted = ({ command }: Item): boolean =>
    contributes.menus.commandPalette.some((rule) => rule.command === command && rule.when === "false");
  const titled = (items: Item[]) =>
    items.map(({ command, title }) => [`Lanekeeper: ${texts[title.slice(1, -1)] ?? ""}`, command] as const);
  const listed = new Map(titled(contributes.commands.filter((each) => !isUnlisted(each))));
  return new Map(titled(contributes.commands).filter(([title]) => !listed.has(title)));
}

/** The chord that the user of the tests has bound to an unlisted command. */
function chordOf(command: string): readonly string[] {
  return [
    "F7",
    ...String([...UNLISTED.values()].indexOf(command))
      .padStart(2, "0")
      .split(""),
  ];
}

export interface WorkbenchOptions {
  /** Absolute path of the workspace. */
  readonly folder: string;
  /** Absolute path of the extension under development, or of a VSIX that is installed. */
  readonly extension: string;
  readonly settings?: Readonly<Record<string, unknown>>;
  /** False opens the folder in Restricted Mode. */
  readonly trusted?: boolean;
  /** The display language, as a language pack would set it; VS Code's own texts stay English. */
  readonly language?: string;
  /** A network namespace in which server and browser both run. */
  readonly namespace?: string;
  readonly viewport?: { readonly width: number; readonly height: number };
  /** Variables of the extension host. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Playwright takes only the path of a program, so the wrapper goes into a script. */
function wrapChromium(wrapper: readonly string[], folder: string): string {
  const script = path.join(folder, "chromium.sh");
  writeFileSync(script, `#!/bin/sh\nexec ${wrapper.join(" ")} ${CHROMIUM} "$@"\n`, { mode: 0o755 });
  return script;
}

export class Workbench {
  static readonly running = new Set<Workbench>();

  /** All violations of the content security policy that webviews have reported. */
  readonly violations: string[] = [];

  private constructor(
    readonly page: Page,
    private readonly browser: Browser,
    private readonly server: Awaited<ReturnType<typeof bootServer>>,
  ) {
    page.on("console", (message) => {
      if (/content security policy/i.test(message.text())) this.violations.push(message.text());
    });
  }

  static async open({
    folder,
    extension,
    settings = {},
    trusted = true,
    language,
    namespace,
    env = {},
    viewport = { width: 1400, height: 900 },
  }: WorkbenchOptions): Promise<Workbench> {
    const wrapper = namespace === undefined ? [] : ["ip", "netns", "exec", namespace];
    const server = await bootServer(await installServer(() => undefined), {
      wrapper,
      ...(extension.endsWith(".vsix") ? { vsix: extension } : { extension }),
      folder,
      trusted,
      // Benchmarks start an editor too, without the variables of vitest.config.ts.
      env: { LANEKEEPER_NO_LOCAL_AGENT: "1", ...env },
      builtIns: BUILT_INS,
      keybindings: [...UNLISTED.values()].map((command) => ({ command, key: chordOf(command).join(" ") })),
      settings: { ...STILL, ...LEAN, ...(trusted ? {} : RESTRICTED), ...settings },
    });
    try {
      const executablePath = wrapper.length === 0 ? CHROMIUM : wrapChromium(wrapper, server.dataFolder);
      const browser = await chromium.launch({ executablePath, args: CHROMIUM_FLAGS });
      const page = await browser.newPage({ viewport });
      page.setDefaultTimeout(PATIENCE_MS);
      await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
      const workbench = new Workbench(page, browser, server);
      workbench.setForMachine({});
      if (language !== undefined)
        await page.addInitScript(
          (name) => Object.assign(globalThis, { _VSCODE_NLS_LANGUAGE: name }),
          language,
        );
      await workbench.reload(server.url());
      Workbench.running.add(workbench);
      return workbench;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /**
   * `url` may lead to the same server by another way. A page that doesn't come up is loaded once more. That happens before
   * any extension runs, as when Chromium drops a request for a script because a network interface has changed.
   */
  async reload(url?: string): Promise<void> {
    await this.load(url, FIRST_LOAD_MS).catch(async () => {
      // Chromium's error page would interrupt the second try.
      await this.page.waitForEvent("load", { timeout: FIRST_TRY_MS }).catch(() => undefined);
      await this.load(url, PATIENCE_MS);
    });
    // A spinner would be drawn sixty times a second.
    await this.page.addStyleTag({ content: "* { animation: none !important }" });
  }

  private async load(url: string | undefined, timeout: number): Promise<void> {
    const { page } = this;
    const errors: string[] = [];
    const note = (request: Request): number =>
      errors.push(`${request.failure()?.errorText} ${request.url()}`);
    page.on("requestfailed", note);
    try {
      // Only after a real reload does VS Code restore its side bar.
      await (url === undefined ? page.reload() : page.goto(url));
      await page.locator('.statusbar [id="status.host"]').waitFor({ timeout });
    } catch (cause) {
      const error = new Error(`VS Code didn't load. Failed requests: ${errors.join(", ") || "none"}`, {
        cause,
      });
      console.warn(error.message);
      throw error;
    } finally {
      page.off("requestfailed", note);
    }
  }

  async close(): Promise<void> {
    Workbench.running.delete(this);
    await this.browser.close();
    await this.server.stop();
  }

  /**
   * Runs a command by its exact title in the palette. Opens the palette again if it lacks the command (VS Code did not know
   * yet that the workspace is trusted) or has closed (an editor opened late and took the focus). A command that
   * only menus list is run with a key binding.
   */
  async run(title: string): Promise<void> {
    await this.blur();
    const unlisted = UNLISTED.get(title);
    if (unlisted !== undefined) {
      for (const key of chordOf(unlisted)) await this.page.keyboard.press(key);
      return;
    }
    const exact = new RegExp(`^${title.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")}$`);
    const row = this.quickInput.locator(".monaco-list-row");
    const wanted = row.filter({ has: this.page.locator(".label-name", { hasText: exact }) }).first();
    await this.retry(async (timeout) => {
      await this.page.keyboard.press("F1");
      await this.quickInput.locator("input.input").first().fill(`>${title}`, { timeout });
      await wanted.waitFor({ timeout });
      // Longer: a click that times out may have been made, and the command would run twice.
      await wanted.click({ timeout: 10 * timeout });
    });
  }

  /** Repeats a failed attempt with twice the time. A quick pick closes whenever a view takes the focus. */
  private async retry(attempt: (timeout: number) => Promise<void>): Promise<void> {
    const end = Date.now() + PATIENCE_MS;
    for (let timeout = FIRST_TRY_MS; ; timeout *= 2) {
      try {
        return await attempt(timeout);
      } catch (error) {
        if (Date.now() > end) throw error;
        await this.page.keyboard.press("Escape");
      }
    }
  }

  /** Repeats `act` until `result` is there: for what VS Code does only once it has caught up with something unseen. */
  async until(result: Locator, act: () => Promise<unknown>): Promise<void> {
    const end = Date.now() + PATIENCE_MS;
    for (let timeout = FIRST_TRY_MS; ; timeout *= 2) {
      await act();
      try {
        return await result.first().waitFor({ timeout });
      } catch (error) {
        if (Date.now() > end) throw error;
        await this.page.keyboard.press("Escape");
      }
    }
  }

  /**
   * Opens the quick fixes at the cursor, and waits for the one with that text. While the editor still looks for fixes
   * at the cursor's previous place, it says "No code actions available".
   */
  async showFix(text: string, { selectAll = false } = {}): Promise<void> {
    await this.until(this.page.locator(".action-widget .monaco-list-row", { hasText: text }), async () => {
      // In a menu that opened late, the same keys would apply its first fix.
      await this.page.keyboard.press("Escape");
      if (selectAll) await this.page.keyboard.press("Control+A");
      await this.page.keyboard.press("Control+.");
    });
  }

  get quickInput(): Locator {
    return this.page.locator(".quick-input-widget:visible");
  }

  /** The first row of the open question with that text. */
  choice(text: string): Locator {
    return this.quickInput.locator(".monaco-list-row", { hasText: text }).first();
  }

  /** Focuses the open question first: a page that has just loaded may have taken the focus, and the key with it. */
  async answer(key: "Enter" | "Escape" = "Enter"): Promise<void> {
    await this.quickInput.locator("input.input").first().press(key);
  }

  /** Shows the extension's side bar. */
  async showViews(): Promise<void> {
    // A badge may lie over the icon.
    await this.page.locator(".activitybar .action-item:has(.action-label[aria-label^=Lanekeeper])").click();
  }

  /** Opens a file by its path, as a person does with Ctrl+P. */
  async openFile(name: string): Promise<void> {
    const parts = name.split("/");
    await this.blur();
    const input = this.quickInput.locator("input.input").first();
    // Until the search is done, the list shows recent files.
    const found = this.quickInput.locator(".monaco-list-row.focused", { hasText: parts.at(-1) ?? "" });
    await this.retry(async (timeout) => {
      await this.page.keyboard.press("Control+P");
      await input.fill(name, { timeout });
      await found.filter({ hasText: parts[0] ?? "" }).waitFor({ timeout });
      await input.press("Enter", { timeout });
    });
    for (const part of parts)
      await this.page.locator(".editor-group-container.active .title", { hasText: part }).waitFor();

    // The tab appears before its editor, and keys that are pressed in between are lost.
    if (!name.endsWith(".lkrec"))
      await this.page.locator(".editor-group-container.active .monaco-editor.focused").first().waitFor();
  }

  /** The notification with that text. */
  notice(text: string): Locator {
    return this.page.locator(".notification-list-item", { hasText: text });
  }

  /** Rows of all visible lists and trees with that text. */
  row(text: string | RegExp): Locator {
    // A cluster's row shows one fact. A screen reader gets all, such as how many are alive during a merge.
    const spoken = this.page.locator(".sidebar").getByRole("treeitem", { name: text });
    return this.page.locator(".monaco-list-row", { hasText: text }).or(spoken);
  }

  /** The content of the visible webview in which `selector` exists. */
  async webview(selector: string): Promise<Frame> {
    return eventually(`a webview with ${selector}`, async () => {
      // VS Code's own window has classes such as `.banner` too.
      for (const frame of this.page.frames().filter((each) => each !== this.page.mainFrame())) {
        const locator = frame.locator(selector);
        if ((await locator.count().catch(() => 0)) > 0) return frame;
      }
      return undefined;
    });
  }

  /** The texts of the window and of its webviews, a line each. */
  async shownText(): Promise<string> {
    const texts = await Promise.all(
      this.page
        .frames()
        .filter((frame) => !frame.url().includes("ExtensionHost"))
        .map((frame) => frame.evaluate(() => document.body.innerText).catch(() => "")),
    );
    return texts
      .filter((text) => text.trim() !== "")
      .map((text) => text.replace(/\s*\n\s*/g, " | ").slice(0, 3_000))
      .join("\n");
  }

  /** What was copied last. */
  async clipboard(): Promise<string> {
    await this.blur();
    return this.page.evaluate(() => navigator.clipboard.readText());
  }

  /** For people to look at, so only in a full run. */
  async screenshot(name: string): Promise<void> {
    if (process.env["LK_FULL"] !== "1") return;
    mkdirSync(SCREENSHOTS, { recursive: true });
    await this.page.screenshot({ path: path.join(SCREENSHOTS, `${name}.png`) });
  }

  /** Writes this machine's settings, which VS Code then reads by itself. */
  setForMachine(settings: Readonly<Record<string, unknown>>): void {
    const folder = path.join(this.server.dataFolder, "data/Machine");
    mkdirSync(folder, { recursive: true });
    writeFileSync(path.join(folder, "settings.json"), JSON.stringify({ ...OWN_RANGE, ...settings }));
  }

  /** Resident memory of the server and its extension host, not of the browser. */
  memoryBytes(): number {
    const { stdout } = spawnSync("ps", ["-o", "rss=", "-g", String(this.server.pid)], { encoding: "utf8" });
    return stdout.split("\n").reduce((sum, line) => sum + 1_024 * Number(line), 0);
  }

  /** Keys typed while a webview has the focus do not always reach the workbench. */
  private async blur(): Promise<void> {
    await this.page.evaluate(() => {
      window.focus();
      if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
    });
  }
}
