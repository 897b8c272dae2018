/** The work grows with the files, and no faster. */
import { expect, it, vi } from "vitest";
import { Scope } from "../../../engine/lint/ansible/variables.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession } from "../../../engine/lint/session.ts";
import { withJoinList } from "./ansible/workspaces.ts";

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

it("a variable of Ansible is looked up in as many layers, however many other files there are", () => {
  const layersWith = (count: number): number => {
    const others = Array.from({ length: count }, (_, at) => [`other/${at}.yml`, `name_${at}: 1\n`] as const);
    const files = [...Object.entries(withJoinList("{{ seeds | to_json }}")), ...others];
    const withLayers = vi.spyOn(Scope.prototype, "withLayers");
    createSession(files, { rules: RULES }).coverage();
    const most = Math.max(...withLayers.mock.calls.map(([layers]) => layers.length));
    withLayers.mockRestore();
    return most;
  };
  expect(layersWith(3)).toBeGreaterThan(0);
  expect(layersWith(300)).toBe(layersWith(3));
});
