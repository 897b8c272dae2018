/** The model answers as real Consul did. Where they differ, the model is wrong. */
import { expect, it } from "vitest";
import { identify } from "../acts.ts";
import { Api } from "../model/api.ts";
import { Federation } from "../model/federation.ts";
import { PATIENCE_S, readAnswers, type Answered } from "./answers.ts";
import { gistOf } from "./gist.ts";
import { questionsOf, SCRIPTS, type Question, type Script } from "./scripts.ts";

/** Chance picks the winner of an election, so the model gets several tries to pick the same. */
const SEEDS = Array.from({ length: 12 }, (_, index) => index + 1);

it.each(Object.entries(SCRIPTS))("the model gives Consul's answers in %s", (name, script) => {
  const real = readAnswers(name);
  const runs = SEEDS.map((seed) => playOnModel(script, seed));
  const run = runs.find((answers) => leadersIn(answers) === leadersIn(real)) ?? runs[0] ?? [];

  // Chance also decides whether the error of a held request comes before we give up.
  const inTime = run.map((answer, index) =>
    answer.tookS > 0 && real[index]?.status === 0 ? { ...answer, status: 0, tookS: PATIENCE_S } : answer,
  );
  const isCompared = ({ step, route }: Answered) =>
    !(script.steps[step]?.isFarByChance && route.includes("dc="));
  expect(inTime.filter(isCompared).map(lineOf)).toEqual(real.filter(isCompared).map(lineOf));
});

function playOnModel(script: Script, seed: number): Answered[] {
  const model = new Federation(script.agents, seed);
  const api = new Api(model);
  const askAll = () => questionsOf(script).map((question) => ask(api, question));

  askAll();
  return script.steps.flatMap(({ acts, waitS }, step) => {
    for (const act of acts) model.perform(act);
    model.advance(waitS);
    return askAll().map((answer) => ({ step, ...answer }));
  });
}

function ask(api: Api, question: Question): Omit<Answered, "step"> {
  const url = new URL(`http://${identify(question.agent).ip}:8500${question.route}`);
  const { status, body, afterS = 0 } = api.answer(url, question.hasToken);
  const isJson = status === 200 || status === 429;
  return { ...question, status, tookS: Math.min(afterS, PATIENCE_S), body: isJson ? JSON.parse(body) : body };
}

function leadersIn(answers: readonly Answered[]): string {
  return answers
    .filter(({ route }) => route === "/v1/status/leader?stale")
    .map(gistOf)
    .join();
}

function lineOf(answer: Answered): string {
  const { step, agent, route, hasToken } = answer;
  return `${step} ${agent} ${route}${hasToken ? "" : " without token"}: ${gistOf(answer)}`;
}
