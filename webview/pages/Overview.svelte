<script lang="ts">
  /** The Overview page: the report, the picture, and the last minutes. */
  import { offersRules } from "../../engine/view/separation/safeRemedies.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
  import Button from "../controls/Button.svelte";
  import Later from "../controls/Later.svelte";
  import Result from "../frame/Result.svelte";
  import { t } from "../l10n.ts";
  import Answered from "../overview/report/Answered.svelte";
  import Background from "../overview/report/Background.svelte";
  import Banner from "../overview/report/Banner.svelte";
  import Drawing from "../overview/picture/Drawing.svelte";
  import Recent from "../overview/Recent.svelte";
  import { BOXES_MAX } from "../overview/picture/layout.ts";
  import Legend from "../overview/picture/Legend.svelte";
  import { sidesOf, type GroupLink } from "../overview/picture/links.ts";
  import Matrix from "../overview/picture/Matrix.svelte";
  import Numbers from "../overview/report/Numbers.svelte";
  import { isOwn } from "../overview/picture/open.ts";
  import { pictureOf } from "../overview/picture/picture.ts";
  import PictureTable from "../overview/picture/PictureTable.svelte";
  import Selected from "../overview/picture/Selected.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import OwnDay from "../wall/OwnDay.svelte";

  let { view }: { view: PoolView } = $props();

  const { pool } = dashboard;
  const whole = $derived(dashboard.whole ?? new WholeCluster({ view }));
  const { report, suspicions } = $derived(dashboard);
  const picture = $derived(
    pictureOf(whole, report, pool.isLive ? dashboard.roundTrips : undefined, suspicions),
  );
  const result = $derived(pool.isLive && dashboard.result?.of === "health" ? dashboard.result : undefined);
  const nowMs = $derived(
    pool.isLive ? Math.max(dashboard.nowMs - pool.clockAheadMs, whole.view.atMs) : view.atMs,
  );

  function onrules(link: GroupLink): void {
    const { kind, from, to, finding } = link;
    if (kind !== "merge")
      dashboard.send("chooseRuleSides", {
        pool: to.view.info.id,
        datacenters: [from.datacenter, to.datacenter],
      });
    else if (!isOwn(to.view)) dashboard.send("openPool", { pool: to.view.info.id, page: "separate" });
    else if (!offersRules(view, finding)) dashboard.goTo("separate");
    else dashboard.showRules(sidesOf(link));
  }
</script>

<div class="overview-page">
  <Banner {report} {whole} {nowMs} />
  <Numbers {report} {whole} />
  <div class="overview-main">
    {#if whole.view.count > 0}
      <section class="picture" aria-label={t`Members and links`}>
        <Later>
          {#if dashboard.picture.isTable}
            <PictureTable {picture} {nowMs} />
          {:else if picture.cards.length > BOXES_MAX}
            <Matrix {picture} {nowMs} />
          {:else}
            <Drawing {picture} {nowMs} />
          {/if}
        </Later>
        <div class="picture-foot">
          <Later>
            {#if !dashboard.picture.isTable}<Legend {picture} />{/if}
          </Later>
          {#if picture.hidden > 0}
            <span class="quiet">
              {t`${picture.hidden} more groups aren't drawn. See Members.`}
            </span>
          {/if}
          <Button
            label={dashboard.picture.isTable ? t`Show as Picture` : t`Show as Table`}
            look="link"
            onclick={() => dashboard.picture.toggle()}
          />
        </div>
      </section>
      <Later><Selected {picture} {onrules} /></Later>
    {/if}
    <Later><Recent view={whole.view} {nowMs} /></Later>
    <Background {report} />
    <Answered {whole} />
    {#if IS_BROWSER}<OwnDay />{/if}
    {#if result !== undefined}<Result {result} />{/if}
  </div>
</div>
