<script lang="ts">
  /** All observed pools on one page, the worst first, each with a button to the next step. Readable from afar. */
  import { statusText, type PoolStatus } from "../../engine/incidents/poolStatus.ts";
  import { durationText, wholeText } from "../../engine/view/text/formatting.ts";
  import { isKind } from "../../engine/view/kinds/problemKinds.ts";
  import Button from "../controls/Button.svelte";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { encryptionText } from "../words.ts";
  import { nextStepOf, summaryOf, TONE_SIGNS } from "./rows.ts";

  const { nowMs, error } = $derived(dashboard);
  const pools = $derived(dashboard.pools.filter(({ partOf }) => partOf === undefined));

  dashboard.connect();

  function ageText({ answeredAtMs }: PoolStatus): string {
    return answeredAtMs === 0 ? t`never` : t`${durationText(nowMs - answeredAtMs)} ago`;
  }
</script>

<main class="pools-page">
  <header>
    <h1>{summaryOf(pools)}</h1>
    <Button label={t`Observe Pool…`} onclick={() => dashboard.send("poolCommand", { command: "observe" })} />
  </header>
  {#if error !== ""}<p class="message" role="alert">{error}</p>{/if}
  {#if pools.length > 0}
    <table class="pools">
      <thead>
        <tr>
          <th scope="col">{t`Pool`}</th>
          <th scope="col">{t`State`}</th>
          <th scope="col" class="number">{t`Alive`}</th>
          <th scope="col" class="number">{t`Suspect`}</th>
          <th scope="col" class="number">{t`Failed`}</th>
          <th scope="col" class="number">{t`Last answer`}</th>
          <th scope="col">{t`Next step`}</th>
        </tr>
      </thead>
      <tbody>
        {#each pools as pool (pool.id)}
          {const [worst] = $derived(pool.problems)}
          {const next = $derived(nextStepOf(pool))}
          <tr class="pool-{pool.tone}">
            <th scope="row">
              {pool.name}
              {#if pool.environment === "production"}
                <span class="chip environment-production">
                  {t`production`}
                </span>
              {/if}
              {#if !pool.name.includes(pool.address)}<span class="quiet address">{pool.address}</span>{/if}
              <span class="quiet address">{encryptionText(pool.isEncrypted)}</span>
            </th>
            <td>
              <span class="pool-state">
                <span aria-hidden="true">{TONE_SIGNS[pool.tone]}</span>
                {statusText(pool) || t`no problems seen`}
              </span>
              {#if
                worst?.certainty !== undefined ||
                (worst !== undefined &&
                  isKind(worst, "question", "gap", "awaited", "unreached", "requestFailed"))
              }
                <span class="quiet sentence">
                  {textOf(worst.sentence)}
                </span>
              {/if}
            </td>
            <td class="number" data-label={t`Alive`}>{wholeText(pool.alive)}</td>
            <td class="number" data-label={t`Suspect`}>
              {pool.suspect === undefined ? "?" : wholeText(pool.suspect)}
            </td>
            <td class="number" data-label={t`Failed`}>{wholeText(pool.failed)}</td>
            <td class="number" data-label={t`Last answer`}>{ageText(pool)}</td>
            <td>
              <vscode-button
                role="presentation"
                appearance={pool.tone === "merge" ? "primary" : "secondary"}
                onclick={() => dashboard.send("openPool", { pool: pool.id, page: next.page })}
              >
                {next.label}<span class="unseen">: {pool.name}</span>
              </vscode-button>
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</main>
