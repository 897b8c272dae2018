/** A watcher with a webhook, its state folder, `accept`, and single checks, beside a cluster that the test changes. */
import { readdirSync, readFileSync } from "node:fs";
import { json } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { killed, printed, User } from "../../../promises/user.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { itInFullRun } from "../../../support/fullRun.ts";
import { serveApi } from "../../../support/standInApi.ts";
import { StandInCluster } from "../../../support/standInCluster.ts";

const PATIENCE = { timeout: 150_000, interval: 250 };
const meshId = (digit: string): string => `${digit.repeat(8)}-2222-3333-4444-555555555555.consul`;

async function watchedCluster() {
  const user = new User();
  onTestFinished(() => user.leave());
  const fra = new StandInCluster("fra", `${LOOPBACK}.1`);
  fra.meshId = meshId("a");

  const pages: string[] = [];
  const webhook = await serveApi((request, response) => {
    void json(request).then((body) => response.end(void pages.push((body as { text: string }).text)));
  });
  const variables = {
    CONSUL_HTTP_ADDR: await fra.serve("fra-1"),
    CONSUL_HTTP_TOKEN: fra.token,
    LANEKEEPER_WEBHOOK: `${webhook}/secret-of-the-webhook`,
  };

  const run = (words: string) => user.run(`lanekeeper ${words} --state-dir state`, variables);
  /** Resolves once it remembers the cluster, with a function that kills it. */
  const watch = async (address = "") => {
    const options =
      "--webhook --webhook-format slack --alarm-on trouble --cluster-name prod --state-dir state";
    const watcher = user.start(`exec lanekeeper observe ${address} ${options}`, variables);
    await printed(watcher, /fra-3/);
    await expect.poll(async () => (await run("accept prod")).code, PATIENCE).toBe(0);
    return () => killed(watcher);
  };
  const kept = () =>
    readdirSync(`${user.folder}/state`, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.name.endsWith(".json"))
      .map((entry) => readFileSync(`${entry.parentPath}/${entry.name}`, "utf8"))
      .join("");
  return { user, fra, pages, variables, run, watch, kept };
}

it("a page isn't repeated after a kill and a new address, and an answer ends it", async () => {
  const { fra, pages, run, watch, kept } = await watchedCluster();
  const kill = await watch();
  fra.agent("fra-3").status = "failed";
  await expect.poll(kept, PATIENCE).toContain('"kind":"delivered"');
  expect(pages).toEqual([expect.stringMatching(/^prod: Server fra-3/)]);
  expect(kept()).not.toMatch(/token-of-fra|secret-of-the-webhook/);

  expect((await run("check-pool")).err).toMatch(
    /the watcher's incident \S+, since .*: Server down: fra-3 \(ongoing\)/,
  );
  await kill();
  await watch(await fra.serve("fra-2"));
  const accepted = await run("accept prod fra-3 --for 4h --why 'disk swap'");
  expect(accepted.out).toMatch(/^Accepted: fra-3, by .*, until .*: disk swap\n$/);

  await expect.poll(() => pages.length, PATIENCE).toBe(2);
  expect(pages[1]).toMatch(/^prod: Accepted/);

  const history = await run("history prod --since 1d --verbose");
  expect(history.out).toMatch(
    / Server down: fra-3 \(.+ accepted fra-3: disk swap\) +\[critical, alert after \d+ s, ID \S+\]\n.* fra-3: failed/,
  );
  expect(history.out).toMatch(/\n1 incident in the \d+ (?:s|min) since the journal began\./);
});

it("a single check knows the remembered ID, and prints the command that accepts a new one", async () => {
  const { user, fra, variables, run, watch, kept } = await watchedCluster();
  const kill = await watch();
  await expect.poll(kept, PATIENCE).toContain(meshId("a").slice(0, 8));
  await kill();

  fra.meshId = meshId("b");
  const before = kept();
  const replaced = await run("check-pool");
  expect([replaced.code, kept()], replaced.out).toEqual([1, before]);
  expect(replaced.err).toMatch(/using what a watcher remembered .* ago: the cluster's ID/);

  const [command = ""] = /lanekeeper accept [^`\n]+/.exec(replaced.out) ?? [];
  expect((await user.run(command, variables)).out, replaced.out).toContain("Accepted: new-id");
  expect((await run("check-pool")).code).toBe(0);

  fra.meshId = meshId("c");
  expect((await run("check-pool")).code).toBe(1);
});

it("a check of another server knows the ID too, and `accept` takes that server's address", async () => {
  const { fra, variables, run, watch, kept } = await watchedCluster();
  const kill = await watch();
  await expect.poll(kept, PATIENCE).toContain(meshId("a").slice(0, 8));
  await kill();

  const other = await fra.serve("fra-2", undefined, Number(new URL(variables.CONSUL_HTTP_ADDR).port));
  fra.meshId = meshId("b");
  const replaced = await run(`check-pool ${other}`);
  expect([replaced.code, replaced.out]).toEqual([1, expect.stringContaining("new-id=bbbbbbbb")]);

  await run(`accept ${other} new-id=bbbbbbbb`);
  expect((await run(`check-pool ${other}`)).code).toBe(0);
});

it("checks heed an answer until it is taken back, and nothing is accepted that wasn't asked", async () => {
  const { fra, variables, run, watch, kept } = await watchedCluster();
  await watch();
  fra.agents.push({ name: "web-1", ip: `${LOOPBACK}.1.9`, datacenter: "fra", status: "failed" });
  await expect.poll(kept, PATIENCE).toContain('"web-1.fra"');

  await run(`accept ${variables.CONSUL_HTTP_ADDR} web-1`);
  expect((await run("accept prod")).out).toMatch(/^web-1, by /);
  expect((await run("check-pool")).code).toBe(0);
  await run("accept prod web-1 --undo");
  expect((await run("check-pool")).code).toBe(2);

  for (const words of [
    "staging web-1",
    "prod one-pool",
    "prod both-clean",
    "prod new-id",
    "prod web-1 --undo",
  ])
    expect((await run(`accept ${words}`)).code, words).toBe(2);
  expect((await run("accept staging")).err).toContain("It has prod.");
});

it.each(["runs", "has stopped"])(
  "what is well is accepted only for a time, if the watcher %s",
  async (state) => {
    const { fra, variables, run, watch, kept } = await watchedCluster();
    const kill = await watch();
    await expect.poll(kept, PATIENCE).toContain('"fra-3.fra"');
    if (state === "has stopped") await kill();
    const accept = (words: string) => run(`accept ${variables.CONSUL_HTTP_ADDR} ${words}`);

    expect(await accept("fra-3")).toMatchObject({ code: 2, err: expect.stringContaining("fra-3 is well") });
    expect((await accept("fra-2 --for 1h")).code).toBe(0);

    fra.agent("fra-3").status = "failed";
    await expect
      .poll(async () => (await accept("fra-3")).out, PATIENCE)
      .toMatch(/^Accepted: fra-3, .*, until /);
    const [, untilMs, fromMs] = /"untilMs":(\d+),"by":"[^"]*","atMs":(\d+)\}\]/.exec(kept()) ?? [];
    expect(Number(untilMs) - Number(fromMs)).toBe(7 * 24 * 3_600_000);
  },
);

it("a mistyped name is refused with the one that was meant, and so is all that came with it", async () => {
  const { run, watch, kept } = await watchedCluster();
  await watch();
  await expect.poll(kept, PATIENCE).toContain('"fra-3.fra"');

  for (const [words, hint] of [
    ["fra-2,fra3", "named fra3. Did you mean fra-3?"],
    ["FRA-3", "Did you mean fra-3?"],
    ["onepool", "Did you mean one-pool?"],
    ["fra:amsterdam", "named amsterdam. Write the name as its report does."],
  ] as const)
    expect(await run(`accept prod ${words}`)).toMatchObject({
      code: 2,
      err: expect.stringContaining(hint) as string,
    });
  expect((await run("accept prod")).out).toContain("Nothing is accepted");
  expect((await run("accept prod fra-2,fra-3.fra --for 1h")).code).toBe(0);
});

itInFullRun(
  "a tunnel on loopback isn't remembered, and a folder that can't be written doesn't stop the pages",
  async () => {
    const { user, fra, pages, variables, run } = await watchedCluster();
    const tunnel = await fra.serve("fra-1", "127.0.0.1");
    await printed(user.start(`lanekeeper observe ${tunnel} --state-dir state`, variables), /healthy/);

    const options = "--webhook --alarm-on trouble --state-dir /dev/null/state";
    await printed(user.start(`lanekeeper observe ${options}`, variables), /cannot write .*will forget/);
    fra.agent("fra-3").status = "failed";
    await expect.poll(() => pages.length, PATIENCE).toBe(1);
    expect((await run(`accept ${tunnel}`)).code).toBe(2);
  },
);
