/**
 * Reports what the config linter finds in agent configs that were pasted into `lanekeeper diagnose`. This folder may not
 * import the linter, so the command or the editor passes it in as `LintConfigs`.
 *
 * The results are "gaps": reasons why the diagnosis can't say that all is well. Even a config without a mistake is one,
 * because its agent may have more files that weren't pasted.
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { ConfigText } from "../input/parser.ts";
import type { Ask } from "../model/checks.ts";
import type { Case, ConfigMistake, DiagnosisGap, ReadText } from "./gaps.ts";

export interface PastedConfig extends ConfigText {
  /** The name of the pasted input, such as a file, that contains the config. */
  readonly from: string;
  /** Whether that input contains nothing but config. */
  readonly isWhole: boolean;
}

export type LintConfigs = (configs: readonly PastedConfig[]) => readonly ConfigMistake[];

export function configsIn(texts: readonly ReadText[]): PastedConfig[] {
  return texts.flatMap(({ name, config }) =>
    config === undefined ? [] : config.all.map((each) => ({ ...each, from: name, isWhole: config.isWhole })),
  );
}

const WARNINGS_MAX = 5;

/**
 * If any config has an error, returns one gap for each error. Otherwise returns one gap for each input that has a config,
 * with the linter's warnings as quotes. Warnings rank this low because a missing gossip key, say, is rarely why somebody
 * asks for a diagnosis.
 */
export function gapsInConfigs({ texts, mistakes }: Case): DiagnosisGap[] {
  return texts.flatMap((text): DiagnosisGap[] => {
    const { name, config } = text;
    const [first] = config?.all ?? [];
    if (first === undefined) return [];

    const ask = askLint(text);
    const own = mistakes?.filter(({ from }) => from === name) ?? [];
    if (mistakes?.some(({ isError }) => isError) === true)
      return own
        .filter(({ isError }) => isError)
        .map((error) => ({ kind: "configError", what: placed(error), ask }));

    const what = joinMessages([
      msg`${name} has an agent's config from line ${first.line} on.`,
      mistakes === undefined
        ? ""
        : msg`The linter finds no error in it, but the agent may have more files and flags.`,
    ]);
    const quotes = own.slice(0, WARNINGS_MAX).map(placed);
    return [{ kind: "config", what, ask, ...(quotes.length > 0 && { quotes }) }];
  });
}

function placed({ from, line, message }: ConfigMistake): Message {
  return msg`${from}, line ${line}: ${message}`;
}

/** The `lanekeeper lint` command to suggest. It names the user's file if that is a config file, and else a placeholder. */
function askLint({ name, argument = name, config }: ReadText): Ask {
  const isFile = config?.isWhole === true && /\.(?:hcl|json|ya?ml)$/.test(argument);
  return { command: `lanekeeper lint ${isFile ? quoteIfNeeded(argument) : "CONFIG-FOLDER"}`, where: "" };
}
