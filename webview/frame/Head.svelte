<script lang="ts">
  /** Which pool this is, the tabs (`children`), and whether it answers. Here one joins it, and gets firewall rules. */
  import type { Snippet } from "svelte";
  import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
  import { PRODUCTS } from "../../engine/base/products.ts";
  import { isRingView } from "../../engine/view/members/ringRoles.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { isPolled } from "../../engine/view/members/poolFacts.ts";
  import { hasProblem } from "../../engine/view/report/report.ts";
  import { clockText, dateText, durationText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import MoreMenu from "../controls/MoreMenu.svelte";
  import { productName } from "../feeds/cards.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { encryptionText } from "../words.ts";
  import { IS_BROWSER, SHOWN_CLUSTER } from "../vscodeApi.ts";

  let { status, children }: { status: PoolStatus | undefined; children: Snippet } = $props();
  const { pool } = dashboard;

  const WATCHED: Readonly<Record<PoolView["info"]["attach"], string>> = {
    shadow: t`as a guest`,
    api: t`from an agent's API`,
    member: t`as an observer`,
    cluster: t`test cluster`,
    simulation: t`simulated cluster`,
    recording: t`recording`,
    evidence: t`pasted output`,
  };
  /** Only environments where a mistake is costly get a label. */
  const ENVIRONMENTS: Partial<Record<PoolView["info"]["environment"], string>> = {
    production: t`production`,
    staging: t`staging`,
  };
  const view = $derived(pool.view);
  const ways = $derived(dashboard.whole?.pools.map((each) => each.view.info.attach) ?? []);
  const isDetached = $derived(pool.lack?.kind === "detached");
  const isJoined = $derived(ways.includes("member") && !isDetached);
  const mayJoin = $derived.by(() => {
    if (
      IS_BROWSER ||
      view === undefined ||
      isDetached ||
      isRingView(view) ||
      view.info.environment === "production"
    )
      return false;
    const { attach, kind } = view.info;
    return (attach === "shadow" || attach === "api") && !PRODUCTS[kind].onlyServersGossip;
  });
  const playback = $derived(pool.playback);
  /** After this time without an answer, the page no longer calls itself live. The report waits longer before it warns. */
  const LIVE_MS = 10_000;
  const contact = $derived.by((): { text: string; look?: "warning" | "is-fresh" } => {
    if (view === undefined || status === undefined) return { text: "" };
    const shownMs = playback?.atMs ?? pool.pastMs;
    if (shownMs !== undefined) return { text: t`as of ${dateText(shownMs)} ${clockText(shownMs)}` };

    if (pool.stopped !== undefined) return { text: t`stopped` };

    const ageMs = Math.max(0, dashboard.nowMs - pool.clockAheadMs - status.answeredAtMs);
    const age = t`last answer ${durationText(ageMs)} ago`;
    if (hasProblem(status, "silent")) return { text: `⚠ ${age}`, look: "warning" };
    if (hasProblem(status, "unheard")) return { text: t`⚠ partly out of date`, look: "warning" };
    if (isPolled(view) && ageMs >= LIVE_MS) return { text: age };

    const { attach } = view.info;
    if (attach === "simulation") return { text: t`simulated time ${clockText(view.atMs)}` };
    return { text: t`live, ${WATCHED[isJoined ? "member" : attach]}`, look: "is-fresh" };
  });
</script>

<header class="head">
  {#if IS_BROWSER}<a class="all-clusters" href="./">{t`All Clusters`}</a>{/if}
  <h1>{status?.name ?? SHOWN_CLUSTER ?? "Lanekeeper"}</h1>
  {#if view !== undefined}
    <span class="product quiet" title={encryptionText(view.info.encrypted)}>
      {productName(view, dashboard.report)}
    </span>
    {#if view.info.environment in ENVIRONMENTS}
      <span class="chip environment-{view.info.environment}">
        {ENVIRONMENTS[view.info.environment]}
      </span>
    {/if}
    {#if playback !== undefined}
      <span class="chip">
        {playback.isRedacted ? t`recording, names redacted` : t`recording`}
      </span>
    {/if}
  {/if}
  <div class="bar">{@render children()}</div>
  {#if view !== undefined}
    <div class="head-end">
      <span class={["age", contact.look]}>{contact.text}</span>
      {#if isJoined && pool.isLive}
        <Button
          label={t`Leave`}
          look="tool"
          title={t`Leave the pool, and go on observing as a guest`}
          onclick={() => dashboard.send("poolCommand", { command: "leave" })}
        />
      {:else if mayJoin && !isJoined && pool.isLive}
        <Button
          label={t`Join as Observer…`}
          look="tool"
          title={t`See who suspects whom`}
          onclick={() => dashboard.send("poolCommand", { command: "join" })}
        />
      {/if}
      {#if playback === undefined && !isDetached}
        <MoreMenu
          label={t`Firewall Rules`}
          isEllipsis={false}
          actions={[
            { label: t`Open Ports…`, run: () => dashboard.showSheet({ kind: "allow" }) },
            !isRingView(view) &&
              !IS_BROWSER && {
                label: t`Block Traffic…`,
                run: () => dashboard.send("chooseRuleSides", {}),
              },
          ]}
        />
      {/if}
    </div>
  {/if}
</header>
