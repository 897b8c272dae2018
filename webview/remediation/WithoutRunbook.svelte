<script lang="ts">
  /** Shown while there is no runbook: the merges, what can be done without one, and the failed members. */
  import { hasForceLeave } from "../../engine/base/products.ts";
  import { isAboutHealth, isMerge } from "../../engine/view/kinds/findingKinds.ts";
  import { liveAmong } from "../../engine/view/report/places.ts";
  import { mergesIn, shareOf } from "../../engine/view/report/report.ts";
  import { isRingView } from "../../engine/view/members/ringRoles.ts";
  import { allIds, memberName, stateOf, type PoolView } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import CommandToCopy from "../controls/CommandToCopy.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import Findings from "../overview/report/Findings.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import ForceLeave from "./ForceLeave.svelte";

  let { view }: { view: PoolView } = $props();

  const FAILED_MAX = 5;
  /** A command stays English. */
  const UNMIX_HELP = "lanekeeper unmix plan --help";
  const { problems, notes } = $derived(shareOf(dashboard.report, view));
  const findings = $derived(
    liveAmong([...problems, ...notes]).filter(({ live }) => !isAboutHealth(live.finding)),
  );
  const hasMerge = $derived(findings.some(({ live }) => isMerge(live.finding)));
  const edges = $derived(view.edges.filter(({ expected }) => !expected));
  /** Rings and plain memberlist have no force-leave. Members of another side are offered together. */
  const failed = $derived(
    isRingView(view) || !hasForceLeave(view.info.kind) || edges.length > 0
      ? []
      : allIds(view).filter((id) => stateOf(view.columns.state[id]) === "failed"),
  );

  /** Another pool of the cluster may have merged. */
  const name = $derived(
    (mergesIn(dashboard.report).length === 0 && dashboard.statusOf(view.info.id)?.name) || view.info.name,
  );
</script>

{#if findings.length > 0 && dashboard.whole}<Findings whole={dashboard.whole} {findings} />{/if}
<section class="card remedy" aria-labelledby="remedies-title">
  <h2 id="remedies-title">{t`Separate any two sides`}</h2>
  {#if !hasMerge}
    {const open = $derived(problems.find(({ merge }) => merge !== undefined) ?? view.census?.question)}
    <p><Sentence text={open?.sentence ?? t`No merge found in ${name}.`} /></p>
  {/if}
  <p class="quiet">
    {t`A runbook gives the steps in a safe order, says how long to wait, and how to undo each step. It
    marks a step as done when it sees the result. Lanekeeper runs nothing.`}
  </p>
  {#if IS_BROWSER}
    <p>{t`In a terminal:`}</p>
    <CommandToCopy line={dashboard.service.hints.separate ?? UNMIX_HELP} />
  {/if}
  <p class="offers-row">
    <Button
      needsEditor
      label={t`Separate Pools…`}
      needsPool
      look={hasMerge ? "secondary" : "primary"}
      onclick={() => dashboard.send("startRunbook", {})}
    />
    {#if !isRingView(view) && !IS_BROWSER}
      <Button
        label={t`Choose Sides to Block…`}
        needsPool
        onclick={() => dashboard.send("chooseRuleSides", {})}
      />
      <Button label={t`Verify Isolation…`} needsPool onclick={() => dashboard.send("verifyIsolation", {})} />
    {/if}
  </p>
  {#each isRingView(view) || IS_BROWSER ? [] : edges as { id, to, members } (id)}
    <p class="offers-row">
      {#if edges.length > 1}<span>{to}</span>{/if}
      <ForceLeave {view} {members} />
    </p>
  {/each}
</section>
{#if failed.length > 0}
  <section class="card failed-members" aria-labelledby="failed-title">
    <h2 id="failed-title">{t`Failed members`}</h2>
    <p class="quiet">{t`Force-leave a member only if it is gone for good.`}</p>
    {#each failed.slice(0, FAILED_MAX) as id (id)}
      <p class="offers-row">
        <Button label={memberName(view, id)} look="link" onclick={() => dashboard.openMember(id)} />
        <ForceLeave {view} members={[id]} />
      </p>
    {/each}
    {#if failed.length > FAILED_MAX}
      <Button
        label={t`All ${failed.length} Failed Members`}
        look="link"
        onclick={() => dashboard.showMembers("state:failed")}
      />
    {/if}
  </section>
{/if}
