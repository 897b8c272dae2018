/** The hosts of the watch agree on a pool in Kubernetes. kubectl is a program of its own, so this runs in real time. */
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { ingesters, podsOf } from "../engine/io/kubernetes/watchedRing.ts";
import { User } from "../promises/user.ts";
import { memberlistPage, podList, ringPage } from "../support/pods.ts";
import { Editor } from "../support/vscode/editor.ts";

const SOON = { timeout: 120_000, interval: 1_000 };

/** Its proxy answers from `pages.json`, by the end of the path. */
const KUBECTL = `#!/usr/bin/env node
const socket = process.argv[process.argv.indexOf("--unix-socket") + 1];
require("node:http").createServer(({ url }, response) => {
  const pages = JSON.parse(require("node:fs").readFileSync(__dirname + "/pages.json"));
  const page = Object.entries(pages).find(([end]) => url.split("?")[0].endsWith(end));
  response.writeHead(page ? 200 : 404, { "content-type": "application/json" }).end(page?.[1]);
}).listen(socket);
`;

function pagesWith(strangers: readonly string[]): string {
  const own = ingesters(3);
  return JSON.stringify({
    "/version": "{}",
    "/prod/pods": podList(podsOf(own)),
    "/v1/pods": podList([...podsOf(own), ...podsOf(strangers, "dev")]),
    "/endpointslices": '{"items":[]}',
    "/memberlist": memberlistPage([...own, ...strangers]),
    "/ring": ringPage([...own, ...strangers]),
  });
}

it("observe, the dashboard and the extension all see another namespace's pods join", async () => {
  const user = new User();
  const at = (...names: string[]): string => path.join(user.folder, ...names);
  mkdirSync(at("lanekeeper"));
  writeFileSync(at("lanekeeper", "clusters.yaml"), "logs: { kube: prod/loki, kube-context: lab }\n");
  writeFileSync(at("kubectl"), KUBECTL, { mode: 0o755 });
  writeFileSync(at("pages.json"), pagesWith([]));
  vi.stubEnv("PATH", `${user.folder}:${process.env["PATH"] ?? ""}`);
  vi.stubEnv("XDG_CONFIG_HOME", user.folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const variables = { XDG_CONFIG_HOME: user.folder };

  user.start("lanekeeper observe logs --state-dir observe", variables);
  user.start("lanekeeper dashboard logs --port 0 --state-dir dashboard", variables);
  const editor = new Editor(user.folder, {});
  onTestFinished(() => editor.close().then(() => user.leave()));
  const sideBar = async (): Promise<string> => (await editor.rows("lanekeeper.pools"))[0] ?? "";
  const historyOf = async (host: string): Promise<string> =>
    (await user.run(`lanekeeper history logs --state-dir ${host}`, variables)).out;

  await expect.poll(sideBar, SOON).toContain("logs");
  await editor.run("lanekeeper.pool.observe", { poolId: "named/logs/api/lan/prod/loki (lab)" });
  await expect.poll(sideBar, SOON).toContain("3 alive");

  writeFileSync(at("next.json"), pagesWith(["loki-write-0 10.2.0.10", "loki-write-1 10.2.0.11"]));
  renameSync(at("next.json"), at("pages.json"));
  await expect.poll(sideBar, SOON).toBe("logs: likely merged");
  for (const host of ["observe", "dashboard"])
    await expect.poll(() => historyOf(host), SOON).toMatch(/likely merged \(ongoing\)[^]*\n1 incident /);
});
