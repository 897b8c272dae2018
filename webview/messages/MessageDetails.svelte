<script lang="ts">
  /** One message in full, as it was decoded: its wrappers, then each message in it. */
  import type { WirePart } from "../../engine/view/requests/wireMessages.ts";
  import { clockText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { millisText } from "../words.ts";
  import { linesJson, type MessageLine, type MessageEnd } from "./lines.ts";
  import { messageKindOf, partWords, wrapperWords } from "./words.ts";

  let { line, onclose }: { line: MessageLine; onclose: () => void } = $props();

  const { message, from, to } = $derived(line);

  function fieldsText(part: WirePart): string {
    const fields = Object.entries(part).filter(([name]) => name !== "type");
    return JSON.stringify(Object.fromEntries(fields), undefined, 2);
  }
</script>

<svelte:window
  onkeydown={({ key }) => {
    if (key === "Escape") onclose();
  }}
/>
{#snippet endpoint({ name, member }: MessageEnd, address: string)}
  <dd>
    {#if member === undefined}
      {name}
    {:else}
      <Button
        label={name}
        look="link"
        title={t`Show only this member's messages`}
        onclick={() => dashboard.filter.set(`addr:${address}`)}
      />
      <span class="quiet">{address}</span>
    {/if}
  </dd>
{/snippet}

<aside class="details message-details" aria-label={t`Details of a message: ${line.type}`}>
  <header>
    <h2>{line.type}</h2>
    <button
      type="button"
      class="close"
      title={t`Close (Esc)`}
      aria-label={t`Close details`}
      onclick={onclose}
    >
      ✕
    </button>
  </header>
  <dl>
    <dt>{t`Time`}</dt>
    <dd>{clockText(message.atMs)}{millisText(message.atMs)}</dd>
    <dt>{t`From`}</dt>
    {@render endpoint(from, message.from)}
    <dt>{t`To`}</dt>
    {@render endpoint(to, message.to)}
    <dt>{t`Size`}</dt>
    <dd>{t`${wholeText(message.sizeBytes)} bytes over ${message.protocol.toUpperCase()}`}</dd>
    {#if message.framing.length > 0}
      <dt>{t`Wrapped in`}</dt>
      <dd>{message.framing.map(wrapperWords).join(", ")}</dd>
    {/if}
  </dl>
  <p class="offers-row">
    <Button label={t`Copy as JSON`} look="tool" onclick={() => dashboard.copy(linesJson([line]))} />
  </p>
  {#if message.problem !== ""}
    <p>{t`Can't be read: ${message.problem}.`}</p>
  {/if}
  {#each message.parts as part, i (i)}
    <section aria-label={messageKindOf(part).name}>
      <h3>{messageKindOf(part).name}</h3>
      <p>{partWords(part)}</p>
      <pre>{fieldsText(part)}</pre>
    </section>
  {/each}
</aside>
