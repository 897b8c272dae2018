<script lang="ts">
  /** The frame around all pages: the header, the moment that is shown, and the keyboard shortcuts. */
  import type { Component } from "svelte";
  import { poolStatus } from "../engine/incidents/poolStatus.ts";
  import { federationName } from "../engine/view/cluster/clusterDatacenters.ts";
  import { hasProblem } from "../engine/view/report/report.ts";
  import type { PoolView } from "../engine/view/pool/poolView.ts";
  import { clockText, durationText } from "../engine/view/text/formatting.ts";
  import AcceptDialog from "./browser/AcceptDialog.svelte";
  import Notices from "./browser/Notices.svelte";
  import Button from "./controls/Button.svelte";
  import Later from "./controls/Later.svelte";
  import { passFocus } from "./controls/passFocus.ts";
  import ClusterBar from "./frame/ClusterBar.svelte";
  import GuideBar from "./frame/GuideBar.svelte";
  import Head from "./frame/Head.svelte";
  import Messages from "./frame/Messages.svelte";
  import NoPicture from "./frame/NoPicture.svelte";
  import OtherPools from "./frame/OtherPools.svelte";
  import { actionForKey, pageForKey, type KeyAct } from "./frame/shortcuts.ts";
  import ShortcutSheet from "./frame/ShortcutSheet.svelte";
  import Tabs from "./frame/Tabs.svelte";
  import GossipKeys from "./health/GossipKeys.svelte";
  import { t } from "./l10n.ts";
  import { selectionMenu } from "./members/memberMenu.ts";
  import GossipMessages from "./messages/Messages.svelte";
  import Health from "./pages/Health.svelte";
  import Members from "./pages/Members.svelte";
  import Overview from "./pages/Overview.svelte";
  import Separate from "./pages/Separate.svelte";
  import Timeline from "./pages/Timeline.svelte";
  import type { Page } from "./protocol.ts";
  import TimeBar from "./recording/TimeBar.svelte";
  import OpenSheet from "./remediation/OpenSheet.svelte";
  import { dashboard } from "./state/dashboard.svelte.ts";
  import { IS_BROWSER, keepState, keptState } from "./vscodeApi.ts";

  const COMPONENTS: Readonly<Record<Page, Component<{ view: PoolView }>>> = {
    overview: Overview,
    members: Members,
    timeline: Timeline,
    separate: Separate,
    health: Health,
    messages: GossipMessages,
    keys: GossipKeys,
  };

  /** The pages that get the whole cluster's view. The others show only this pool, or read the cluster themselves. */
  const WHOLE: readonly Page[] = ["members", "timeline"];

  let isHelpShown = $state(false);
  let arePlainKeysOn = $state(keptState().arePlainKeysOn !== false);
  const { pool, moment, selection, remedy, announcer } = dashboard;
  const { nowMs, pools, cluster } = $derived(dashboard);
  const page = $derived(dashboard.page ?? "overview");
  const view = $derived(dashboard.isDamaged ? undefined : dashboard.whole?.view);

  /** The status at the moment that is shown, which may be in a recording. */
  const status = $derived.by(() => {
    if (view === undefined) return undefined;
    const { id, environment } = view.info;
    const name = (dashboard.whole && federationName(dashboard.whole)) ?? view.info.name;
    const title = pools.find((each) => each.id === id) ?? { id, name, address: "", environment };
    return poolStatus(title, dashboard.whole, dashboard.report);
  });
  const isStale = $derived(status !== undefined && hasProblem(status, "silent"));
  const Shown = $derived(COMPONENTS[page]);

  dashboard.connect();

  const ACTS: Readonly<Record<Exclude<KeyAct, "pause">, () => void>> = {
    help: () => (isHelpShown = true),
    filter: () => {
      if (page !== "timeline") dashboard.goTo("members");
      dashboard.filter.wantsFocus = true;
    },
    live: () => moment.goLive(),
    earlier: () => moment.step(-1),
    later: () => moment.step(1),
  };

  function onWindowKey(event: KeyboardEvent): void {
    if (event.key === "Escape" && !isHelpShown) return selection.clear();
    // In VS Code, the editor has these keys.
    const tab = IS_BROWSER ? pageForKey(event) : undefined;
    if (tab !== undefined) {
      event.preventDefault();
      return dashboard.goTo(tab);
    }
    const act = actionForKey(event, arePlainKeysOn);
    // "pause" is handled by the recording's time bar.
    if (act === undefined || act === "pause" || isHelpShown || remedy.sheet !== undefined) return;
    event.preventDefault();
    ACTS[act]();
  }

  function setPlainKeys(areOn: boolean): void {
    arePlainKeysOn = areOn;
    keepState({ arePlainKeysOn: areOn });
  }
</script>

<svelte:window onkeydown={onWindowKey} onpopstate={() => dashboard.followAddress()} />

<p class="unseen" aria-live="polite">{announcer.sentence}</p>
<div class={["frame", { "is-stale": isStale, "is-recording": pool.playback !== undefined }]}>
  <Head {status}><Tabs {page} onhelp={() => (isHelpShown = true)} /></Head>
  {#if pool.playback !== undefined}<TimeBar {arePlainKeysOn} playback={pool.playback} />{/if}
  {#if pool.playback === undefined && moment.atMs !== undefined}
    {const atMs = $derived(moment.atMs)}
    <div class="past" role="group" aria-label={t`Time shown`} {@attach passFocus}>
      <span role="status">
        {t`Showing`} <strong>{clockText(atMs)}</strong><span class="quiet" aria-hidden="true">
          , {t`${durationText(nowMs - atMs)} ago`}
        </span>
      </span>
      <Button
        label={t`◂ Previous Event`}
        look="tool"
        title={t`Previous event ([)`}
        onclick={() => moment.step(-1)}
      />
      <Button label={t`Next Event ▸`} look="tool" title={t`Next event (])`} onclick={() => moment.step(1)} />
      <Button
        label={t`Back to Live`}
        look="tool"
        class="is-primary"
        title="L"
        onclick={() => moment.goLive()}
      />
    </div>
  {/if}
  {#if cluster?.guide !== undefined}
    <GuideBar guide={cluster.guide} />
  {:else if cluster !== undefined}
    <ClusterBar {cluster} {status} />
  {/if}
  <main>
    <OtherPools
      pools={pools.filter(({ id, partOf }) => id !== (status?.partOf ?? status?.id) && partOf === undefined)}
    />
    {#if IS_BROWSER}<Notices />{/if}
    <Messages />
    <div
      id="page"
      class="page page-{page}"
      role="tabpanel"
      aria-labelledby={`tab-${page}`}
      data-vscode-context={selectionMenu(dashboard.whole, selection.ids)}
    >
      {#if page === "separate" && remedy.runbook !== undefined}
        <Separate view={pool.view} />
      {:else if view === undefined}
        <NoPicture />
        {#if page === "timeline" && dashboard.log.fromMs !== undefined}<Timeline {view} />{/if}
      {:else if view.count === 0 && page !== "overview"}
        <div class="notice">
          <p>{t`The pool answered with an empty member list.`}</p>
          <p class="quiet">
            {t`Every member lists at least itself, so something is hidden. Ask another member, or check what your token can read.`}
          </p>
        </div>
      {:else}
        <Later><Shown view={WHOLE.includes(page) ? view : (pool.view ?? view)} /></Later>
      {/if}
    </div>
  </main>
</div>
<OpenSheet />
{#if dashboard.service.toAccept !== undefined}<AcceptDialog conditions={dashboard.service.toAccept} />{/if}
{#if isHelpShown}
  <ShortcutSheet arePlainOn={arePlainKeysOn} onplain={setPlainKeys} onclose={() => (isHelpShown = false)} />
{/if}
