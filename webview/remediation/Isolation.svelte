<script lang="ts">
  /** The isolation matrix: which members still reach each other, as they see it. Showing it sends nothing. */
  import type { IsolationView, PairView } from "../../engine/view/separation/runbookPage.ts";
  import { clockText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { STANDING_LABELS, matricesOf, pairSentence, troubles, VERDICTS } from "./progress.ts";

  interface Props {
    isolation: IsolationView;
    canVerify: boolean;
    onverify: () => void;
  }
  let { isolation, canVerify, onverify }: Props = $props();

  /** The most pairs that are described below the table. */
  const LISTED_MAX = 20;
  const isVerifying = $derived(isolation.answered >= 0);
  const matrices = $derived(matricesOf(isolation));
  const bad = $derived(troubles(isolation));
  const rest = $derived(isolation.pairCount - isolation.pairs.length);

  function title(pair: PairView | undefined): string {
    return pair === undefined ? "" : pairSentence(isolation, pair);
  }
</script>

<section aria-label={t`Isolation, as seen by each member`}>
  {#if isVerifying}
    <p role="status">
      {t`Verifying: ${isolation.answered} of ${isolation.roundCount} rounds answered.`}
      <progress
        value={isolation.answered}
        max={isolation.roundCount}
        aria-label={t`Rounds answered`}
      ></progress>
    </p>
  {:else if isolation.atMs > 0}
    <p>{isolation.summary} <span class="quiet">{t`Verified at ${clockText(isolation.atMs)}.`}</span></p>
  {:else}
    <p>{t`Not verified yet. The table shows which members would ping each other.`}</p>
  {/if}
  {#if isolation.voidReason !== ""}<p class="message" role="status">⚠ {isolation.voidReason}</p>{/if}
  {#each isolation.holes as hole (hole)}<p class="hole">✕ {hole}</p>{/each}
  {#if isolation.probeCount === 0}
    <p class="quiet">
      {t`Can't verify isolation. Each side needs two members with known addresses, so that one can show
      that the other is healthy.`}
    </p>
  {:else if canVerify && !isVerifying}
    <p class="offers-row">
      <Button label={t`Verify Isolation…`} onclick={onverify} />
      <span class="quiet">
        {t`Sends ${wholeText(isolation.probeCount)} small UDP packets in ${isolation.roundCount} rounds,
          but only after you agree. Confirm the rules on every host first.`}
      </span>
    </p>
  {/if}
  {#each matrices as { from, to, targets, rows } (from)}
    <!-- It scrolls, so the keyboard must reach it. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="scroll-x" tabindex="0" role="group" aria-label={t`Isolation from ${from} to ${to}`}>
      <table class={["matrix", { "is-void": isolation.voidReason !== "" }]}>
        <caption class="quiet">
          {t`From ${from} (rows) to ${to} (columns)`}
        </caption>
        <thead>
          <tr>
            <th scope="col">{t`helper → target`}</th>
            {#each targets as { id, name } (id)}<th scope="col">{name}</th>{/each}
          </tr>
        </thead>
        <tbody>
          {#each rows as { helper, cells } (helper.id)}
            <tr>
              <th scope="row">{helper.name}</th>
              {#each cells as pair, index (targets[index]?.id)}
                <td class="verdict-{pair?.verdict ?? 'none'}" title={title(pair)}>
                  {#if pair === undefined}
                    <span aria-hidden="true">·</span><span class="unseen">
                      {t`not checked`}
                    </span>
                  {:else}
                    <span aria-hidden="true">{VERDICTS[pair.verdict].shape}</span>
                    <span class="word">{VERDICTS[pair.verdict].word}</span>
                  {/if}
                </td>
              {/each}
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {:else}
    <p class="quiet">
      {isolation.pairCount === 0
        ? t`No members can be asked. Each side needs members with known addresses.`
        : t`${wholeText(isolation.pairCount)} pairs are too many for a table. Pairs that aren't blocked are listed below.`}
    </p>
  {/each}
  {#if bad.length > 0}
    <h3>{t`Not blocked`}</h3>
    <ul>
      {#each bad.slice(0, LISTED_MAX) as pair (`${pair.helper} ${pair.target}`)}
        <li>{pairSentence(isolation, pair)}</li>
      {/each}
      {#if bad.length > LISTED_MAX}<li>{t`and ${bad.length - LISTED_MAX} more`}</li>{/if}
    </ul>
  {/if}
  {#if rest > 0}
    <p class="quiet">
      {rest === 1 ? t`1 more pair not shown.` : t`${wholeText(rest)} more pairs not shown.`}
    </p>
  {/if}
  {#if isolation.unproven.length > 0}
    <h3>{t`What a ping can't show`}</h3>
    <ul>
      {#each isolation.unproven as line (line)}
        <li><Sentence text={line} /></li>
      {/each}
    </ul>
  {/if}
  {#if isolation.faults.length > 0}
    <details class="faults">
      <summary>{t`Nine firewall rules that look right but don't isolate`}</summary>
      <Table
        caption={t`What this verification shows for each rule`}
        heads={[t`Firewall rule`, t`Result`, t`Why`]}
      >
        {#each isolation.faults as { name, standing, why } (name)}
          <tr>
            <th scope="row">{name}</th>
            <td class="standing-{standing}">{STANDING_LABELS[standing]}</td>
            <td><Sentence text={why} /></td>
          </tr>
        {/each}
      </Table>
    </details>
  {/if}
</section>
