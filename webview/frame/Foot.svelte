<script lang="ts">
  /** Always says whose view this is, because members of a gossip pool may see it differently. */
  import { countStates, type PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";

  let { view, onhelp }: { view: PoolView; onhelp: () => void } = $props();

  /** The most addresses that are written out. */
  const NAMED_MAX = 3;
  const counts = $derived(countStates(view));
  const answering = $derived(view.reporters.filter(({ answeredAtMs }) => answeredAtMs > 0));
  const whose = $derived.by(() => {
    const named = answering.slice(0, NAMED_MAX).map(({ address }) => address);
    const more = answering.length - named.length;
    if (named.length === 0) return t`no answer yet`;
    return more === 0
      ? t`as seen by ${named.join(", ")}`
      : t`as seen by ${named.join(", ")} and ${more} more`;
  });
  const answered = $derived.by(() => {
    const asked = view.reporters.length;
    if (answering.length === asked) return "";
    return asked === 1
      ? t`(0 of 1 asked member answered)`
      : t`(${answering.length} of ${asked} asked members answered)`;
  });

  /** Counts requests to an API, and packets for other sources. Only a guest has a budget. */
  function trafficText({ info, traffic }: PoolView): string {
    const { packetsOut, budgetPacketsPerSecond } = traffic;
    const count = wholeText(packetsOut);
    if (info.attach === "api") return packetsOut === 1 ? t`asked 1 time` : t`asked ${count} times`;
    const sent = packetsOut === 1 ? t`sent 1 packet` : t`sent ${count} packets`;
    return budgetPacketsPerSecond === 0 ? sent : t`${sent}, at most ${budgetPacketsPerSecond} per second`;
  }
</script>

<footer class="foot">
  <span>
    {t`${wholeText(counts.alive)} alive · ${counts.suspect} suspect · ${counts.failed} failed · ${counts.left} left`}
  </span>
  <span class="reporter" title={whose}>{whose} {answered}</span>
  <span class="quiet">{trafficText(view)}</span>
  <Button label={t`Shortcuts`} look="link" title={t`Keyboard shortcuts (?)`} onclick={onhelp} />
</footer>
