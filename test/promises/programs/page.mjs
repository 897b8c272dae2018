// Asks the dashboard of `lanekeeper dashboard`, as a page or a program beside it does.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";

const dashboard = spawn("lanekeeper", ["dashboard", process.env.pool], {
  stdio: ["ignore", "pipe", "inherit"],
});
const [line] = await once(dashboard.stdout.setEncoding("utf8"), "data");
const url = line.trim();
const offered = (kind) =>
  readFileSync(process.env.offered, "utf8")
    .split("\n")
    .flatMap((each) => (each.startsWith(`${kind} `) ? [each.slice(kind.length + 1)] : []));
const PARAMS = {
  allowRules: { members: [], format: "nftables" },
  forceLeaveCommands: { members: [0] },
  noteSelected: { members: [0] },
  previewRules: { members: [0] },
  writeRules: { members: [0], to: "document" },
};

try {
  const events = await fetch(new URL("events", url));
  assert.equal(events.headers.get("content-type"), "text/event-stream");
  for (const route of offered("route")) {
    const [method, path] = route.split(" ");
    const body = method === "POST" ? "{}" : undefined;
    const answer = await fetch(url + path.slice(1), { method, body });
    assert.equal(answer.status, 200, route);
    await answer.body.cancel();
  }
  for (const request of offered("message")) {
    const body = JSON.stringify({ id: 7, request, params: PARAMS[request] ?? {} });
    const {
      id,
      kind,
      message = "",
    } = await (await fetch(new URL("messages", url), { method: "POST", body })).json();
    assert.equal(id, 7, request);
    // What writes something names the command that does it instead.
    assert.ok(kind === "reply" || message.includes("lanekeeper "), `${request}: ${message}`);
  }
  let text = "";
  for await (const bytes of events.body) {
    text += new TextDecoder().decode(bytes);
    const snapshot = text
      .split("\n\n")
      .slice(0, -1)
      .flatMap((each) => (each.startsWith("data: ") ? [JSON.parse(each.slice(6))] : []))
      .find(({ kind, push }) => kind === "push" && push.kind === "snapshot");
    if (snapshot === undefined) continue;
    assert.equal(snapshot.push.view.count, 2);
    assert.ok(snapshot.push.view.strings.text.includes("dc1-client-2"));
    break;
  }
} finally {
  dashboard.kill("SIGINT");
}
