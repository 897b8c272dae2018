/** `--webhook-test`: sends each receiver one message, and reads no pool. */
import type { Alert } from "../../../service/alerts/alert.ts";
import { parseReceivers, type Receiver, type WebhookOptions } from "../../../service/alerts/receivers.ts";
import { exitWith } from "../../terminal.ts";

const TEST_LASTS_MS = 5 * 60_000;

/** Returns 0 if all receivers accepted the message, 1 if not, and 2 for wrong use. */
export async function sendTestAlert({
  webhook = true,
  clusterName,
  ...options
}: WebhookOptions): Promise<number> {
  const receivers = parseReceivers({ ...options, webhook });
  if (!receivers.ok) return exitWith(2, receivers.error);

  const nowMs = Date.now();
  const alert = {
    pool: "",
    text: "This is a test of Lanekeeper's alert for gossip pools. No pool was read.",
    finding: undefined,
    labels: {
      alertname: "LanekeeperTest",
      severity: "info",
      kind: "test",
      ...(clusterName && { cluster: clusterName }),
    },
    startsAtMs: nowMs,
    endsAtMs: nowMs + TEST_LASTS_MS,
  };
  return Math.max(...(await Promise.all(receivers.value.map((receiver) => sendTest(receiver, alert)))));
}

async function sendTest(receiver: Receiver, alert: Alert): Promise<number> {
  let sent = await receiver.send(alert);
  // PagerDuty would keep it open.
  if (sent.ok && receiver.kind === "pagerduty") sent = await receiver.send({ ...alert, isEnd: true });
  if (sent.ok) return exitWith(0, `${receiver.name} accepted the test message; check that it arrived`);

  const { reason, answer, advice = "Check the address and --webhook-format." } = sent.error;
  const why = answer === undefined ? reason : `${reason}, “${answer}”`;
  return exitWith(1, `the test message was not delivered to ${receiver.name}: ${why}. ${advice}`);
}
