/** How much memory this process may use, and whether that is running out. */
import { getHeapStatistics } from "node:v8";

/** V8 aborts the process beyond this. Node derives it from the limit of a unit or container. */
export const HEAP_BYTES_MAX = getHeapStatistics().heap_size_limit;

/** An outage needs about half as much heap again. The rest of the process hardly grows. */
const SHARE_MAX = { heap: 0.5, process: 0.75 };

/** Garbage counts too, so only a shortage that lasts means something. */
export function isMemoryShort(): boolean {
  return (
    getHeapStatistics().used_heap_size > SHARE_MAX.heap * HEAP_BYTES_MAX ||
    process.memoryUsage.rss() > SHARE_MAX.process * (process.constrainedMemory() || Infinity)
  );
}
