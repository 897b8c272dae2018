/** Every story in test/stories matches its transcript. `UPDATE=1` writes new transcripts; review the diff. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { runStory } from "./stories/story.ts";
import path from "node:path";

const FOLDER = "test/stories";
const files = readdirSync(FOLDER).filter((file) => file.endsWith(".story"));

it.each(files)("%s matches its transcript", (file) => {
  const place = path.join(FOLDER, file);
  const told = readFileSync(place, "utf8");
  const played = runStory(told);
  if (!played.ok) throw new Error(`${file}: ${played.error}`);
  if (process.env["UPDATE"] === "1") writeFileSync(place, played.value);
  else expect(played.value).toBe(told);
});

it.each([
  ["kill n1", "a story begins with `nodes`"],
  ["nodes n1 n2\nkill n3", "there is no n3"],
  ["nodes n1 n2\ndance n1", "no such command"],
  ["nodes n1 n2\nmerge n1 gone n2", "merge alive, suspect, dead or left"],
  ["serf n1 n2\nhear n1 alive n2", "hear join or leave"],
  ['serf n1 n2\nrun until="n1 sees n2 left" max=3s', "n1 never saw n2 left"],
  ["nodes n1 n2\nhear n1 gossip n2", "hear alive, suspect or dead"],
  ['nodes n1 n2\nrun until="n1 sees n2 dead" max=3s', "n1 never saw n2 dead"],
])("says what is wrong with %j", (text, problem) => {
  const played = runStory(text);
  expect(played.ok ? "" : played.error).toContain(problem);
});
