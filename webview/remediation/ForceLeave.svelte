<script lang="ts">
  /** The button for force-leave commands. While they can't work, it is disabled and says why. */
  import { whyNoForceLeave } from "../../engine/view/report/leaveFacts.ts";
  import type { MemberId, PoolView } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view, members }: { view: PoolView; members: readonly MemberId[] } = $props();

  const obstacle = $derived(whyNoForceLeave(view, members, dashboard));
  const id = $props.id();
</script>

<Button
  label={t`Force-Leave…`}
  needsPool
  {obstacle}
  aria-describedby={id}
  onclick={() => dashboard.send("forceLeaveCommands", { pool: view.info.id, members })}
/>
<span {id} class="quiet remedy">{obstacle}</span>
