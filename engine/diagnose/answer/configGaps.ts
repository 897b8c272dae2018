/**
 * Reports what the linter says of the agents' configs in pasted text. The core can't import the linter, so an entry
 * point passes it in as `LintConfigs`. A config is a gap even without a mistake: its agent may have more files.
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { ConfigText } from "../input/parser.ts";
import type { Ask } from "../model/checks.ts";
import type { Case, ConfigMistake, DiagnosisGap, ReadText } from "./gaps.ts";

export interface PastedConfig extends ConfigText {
  /** The name of the text that has it. */
  readonly from: string;
  /** That text has nothing but config. */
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
 * A gap for each error. Without any, a gap for each text that has a config, which quotes the linter's warnings. Those
 * come last, since a missing gossip key is rarely why somebody asks.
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

function askLint({ name, argument = name, config }: ReadText): Ask {
  const isFile = config?.isWhole === true && /\.(?:hcl|json|ya?ml)$/.test(argument);
  return { command: `lanekeeper lint ${isFile ? quoteIfNeeded(argument) : "CONFIG-FOLDER"}`, where: "" };
}
