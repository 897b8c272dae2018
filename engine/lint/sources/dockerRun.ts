/** Reads the options of `docker run` that decide what an agent sees: mounts, variables and published ports. */
import { folderOf } from "../fileNames.ts";
import type { Mount } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Launch } from "../model/facts.ts";
import type { Location, SourceText } from "../model/source.ts";
import { mountOf } from "./compose.ts";
import { bridgedPort, publishedPort, settingsOf } from "./containers.ts";
import type { ScriptWord } from "./shellExpansion.ts";

interface Option {
  /** The long name, such as `volume`. */
  readonly name: string;
  readonly value: SourceText;
  readonly at: Location;
}

export function readDockerRun(
  path: string,
  words: readonly ScriptWord[],
): Pick<Launch, "mounts" | "configDirs" | "embedded" | "hasUnknownConfig"> {
  const options = optionsIn(words);
  const named = (...names: string[]): Option[] => options.filter(({ name }) => names.includes(name));

  const mounts = named("volume", "mount").map((option) => readMount(folderOf(path), option));
  // Only Docker's bridge publishes ports.
  const ports = named("network").length > 0 ? [] : named("publish");
  return {
    mounts: mounts.flatMap((mount) => mount ?? []),
    // Consul's image reads this directory by default.
    configDirs: mounts.length > 0 ? ["/consul/config"] : [],
    embedded: [
      ...named("env").flatMap(readVariable),
      ...ports.flatMap(({ value: { text }, at }) => [...bridgedPort(text, at), publishedPort(text, at)]),
    ],
    hasUnknownConfig: mounts.includes(undefined) || named("volumes-from", "env-file").length > 0,
  };
}

const LONG_NAMES: Readonly<Record<string, string>> = { v: "volume", e: "env", p: "publish", net: "network" };

/** `--volume X`, `--volume=X`, `-v X`, `-v=X`, `-vX` and `-dv X`. */
const OPTION = /^(?:--([a-z-]+)(?:=|$)|-[dit]*([vep])=?)/;

function optionsIn(words: readonly ScriptWord[]): Option[] {
  // The agent's own flags, such as `-encrypt`, come after this word.
  const end = words.map(({ text }) => text).lastIndexOf("agent");

  return (end === -1 ? words : words.slice(0, end)).flatMap((word, index) => {
    const [flag, long, name = long ?? ""] = OPTION.exec(word.text) ?? [];
    const holder = flag === word.text ? words[index + 1] : word;
    if (flag === undefined || holder === undefined) return [];
    const value = holder === word ? word.content.part(flag.length) : holder.content;
    return [{ name: LONG_NAMES[name] ?? name, value, at: holder.at }];
  });
}

/** `./config:/consul/config:ro` or `type=bind,src=./config,dst=/consul/config`; undefined if a variable hides the target. */
function readMount(folder: string, { name, value: { text }, at }: Option): Mount[] | undefined {
  const field = (names: string): string | undefined =>
    new RegExp(`(?:^|,)(?:${names})=([^,]*)`).exec(text)?.[1];
  const [from, to] =
    name === "mount" ? [field("source|src"), field("target|destination|dst")] : text.split(":");

  // A volume without a source starts empty.
  const isUnderstood = (to ?? from)?.startsWith("/") === true;
  return isUnderstood ? mountOf(folder, [from, to], at) : undefined;
}

function readVariable({ value, at }: Option): Assignment[] {
  const [before, name = ""] = /^(\w+)=/.exec(value.text) ?? [];
  return before === undefined ? [] : settingsOf({ name, value: value.part(before.length), at });
}
