/** The command line: reads argv and picks a command. Data goes to stdout, messages for people to stderr. */
import { setBundle } from "../base/message.ts";
import { editorWords } from "../view/text/commandWords.ts";
import { Command } from "commander";
import { reasonOf } from "../io/files/fileReason.ts";
import { firstScreen, HELP } from "./help.ts";
import { warn } from "../io/log.ts";
import { exitWith } from "./terminal.ts";
import { noteTypedCommand } from "../service/advice/typedCommand.ts";
import { watchOutputStreams } from "./outputStreams.ts";
import { startProgress } from "./progress.ts";
import { refuseLostValues } from "./options.ts";
import { VERSION } from "../base/version.ts";
import { guardSecrets } from "./secretGuard.ts";
import { hintAtOptions, withMeantCommand } from "./guesses.ts";
import { secretFiles } from "../io/files/secretFiles.ts";

type Load = () => Promise<{ addCommand(program: Command): void }>;
type Group = Readonly<Record<string, readonly [summary: string, load: Load]>>;

/** The commands, in the groups and the words of `help --all`. A command's code is loaded only when it is needed. */
const COMMANDS: Readonly<Record<string, Group>> = {
  "see a pool": {
    connect: ["give a cluster a name that other commands take", () => import("./commands/connect/index.ts")],
    "check-pool": [
      "is the pool all right? finds merges, outages, blocked ports",
      () => import("./commands/checkPool/index.ts"),
    ],
    observe: ["show the members of a pool without joining it", () => import("./commands/observe/index.ts")],
    dashboard: [
      "show clusters in a browser, and send their alerts",
      () => import("./commands/dashboard/index.ts"),
    ],
    accept: ["tell a cluster's watcher what you already know", () => import("./commands/accept.ts")],
    history: ["list what a cluster's watcher has seen", () => import("./commands/history/index.ts")],
  },
  "check configs and joins": {
    lint: ["check that agents will start and join the right pool", () => import("./commands/lint/index.ts")],
    rules: ["list the lint rules, or explain one", () => import("./commands/rules.ts")],
    rehearse: ["simulate a deployment of agent configs", () => import("./commands/rehearse.ts")],
    "check-join": [
      "find out whether a join would merge two clusters",
      () => import("./commands/checkJoin.ts"),
    ],
  },
  repair: {
    "force-leave": [
      "print the commands that remove failed members",
      () => import("./commands/forceLeave.ts"),
    ],
    firewall: ["write rules that open ports, or separate two sides", () => import("./commands/firewall.ts")],
    "peers-json": ["print the recovery from a lost quorum", () => import("./commands/peersJson.ts")],
    unmix: ["separate two merged pools, step by step", () => import("./commands/unmix/index.ts")],
  },
  practice: {
    cluster: ["run a test cluster on this machine", () => import("./commands/cluster/index.ts")],
    sim: ["run experiments in simulated time", () => import("./commands/sim.ts")],
  },
  "read logs and recordings": {
    diagnose: ["find out from pasted output what is wrong", () => import("./commands/diagnose.ts")],
    explain: ["explain log lines", () => import("./commands/explain.ts")],
    collect: ["print a script that gathers what diagnose can use", () => import("./commands/collect.ts")],
    replay: ["play a recording", () => import("./commands/replay.ts")],
    redact: ["copy a recording with pseudonyms", () => import("./commands/redact.ts")],
    decode: ["decode a captured gossip payload", () => import("./commands/decode.ts")],
  },
  other: {
    mcp: ["answer questions of an assistant (MCP)", () => import("./commands/mcp/index.ts")],
    schema: ["print the JSON Schema of --format json", () => import("./commands/schema.ts")],
    completion: ["print a shell completion script", () => import("./commands/completion.ts")],
    manual: ["print the help of all commands as a manual page", () => import("./commands/manual.ts")],
  },
};

/** The commands of daily work, in the order of the first help screen. */
const DAILY =
  "connect check-pool dashboard observe accept history lint cluster firewall force-leave unmix".split(" ");

/** Runs the process. A bug or a promise that never settles exits with 2, where Node would use 1 ("found") or 0. */
export async function lanekeeper(): Promise<void> {
  watchOutputStreams();
  process.on("uncaughtException", (error) => {
    process.stderr.write(`${error.stack ?? String(error)}\n`);
    exitUnfinished();
  });
  process.once("beforeExit", exitUnfinished);
  process.exitCode = await runCommand(process.argv.slice(2));
  process.off("beforeExit", exitUnfinished);
}

function exitUnfinished(): never {
  process.exit(
    exitWith(2, "the command didn't finish, so don't rely on its output. Please report this bug."),
  );
}

/** Runs one command line and returns its exit code. It can be called again once it has returned. */
export function runCommand(words: readonly string[]): Promise<number> {
  // In the editor's terminal, advice names the editor's own commands.
  if (process.env["LANEKEEPER_IN_EDITOR"] === "1") setBundle(editorWords());
  return guardSecrets(words, () => parseAndRun(withMeantCommand(words)));
}

async function parseAndRun(words: readonly string[]): Promise<number> {
  // `help lint` is about `lint`.
  const called = words.find((word) => word !== "help" && word !== "--") ?? "";
  const program = await programFor(called);
  const wantsAll = words.includes("--all") && words.every((word) => /^(?:help|--help|-h|--all)$/.test(word));
  if (!wantsAll) program.configureHelp(firstScreen(DAILY));
  noteTypedCommand(words);
  program.hook("preAction", () => startProgress(called));
  if (process.platform === "win32") {
    const { expandWildcards } = await import("./input/wildcards.ts");
    program.hook("preAction", (_program, command) => expandWildcards(command));
  }
  const noteEmpty = (file: string): void => warn(`note: ${file} is empty, so no token from it is sent`);
  secretFiles.once("empty", noteEmpty);
  try {
    await program.parseAsync(wantsAll ? ["--help"] : words, { from: "user" });
    return Number(process.exitCode ?? 0);
  } catch (error) {
    return exitCodeForError(error);
  } finally {
    process.exitCode = undefined;
    secretFiles.off("empty", noteEmpty);
  }
}

/** The parser for a command line that begins with this word. */
export async function programFor(called: string): Promise<Command> {
  const program = new Command("lanekeeper")
    .description(
      "Observe gossip pools of Consul, Serf, Nomad, Loki, Tempo, Mimir and Alertmanager without joining them, and keep them apart.",
    )
    .version(VERSION, "-V, --version", "print the version")
    .exitOverride()
    .showHelpAfterError("(--help lists all options)")
    .configureHelp(HELP);

  for (const [use, commands] of Object.entries(COMMANDS)) {
    program.commandsGroup(`Commands: ${use}`);
    for (const [name, [summary, load]] of Object.entries(commands))
      if (name === called || ABOUT_ALL.includes(called)) (await load()).addCommand(program);
      else program.command(name).summary(summary);
  }

  program
    .helpCommand(true)
    .showHelpAfterError("(`observe` shows a pool, `check-pool` checks it, and `help --all` lists the rest)");
  hintAtOptions(program);
  refuseLostValues(program);
  return program;
}

/** Wrong use and system errors exit with 2. Any other error is a bug, and is rethrown with its stack. */
function exitCodeForError(error: unknown): number {
  const { exitCode, syscall, path } = error as NodeJS.ErrnoException & { readonly exitCode?: number };
  if (exitCode !== undefined) return exitCode === 0 ? 0 : 2;
  if (syscall === undefined) throw error;
  const where = syscall === "uv_cwd" ? "the working folder" : (path ?? "the system");
  return exitWith(2, `${where}: ${reasonOf(error)}`);
}

/** These commands describe all the others. */
const ABOUT_ALL = ["completion", "manual"];
