<script lang="ts">
  /** One incident: its lanes, and what happened in order. Advice comes only from the present report, while it lasts. */
  import { hasId, type PastIncident } from "../../engine/incidents/past/pastIncidents.ts";
  import {
    incidentMarkdown,
    incidentTimeText,
    lanesOf,
    stepsOf,
    stepTime,
    windowAround,
  } from "../../engine/incidents/past/pastWords.ts";
  import type { ClusterPast } from "../../engine/incidents/past/readJournal.ts";
  import type { Swimlane } from "../../engine/incidents/past/swimlanes.ts";
  import { problemOf } from "../../engine/incidents/track.ts";
  import { stepOf } from "../../engine/incidents/words.ts";
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t, textOf } from "../l10n.ts";
  import AcceptButton from "../overview/report/AcceptButton.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { deliveryText } from "./incidentWords.ts";
  import Picture from "./Picture.svelte";
  import Severity from "./Severity.svelte";

  interface Props {
    incident: PastIncident;
    /** It covers the incident's time. */
    past: ClusterPast;
    onmember: (lane: Swimlane) => void;
  }
  let { incident, past, onmember }: Props = $props();

  const SIGNS = {
    suspected: ["degraded", "◌"],
    failed: ["broken", "✕"],
    back: ["well", "●"],
    concluded: ["degraded", "!"],
    over: ["well", "✓"],
    alert: ["known", "→"],
    note: ["known", "·"],
  } as const;

  const { report } = $derived(dashboard);
  const steps = $derived(stepsOf(incident, past));
  const open = $derived(
    incident.toMs === undefined ? dashboard.incidents.find(({ id }) => hasId(incident, id)) : undefined,
  );
  const problem = $derived(open && problemOf(open, report));
</script>

<header class="incident-head">
  <h2>{escapeControlChars(textOf(incident.title))}</h2>
  <Button
    label={t`Copy as Markdown`}
    look="tool"
    onclick={() => dashboard.copy(incidentMarkdown(incident, past))}
  />
  <p><Severity level={incident.level} /> <span class="quiet">{textOf(incidentTimeText(incident))}</span></p>
</header>
{#if problem !== undefined}
  <section class="card incident-advice is-{incident.level}" aria-label={t`What to do now`}>
    <h2>{t`What to do now`}</h2>
    <p><Sentence text={problem.sentence} /></p>
    <p><Sentence text={stepOf(problem, report)} /></p>
    <p>
      <Button label={t`Show Overview`} look="link" onclick={() => dashboard.goTo("overview")} />
      <AcceptButton {problem} />
    </p>
  </section>
{/if}
{#if !dashboard.picture.isTable}
  <Picture
    {past}
    window={windowAround(incident, past.toMs)}
    datacenters={incident.datacenters}
    lanes={lanesOf(incident, past)}
    {onmember}
  />
{/if}
<div class="past-columns">
  <section class="card incident-steps" aria-label={t`What happened`}>
    <h2>{t`What happened`}</h2>
    <ol class="past-list">
      {#each steps as step, at (at)}
        {const [kind, sign] = $derived(SIGNS[step.kind])}
        <li class="step-{step.kind}">
          <time class="quiet">{stepTime(step, steps[at - 1])}</time>
          <span class="past-sign kind-{kind}" aria-hidden="true">{sign}</span>
          <span>{escapeControlChars(textOf(step.text))}</span>
        </li>
      {/each}
    </ol>
  </section>
  <div>
    <section class="card" aria-label={t`Who was alerted`}>
      <h2>{t`Who was alerted`}</h2>
      <ul class="past-list">
        {#each
          Map.groupBy(incident.alerts, ({ receiver }) => receiver ?? "") as [receiver, alerts] (receiver)
        }
          <li>
            <strong>{escapeControlChars(receiver)}</strong>
            <span>{deliveryText({ ...incident, alerts })}</span>
          </li>
        {:else}
          <li class="quiet">{t`The journal has no alert for this incident.`}</li>
        {/each}
      </ul>
    </section>
  </div>
</div>
