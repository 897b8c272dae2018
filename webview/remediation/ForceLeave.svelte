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

  /** Several members may be one side of a merge, and the command then asks for the rest. */
  function show(): void {
    const poolId = view.info.id;
    if (members.length > 1) dashboard.send("forceLeaveCommands", { pool: poolId, members });
    else dashboard.showSheet({ kind: "cleanUp", members: members.map((member) => ({ poolId, member })) });
  }
</script>

<Button label={t`Force-Leave…`} needsPool {obstacle} aria-describedby={id} onclick={show} />
<span {id} class="quiet remedy">{obstacle}</span>
