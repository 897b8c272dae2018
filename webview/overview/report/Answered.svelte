<script lang="ts">
  /** The user's earlier answers that two groups of members are meant to be one pool, each with "Undo". */
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import { passFocus } from "../../controls/passFocus.ts";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { whole }: { whole: WholeCluster } = $props();

  const answers = $derived(
    whole.pools.flatMap(
      ({ view: { info } }) =>
        dashboard.statusOf(info.id)?.meant?.map((each) => ({ ...each, pool: info.id })) ?? [],
    ),
  );
  /** The answers without duplicates: the cluster's APIs and its WAN pool repeat the answers of its main pool. */
  const meant = $derived(
    answers.filter((each) => each === answers.find(({ finding }) => finding === each.finding)),
  );
</script>

{#each meant as { pool, finding, sides } (finding)}
  <p {@attach passFocus}>
    <span class="quiet">
      {sides.length === 0
        ? t`You said that these servers are meant to be one pool.`
        : t`You said that ${sides[0] ?? ""} and ${sides[1] ?? ""} are meant to be one pool.`}
    </span>
    <Button
      label={t`Undo`}
      look="tool"
      needsEditor
      onclick={() => dashboard.send("sayOnePool", { pool, finding, isMeant: false })}
    />
  </p>
{/each}
