/**
 * Keeps the files of a run to 30 real agents at a time. With more on two cores, probes go unanswered, and Lanekeeper rightly
 * says so in tests that expect a quiet pool. A file waits until there is room for all of its agents, so no scene stalls halfway.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

const PLACES = 30;

/** Waits for that many free places. The result gives them back, and so does the end of this process. */
export async function takeRoom(agents: number): Promise<() => void> {
  if (agents > PLACES)
    throw new Error(`${agents} agents never fit: split the file into parts of at most ${PLACES}.`);

  for (;;) {
    const taken: Server[] = [];
    for (let place = 0; place < PLACES && taken.length < agents; place += 1) {
      const server = await tryPlace(place);
      if (server !== undefined) taken.push(server);
    }

    const giveBack = (): void => taken.forEach((server) => server.close());
    if (taken.length === agents) return giveBack;
    giveBack();
    // At random, so that two files don't keep taking half of what each needs.
    await pause(200 + Math.random() * 600);
  }
}

/** A place is a name among Linux's abstract sockets, which one process at a time can listen at. */
async function tryPlace(place: number): Promise<Server | undefined> {
  const server = createServer().listen(`\0lanekeeper-agent-${place}`).unref();
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return undefined;
    throw error;
  }
}
