import { it } from "vitest";

export const isFullRun = process.env["LK_FULL"] === "1";

/** Like `it`, for a long test in a file of short ones. It runs only in `npm run test:full`. */
export const itInFullRun: ReturnType<typeof it.runIf> = it.runIf(isFullRun);
