/**
 * The wording of the first step for an agent whose log ends in a failed start (`correctStart` in `steps.ts`). It
 * depends on the error with which the start ended. For example, "==> failed to parse /etc/consul.d/server.hcl: …" leads
 * to `lanekeeper lint /etc/consul.d/server.hcl`.
 */
import { msg, term } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { StepSituation } from "../model/finding.ts";
import { caution, say, type Parts } from "./stepParts.ts";

/**
 * Matches errors about the config or the flags. An agent checks its config first, so any "==> " error other than the
 * later "Error starting agent" counts. Other errors count if they mention the config or a flag.
 */
const ABOUT_CONFIG = /^==> (?!Error starting agent)|\bconfig|\bflag\b|\bfor -\w/i;
const ABOUT_ALERTMANAGERS_FILE = /^Loading configuration file failed|component=configuration$/;
const CONFIG_FILE = /(?<![^\s"'=])[\w./-]+\.(?:hcl|json|ya?ml)\b/;

const START_AGAIN = say(msg`Correct that, and start the agent again.`);
const COPY_FIRST = caution(msg`Copy a server's data directory before you change anything in it.`);

/** `todo` and `usually` are the fix and the usual causes that the catalog of log lines has for the error, if any. */
export function correctStart({ program, todo = "", usually = [], start }: StepSituation): Parts {
  const error = start?.first.text ?? "";
  // The text has only systemd's line, such as "consul.service: Failed with result 'exit-code'", and not the agent's
  // error.
  if (start?.isOfSystemd === true)
    return [
      say(
        msg`Read the unit's whole log, or run its command by hand to see the error:`,
        `journalctl -u ${quoteIfNeeded(error.split(/[: ]/, 1)[0] ?? "")} --no-pager`,
      ),
    ];
  if (todo !== "") return [say(todo)];

  // `chooseStep` puts the usual causes before this step, so "Correct that" refers to them.
  if (usually.some((causes) => causes !== "")) return [START_AGAIN];
  if (!ABOUT_CONFIG.test(error))
    return [START_AGAIN, ...(hasRaft(program) || program === "memberlist" ? [COPY_FIRST] : [])];

  // `lanekeeper lint` reads Alertmanager's flags, but not its config file, so this names Alertmanager's own tool.
  // Stays English: it is a command.
  if (ABOUT_ALERTMANAGERS_FILE.test(error))
    return [
      say(msg`Correct that file, and check it before the next start:`, term("amtool check-config FILE")),
    ];

  const file = quoteIfNeeded(CONFIG_FILE.exec(error)?.[0] ?? "CONFIG-FOLDER");
  return [
    say(
      msg`Correct the agent's config or flags, and check them before the next start:`,
      `lanekeeper lint ${file}`,
    ),
  ];
}
