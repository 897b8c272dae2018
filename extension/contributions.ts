/** The ids that package.json and the code share. A test compares this file with package.json. */

export const COMMANDS = {
  observePool: "lanekeeper.pool.observe",
  editPool: "lanekeeper.pool.edit",
  removePool: "lanekeeper.pool.remove",
  checkHealth: "lanekeeper.pool.checkHealth",
  checkJoin: "lanekeeper.join.check",
  joinPool: "lanekeeper.pool.join",
  leavePool: "lanekeeper.pool.leave",
  detachPool: "lanekeeper.pool.detach",
  setKey: "lanekeeper.pool.setKey",
  forgetSecrets: "lanekeeper.pool.forgetSecrets",
  findMember: "lanekeeper.member.find",
  copyMetrics: "lanekeeper.metrics.copy",
  copyDiagnostics: "lanekeeper.copyDiagnostics",
  openWalkthrough: "lanekeeper.openWalkthrough",
  showCompatibility: "lanekeeper.showCompatibility",
  copyCiSnippet: "lanekeeper.lint.copyCiSnippet",
  newGossipKey: "lanekeeper.newGossipKey",
  openDashboard: "lanekeeper.dashboard.open",
  turnPage: "lanekeeper.dashboard.page",
  pingMember: "lanekeeper.member.ping",
  pingFrom: "lanekeeper.member.pingFrom",
  copyAddress: "lanekeeper.member.copyAddress",
  copyName: "lanekeeper.member.copyName",
  diagnose: "lanekeeper.diagnose",
  diagnoseFiles: "lanekeeper.diagnose.files",
  diagnoseLanes: "lanekeeper.diagnose.lanes",
  explainText: "lanekeeper.explain.text",
  explainTerminal: "lanekeeper.explain.terminal",
  lintWorkspace: "lanekeeper.lint.workspace",
  lintFile: "lanekeeper.lint.file",
  lintShowRule: "lanekeeper.lint.showRule",
  lintCreateConfig: "lanekeeper.lint.createConfig",
  lintAgainstPool: "lanekeeper.lint.againstPool",
  lintRehearse: "lanekeeper.lint.rehearse",
  lintCreateBaseline: "lanekeeper.lint.createBaseline",
  showLog: "lanekeeper.showLog",
} as const;

/** Commands that quick fixes, lenses and rows call with arguments. They are hidden from the palette. */
export const LINT_ACTIONS = {
  suppress: "lanekeeper.lint.suppress",
  override: "lanekeeper.lint.override",
  addToBaseline: "lanekeeper.lint.addToBaseline",
  showConflict: "lanekeeper.lint.showConflict",
  showPlace: "lanekeeper.lint.showPlace",
} as const;

/** Commands about firewall rules and force-leave; the dashboard's handlers call some of them by id. */
export const REMEDY_COMMANDS = {
  openPorts: "lanekeeper.firewall.open",
  generateFirewall: "lanekeeper.firewall.generate",
  generateForceLeave: "lanekeeper.forceLeave.generate",
  verifyIsolation: "lanekeeper.firewall.verify",
  copyUndo: "lanekeeper.firewall.copyUndo",
  openSetFile: "lanekeeper.firewall.openSetFile",
  removeSet: "lanekeeper.firewall.removeSet",
} as const;

/** Commands of the runbook. */
export const UNMIX_COMMANDS = {
  start: "lanekeeper.unmix.start",
  openRunbook: "lanekeeper.unmix.openRunbook",
  rehearse: "lanekeeper.unmix.rehearse",
  remove: "lanekeeper.unmix.remove",
} as const;

/** Commands of recordings, and the editor that opens them. */
export const RECORDING_COMMANDS = {
  start: "lanekeeper.recording.start",
  stop: "lanekeeper.recording.stop",
  open: "lanekeeper.recording.open",
  report: "lanekeeper.incident.save",
  redact: "lanekeeper.recording.redact",
} as const;
export const RECORDING_EDITOR = "lanekeeper.recording";

/** What a click on the status bar runs. */
export const STATUS_CLICK = "lanekeeper.statusMenu";
/** What a click on the row of members that aren't contacted runs. */
export const INCLUDE_MEMBERS = "lanekeeper.pool.includeMembers";
/** What the button of the message about a missing `consul` runs. */
export const CHOOSE_CONSUL = "lanekeeper.cluster.chooseConsul";
export const WALKTHROUGH = "lanekeeper.start";

/** Commands of test clusters. */
export const CLUSTER_COMMANDS = {
  start: "lanekeeper.cluster.start",
  demo: "lanekeeper.cluster.demo",
  dashboard: "lanekeeper.cluster.dashboard",
  stop: "lanekeeper.cluster.stop",
  delete: "lanekeeper.cluster.delete",
  pause: "lanekeeper.cluster.pause",
  step: "lanekeeper.cluster.step",
  speed: "lanekeeper.cluster.speed",
  runUntil: "lanekeeper.cluster.runUntil",
  fault: "lanekeeper.cluster.fault",
  clearFaults: "lanekeeper.cluster.clearFaults",
  attachAgent: "lanekeeper.cluster.attachAgent",
  terminal: "lanekeeper.cluster.terminal",
  agentLog: "lanekeeper.cluster.agentLog",
  consulUi: "lanekeeper.cluster.consulUi",
  stopMember: "lanekeeper.cluster.stopMember",
  pauseMember: "lanekeeper.cluster.pauseMember",
  startMember: "lanekeeper.cluster.startMember",
  memberLog: "lanekeeper.cluster.memberLog",
} as const;

export const ALL_COMMANDS: readonly string[] = [
  COMMANDS,
  LINT_ACTIONS,
  REMEDY_COMMANDS,
  UNMIX_COMMANDS,
  RECORDING_COMMANDS,
  CLUSTER_COMMANDS,
  { STATUS_CLICK, INCLUDE_MEMBERS, CHOOSE_CONSUL },
].flatMap((group) => Object.values<string>(group));

export const VIEWS = {
  pools: "lanekeeper.pools",
  agentConfigs: "lanekeeper.agentConfigs",
} as const;
export const PANEL_TYPE = "lanekeeper.dashboard";
/** The language id of Lanekeeper's HCL highlighting, for editors without an HCL extension. */
export const HCL = "lanekeeper-hcl";

/** Context keys for `when` clauses. */
export const CONTEXTS = {
  isAttached: "lanekeeper.attached",
  hasCluster: "lanekeeper.hasCluster",
  isRecording: "lanekeeper.isRecording",
  lintState: "lanekeeper.lintState",
  hasSeeds: "lanekeeper.hasSeeds",
  hasLinted: "lanekeeper.hasLinted",
  hasSeenPool: "lanekeeper.hasSeenPool",
  hasRunbook: "lanekeeper.hasRunbook",
  hasRuleSet: "lanekeeper.hasRuleSet",
} as const;

export const COLOURS = {
  alive: "lanekeeper.alive",
  suspect: "lanekeeper.suspect",
  failed: "lanekeeper.failed",
  leaving: "lanekeeper.leaving",
  left: "lanekeeper.left",
  foreign: "lanekeeper.foreign",
  edge: "lanekeeper.edge",
  unknown: "lanekeeper.unknown",
} as const;

/** Setting keys below `lanekeeper.`, as `workbench/settings.ts` reads them. */
export const SETTINGS = {
  pools: "pools",
  observeInterval: "observe.interval",
  bindAddress: "observe.bindAddress",
  allowMember: "observe.allowMember",
  onStartup: "observe.onStartup",
  askServers: "observe.askServers",
  maxMembers: "observe.maxMembers",
  observeHistory: "observe.history",
  lintEnable: "lint.enable",
  lintRun: "lint.run",
  lintFiles: "lint.files",
  lintConfigFile: "lint.configFile",
  lintBaseline: "lint.baseline",
  lintLivePool: "lint.livePool",
  lintCodeLens: "lint.codeLens",
  lintHovers: "lint.hovers",

  statusBarShow: "statusBar.show",
  mergeNotices: "notifications.mixing",
  trace: "trace",
  firewallDefaultFormat: "firewall.defaultDialect",
  firewallConfirmWithin: "firewall.confirmWithin",
  firewallIncludeServerRpc: "firewall.includeServerRpc",
  forceLeaveBatchSize: "forceLeave.batchSize",
  forceLeavePause: "forceLeave.pause",
  consulPath: "testCluster.consulPath",
  testClusterRange: "testCluster.addressRange",
  recordingDirectory: "recording.directory",
  recordingRedact: "recording.redactByDefault",
  recordingSize: "recording.maxSize",
  recordingTime: "recording.maxMinutes",
} as const;
