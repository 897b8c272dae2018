<script lang="ts">
  /** The Overview page: what is wrong and where, in a sentence, in a picture, and in findings. */
  import { wanAddressOf } from "../../engine/view/federation.ts";
  import { offersRules } from "../../engine/view/remediation.ts";
  import { hasReason } from "../../engine/view/verdict.ts";
  import { isTest, type PoolView } from "../../engine/view/view.ts";
  import Button from "../controls/Button.svelte";
  import Later from "../controls/Later.svelte";
  import { passFocus } from "../controls/passFocus.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import Drawing from "../overview/Drawing.svelte";
  import Findings from "../overview/Findings.svelte";
  import { headlinesOf } from "../overview/headline.ts";
  import Legend from "../overview/Legend.svelte";
  import { KIND_SIGNS, sidesOf, type Link } from "../overview/links.ts";
  import { isOwn } from "../overview/open.ts";
  import { pictureOf, type ObservedPool } from "../overview/picture.ts";
  import PictureTable from "../overview/PictureTable.svelte";
  import Question from "../overview/Question.svelte";
  import RulesPreview from "../remediation/RulesPreview.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  const HEADLINES_MAX = 4;
  const { pool, federation } = dashboard;
  const picture = $derived(pictureOf([view, ...(pool.isLive ? federation.views : [])].map(observed)));
  const [headline, ...more] = $derived(headlinesOf(picture));
  const nowMs = $derived(pool.isLive ? Math.max(dashboard.nowMs, view.atMs) : view.atMs);
  const isWanOffered = $derived(
    pool.isLive && !isTest(view) && picture.pools.length === 1 && wanAddressOf(view) !== undefined,
  );
  let rulesKey = $state("");
  const rulesLink = $derived(picture.links.find(({ key, kind }) => key === rulesKey && kind === "merge"));

  function observed(each: PoolView): ObservedPool {
    const status = dashboard.pools.find(({ id }) => id === each.info.id);
    const isSilent = status !== undefined && hasReason(status, "silent");
    const isStale = (isSilent && pool.isLive) || (each === view && pool.lack?.kind === "detached");
    return { view: each, meant: status?.meant ?? [], sameAs: status?.sameAs ?? [], isStale };
  }

  function onrules({ key, to, finding }: Link): void {
    if (!isOwn(to.view)) dashboard.send("openPool", { pool: to.view.info.id, page: "separate" });
    else if (!offersRules(view, finding)) dashboard.goTo("separate");
    else rulesKey = key === rulesKey ? "" : key;
  }

  function reveal(element: HTMLElement): void {
    element.focus({ preventScroll: true });
    element.scrollIntoView({ block: "start" });
  }
</script>

<div class="overview-page">
  <div class="headline kind-{headline?.kind}">
    <span class="headline-sign" aria-hidden="true">{KIND_SIGNS[headline?.kind ?? "question"]}</span>
    <div>
      <h2><Sentence text={headline?.text ?? ""} /></h2>
      {#each more.slice(0, HEADLINES_MAX - 1) as { text } (text)}<p><Sentence {text} /></p>{/each}
      {#if more.length >= HEADLINES_MAX}<p class="quiet">
          {t`and ${more.length - HEADLINES_MAX + 1} more`}
        </p>{/if}
    </div>
  </div>
  <section class="picture" aria-label={t`Members and links`}>
    <Later>
      {#if dashboard.picture.isTable}
        <PictureTable {picture} {nowMs} {onrules} />
      {:else}
        <Drawing {picture} {nowMs} {onrules} />
      {/if}
    </Later>
    <div class="picture-foot">
      {#if !dashboard.picture.isTable}<Legend {picture} />{/if}
      {#if isWanOffered}
        <Button
          label={t`Observe the WAN Pool…`}
          look="tool"
          title={t`Adds the other datacenters of the federation to this picture.`}
          onclick={() => dashboard.send("observeWanPool", {})}
        />
      {/if}
      {#if pool.isLive && ["shadow", "member", "cluster"].includes(view.info.attach)}
        <Button
          label={t`Check Pool Health…`}
          look="link"
          title={t`Finds blocked links, splits and dropped large packets with extra pings. Asks before it sends.`}
          onclick={() => dashboard.send("poolCommand", { command: "checkHealth" })}
        />
      {/if}
      <Button
        label={dashboard.picture.isTable ? t`Show as Picture` : t`Show as Table`}
        look="link"
        onclick={() => dashboard.picture.toggle()}
      />
    </div>
  </section>
  {#if rulesLink !== undefined}
    <div class="link-rules" tabindex="-1" use:passFocus {@attach reveal}>
      <RulesPreview {view} subject={sidesOf(rulesLink)} onclose={() => (rulesKey = "")} />
    </div>
  {/if}
  <Question {view} />
  {#each picture.pools
    .slice(1)
    .filter((each) => each.view.findings.length > 0) as { view: { info } } (info.id)}
    <p>
      <Button
        label={t`Findings of ${info.name}`}
        look="link"
        onclick={() => dashboard.send("openPool", { pool: info.id, page: "overview" })}
      />
    </p>
  {/each}
  {#if view.findings.length > 0}
    <section aria-label={t`Findings`}>
      <h2>{t`Findings`}</h2>
      <Later><Findings {view} /></Later>
    </section>
  {/if}
</div>
