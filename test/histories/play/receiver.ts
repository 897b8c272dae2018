/** The webhook. Like Alertmanager, it pages for an alert whose labels aren't firing yet. */
import type { Symptom } from "../../../engine/incidents/symptom.ts";
import { json, type Reply } from "../model/reply.ts";

/** What an alert says is wrong, and where. These fields are a stored format, so they outlast the product's own names. */
export type Claim = Pick<Symptom, "topic" | "kind" | "subject" | "names">;

export interface Page {
  readonly incident: string;
  readonly atS: number;
  /** While it fires, when it would expire. */
  endedAtS: number;
  readonly text: string;
  /** One entry each time that it was sent. */
  readonly updates: { readonly atS: number; readonly claims: readonly Claim[] }[];
}

interface Alert {
  readonly labels: object;
  readonly annotations: {
    readonly summary: string;
    readonly incident: string;
    readonly watcher_state: string;
  };
  readonly endsAt: string;
}

export class Receiver {
  readonly pages: Page[] = [];
  /** By their labels. */
  private readonly latest = new Map<string, Page>();

  /** A request without a body asks for the alerts of an earlier watcher. */
  answer(atS: number, body = "[]"): Reply {
    for (const alert of JSON.parse(body) as Alert[]) this.receive(alert, atS);
    return json([]);
  }

  private receive({ labels, annotations, endsAt }: Alert, atS: number): void {
    const key = JSON.stringify(labels);
    const latest = this.latest.get(key);
    const known = latest !== undefined && latest.endedAtS > atS ? latest : undefined;
    const leftS = Math.ceil((Date.parse(endsAt) - Date.now()) / 1_000);
    if (leftS <= 0) {
      if (known !== undefined) known.endedAtS = atS;
      return;
    }

    const { incident, summary: text, watcher_state: state } = annotations;
    const page = known ?? { incident, atS, endedAtS: atS, text, updates: [] };
    page.endedAtS = atS + leftS;
    page.updates.push({ atS, claims: (JSON.parse(state) as { symptoms: Claim[] }).symptoms });
    this.latest.set(key, page);
    if (known === undefined) this.pages.push(page);
  }
}
