/** Draws single edits of a deployment. It knows neither the table of settings nor the rules. */
import type { Random } from "../../../../engine/base/random.ts";
import { hostOf, OTHER_KEY, type Deployment } from "./deployments.ts";

export interface Edit {
  readonly kind: string;
  readonly path: string;
  readonly before: string;
  readonly after: string;
  readonly edited: Deployment;
}

/** Lines that people paste from a tutorial, perhaps one for another product or role. */
const PASTED = Object.entries({
  bootstrap: true,
  bootstrap_expect: 3,
  ui: true,
  region: "south",
  verify_incoming: true,
  verify_outgoing: true,
  encrypt: OTHER_KEY,
  advertise_addr: "0.0.0.0",
  client_addr: "0.0.0.0",
  node_id: "node-1",
  raft_protocol: 2,
  leave_on_interrupt: true,
  reconnect_timeout: "3d",
  primary_datacenter: "dc1",
  start_join: ["10.77.1.99"],
});

export function randomEdit(deployment: Deployment, random: Random): Edit {
  const places = Object.entries(deployment.files).flatMap(([path, text]) =>
    text.split("\n").map((before, at) => ({ path, before, at })),
  );

  for (;;) {
    const { path, before, at } = pick(places, random);
    const [, name, value = ""] = /^\s*"?(\w+)"?\s*[=:]?\s*(.*?),?$/.exec(before) ?? [];
    if (name === undefined) continue;

    const twins = places.filter(
      (each) => hostOf(each.path) !== hostOf(path) && each.at === at && each.before.includes(name),
    );
    const [pastedName, pastedValue] = pick(PASTED, random);
    const pasted = path.endsWith(".json")
      ? `"${pastedName}": ${JSON.stringify(pastedValue)},`
      : `${pastedName} = ${JSON.stringify(pastedValue)}`;
    const withValue = (other: string): string =>
      value === "{" ? before : before.replace(value, () => other);
    const [kind, after] = pick(
      Object.entries({
        "misspelt name": before.replace(name, typo(name, random)),
        // An agent would create a misspelt data directory on this machine.
        "misspelt value": name === "data_dir" ? before : withValue(typo(value, random)),
        "other type": withValue(otherType(value)),
        "other value": withValue(pick(otherValues(value), random)),
        "copied from another host": twins[0]?.before ?? before,
        pasted: `${pasted}\n${before}`,
        deleted: value === "{" ? before : "",
        moved: value === "{" ? before : "",
        punctuation: before.replace(pick(['"', ",", "=", "]", "{", ":"], random), ""),
      }),
      random,
    );
    if (after === before) continue;

    const lines = deployment.files[path]?.split("\n") ?? [];
    lines[at] = after;
    if (kind === "moved") lines.splice(1 + random.below(lines.length - 2), 0, before);
    return {
      kind,
      path,
      before,
      after,
      edited: { ...deployment, files: { ...deployment.files, [path]: lines.join("\n") } },
    };
  }
}

function pick<T>(items: readonly T[], random: Random): T {
  return items[random.below(items.length)] as T;
}

/** Drops a character, doubles it, or swaps it with the next. */
function typo(text: string, random: Random): string {
  const at = random.below(Math.max(1, text.length - 1));
  const [one, next] = [text.charAt(at), text.charAt(at + 1)];
  return /^[\w.]+$/.test(one + next)
    ? text.slice(0, at) + pick([next, one + one + next, next + one], random) + text.slice(at + 2)
    : text;
}

function otherType(value: string): string {
  if (value.startsWith("[")) return `"${value.replace(/["[\]]/g, "")}"`;
  return value.startsWith('"') ? (/^"(\d+)s"$/.exec(value)?.[1] ?? `[${value}]`) : `"${value}"`;
}

function otherValues(value: string): string[] {
  if (value === "true") return ["false"];
  if (/^\d+$/.test(value))
    return [0, -1, Number(value) + 1, Number(value) - 1, Number(value) + 1_000].map(String);
  if (value.startsWith("["))
    return [
      "[]",
      ...[":8300", ":9301"].map((port) => value.replace(/(\d)"/g, `$1${port}"`)),
      value.replaceAll("77", "78"),
    ];

  const text = JSON.parse(value === "{" ? '""' : value) as string;
  let others = ["", text.toUpperCase(), `${text} 2`, "default"];
  if (/^\d+s$/.test(text)) others = ["30", "1d", "5 seconds", "2s"];
  else if (/^\d+\.|^\{\{/.test(text))
    others = ["eth0", "localhost", "127.0.0.1", "0.0.0.0", `${text}/24`, `${text}:8301`];
  else if (text.endsWith("=")) others = [OTHER_KEY, text.slice(0, -1), ""];
  else if (text.startsWith("/")) others = ["", "data"];
  return others.map((other) => JSON.stringify(other));
}
