/** A person picks a pool of a real API server, and is warned when another release gets a member's address. */
import { mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { kubeObstacle, KubeLab } from "../netns/kubeLab.ts";
import { findProgram } from "../platforms/programs.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const obstacle = kubeObstacle();
const isSkipped =
  skip("vscode", canBoot(), "chromium is not installed") ||
  skip("platforms", obstacle === undefined, obstacle ?? "");

it.skipIf(isSkipped)("finds the pools with kubectl, warns, and then shows the merge", async () => {
  const kube = new KubeLab();
  onTestFinished(() => kube.remove());
  await kube.start(["a1", "a2", "a3", "b1"]);
  for (const [n, host] of ["a1", "a2", "a3"].entries()) {
    kube.addPod("alertmanager", `prod/alertmanager-${n}`, host);
    await kube.startAlertmanager(host, ["a1", "a2"]);
  }
  kube.addPod("alertmanager", "dev/alertmanager-0", "b1");
  await kube.startAlertmanager("b1", []);
  const folder = path.join(kube.lab.folder, "rt", "work");
  mkdirSync(folder);
  const runs = kube.lab.write("rt", "runs", "");
  const apiVersion = "client.authentication.k8s.io/v1beta1";
  const credential = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: "test" } });
  const plugin = `#!/bin/sh\necho run >> ${runs}; echo "Enter the code WDJB-MJHT" >&2; echo '${credential}'\n`;
  const exec = { apiVersion, command: kube.lab.write("rt", "plugin", plugin) };
  const config = readFileSync(kube.server.kubeconfig("oncall"), "utf8");
  const withPlugin = config.replace('"token":"test"', `"exec":${JSON.stringify(exec)}`);
  vi.stubEnv("KUBECONFIG", kube.lab.write("rt", "kubeconfig", withPlugin));
  vi.stubEnv("PATH", `${path.dirname(findProgram("kubectl") ?? "")}:${process.env["PATH"] ?? ""}`);
  // Or else VS Code takes the PATH of a login shell.
  vi.stubEnv("SHELL", "/bin/true");
  onTestFinished(() => void vi.unstubAllEnvs());
  const namespace = kube.lab.namespace("rt");
  const workbench = await Workbench.open({ folder, extension: path.resolve("."), namespace });
  onTestFinished(() => workbench.close());
  const notice = (text: string) =>
    workbench.page.locator(".notification-list-item", { hasText: text }).first();

  await workbench.showViews();
  await workbench.run(OBSERVE);
  await workbench.choice("with your kubectl").waitFor();
  expect(kube.requestsOf("oncall")).toEqual([]);
  await workbench.choice("with your kubectl").click();
  await notice("Enter the code WDJB-MJHT").waitFor();
  await workbench.choice("dev/alertmanager").waitFor();
  await workbench.screenshot("kubernetes-picker");
  await workbench.choice("prod/alertmanager").click();
  await workbench.row("3 alive").first().waitFor();
  await workbench.webview(".dot-name:text-is('prod/alertmanager-2')");

  await kube.losePod("prod/alertmanager-2", "a3");
  kube.addPod("alertmanager", "dev/alertmanager-1", "a3");
  await notice("now belongs to pod dev/alertmanager-1")
    .filter({ hasText: "of prod/alertmanager-2," })
    .waitFor();
  await workbench.screenshot("kubernetes-warning");

  await kube.startAlertmanager("a3", ["b1"]);
  await notice("Two installations are in one pool").waitFor();
  await workbench.screenshot("kubernetes-merged");
  expect(readFileSync(runs, "utf8")).toBe("run\n");

  const proxy = () =>
    kube.lab.exec("rt", "ss", ["-Hlx"]).then(({ stdout }) => stdout.includes("/lanekeeper-"));
  expect(await proxy()).toBe(true);
  await workbench.run("Lanekeeper: Detach from Pool");
  await eventually("kubectl to end", async () => !(await proxy()));
});
