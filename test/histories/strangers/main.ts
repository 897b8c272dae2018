/** Plays the seeds in a range such as 1-20, and prints the rules that each has broken. It exits with 1 if there are any. */
import { playStranger } from "./play.ts";

import { drawStrangerHistory } from "./draw.ts";
import { brokenRules } from "./rules.ts";

const [range = "", flag] = process.argv.slice(2);
const [first = 1, last = first] = range.split("-").map(Number);

for (let seed = first; seed <= last; seed += 1) {
  const history = drawStrangerHistory(seed);
  const course = await playStranger(history);
  const broken = brokenRules(history, course);
  console.log(`${seed}: ${broken.join(", ") || "ok"}`);
  if (broken.length > 0) process.exitCode = 1;
  if (flag !== "--explain" || broken.length === 0) continue;

  console.log(JSON.stringify(history), course.observed);
  for (const { atS, endedAtS, text } of course.pages) console.log(`${atS}-${endedAtS} s, alert: ${text}`);
  for (const { atS, code, check, editor } of course.looks)
    console.log(`${atS} s, editor: ${editor.split("\n")[0]}\n${atS} s, exit ${code}: ${check}`);
}
