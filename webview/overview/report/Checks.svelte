<script lang="ts">
  /**
   * What a click on a number opens: each check of the report, such as "Servers", with its facts, problems and evidence.
   * The checks behind that number (`first`) come first. "Connection" is added if some members or pools can't be read.
   */
  import type { Check } from "../../../engine/view/kinds/reportParts.ts";
  import { liveAmong } from "../../../engine/view/report/places.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { connectionNotes } from "../hints.ts";
  import { KIND_SIGNS, type SignKind } from "../signs.ts";
  import CheckButtons from "./CheckButtons.svelte";
  import { checkMarks, STATUS_WORDS } from "./checkMarks.ts";
  import Problems from "./Problems.svelte";

  let { report, whole, first }: { report: Report; whole: WholeCluster; first: readonly Check[] } = $props();

  const marks = $derived(
    checkMarks(whole, report).sort(
      (a, b) => Number(first.includes(b.check)) - Number(first.includes(a.check)),
    ),
  );
  const statuses = $derived(
    dashboard.pool.isLive ? whole.pools.map(({ view }) => dashboard.statusOf(view.info.id)) : [],
  );
  const obstacles = $derived(
    new Set([
      ...connectionNotes(whole),
      ...statuses.flatMap((status) => status?.unread ?? []),
      ...(statuses[0]?.leftOut?.length ? [t`Some members are listed, but not contacted.`] : []),
    ]),
  );
</script>

{#snippet heading(title: string, kind: SignKind, status: string)}
  <h3 class="kind-{kind}" aria-label={`${title}: ${status}`}>
    <span aria-hidden="true">{KIND_SIGNS[kind]}</span>
    {title}
  </h3>
{/snippet}

<div class="checks">
  {#each marks as { check, title, kind, status, facts, problems } (check)}
    {@render heading(title, kind, STATUS_WORDS[status])}
    <div class="check-facts">
      {#if facts !== ""}
        <p><Sentence text={facts} /></p>
      {/if}
      <Problems problems={[...problems, ...liveAmong(report.notes).filter((note) => note.check === check)]} />
    </div>
  {/each}
  {#if obstacles.size > 0}
    {@render heading(t`Connection`, "question", t`some members or pools aren't read`)}
    <div class="check-facts">
      {#each obstacles as text (text)}
        <p><Sentence {text} /></p>
      {/each}
    </div>
  {/if}
</div>
<CheckButtons {report} {whole} />
