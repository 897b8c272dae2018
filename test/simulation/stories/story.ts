/**
 * A protocol story as a text for people to review: commands, a line of dashes, and the transcript of what happened. It
 * begins with `nodes` (SWIM) or `serf`. All parts of a file play in one world. A renewed file keeps comments and
 * commands, and gets a new transcript.
 *
 *     # One lost ping is no death.
 *     nodes n1 n2 n3 seed=7
 *     cut n1 n2
 *     run 2s
 *     ----
 *     1.000  n1 → n2  ping 1  lost: cut
 */
import { fail, ok, type Result } from "../../../engine/base/result.ts";
import { StoryRun } from "./storyRun.ts";
import { SerfStoryRun } from "./serfStoryRun.ts";

interface StoryPart {
  /** Comments and commands, line by line. */
  readonly script: readonly string[];
  readonly expected: readonly string[];
}

const DASHES = "----";

/** Splits a file into its parts, each a script with its transcript. */
function parseStory(text: string): StoryPart[] {
  const parts: { script: string[]; expected: string[] }[] = [];
  for (const block of text.trim().split(/\n\s*\n/)) {
    const lines = block.split("\n").map((line) => line.trimEnd());
    const at = lines.indexOf(DASHES);
    const script = at < 0 ? lines : lines.slice(0, at);
    parts.push({ script, expected: at < 0 ? [] : lines.slice(at + 1) });
  }
  return parts;
}

/** Plays a story. Returns its text with the real transcript: the same text if everything went as written. */
export function runStory(text: string): Result<string, string> {
  const run = /^serf /m.test(text) ? new SerfStoryRun() : new StoryRun();
  const played: string[] = [];
  for (const { script } of parseStory(text)) {
    for (const line of script) {
      if (line.startsWith("#") || line.trim() === "") continue;
      const problem = run.handle(line);
      if (problem !== undefined) return fail(`"${line}": ${problem}`);
    }
    const transcript = run.takeTranscript();
    played.push([...script, ...(transcript.length > 0 ? [DASHES, ...transcript] : [])].join("\n"));
  }
  return ok(`${played.join("\n\n")}\n`);
}
