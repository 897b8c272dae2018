/** The fixtures: what real Consul answered, one request a line. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { Question } from "./scripts.ts";

const FOLDER = "test/fixtures/histories";

/** As long as the product waits for any answer. */
export const PATIENCE_S = 10;

export interface Answered extends Question {
  readonly step: number;
  /** 0 if the connection was refused, or there was no answer in time. */
  readonly status: number;
  readonly tookS: number;
  /** Parsed, if it is JSON. */
  readonly body: unknown;
}

export function writeAnswers(script: string, answers: readonly Answered[]): void {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${FOLDER}/${script}.jsonl`, answers.map((answer) => `${JSON.stringify(answer)}\n`).join(""));
}

export function readAnswers(script: string): Answered[] {
  const lines = readFileSync(`${FOLDER}/${script}.jsonl`, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Answered);
}
