<script lang="ts">
  /** Which pool this is, how it is watched, and how old the picture is. Here one joins it, and leaves it. */
  import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
  import { PRODUCTS } from "../../engine/base/products.ts";
  import { isRingView, productIn } from "../../engine/view/members/ringRoles.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText, dateText, durationText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { encryptionText } from "../words.ts";

  interface Props {
    status: PoolStatus | undefined;
    /** Time since the last answer. */
    ageMs: number;
    isStale: boolean;
  }
  let { status, ageMs, isStale }: Props = $props();
  const { pool } = dashboard;

  const WATCHED: Readonly<Record<PoolView["info"]["attach"], string>> = {
    shadow: t`observed as a guest`,
    api: t`read from an agent's API`,
    member: t`joined as an observer`,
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
    if (view === undefined || isDetached || isRingView(view) || view.info.environment === "production")
      return false;
    const { attach, kind } = view.info;
    return (attach === "shadow" || attach === "api") && !PRODUCTS[kind].onlyServersGossip;
  });
  const playback = $derived(pool.playback);
  const age = $derived.by(() => {
    const { pastMs } = pool;
    const shownMs = playback?.atMs ?? pastMs;
    if (shownMs !== undefined) return t`as of ${dateText(shownMs)} ${clockText(shownMs)}`;
    if (view?.info.attach === "simulation" && !isStale) return t`simulated time ${clockText(view.atMs)}`;
    return isStale ? t`⚠ last answer ${durationText(ageMs)} ago` : t`updated ${durationText(ageMs)} ago`;
  });

  function watchedText({ info }: PoolView): string {
    if (isJoined) return WATCHED.member;
    return info.attach === "member" ? t`no longer joined` : WATCHED[info.attach];
  }
</script>

<header class="head">
  <h1>{status?.name ?? "Lanekeeper"}</h1>
  {#if view !== undefined}
    {@const how = `${watchedText(view)} · ${isRingView(view) ? productIn(view) : dashboard.report.survey.kind} · ${encryptionText(view.info.encrypted)}`}
    {#if view.info.environment in ENVIRONMENTS}<span class="chip environment-{view.info.environment}">
        {ENVIRONMENTS[view.info.environment]}
      </span>{/if}
    {#if playback !== undefined}<span class="chip">
        {playback.isRedacted ? t`recording, names redacted` : t`recording`}
      </span>{/if}
    <span class="quiet" title={how}>{how}</span>
    <span class="age" class:warning={isStale} class:is-fresh={pool.isLive && !isStale}>{age}</span>
    {#if isJoined}
      <Button
        label={t`Leave`}
        look="tool"
        title={t`Leave the pool, and go on observing as a guest`}
        onclick={() => dashboard.send("poolCommand", { command: "leave" })}
      />
    {:else if mayJoin}
      <Button
        label={t`Join as Observer…`}
        look="tool"
        title={t`See who suspects whom`}
        onclick={() => dashboard.send("poolCommand", { command: "join" })}
      />
    {/if}
  {/if}
</header>
