/**
 * The shards of `npm run test:full`. Each must take less than 45 minutes on two cores: raise a project's count before one
 * of its shards gets there. A shard takes at least as long as its longest file, so split a file that takes over half an hour.
 */
const COUNTS = { netns: 7, interop: 3, e2e: 2, unit: 2, long: 2, package: 1 };

/** By name: `netns-2` is `{ project: "netns", share: "2/7" }`. Vitest deals out the files. */
export const SHARDS = Object.fromEntries(
  Object.entries(COUNTS).flatMap(([project, count]) =>
    Array.from({ length: count }, (_, index) => [
      `${project}-${index + 1}`,
      { project, share: `${index + 1}/${count}` },
    ]),
  ),
);
