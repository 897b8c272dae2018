<script lang="ts">
  /** All that is known of one member: who accuses it, what each asked member says, what happened, what differs. */
  import type { Snippet } from "svelte";
  import { beliefsOf } from "../../engine/view/members/beliefs.ts";
  import { shownName, memberRow, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText, durationText, momentText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Details from "../controls/Details.svelte";
  import StateBadge from "../controls/StateBadge.svelte";
  import { listed, t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { eventWords, sourceText } from "../../engine/view/text/eventWords.ts";
  import { raftText, rttText, STATE_WORDS } from "../words.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import { tagRows } from "./columns.ts";
  import MemberButtons from "./MemberButtons.svelte";

  let { view, id, children }: { view: PoolView; id: MemberId; children?: Snippet } = $props();

  /** The most events that are listed. */
  const EVENTS_MAX = 50;
  const member = $derived(memberRow(view, id));
  const mark = $derived(dashboard.marks?.members.get(dashboard.whole?.rowOf({ view, id }) ?? -1));
  const accusations = $derived(view.accusations.filter(({ accused }) => accused === id));
  const beliefs = $derived(Map.groupBy(beliefsOf(view, id), ({ state }) => state));
  const tags = $derived(tagRows(view, id));
  const versions = $derived.by(() => {
    const [wireMin = 0, wireMax = 0, wire = 0, serfMin = 0, serfMax = 0, serf = 0] = member.versions;
    if (wireMax === 0) return t`unknown`;
    const memberlist = t`memberlist ${wire} (${wireMin} to ${wireMax})`;
    return serfMax === 0 ? memberlist : t`${memberlist}, Serf ${serf} (${serfMin} to ${serfMax})`;
  });
  const allEvents = $derived(dashboard.eventsOf({ view, id }));
  const events = $derived(allEvents.slice(-EVENTS_MAX).reverse());
  const refutes = $derived(allEvents.filter(({ kind }) => kind === "memberRefuted").length);
  const isFromApi = $derived(view.info.isForwarded && !view.info.isOnlyListed);
</script>

<Details title={member.name}>
  <p>
    <StateBadge
      state={member.state}
      suffix={member.stateSinceMs === 0 ? "" : t`for ${durationText(view.atMs - member.stateSinceMs)}`}
    />
    {#if mark !== undefined && mark.look !== member.state}<StateBadge state={member.state} {mark} />{/if}
    {#if raftText(view, id) !== ""}<span class="chip">{raftText(view, id)}</span>{/if}
  </p>
  <MemberButtons {view} {id} />
  {#if accusations.length > 0}
    <h3>{t`Suspected by`}</h3>
    <ul>
      {#each accusations as { accuser, sinceMs } (accuser)}
        <li>{shownName(view, accuser)} <span class="quiet">{t`since ${clockText(sinceMs)}`}</span></li>
      {/each}
    </ul>
  {/if}
  {#if isFromApi}
    <p class="quiet">{t`Read through your agent, from Autopilot and the catalog of ${member.datacenter}.`}</p>
  {/if}
  {@render children?.()}
  {#if !isFromApi}
    <dl>
      <dt>{t`Address`}</dt>
      <dd>{member.address || t`unknown, because no asked member lists it now`}</dd>
      {#if beliefs.size > 0}
        <dt>{t`As seen by`}</dt>
        <dd>
          {#each beliefs as [state, agreeing] (state)}
            {const names = $derived(textOf(listed(agreeing.map(({ by }) => by))))}
            <p>
              {beliefs.size === 1 && agreeing.length > 1 ? t`all ${agreeing.length} asked` : names}:
              {state === "unknown" ? t`not listed` : STATE_WORDS[state]}
              <span class="quiet">
                {t`as of ${clockText(Math.min(...agreeing.map(({ answeredAtMs }) => answeredAtMs)))}`}
              </span>
            </p>
          {/each}
        </dd>
      {/if}
      <dt>{t`Datacenter`}</dt>
      <dd>{member.datacenter === "" ? t`unknown` : member.datacenter}</dd>
      <dt>{t`Incarnation`}</dt>
      <dd>{view.info.attach === "api" ? t`not reported by an API` : member.incarnation}</dd>
      <dt>{t`RTT`}</dt>
      <dd>{rttText(member.rttMs)}</dd>
      <dt>{t`Protocols`}</dt>
      <dd>{versions}</dd>
      <dt>{t`First seen`}</dt>
      <dd>{momentText(member.firstSeenMs, view.atMs)}</dd>
    </dl>
  {/if}
  {#if events.length > 0}
    <h3>{t`Events`}</h3>
    {#if refutes > 0}<p class="quiet">{t`It refuted ${refutes}{1 suspicion|# suspicions}.`}</p>{/if}
    <ul class="latest">
      {#each events as event, index (events.length - index)}
        <li>
          {#if IS_BROWSER}<span>{clockText(event.atMs)}</span>{/if}
          <Button
            needsEditor
            label={clockText(event.atMs)}
            look="link"
            title={t`Show all pages as they were at this time`}
            onclick={() => dashboard.moment.moveTo(event.atMs)}
          />
          <span class="latest-words">
            {eventWords(event)}
            {#if event.by !== ""}<span class="quiet">({sourceText(event)})</span>{/if}
          </span>
        </li>
      {/each}
    </ul>
  {/if}
  {#if tags.length > 0}
    <h3>{t`Tags`}</h3>
    <dl>
      {#each tags as { key, value, others } (key)}
        <dt>{key}</dt>
        <dd>
          {value === "" ? "–" : value}
          {#if others !== ""}
            <span class="differs">≠ {others}</span>
            <span class="quiet">{t`most other members`}</span>
          {/if}
        </dd>
      {/each}
    </dl>
  {/if}
</Details>
