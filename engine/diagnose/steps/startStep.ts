/** The first step after a failed start. */
import { msg, term } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { StepSituation } from "../model/finding.ts";
import { caution, say, type Parts } from "./stepParts.ts";

/** Agents check their config before they set anything up. Later errors may still name it. */
const ABOUT_CONFIG = /^==> (?!Error starting agent)|\bconfig|\bflag\b|\bfor -\w/i;
const ABOUT_ALERTMANAGERS_FILE = /^Loading configuration file failed|component=configuration$/;
const CONFIG_FILE = /(?<![^\s"'=])[\w./-]+\.(?:hcl|json|ya?ml)\b/;

const START_AGAIN = say(msg`Correct that, and start the agent again.`);
const COPY_FIRST = caution(msg`Copy a server's data directory before you change anything in it.`);

export function correctStart({ program, todo = "", usually = [], start }: StepSituation): Parts {
  const error = start?.first.text ?? "";
  if (start?.isOfSystemd === true)
    return [
      say(
        msg`Read the unit's whole log, or run its command by hand to see the error:`,
        `journalctl -u ${quoteIfNeeded(error.split(/[: ]/, 1)[0] ?? "")} --no-pager`,
      ),
    ];
  if (todo !== "") return [say(todo)];

  if (usually.some((causes) => causes !== "")) return [START_AGAIN];
  if (!ABOUT_CONFIG.test(error))
    return [START_AGAIN, ...(hasRaft(program) || program === "memberlist" ? [COPY_FIRST] : [])];

  // The linter reads Alertmanager's flags, but not its file. Stays English: it is a command.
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
