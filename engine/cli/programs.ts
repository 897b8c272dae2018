/**
 * What `dist/engine.cjs` can run. Command line, threads and the extension's tools share that one bundle, and each evaluates
 * only the modules that it imports.
 */
export const lanekeeper = async (): Promise<void> => (await import("./cli.ts")).lanekeeper();
export const tools = (): Promise<unknown> => import("../tools.ts");
export const poolWorker = (): Promise<unknown> => import("../workers/poolWorker.ts");
export const clusterWorker = (): Promise<unknown> => import("../workers/clusterWorker.ts");
export const lintWorker = (): Promise<unknown> => import("../workers/lintWorker.ts");
export const recordingWorker = (): Promise<unknown> => import("../workers/recordingWorker.ts");
export const experimentWorker = async (): Promise<void> =>
  (await import("../workers/experimentThreads.ts")).playForParent();
