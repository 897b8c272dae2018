<script lang="ts">
  /** Member counts by state, and how many members reported them, since each may see the pool differently. */
  import { countStates, type PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { countText } from "../words.ts";

  let { view, isStale }: { view: PoolView; isStale: boolean } = $props();

  const { alive, suspect, failed, left } = $derived(countStates(view));
  const counts = $derived(
    view.info.attach === "api"
      ? t`${wholeText(alive)} alive · ${failed} failed · ${left} left · an API doesn't report suspicions`
      : t`${wholeText(alive)} alive · ${suspect} suspect · ${failed} failed · ${left} left`,
  );
  /** A server that is asked in two pools counts once. */
  const reporters = $derived.by(() => {
    const views = dashboard.whole?.pools.map((pool) => pool.view) ?? [view];
    return views
      .filter(({ info }) => info.poolType === view.info.poolType && info.attach === view.info.attach)
      .flatMap((each) => each.reporters);
  });
  const answering = $derived(
    reporters.filter(({ answeredAtMs, problem }) => answeredAtMs > 0 && (isStale || problem === undefined))
      .length,
  );
</script>

<footer class="foot">
  <span>{isStale ? t`Last known: ${counts}` : counts}</span>
  <span class="quiet">
    {answering === reporters.length
      ? t`as seen by ${countText(answering, "member")}`
      : t`as seen by ${answering} of ${countText(reporters.length, "member")} asked`}
  </span>
</footer>
