/**
 * Plays the scripts on real Consul with ACLs and default timings, and keeps its answers as fixtures.
 *
 *   CONSUL=~/bin/consul node test/script.mjs test/histories/real/capture.ts [SCRIPT …]
 */
import assert from "node:assert";
import { setTimeout as pause } from "node:timers/promises";
import { writeAnswers, PATIENCE_S, type Answered } from "./answers.ts";
import { RealFederation } from "./realFederation.ts";
import { questionsOf, SCRIPTS, type Script } from "./scripts.ts";

const AT_ONCE = 4;

const named = process.argv.slice(2);
for (const name of named) assert(name in SCRIPTS, `scripts.ts has no script ${name}`);
const waiting = Object.entries(SCRIPTS).filter(([name]) => named.length === 0 || named.includes(name));

await Promise.all(
  Array.from({ length: AT_ONCE }, async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await capture(...next);
  }),
);

async function capture(name: string, script: Script): Promise<void> {
  const consul = new RealFederation(name, script);
  const answers: Answered[] = [];
  const askAll = () => Promise.all(questionsOf(script).map((question) => consul.ask(question, PATIENCE_S)));

  try {
    await consul.build();
    // As under a watcher, the agents have seen the token before.
    await askAll();

    for (const [step, { acts, waitS }] of script.steps.entries()) {
      for (const act of acts) await consul.perform(act);
      await pause(waitS * 1_000);
      answers.push(...(await askAll()).map((answer) => ({ step, ...answer })));
    }

    writeAnswers(name, answers);
    console.log(`captured ${name}`);
  } finally {
    await consul.lab.remove();
  }
}
