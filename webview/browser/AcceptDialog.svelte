<script lang="ts">
  /** Asks a browser who accepts a problem, why, and for how long. */
  import Dialog from "../controls/Dialog.svelte";
  import { listed, t } from "../l10n.ts";
  import { ACCEPTED_MS_MAX, NAME_LENGTH_MAX, REASON_LENGTH_MAX } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { PROXY_ACCOUNT } from "../vscodeApi.ts";

  let { conditions }: { conditions: readonly string[] } = $props();

  const HOUR_MS = 3_600_000;
  const DURATIONS = [
    [HOUR_MS, t`1 hour`],
    [4 * HOUR_MS, t`4 hours`],
    [24 * HOUR_MS, t`1 day`],
    [72 * HOUR_MS, t`3 days`],
    [ACCEPTED_MS_MAX, t`7 days`],
  ] as const;

  let name = $state("");
  let why = $state("");
  let forMs = $state(4 * HOUR_MS);
  let refusal = $state("");
  let isSending = $state(false);

  function close(): void {
    dashboard.service.toAccept = undefined;
  }

  function onsubmit(event: SubmitEvent): void {
    event.preventDefault();
    isSending = true;
    dashboard
      .ask("accept", { conditions: [...conditions], isAccepted: true, why, forMs, name })
      .then(close, (error: unknown) => {
        refusal = (error as Error).message;
        isSending = false;
      });
  }
</script>

<Dialog title={t`Accept ${listed(conditions)}`} onclose={close}>
  <form class="accept-form" {onsubmit}>
    <p>
      {t`Lanekeeper then sends no alerts for it. Your receivers get your name and reason.`}
    </p>
    {#if PROXY_ACCOUNT === ""}
      <label>
        {t`Your name`}
        <input bind:value={name} required maxlength={NAME_LENGTH_MAX} autocomplete="name" />
      </label>
    {:else}
      <p>{t`You are signed in as ${PROXY_ACCOUNT}.`}</p>
    {/if}
    <label>
      {t`Reason`}
      <input bind:value={why} required maxlength={REASON_LENGTH_MAX} placeholder={t`Disk swap`} />
    </label>
    <label>
      {t`For`}
      <select bind:value={forMs}>
        {#each DURATIONS as [ms, label] (ms)}<option value={ms}>{label}</option>{/each}
      </select>
    </label>
    {#if refusal !== ""}<p class="outage" role="alert">{refusal}</p>{/if}
    <button class="tool is-primary" disabled={isSending}>{t`Accept`}</button>
  </form>
</Dialog>
