/** Repeats the user's command, changed so that one API gets a secret of its own. */
import { msg } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { withoutLogin } from "../../protocol/products/apiUrl.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";

const API_OPTIONS = ["--http", "--rpc", "--from"];
const API_URL = /^(?:https?|rpc|unix):\/\//i;

let typed: readonly string[] = [];

export function noteTypedCommand(words: readonly string[]): void {
  typed = words;
}

/** Adds that command to the problem of an API that didn't prove to be of its secret's cluster. */
export function withTypedCommand(problem: PoolProblem): PoolProblem {
  if (problem.unprovedApi === undefined) return problem;
  const { url, isHomeUnread } = problem.unprovedApi;
  const command = commandWithSecretFor(url, isHomeUnread);
  return {
    ...problem,
    advice: isHomeUnread
      ? msg`If both are of one cluster, run \`${command}\`.`
      : msg`To give it its own, run \`${command}\`.`,
  };
}

/**
 * A file's secret belongs to the command's first API. So this one moves to the front if the others may be of its cluster
 * (`isOneCluster`), and otherwise they are left out.
 */
export function commandWithSecretFor(url: string, isOneCluster = false): string {
  const option = url.startsWith("rpc:") ? "--auth-file" : "--token-file";
  const typedFile = argumentsOf(typed).find(([name]) => name === option)?.[1];
  const all = argumentsOf(typed).filter(([name]) => name !== option);

  // The target of a join has an option of its own.
  const apis = typed.includes("check-join") ? [] : all.filter(isApi);
  const { host, hostname } = new URL(url);
  const [own] = [url, host, hostname].flatMap((part) => apis.filter((words) => words.at(-1)?.includes(part)));

  const others = apis.filter((words) => words !== own && isOneCluster);
  const kept = all.flatMap((words) => {
    if (own === undefined || !apis.includes(words)) return [words];
    return words === apis[0] ? [own, ...others] : [];
  });
  const file = (isOneCluster && typedFile) || "FILE";
  return ["lanekeeper", ...kept.flatMap(withoutSecrets), option, file].map(quoteIfNeeded).join(" ");
}

/** The whole URL of a webhook or a heartbeat is a secret. */
function withoutSecrets(words: readonly string[]): string[] {
  if (words[0] === "--webhook" || words[0] === "--heartbeat")
    return words.map((word, at) => (at === 0 ? word : "URL"));
  return isApi(words) ? words.map(withoutLogin) : [...words];
}

/** Groups each option that matters here with its value. */
function argumentsOf(words: readonly string[]): string[][] {
  const groups: string[][] = [];
  for (const word of words.flatMap((each) => /^(--[\w-]+)=(.*)$/s.exec(each)?.slice(1) ?? each)) {
    const last = groups.at(-1);
    const takesValue = /^--(?:http|rpc|from|token-file|auth-file|webhook|heartbeat)$/.test(
      last?.at(-1) ?? "",
    );
    if (takesValue && !word.startsWith("--")) last?.push(word);
    else groups.push([word]);
  }
  return groups;
}

function isApi([first = "", value = ""]: readonly string[]): boolean {
  return first === "--from" ? API_URL.test(value) : API_OPTIONS.includes(first) || API_URL.test(first);
}
