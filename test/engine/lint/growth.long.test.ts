/** Ten times the documents in one file are searched about ten times as much. */
import { expect, it, vi } from "vitest";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession } from "../../../engine/lint/session.ts";

/** The characters that patterns were tried on. */
function searchedIn(text: string): number {
  const test = vi.spyOn(RegExp.prototype, "test");
  createSession([["all.yaml", text]], { rules: RULES });
  const subjects = test.mock.calls.map(([subject]) => subject);
  test.mockRestore();
  return subjects.reduce((sum, { length }) => sum + length, 0);
}

it.each<[string, (at: number) => string]>([
  [
    "ConfigMaps of rings",
    (at) =>
      `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: loki-${at} }\ndata:\n  loki.yaml: |\n    memberlist:\n      join_members: [ring-${at}]\n`,
  ],
  [
    "releases",
    (at) =>
      `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: { name: r${at} }\nspec:\n  chart: { spec: { chart: shop } }\n`,
  ],
  ["values", (at) => `loki:\n  name: logs-${at}\n`],
])("%s", (_, documentOf) => {
  const text = (count: number): string =>
    Array.from({ length: count }, (_, at) => documentOf(at)).join("---\n");
  expect(searchedIn(text(300)) / searchedIn(text(30))).toBeLessThan(13);
});
