<script lang="ts">
  /** The first page's top line: whether alerts arrive, and the time, whose seconds show that the screen hasn't frozen. */
  import { clockText } from "../../engine/view/text/formatting.ts";
  import { listed, t } from "../l10n.ts";
  import { service } from "../state/service.svelte.ts";
  import StateSign from "./StateSign.svelte";
  import { shortTime, weekday } from "./texts.ts";

  const { alerts, isOffline, nowMs } = $derived(service);
  const zone = new Intl.DateTimeFormat("en", { timeZoneName: "short" });
  const zoneName = $derived(zone.formatToParts(nowMs).find(({ type }) => type === "timeZoneName")?.value);

  const { state, text, detail } = $derived.by(() => {
    const { receivers, route, isFailing, deliveredAtMs } = alerts;
    if (isOffline)
      return { state: "unknown", text: t`Can't tell whether alerts are sent`, detail: "" } as const;
    if (receivers.length === 0) return { state: "warning", text: route, detail: "" } as const;
    if (isFailing) return { state: "outage", text: t`Alerts aren't delivered`, detail: "" } as const;

    const to = t`Alerts go to ${listed(receivers, 3)}`;
    return deliveredAtMs === undefined
      ? ({ state: undefined, text: to, detail: t`none sent since Lanekeeper started` } as const)
      : ({
          state: "healthy",
          text: to,
          detail: t`last delivered ${shortTime(deliveredAtMs, nowMs)}`,
        } as const);
  });
</script>

<header class="wall-head">
  <strong>{t`Lanekeeper`}</strong>
  <p class="wall-alerts" title={alerts.route}>
    {#if state !== undefined}<StateSign {state} />{/if}
    <span>
      {text} {#if detail !== ""}<span class="quiet">· {detail}</span>{/if}
    </span>
  </p>
  <p class="wall-clock">{weekday(nowMs)} <strong>{clockText(nowMs)}</strong> {zoneName}</p>
</header>
