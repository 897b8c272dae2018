<script lang="ts">
  /** An incident's severity, as a sign with its word. */
  import type { PastIncident } from "../../engine/incidents/past/pastIncidents.ts";
  import { t } from "../l10n.ts";
  import { KIND_SIGNS } from "../overview/signs.ts";

  let { severity }: Pick<PastIncident, "severity"> = $props();

  const LOOKS = {
    outage: { kind: "broken", word: t`Outage` },
    trouble: { kind: "degraded", word: t`Trouble` },
    minor: { kind: "known", word: t`Not worth an alert` },
  } as const;
  const { kind, word } = $derived(LOOKS[severity]);
</script>

<span class="past-sign kind-{kind}" role="img" aria-label={word} title={word}>{KIND_SIGNS[kind]}</span>
