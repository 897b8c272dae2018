<script lang="ts">
  /**
   * The strip of checks on the Overview page, one mark for each area that the cluster's health report checks: "✓
   * Members  ✕ Servers  – Leader". A click on a mark shows that check's facts and problems below the strip. A check
   * that lacks data can have a button that would supply it, such as "Add Agent URL…"; `checkMarks.ts` chooses the
   * titles and buttons.
   *
   * An extra mark, "Connection", appears if Lanekeeper can't read some of the cluster's members or pools.
   */
  import { RANGES_NAMED_MAX } from "../../../engine/incidents/poolStatus.ts";
  import { checkTitle, type Report } from "../../../engine/view/report/report.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import Sentence from "../../controls/Sentence.svelte";
  import { t, textOf } from "../../l10n.ts";
  import type { Params } from "../../protocol.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import ConnectVia from "../../frame/ConnectVia.svelte";
  import Problems from "./Problems.svelte";
  import { checkMarks, type CheckAction } from "./checkMarks.ts";
  import { connectionNotes } from "../hints.ts";
  import { KIND_SIGNS, type SignKind } from "../signs.ts";

  let { report, whole }: { report: Report; whole: WholeCluster } = $props();

  const STATUS_WORDS = { error: t`failed`, warning: t`warning`, unchecked: t`not checked`, ok: t`passed` };
  const actions: Record<CheckAction, readonly [label: string, Params<"poolCommand">]> = $derived({
    checkHealth: [t`Check Pool Health…`, { command: "checkHealth" }],
    addGossip: [t`Add Gossip Address…`, { command: "addGossip" }],
    addApi: [t`Add Agent URL…`, { command: "addApi" }],
    setKey: [t`Set Token…`, { command: "setKey", pool: (dashboard.api ?? whole.own).info.id }],
  });

  const { isLive } = $derived(dashboard.pool);
  const statuses = $derived(isLive ? whole.pools.map(({ view }) => dashboard.statusOf(view.info.id)) : []);
  /** The IP ranges in which members are listed, but which Lanekeeper doesn't contact until the user allows it. */
  const ranges = $derived(statuses[0]?.leftOut?.slice(0, RANGES_NAMED_MAX) ?? []);
  // Errors that keep Lanekeeper from reading a pool, such as a timeout or a wrong key.
  const obstacles = $derived(connectionNotes(whole));
  // The sentences that the "Connection" mark opens.
  const notes = $derived(
    new Set([
      ...obstacles,
      ...statuses.flatMap((status) => status?.unread ?? []),
      ...(ranges.length > 0 ? [t`Some members are listed, but not contacted.`] : []),
    ]),
  );

  // Whether the report has any problem under the Network check.
  const hasNetworkGap = $derived(report.problems.some(({ check }) => check === "network"));

  /** The check whose details are shown, or "connection"; "" if none. */
  let opened = $state("");
  const row = $derived(report.rows.find(({ check }) => check === opened));

  /**
   * Whether to hide an "Add…" button, because the user has just added an address or URL, and its first answer is still
   * awaited.
   */
  function isAddedAlready(action: CheckAction): boolean {
    const isWayAwaited = report.problems.some(({ kind, check }) => kind === "awaited" && check !== "wan");
    return isWayAwaited && (action === "addApi" || action === "addGossip");
  }
</script>

{#snippet mark(key: string, title: string, kind: SignKind, status: string)}
  <button
    type="button"
    class="check-mark kind-{kind}"
    aria-label={`${title}: ${status}`}
    aria-expanded={opened === key}
    onclick={() => (opened = opened === key ? "" : key)}
  >
    <span aria-hidden="true">
      {kind === "question" && status !== STATUS_WORDS.warning ? "–" : KIND_SIGNS[kind]}
    </span>
    {title}
  </button>
{/snippet}

<ul class="check-strip" aria-label={t`Checks`}>
  {#each checkMarks(whole, report) as { check, title, kind, status, action } (check)}
    <li>
      <!-- The network is checked only on request. Until then, show its button without a mark, unless it has a problem. -->
      {#if check !== "network" || status !== "unchecked" || hasNetworkGap}
        {@render mark(check, title, kind, STATUS_WORDS[status])}
      {/if}
      {#if action !== undefined && isLive && !isAddedAlready(action)}
        {@const [label, params] = actions[action]}
        <Button {label} look="link" needsPool onclick={() => dashboard.send("poolCommand", params)} />
      {/if}
    </li>
  {/each}
  {#if notes.size > 0}
    <li>
      {@render mark(
        "connection",
        t`Connection`,
        obstacles.length > 0 ? "degraded" : "question",
        t`some members or pools aren't read`,
      )}
      {#if ranges.length > 0}
        <Button
          label={t`Contact Members in ${ranges.join(", ")}`}
          look="link"
          needsPool
          title={t`Lets Lanekeeper ask the members there.`}
          onclick={() => dashboard.send("includeRanges", { ranges })}
        />
      {/if}
      {#if isLive && whole.own.problems.some(({ mayNeedVia }) => mayNeedVia)}<ConnectVia look="link" />{/if}
    </li>
  {/if}
</ul>
{#if row !== undefined}
  <div class="check-facts">
    {#if row.ownFacts !== ""}<p>
        <strong>{textOf(checkTitle(row.check, report.survey))}</strong>
        <Sentence text={row.ownFacts} />
      </p>{/if}
    <Problems problems={row.problems} />
  </div>
{:else if opened === "connection" && notes.size > 0}
  <div class="check-facts">
    {#each notes as text (text)}<p><Sentence {text} /></p>{/each}
  </div>
{/if}
