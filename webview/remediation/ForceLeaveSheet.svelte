<script lang="ts">
  /** The force-leave commands for failed members or for two sides, and whether they have worked. */
  import { leaveMark } from "../../engine/view/report/leaveMark.ts";
  import type { ChosenMember, LeaveSheet } from "../../engine/view/separation/commandSheet.ts";
  import Button from "../controls/Button.svelte";
  import Dialog from "../controls/Dialog.svelte";
  import { t, textOf } from "../l10n.ts";
  import type { Params } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { LatestReply } from "./latestReply.svelte.ts";
  import Sheet from "./Sheet.svelte";

  let { subject, onclose }: { subject: Params<"cleanUpCommands">; onclose: () => void } = $props();

  const reply = new LatestReply<LeaveSheet>();
  /** The members of the first sheet that had commands. Later sheets lack those that are already removed. */
  let removed = $state.raw<readonly ChosenMember[]>([]);

  const { whole, report, remedy } = $derived(dashboard);
  const isSeparating = $derived(remedy.current.isSeparating === true);
  const sheet = $derived(reply.value);
  const mark = $derived(whole && removed.length > 0 ? leaveMark(removed, whole, report) : undefined);
  const hasCommands = $derived(sheet !== undefined && sheet.groups.length > 0);

  /** The commands are made again when this changes, since a merge, a split or a member's return takes them back. */
  const situation = $derived(
    [mark?.text, isSeparating, ...report.problems.map(({ label }) => textOf(label))].join(),
  );
  reply.follow(
    () => dashboard.ask("cleanUpCommands", subject),
    () => situation,
  );

  $effect(() => {
    if (removed.length === 0 && sheet?.removes?.length) removed = sheet.removes;
  });

  /** The sheet closes when nothing is left to do, and to uncover an error. */
  function apply(forceLeave: Params<"forceLeave">): void {
    const isLast = sheet?.groups.length === 1;
    dashboard.ask("forceLeave", forceLeave).then(
      () => isLast && onclose(),
      (error: unknown) => {
        dashboard.showError(error);
        onclose();
      },
    );
  }

  function separate(): void {
    onclose();
    const own = dashboard.pool.view?.info.id;
    const pool = subject.members?.[0]?.poolId ?? own;
    if (pool !== undefined && pool !== own) dashboard.send("openPool", { pool, page: "separate" });
    else if (isSeparating) dashboard.goTo("separate");
    else dashboard.send("startRunbook", {});
  }
</script>

<Dialog title={t`Force-leave`} isWide {onclose}>
  {#if reply.error !== ""}<p class="outage" role="alert">{reply.error}</p>{/if}
  {#if sheet !== undefined && hasCommands}
    <Sheet {sheet} {mark} onapply={dashboard.cluster && apply} />
  {:else if mark !== undefined && mark.state !== "waiting"}
    <Sheet sheet={{}} {mark} />
  {:else if sheet !== undefined}
    <Sheet {sheet} />
    {#if sheet.needsRunbook}
      <Button label={isSeparating ? t`Show the Step` : t`Separate Pools…`} needsEditor onclick={separate} />
    {/if}
  {/if}
</Dialog>
