/** The webhook. Like Alertmanager, it pages for an alert whose labels aren't firing yet. */
import type { Symptom } from "../../../engine/view/incidents/symptom.ts";
import { json, type Reply } from "../model/reply.ts";

/** What an alert says is wrong, and where. These fields are a stored format, so they outlast the product's own names. */
export type Claim = Pick<Symptom, "topic" | "kind" | "subject" | "names">;

export interface Page {
  readonly incident: string;
  readonly atS: number;
  /** Infinity while it fires. */
  endedAtS: number;
  readonly text: string;
  /** One entry each time that it was sent. */
  readonly updates: { readonly atS: number; readonly claims: readonly Claim[] }[];
}

interface Alert {
  readonly labels: object;
  readonly annotations: { readonly summary: string; readonly incident: string; readonly lanekeeper: string };
  readonly endsAt: string;
}

export class Receiver {
  readonly pages: Page[] = [];
  private readonly firing = new Map<string, Page>();

  /** A request without a body asks for the alerts of an earlier watcher. */
  answer(atS: number, body = "[]"): Reply {
    for (const alert of JSON.parse(body) as Alert[]) this.receive(alert, atS);
    return json([]);
  }

  private receive({ labels, annotations, endsAt }: Alert, atS: number): void {
    const key = JSON.stringify(labels);
    const known = this.firing.get(key);
    if (Date.parse(endsAt) <= Date.now()) {
      if (known !== undefined) known.endedAtS = atS;
      this.firing.delete(key);
      return;
    }

    const { incident, summary: text, lanekeeper } = annotations;
    const page = known ?? { incident, atS, endedAtS: Infinity, text, updates: [] };
    page.updates.push({ atS, claims: (JSON.parse(lanekeeper) as { symptoms: Claim[] }).symptoms });
    this.firing.set(key, page);
    if (known === undefined) this.pages.push(page);
  }
}
