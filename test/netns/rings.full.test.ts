/** Each trouble of a real ring, checked and watched through each source until after its repair. */
import { mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { beforeAll, describe, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { buildMember, ringObstacle, SOURCES, type Page, type RingLab } from "./ringLab.ts";
import { SCENES, type Scene } from "./ringScenes.ts";

const obstacle = ringObstacle();
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

/** A merge shows only if the other cluster has run for a while. */
const CALM_MS = 30_000;
/** Longer than the heartbeat timeout of one minute. */
const TROUBLE_MS = 90_000;
/** A watcher first allows a minute for a restart. */
const PAGE_MS = 40_000;
const RECOVERY_MS = 180_000;

const isEnd = ({ text }: Page): boolean =>
  /\b(?:Over: |No longer listed|can read the cluster again)/.test(text);

function countPages(ring: RingLab, counts: (page: Page) => boolean): number[] {
  return SOURCES.map((source) => ring.pages.filter((page) => page.source === source && counts(page)).length);
}

async function begin(ring: RingLab, scene: Scene): Promise<void> {
  await ring.lab.build(Object.keys(ring.members));
  await scene.prepare?.(ring);

  // The members of another cluster name whom they join.
  const first = Object.keys(ring.members).filter(
    (host) => ring.own.includes(host) || ring.members[host]?.joins,
  );
  await Promise.all(first.map((host) => ring.start(host)));
  await ring.untilActive(...ring.own);
  await pause(15_000);
  await ring.watch();
  await pause(CALM_MS);
}

describe.skipIf(isSkipped).concurrent("a ring of dskit", { timeout: 900_000 }, () => {
  beforeAll(buildMember, 900_000);

  const titled = Object.entries(SCENES).map(
    ([name, scene]) =>
      [scene.known === undefined ? name : `known: ${name}, but ${scene.known}`, name, scene] as const,
  );

  it.for(titled)("%s", async ([, name, scene], { expect, onTestFinished }) => {
    const ring = scene.ring();
    onTestFinished(async () => {
      mkdirSync("out/results/rings", { recursive: true });
      writeFileSync(`out/results/rings/${name}.txt`, ring.transcript());
      await ring.lab.remove();
    });

    await begin(ring, scene);
    ring.note("trouble");
    await scene.trouble(ring);
    await pause(TROUBLE_MS);
    await ring.capture(scene.capture);
    const checks = await ring.checkAll("in trouble");
    expect.soft(checks.map(({ code }) => code)).toEqual(scene.codes);
    expect.soft(checks[1]?.stdout).toMatch(scene.says);
    expect.soft(ring.pages.filter(isEnd)).toEqual([]);

    const { paged } = scene;
    if (paged !== undefined) {
      const havePaged = () => Promise.resolve(!countPages(ring, ({ text }) => paged.test(text)).includes(0));
      await eventually(`each watcher to page ${paged.source}`, havePaged, PAGE_MS);
    }

    const running = ring.own.filter((host) => ring.lab.runs(host) && host !== scene.frozen);
    if (scene.repair !== undefined) {
      ring.note("repair");
      await scene.repair(ring);
      await pause(CALM_MS);
      const ends = scene.pages.map((count) => Math.min(count, scene.incidents ?? 1));
      const haveEnded = () => Promise.resolve(String(countPages(ring, isEnd)) === String(ends));
      await eventually("each incident to end", haveEnded, RECOVERY_MS);
      expect.soft((await ring.checkAll("repaired")).map(({ code }) => code)).toEqual([0, 0, 0]);
    }

    for (const [at, count] of countPages(ring, (page) => !isEnd(page)).entries())
      expect.soft(count, `pages by ${SOURCES[at]}`).toBeLessThanOrEqual(scene.pages[at] ?? 0);
    for (const host of running)
      expect.soft(ring.transcript()).not.toContain(`forget=${ring.members[host]?.name}`);
  });
});
