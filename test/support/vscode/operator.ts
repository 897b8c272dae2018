/**
 * Plays the engineer on call, in a real VS Code on a lab's router. It knows only what the runbook's page
 * shows: it saves the files, copies each block with its button, and runs it on the hosts that the page names.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Frame, Locator } from "playwright-core";
import { BETWEEN_RAFT_READINGS_MS } from "../../../engine/diagnose/census/raftState.ts";
import { commandBlocks } from "../../../engine/view/separation/runbookPage.ts";
import { blocksOf, type Driven } from "../../netns/drive.ts";
import { complaints, withSecondCopy } from "../../netns/generated.ts";
import { eventually } from "../agents/agents.ts";
import { enterAddress } from "./observing.ts";
import { Workbench } from "./workbench.ts";

/** The longest that one step may take on a busy machine. */
const STEP_MS_MAX = 240_000;
/** On a busy machine, a live member may be listed as failed until it refutes that. Nothing is run meanwhile. */
const ALARM_MS_MAX = 30_000;
/** Commands are repeated after this time if the page then names another agent. */
const REPEAT_MS = 30_000;

const PASTE_HERE = "Paste all output";

/** What the page shows of the current step, read at one moment. */
interface StepOnPage {
  readonly title: string;
  readonly text: string;
  readonly alarm: string;
  readonly buttons: readonly string[];
  readonly commands: readonly CommandsOnPage[];
}

interface CommandsOnPage {
  readonly title: string;
  readonly where: string;
  readonly files: readonly string[];
  /** Lists of lines. A heading that names hosts is a line that begins with `#`. */
  readonly parts: readonly (readonly string[])[];
}

export class Operator {
  /** Clicks from *Observe* on. The Enter that ends a typed answer isn't one. */
  clicks = 0;
  /** The text of each step, when the operator first saw it. */
  readonly steps: string[] = [];
  /** Everything that the page put on the clipboard. */
  readonly copied: string[] = [];
  /** What the commands that ran last printed on the hosts. */
  lastOutput = "";
  /** The buttons that the operator presses when a step has no commands left, the preferred one first. */
  readonly buttons = [
    "Include These Members",
    "Read Raft over HTTP…",
    "Show Commands: Remove the rules",
    "Mark as Done",
  ];

  private constructor(
    readonly workbench: Workbench,
    private readonly driven: Driven,
    private readonly folder: string,
    private readonly name: string,
  ) {}

  /** `name` begins the names of its screenshots. */
  static async open(driven: Driven, name: string): Promise<Operator> {
    await driven.lab.exec("rt", "ip", ["link", "set", "lo", "up"]);
    const folder = mkdtempSync(path.join(tmpdir(), "lk-operator-"));
    const workbench = await Workbench.open({
      folder,
      extension: path.resolve("."),
      namespace: driven.lab.namespace("rt"),
      settings: { "lanekeeper.observe.interval": 1_000 },
    });
    await workbench.showViews();
    return new Operator(workbench, driven, folder, name);
  }

  async close(): Promise<void> {
    await this.workbench.screenshot(`${this.name}-end`);
    await this.workbench.close();
    rmSync(this.folder, { recursive: true });
  }

  async click(target: Locator): Promise<void> {
    await target.waitFor();
    this.clicks += 1;
    await this.workbench.screenshot(`${this.name}-click-${this.clicks}`);
    await target.click();
  }

  async observe(address: string): Promise<void> {
    await this.click(this.workbench.page.getByRole("button", { name: "Observe a Pool" }));
    await enterAddress(this.workbench, address);
    await this.workbench
      .row(/\d alive/)
      .first()
      .waitFor();
    await this.workbench.screenshot(`${this.name}-observed`);
  }

  async finishRunbook(read: (step: string) => Promise<void> = () => Promise.resolve()): Promise<void> {
    await this.followRunbook(undefined, read);
    await this.finish(await this.workbench.webview(".runbook"), read);
  }

  /**
   * Follows the runbook until the step with the title `upTo` opens, or else to its end. Throws on a lasting alarm, and if a
   * command fails or a step doesn't end.
   */
  async followRunbook(
    upTo?: string,
    read: (step: string) => Promise<void> = () => Promise.resolve(),
  ): Promise<void> {
    const page = await this.workbench.webview(".runbook");
    await this.workbench.run("Notifications: Clear All Notifications");
    const ran = new Map<string, { readonly where: string; readonly atMs: number }>();
    let [title, deadline, calmAtMs] = ["", 0, Date.now()];
    for (let step = await readStep(page); step !== undefined; step = await readStep(page)) {
      if (upTo !== undefined && step.title.endsWith(`: ${upTo}`)) return;
      if (step.title !== title) {
        [title, deadline] = [step.title, Date.now() + STEP_MS_MAX];
        await pause(1_000);
        this.steps.push((await readStep(page))?.text ?? "");
        await read(this.steps.at(-1) ?? "");
        await this.workbench.screenshot(`${this.name}-step-${/\d+/.exec(title)?.[0] ?? ""}`);
        continue;
      }
      if (step.alarm === "") calmAtMs = Date.now();
      if (Date.now() > Math.min(deadline, calmAtMs + ALARM_MS_MAX)) {
        throw new Error(`${step.text}\n${(await page.locator(".runbook-main").textContent()) ?? ""}`);
      }
      if (step.alarm !== "") {
        await pause(1_000);
        continue;
      }
      const isSecondReading = step.text.includes("read them again in two minutes");
      const key = (commands: CommandsOnPage): string => `${title} ${commands.title} ${isSecondReading}`;
      const commands = step.commands.find((each) => {
        const before = ran.get(key(each));
        return before === undefined || (before.where !== each.where && Date.now() > before.atMs + REPEAT_MS);
      });
      if (commands !== undefined && isSecondReading) {
        await this.workbench.screenshot(`${this.name}-read-once`);
        await pause(BETWEEN_RAFT_READINGS_MS);
      }
      if (commands === undefined) await this.pressButton(page, step);
      else if (await this.run(page, commands)) {
        ran.set(key(commands), { ...commands, atMs: Date.now() });
        if (step.text.includes(PASTE_HERE)) await this.pasteOutput(page);
      }
      calmAtMs = Date.now();
      await pause(1_000);
    }
  }

  private async pasteOutput(page: Frame): Promise<void> {
    await page.getByLabel(PASTE_HERE).fill(this.lastOutput);
    await page.getByRole("button", { name: "Add Output" }).click();
  }

  /** Reads what is left to do, and runs the commands that list the data to review. */
  private async finish(page: Frame, read: (step: string) => Promise<void>): Promise<void> {
    const card = page.locator(".runbook .finished");
    this.steps.push(await card.innerText());
    await read(this.steps.at(-1) ?? "");
    const items = await card.locator(".command-group .hosts, .command-group pre").allTextContents();
    const lines = items.flatMap((text, at) => (at % 2 === 0 ? [`# ${text}`] : text.split("\n")));
    await this.runOnHosts([lines], "", new Map());
  }

  /** Gives access where the page asks for it, and confirms a step only after its commands have run. */
  private async pressButton(page: Frame, { buttons }: StepOnPage): Promise<void> {
    const label = this.buttons.find((each) => buttons.includes(each));
    if (label === undefined) return;
    // The page may have moved on since it was read.
    const button = page.locator(".now vscode-button", { hasText: label });
    if (!(await succeeds(button.click({ timeout: 5_000 })))) return;
    if (label.startsWith("Read Raft")) {
      await this.workbench.choice("http://SERVER:8500").waitFor();
      await this.workbench.screenshot(`${this.name}-api`);
      await this.workbench.choice("http://SERVER:8500").click();
    }
    await pause(3_000);
  }

  /** False if the page replaced the commands before they were copied. */
  private async run(page: Frame, { title, where, files, parts }: CommandsOnPage): Promise<boolean> {
    const section = page.getByRole("region", { name: title || "Commands", exact: true });
    const saved = files.length === 0 ? new Map<string, string>() : await this.saveFiles(section, files);
    if (saved === undefined) return false;
    for (const [at, { lines }] of parts.flatMap(commandBlocks).entries()) {
      const copy = section.locator(".command-box:not(.has-script) .copy").nth(at);
      if (!(await succeeds(copy.click({ timeout: 5_000 })))) return false;
      const block = lines.join("\n");
      const hasBlock = (text: string): string | undefined => (text.includes(block) ? text : undefined);
      this.copied.push(await eventually(block, async () => hasBlock(await this.workbench.clipboard())));
    }
    await this.runOnHosts(parts, where, saved);
    return true;
  }

  private async runOnHosts(
    parts: CommandsOnPage["parts"],
    where: string,
    files: ReadonlyMap<string, string>,
  ): Promise<void> {
    const { lab, env } = this.driven;
    this.lastOutput = "";
    for (const { hosts, lines } of parts.flatMap((part) => blocksOf(part, where, this.driven))) {
      const outcomes = await Promise.all(
        hosts.map((host) => {
          for (const [name, text] of files) lab.write(host, name, text);
          return withSecondCopy(() => lab.exec(host, "sh", ["-e", "-c", lines.join("\n")], env(host)));
        }),
      );
      if (complaints(outcomes).length > 0)
        throw new Error(`${lines.join("; ")}: ${complaints(outcomes).join("\n")}`);
      this.lastOutput += outcomes.map(({ stdout }) => stdout).join("");
    }
  }

  private async saveFiles(
    section: Locator,
    names: readonly string[],
  ): Promise<Map<string, string> | undefined> {
    const before = readdirSync(this.folder);
    if (!(await succeeds(section.getByText("Save in Workspace").click({ timeout: 5_000 })))) return undefined;
    if (!(await succeeds(this.workbench.notice("Saved ").waitFor({ timeout: 20_000 })))) return undefined;
    await this.workbench.run("Notifications: Clear All Notifications");
    const added = readdirSync(this.folder).find((name) => !before.includes(name)) ?? "";
    return new Map(names.map((name) => [name, readFileSync(path.join(this.folder, added, name), "utf8")]));
  }
}

function succeeds(work: Promise<unknown>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  );
}

/** Undefined once the page says that all steps are done. */
function readStep(page: Frame): Promise<StepOnPage | undefined> {
  return page.evaluate(() => {
    if (document.querySelector(".runbook .finished") !== null) return undefined;
    const all = (within: ParentNode, selector: string) => [...within.querySelectorAll<HTMLElement>(selector)];
    const texts = (within: ParentNode, selector: string) =>
      all(within, selector).map((element) => element.textContent.trim());
    const linesOf = (group: HTMLElement): string[] => [
      ...texts(group, ".hosts").map((hosts) => `# ${hosts}`),
      ...texts(group, "pre").join("").split("\n"),
    ];
    return {
      title: texts(document, ".now h2").join(""),
      text: all(document, ".now")[0]?.innerText ?? "",
      alarm: texts(document, ".now .alarm").join(""),
      buttons: texts(document, ".now vscode-button"),
      commands: all(document, ".now .commands").map((section) => ({
        title: texts(section, "h3").join(""),
        where: texts(section, ".where").join(""),
        files: texts(section, ".file"),
        parts: all(section, ".command-sheet:not(:has(.has-script))").map((sheet) =>
          all(sheet, ".command-group").flatMap(linesOf),
        ),
      })),
    };
  });
}
