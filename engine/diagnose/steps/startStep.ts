/**
 * Writes the advice for an agent whose log ends in a failed start (`correctStart` in `steps.ts`). The advice depends on the
 * error with which the start ended. For example, "==> failed to parse /etc/consul.d/server.hcl: …" leads to `lanekeeper lint
 * /etc/consul.d/server.hcl`.
 */
import { msg, term } from "../../base/message.ts";
import { hasRaft, poolKindOf } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { StepSituation } from "../model/finding.ts";
import { caution, say, type Parts } from "./stepParts.ts";

/** The agent refuses a file's content, a setting or a flag: "invalid config key", "data_dir cannot be empty". */
const ABOUT_SETTINGS =
  /\b(?:config(?:ur\w+)?|pars(?:e|ing)|decoding|flags?|arguments|encrypt|bootstrap|[a-z]+(?:_[a-z]+)+)\b| -[a-z]/i;
/** Errors that come from the agent's host, such as a full disk. Checking the config wouldn't find them. */
const ABOUT_HOST = /^==> Error starting agent|no such file|read-only file|not permitted|no space left/;
/** How Loki, Tempo and Mimir reject their config file. `lanekeeper lint` checks only their gossip settings. */
const OF_RING = /^(?:failed|error) (?:parsing|loading|validating) config\b/;
const ABOUT_ALERTMANAGERS_FILE = /^Loading configuration file failed|component=configuration$/;
const CONFIG_FILE = /(?<![^\s"'=])[\w./-]+\.(?:hcl|json|ya?ml)\b/;
const DENIED_PATH = /([^\s"']*\/[^\s"']*): permission denied/;
const ABOUT_DATA = /raft|snapshot|bolt|\bwal\b|\.db\b|data/i;

const START_AGAIN = say(msg`Correct that, and start the agent again.`);
const COPY_FIRST = caution(msg`Copy a server's data directory before you change anything in it.`);

/** `start` is the failed start. If the error is a known one, `todo` has its fix, and `usually` its usual causes. */
export function correctStart({ program, todo = "", usually = [], start }: StepSituation): Parts {
  const error = start?.first.text ?? "";
  if (start?.isOfSystemd === true) return askSystemd(error);
  if (todo !== "") return [say(todo)];

  const path = DENIED_PATH.exec(error)?.[1];
  if (path !== undefined)
    return [
      say(msg`The agent's user may not use that path. See who owns it:`, `namei -l ${quoteIfNeeded(path)}`),
    ];

  // `chooseStep` puts the usual causes before this step, so "Correct that" refers to them.
  if (usually.some((causes) => causes !== "")) return [START_AGAIN];

  // `lanekeeper lint` reads Alertmanager's flags, but not its config file, so this names Alertmanager's own tool.
  // Stays English, since a shell command must not be translated.
  if (ABOUT_ALERTMANAGERS_FILE.test(error))
    return [
      say(msg`Correct that file, and check it before the next start:`, term("amtool check-config FILE")),
    ];

  // The error isn't about a setting, so we have no advice. If it is about stored data, warn against deleting that.
  if (!ABOUT_SETTINGS.test(error) || ABOUT_HOST.test(error)) {
    const mayCostData = (hasRaft(program) || program === "memberlist") && ABOUT_DATA.test(error);
    return [say(msg`Lanekeeper doesn't know this error.`), ...(mayCostData ? [COPY_FIRST] : [])];
  }
  // A config error of Loki, Tempo or Mimir that isn't about gossip: `lanekeeper lint` wouldn't find it.
  if ((OF_RING.test(error) || poolKindOf(program) === "ring") && !/memberlist|cluster\./i.test(error))
    return [START_AGAIN];

  const file = quoteIfNeeded(CONFIG_FILE.exec(error)?.[0] ?? "CONFIG-FOLDER");
  return [
    say(
      msg`Correct the agent's config or flags, and check them before the next start:`,
      `lanekeeper lint ${file}`,
    ),
  ];
}

/** For a text that has only systemd's line, such as "consul.service: Failed with result 'exit-code'". */
function askSystemd(line: string): Parts {
  const unit = quoteIfNeeded(line.split(/[: ]/, 1)[0] ?? "");
  return /timed out|'timeout'/.test(line)
    ? [
        say(
          msg`See what systemd waits for, and how long:`,
          `systemctl show ${unit} -p Type -p TimeoutStartUSec`,
        ),
      ]
    : [
        say(
          msg`Read the unit's whole log, or run its command by hand to see the error:`,
          `journalctl -u ${unit} --no-pager`,
        ),
      ];
}
