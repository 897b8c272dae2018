/** Ends the alerts of a cluster that is no longer watched. No watch is left to do that, so this keeps sending by itself. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Message } from "../../base/message.ts";
import { systemClock } from "../../io/clock.ts";
import { warn } from "../../io/log.ts";
import { AlertFiles } from "../state/alertFiles.ts";
import { AlertOutbox } from "./outbox.ts";
import type { Receiver } from "./receivers.ts";

const SEND_MS = 1_000;

/** `folder` is the cluster's. Resolves with true once every end is delivered, and with false if `signal` aborts before. */
export async function endAlertsOf(
  { name, folder }: { readonly name: string; readonly folder: string },
  words: Message,
  receivers: readonly Receiver[],
  signal: AbortSignal,
): Promise<boolean> {
  const files = new AlertFiles(folder, () => true);
  const outboxes = receivers.map(
    (receiver) =>
      new AlertOutbox(receiver, {
        clock: systemClock,
        warn,
        clusterName: name,
        store: files.storeOf(receiver),
      }),
  );
  try {
    // A chat gets one last message for each incident.
    for (const outbox of outboxes)
      for (const alerts of Map.groupBy(outbox.firing, ({ alert }) => alert.incident?.id).values())
        outbox.end(alerts, words);

    while (!outboxes.every(({ isEmpty }) => isEmpty)) {
      for (const outbox of outboxes) void outbox.flush();
      if (!(await sleep(SEND_MS, true, { signal }).catch(() => false))) return false;
    }
    return true;
  } finally {
    files.release();
  }
}
