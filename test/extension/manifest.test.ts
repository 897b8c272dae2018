/** Compares package.json with the code: commands, settings, views and texts of one must exist in the other. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import picomatch from "picomatch";
import * as v from "valibot";
import { expect, it } from "vitest";
import { FIREWALL_FORMATS } from "../../engine/remediate/firewall/formats/index.ts";
import * as contributions from "../../extension/contributions.ts";
import { PAGES } from "../../webview/protocol.ts";

const item = v.looseObject({ command: v.string(), when: v.optional(v.string(), "") });
const manifest = v.parse(
  v.looseObject({
    activationEvents: v.array(v.string()),
    extensionKind: v.array(v.string()),
    capabilities: v.looseObject({
      untrustedWorkspaces: v.looseObject({
        supported: v.string(),
        restrictedConfigurations: v.array(v.string()),
      }),
      virtualWorkspaces: v.looseObject({ supported: v.string() }),
    }),
    files: v.array(v.string()),
    contributes: v.looseObject({
      commands: v.array(
        v.looseObject({ command: v.string(), category: v.string(), enablement: v.optional(v.string(), "") }),
      ),
      colors: v.array(v.looseObject({ id: v.string() })),
      views: v.record(v.string(), v.array(v.looseObject({ id: v.string(), when: v.optional(v.string()) }))),
      viewsWelcome: v.array(v.looseObject({ view: v.string(), when: v.string() })),
      menus: v.record(v.string(), v.array(item)),
      keybindings: v.array(item),
      configuration: v.array(
        v.looseObject({
          properties: v.record(
            v.string(),
            v.looseObject({
              enum: v.optional(v.array(v.string())),
              deprecationMessage: v.optional(v.string()),
            }),
          ),
        }),
      ),
      walkthroughs: v.array(
        v.looseObject({
          id: v.string(),
          steps: v.array(
            v.looseObject({
              media: v.looseObject({ svg: v.string() }),
              completionEvents: v.array(v.string()),
            }),
          ),
        }),
      ),
    }),
  }),
  JSON.parse(readFileSync("package.json", "utf8")),
);
const texts = v.parse(v.record(v.string(), v.string()), JSON.parse(readFileSync("package.nls.json", "utf8")));
const { contributes, capabilities } = manifest;
const commandIds = contributes.commands.map(({ command }) => command);
const settingKeys = contributes.configuration.flatMap(({ properties }) => Object.keys(properties));

/** The extension's own sources, by path. */
const sources = readdirSync("extension", { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".ts") && file !== "contributions.ts")
  .map((file) => [file, readFileSync(path.join("extension", file), "utf8")] as const);
const code = sources.map(([, text]) => text).join("\n");

/** An id as the code spells it, such as `COMMANDS.observePool`. */
function nameOf(id: string): string {
  for (const [name, group] of Object.entries(contributions)) {
    if (Array.isArray(group)) continue;
    if (group === id) return name;
    for (const [key, value] of Object.entries(group)) if (value === id) return `${name}.${key}`;
  }
  return `"${id}"`;
}

it("has a handler for every command", () => {
  const registered = new Set(
    [...code.matchAll(/on(?:Command|Click)\(\s*([\w.]+)|of \[(.+)\]\)\s+on(?:Command|Click)\(/g)].flatMap(
      ([, one, several = ""]) => one ?? several.split(", "),
    ),
  );
  expect(commandIds.filter((id) => !registered.has(nameOf(id)))).toEqual([]);
  expect(contributions.ALL_COMMANDS).toEqual(expect.arrayContaining(commandIds));
  expect(contributions.ALL_COMMANDS.filter((id) => !registered.has(nameOf(id)))).toEqual([]);
  expect(new Set(commandIds).size).toBe(commandIds.length);
});

it("contributes every command, view and colour that the code names, all commands in one category", () => {
  const { COMMANDS, VIEWS, COLOURS } = contributions;
  const views = Object.values(contributes.views).flat();
  expect(commandIds).toEqual(expect.arrayContaining(Object.values(COMMANDS)));
  expect(views.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.values(VIEWS)));
  expect(contributes.colors.map(({ id }) => id).sort()).toEqual(Object.values(COLOURS).sort());
  expect(new Set(contributes.commands.map(({ category }) => category))).toEqual(new Set(["Lanekeeper"]));
});

it("offers in menus, keys, welcome texts and the walkthrough only commands that there are", () => {
  const offered = [...Object.values(contributes.menus).flat(), ...contributes.keybindings].map(
    ({ command }) => command,
  );
  const linked = Object.values(texts).flatMap((text) =>
    [...text.matchAll(/command:(lanekeeper\.[\w.]+)/g)].map(([, id]) => id ?? ""),
  );
  const awaited = contributes.walkthroughs
    .flatMap(({ steps }) => steps.flatMap(({ completionEvents }) => completionEvents))
    .flatMap((event) => (event.startsWith("onCommand:") ? [event.slice("onCommand:".length)] : []));
  const views = Object.values(contributes.views).flat();
  const focusing = views.map(({ id }) => `${id}.focus`);
  const own = [...offered, ...linked, ...awaited].filter((id) => id.startsWith("lanekeeper."));
  expect(own.filter((id) => !commandIds.includes(id) && !focusing.includes(id))).toEqual([]);
});

it("shows two views", () => {
  const views = Object.values(contributes.views).flat();
  expect(views.map(({ id }) => id)).toEqual(["lanekeeper.pools", "lanekeeper.agentConfigs"]);
});

const { commandPalette: paletteRules = [], ...menus } = contributes.menus;
const inPalette = commandIds.filter(
  (id) => !paletteRules.some(({ command, when }) => command === id && when === "false"),
);
const inMenus = Object.values(menus).flatMap((items) => items.map(({ command }) => command));

it("has at most 30 commands in the palette, and one for firewall rules in all menus", () => {
  expect(inPalette.length).toBeLessThanOrEqual(30);
  const writing = [...inPalette, ...inMenus].filter((id) => /firewall\.(generate|save)/.test(id));
  expect(new Set(writing)).toEqual(new Set(["lanekeeper.firewall.generate"]));
});

it("has at most six items in the menu of any row", () => {
  const pools = ["shadow", "api", "member", "cluster", "shadow.recording"].map(
    (way) => `pool.attached.${way}`,
  );
  const others = [
    "pool.detached",
    "member.alive",
    "dc.foreign",
    "pool.attached.shadow.merge",
    "cluster.paused.simulated",
  ];
  for (const row of [...pools, ...others]) {
    const items = (menus["view/item/context"] ?? []).filter(({ when, group }) => {
      const [, exact, pattern] = /viewItem (?:== (\S+)|=~ \/(.+)\/)$/.exec(when) ?? [];
      return !String(group).startsWith("inline") && (exact === row || new RegExp(pattern ?? "^$").test(row));
    });
    expect(items.length, row).toBeGreaterThan(0);
    expect(items.length, row).toBeLessThanOrEqual(6);
  }
});

it("has one word for separating pools", () => {
  const shown = Object.values(texts).map((text) => text.replace(/\(command:.*?\)/g, ""));
  expect(shown.filter((text) => /unmix|remediat/i.test(text))).toEqual([]);
});

it("says in every empty view why it is empty and what to do", () => {
  const causes = (view: string): string[] =>
    contributes.viewsWelcome.filter((welcome) => welcome.view === view).map(({ when }) => when);
  const pools = causes(contributions.VIEWS.pools);
  expect(pools).toHaveLength(4);
  for (const cause of [
    "!isWorkspaceTrusted",
    "virtualWorkspace",
    "lanekeeper.hasSeeds",
    "!lanekeeper.hasSeeds",
  ])
    expect(
      pools.some((when) => when.split(" && ").includes(cause)),
      cause,
    ).toBe(true);
  const configs = causes(contributions.VIEWS.agentConfigs).join();
  for (const cause of ["== ready", "== off", "== reading", "workspaceFolderCount == 0"])
    expect(configs).toContain(cause);
});

it("reads every setting that it offers, and offers every one that it reads", () => {
  const read = Object.entries(contributions.SETTINGS).map(([key, id]) => [key, `lanekeeper.${id}`] as const);
  expect(settingKeys.sort()).toEqual(read.map(([, id]) => id).sort());
  const unread = read.filter(([key]) => !new RegExp(`SETTINGS\\.${key}\\b`).test(code));
  expect(unread).toEqual([]);
});

it("keeps what hardly anybody needs out of the palette", () => {
  for (const id of [contributions.COMMANDS.openWalkthrough, contributions.REMEDY_COMMANDS.verifyIsolation])
    expect([inPalette.includes(id), inMenus.includes(id)], id).toEqual([false, true]);
});

it("has a key for each tab of the dashboard", () => {
  const keys = contributes.keybindings.filter(({ command }) => command === contributions.COMMANDS.turnPage);
  expect(keys.map(({ key, args }) => [key, args])).toEqual(PAGES.map((each, at) => [`alt+${at + 1}`, each]));
});

it("can be translated: all texts are in package.nls.json, and all texts there are used", () => {
  const keys = new Set(["title", "name", "description", "markdownDescription", "contents", "displayName"]);
  const bare: string[] = [];
  const used = new Set<string>();
  const walk = (value: unknown, place: string): void => {
    if (Array.isArray(value)) value.forEach((each, i) => walk(each, `${place}[${i}]`));
    else if (typeof value === "object" && value !== null) {
      for (const [key, each] of Object.entries(value)) {
        const isText = typeof each === "string" && (keys.has(key) || key.endsWith("Text"));
        if (isText && !/^%.+%$/.test(each) && each !== "Lanekeeper" && place !== "")
          bare.push(`${place}.${key}`);
        walk(each, `${place}.${key}`);
      }
    } else if (typeof value === "string") {
      for (const [, key] of value.matchAll(/^%(.+)%$/g)) used.add(key ?? "");
    }
  };
  walk(JSON.parse(readFileSync("package.json", "utf8")), "");
  const isSchema = (place: string): boolean => /\.jsonValidation|\.languages|\.properties\.name$/.test(place);
  expect(bare.filter((place) => !isSchema(place))).toEqual([]);
  expect(Object.keys(texts).sort()).toEqual([...used].sort());
});

it("shows users no message that cannot be translated", () => {
  const calls = /(?:show(?:Error|Warning|Information)Message|setStatusBarMessage)\(\s*["'`](?!\$\{)/;
  const options = /\b(?:placeHolder|prompt|openLabel)(?::| =) ["'`][A-Z]/;
  expect(sources.filter(([, text]) => calls.test(text) || options.test(text)).map(([file]) => file)).toEqual(
    [],
  );
});

it("sends nothing from an untrusted or a virtual workspace", () => {
  expect(capabilities.untrustedWorkspaces.supported).toBe("limited");
  expect(capabilities.virtualWorkspaces.supported).toBe("limited");
  const sending = [
    "pool.observe",
    "pool.join",
    "pool.checkHealth",
    "member.ping",
    "member.pingFrom",
    "firewall.verify",
  ];
  for (const id of sending) {
    const command = contributes.commands.find((each) => each.command === `lanekeeper.${id}`);
    expect(command?.enablement, id).toContain("isWorkspaceTrusted");
  }
  const restricted = capabilities.untrustedWorkspaces.restrictedConfigurations;
  expect(restricted.filter((key) => !settingKeys.includes(key))).toEqual([]);
  for (const key of ["lanekeeper.pools", "lanekeeper.observe.bindAddress"]) expect(restricted).toContain(key);
});

it("runs on the machine that has the files, and does not start in every window", () => {
  expect(manifest.extensionKind).toEqual(["workspace"]);
  expect(manifest.activationEvents.filter((event) => event === "*" || event === "onStartupFinished")).toEqual(
    [],
  );
});

it("packs every picture that the walkthrough shows", () => {
  for (const { media } of contributes.walkthroughs.flatMap(({ steps }) => steps)) {
    expect(
      manifest.files.some((glob) => picomatch.isMatch(media.svg, glob)),
      media.svg,
    ).toBe(true);
    expect(readFileSync(media.svg, "utf8")).toContain("var(--vscode-");
  }
});

it("offers every firewall format in the settings", () => {
  const choices = JSON.stringify(FIREWALL_FORMATS.map(({ id }) => id));
  expect(JSON.stringify(JSON.parse(readFileSync("package.json", "utf8")))).toContain(`"enum":${choices}`);
});
