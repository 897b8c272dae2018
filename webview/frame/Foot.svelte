<script lang="ts">
  /** The members by state, and how many members' lists that comes from, because they may see the pool differently. */
  import { countStates, type PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import { t } from "../l10n.ts";
  import { countText } from "../words.ts";

  let { view, isStale }: { view: PoolView; isStale: boolean } = $props();

  const { alive, suspect, failed, left } = $derived(countStates(view));
  const counts = $derived(
    view.info.attach === "api"
      ? t`${wholeText(alive)} alive · ${failed} failed · ${left} left · an API doesn't report suspicions`
      : t`${wholeText(alive)} alive · ${suspect} suspect · ${failed} failed · ${left} left`,
  );
  const answering = $derived(view.reporters.filter(({ answeredAtMs }) => answeredAtMs > 0).length);
</script>

<footer class="foot">
  <span>{isStale ? t`Last known: ${counts}` : counts}</span>
  <span class="quiet">
    {answering === view.reporters.length
      ? t`as seen by ${countText(answering, "member")}`
      : t`as seen by ${answering} of ${countText(view.reporters.length, "member")} asked`}
  </span>
</footer>
