/** Who may import whom. `ARCHITECTURE.md` has the picture. */

/** The optional parts of the engine: their folders, and the files of `io` that only they need. */
const OPTIONAL_PARTS = {
  linter: "lint/|io/files/(workspaceFiles|git|baseCommit|whoChanged|rulePages)",
  separation: "remediate/|io/files/(runbookFolder|confirmedAccess)|io/network/readAgents",
  simulation: "simulate/",
  recordings: "observe/recording/|io/files/(recordings|playedRecording)",
  monitoring: "observe/(check|metrics)/|io/network/(checkPool|http/(metricsServer|webhook))",
};

/** These put the parts together, as `extension/` and `webview/` do. */
const ENTRY_POINTS = "cli/|service/|workers/|(index|tools)\\.ts$";

/** The rest of the engine is the core. */
const OUTSIDE_CORE = [...Object.values(OPTIONAL_PARTS), ENTRY_POINTS].map((paths) => `^engine/(${paths})`);

/** The engine's folders, lowest first. A folder imports only from those before it. */
const LAYERS = [
  "base",
  "view",
  "judge",
  "incidents",
  "protocol",
  "diagnose",
  "observe",
  "remediate",
  "lint",
  "io",
  "simulate",
  "service",
  "workers",
  "cli",
];

/** The same order within a folder. Folders that are written as `a|b` may import each other. */
const INNER_LAYERS = {
  view: ["kinds", "pool", "text", "members", "separation", "cluster", "report", "requests", "testCluster"],
  judge: ["gather", "explain", "accept", "rate", "word"],
  protocol: ["wire", "swim", "serf", "products"],
  diagnose: [
    "evidence",
    "catalog",
    "input",
    "census",
    "model",
    "steps",
    "detectors",
    "health",
    "examine",
    "answer",
    "explain",
  ],
  "diagnose/input": ["text", "cleanup", "lists", "logs"],
  observe: ["client", "cluster", "monitor", "check", "recording", "metrics"],
  remediate: ["firewall", "forceLeave", "runbook"],
  "remediate/runbook": ["state", "readings", "isolation", "commands|lostQuorum|steps|shortCure", "screens"],
  "io/network": ["access", "transport", "http", "gossip", "api"],
  simulate: ["world", "experiments", "rehearse", "testCluster"],
};

/** Only these folders touch sockets, files, the clock or the process. */
const IMPURE = "^engine/(io|simulate/testCluster|service|workers|cli)/";

/** The pure code that may use packages: parsers, schemas of foreign files, globs, addresses and RE2. */
const USES_PACKAGES = [
  "^engine/base/address\\.ts$",
  "^engine/protocol/serf/tagPattern\\.ts$",
  "^engine/lint/(parse/|ansible/jinja\\.ts$|report/|config/filterFindings\\.ts$)",
  "^engine/observe/recording/(lineSchemas|reportSchemas|journalSchema|reader|writer)\\.ts$",
  "^engine/remediate/firewall/formats/",
];

/** The messages between the dashboard and its host, which is the extension or `lanekeeper dashboard`. */
const CONTRACT = "^webview/((protocol|channel|browser/contract)\\.ts$|feeds/)";
/** Texts that the dashboard shares with VS Code's own views. */
const SHARED_TEXTS = "^webview/(l10n|words)\\.ts$";

/** The table of products, the parser of ports and the helpers for lists need no library, so every part may use them. */
const SHARED_BASE = "^engine/base/(products|hostPort|collections)\\.ts$";

/** The one function that makes a report. Its file exports no other. */
const MAKE_REPORT = "^engine/judge/makeReport\\.ts$";
/** All else that finds, rates or ranks trouble. */
const JUDGES = {
  path: "^engine/(judge/|diagnose/(detectors/|health/|(answer/allClear|examine/(detect|examine|signalFindings|supersedes)|steps/firstStep)\\.ts$))",
  pathNot: MAKE_REPORT,
};
/** What only shows a report, and the entry points through which the extension gets at the engine. */
const OUTPUTS = "^(extension/|webview/|engine/(cli/|service/|observe/metrics/|(index|tools)\\.ts$))";

const forbid = (name, from, to) => ({ name, severity: "error", from, to });

function layerRules(folder, layers) {
  return layers
    .slice(0, -1)
    .map((layer, index) =>
      forbid(
        `${folder}/${layer}-imports-lower-layers-only`,
        { path: `^${folder}/(${layer})/` },
        { path: `^${folder}/(${layers.slice(index + 1).join("|")})/` },
      ),
    );
}

export default {
  forbidden: [
    forbid("core-imports-only-the-core", { path: "^engine/", pathNot: OUTSIDE_CORE }, { path: OUTSIDE_CORE }),
    ...layerRules("engine", LAYERS),
    ...Object.entries(INNER_LAYERS).flatMap(([folder, layers]) => layerRules(`engine/${folder}`, layers)),
    forbid(
      "every-folder-is-a-layer",
      { path: "^engine/\\w+/", pathNot: `^engine/(${LAYERS.join("|")})/` },
      {},
    ),
    ...Object.entries(INNER_LAYERS).map(([folder, layers]) =>
      forbid(
        `every-folder-of-${folder}-is-a-layer`,
        { path: `^engine/${folder}/\\w+/`, pathNot: `^engine/${folder}/(${layers.join("|")})/` },
        {},
      ),
    ),
    forbid("view-has-no-loose-files", { path: "^engine/view/[^/]+$" }, {}),
    forbid(
      "protocol-does-not-know-the-view",
      { path: "^engine/protocol/" },
      { path: "^engine/(view|judge|incidents)/" },
    ),
    forbid("outputs-only-show-the-report", { path: OUTPUTS }, JUDGES),
    forbid("judges-are-not-exported-again", {}, { ...JUDGES, dependencyTypes: ["export"] }),
    forbid(
      "judge-has-one-entry",
      { path: "^engine/", pathNot: "^engine/judge/" },
      { path: "^engine/judge/", pathNot: MAKE_REPORT },
    ),
    forbid("pure-code-has-no-node", { path: "^engine/", pathNot: IMPURE }, { dependencyTypes: ["core"] }),
    forbid("pure-code-has-no-io", { path: "^engine/\\w+/", pathNot: IMPURE }, { path: IMPURE }),
    forbid(
      "packages-only-where-listed",
      { path: "^engine/", pathNot: [IMPURE, ...USES_PACKAGES] },
      {
        dependencyTypes: ["npm", "npm-dev", "npm-optional", "npm-peer"],
        pathNot: "node_modules/@noble/hashes/",
      },
    ),
    forbid(
      "engine-has-no-user-interface",
      { path: "^engine/" },
      {
        path: "^(vscode$|extension/|webview/|test/)|node_modules/(@vscode|svelte|chart\\.js)/",
        pathNot: CONTRACT,
      },
    ),
    forbid(
      "only-the-service-hosts-the-dashboard",
      { path: "^engine/", pathNot: "^engine/service/" },
      { path: CONTRACT },
    ),
    forbid(
      "extension-uses-the-entry-points",
      { path: "^extension/" },
      {
        path: "^engine/",
        pathNot: ["^engine/((index|tools)\\.ts$|view/|incidents/)", SHARED_BASE, MAKE_REPORT],
      },
    ),
    forbid(
      "tools-are-loaded-late",
      { path: "^extension/", pathNot: "^extension/tools\\.ts$" },
      { path: "^engine/tools\\.ts$" },
    ),
    forbid(
      "extension-knows-the-contract-only",
      { path: "^extension/" },
      { path: "^webview/", pathNot: [CONTRACT, SHARED_TEXTS] },
    ),
    forbid(
      "workbench-knows-no-feature",
      { path: "^extension/workbench/" },
      { path: "^extension/", pathNot: "^extension/(workbench/|(contributions|tools)\\.ts$)" },
    ),
    ...layerRules("webview/overview", ["report", "picture"]),
    forbid(
      "webview-sees-the-view-only",
      { path: "^webview/" },
      {
        path: "^(extension|engine)/",
        pathNot: ["^engine/(view|incidents)/", SHARED_BASE, MAKE_REPORT],
      },
    ),
    forbid(
      "first-page-loads-no-cluster-page",
      { path: "^webview/wall/main\\.ts$" },
      { path: "^webview/state/dashboard\\.", reachable: true },
    ),
    forbid("no-cycles", {}, { circular: true }),
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.base.json" },
    enhancedResolveOptions: {
      extensions: [".ts", ".mjs", ".js", ".svelte"],
      conditionNames: ["import", "require"],
    },
  },
};
