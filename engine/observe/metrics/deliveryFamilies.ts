/** The metrics of Lanekeeper's own alerts. */
import type { AlertSeverity } from "../../incidents/severity.ts";
import type { MetricFamily } from "./exposition.ts";

export interface AlertDelivery {
  /** Such as `webhook 2`. */
  readonly receiver: string;
  /** One for each message that it hasn't accepted. */
  readonly severities: readonly AlertSeverity[];
}

export function deliveryFamilies(deliveries: readonly AlertDelivery[]): MetricFamily[] {
  const samples = deliveries.flatMap(({ receiver, severities }) =>
    (["critical", "warning"] as const).map((severity) => ({
      suffix: "",
      labels: { receiver, severity },
      value: severities.filter((each) => each === severity).length,
    })),
  );
  const help = "Alerts and ends that a receiver hasn't accepted, by receiver and severity.";
  return [{ name: "lanekeeper_alerts_undelivered", type: "gauge", help, samples }];
}
