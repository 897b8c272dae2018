<script lang="ts">
  /** The result of a check, with its time: unlike the rest of the page, it isn't live. */
  import { clockText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { passFocus } from "../controls/passFocus.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import type { ShownResult } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { result }: { result: ShownResult } = $props();

  const time = $derived(clockText(result.atMs));
  const title = $derived(result.of === "health" ? t`Health check at ${time}` : t`Isolation check at ${time}`);
</script>

<section class="card result" aria-label={title} {@attach passFocus}>
  <header>
    <h2 class="quiet">{title}</h2>
    <Button label={t`Close`} look="link" onclick={() => dashboard.closeResult()} />
  </header>
  {#each result.blocks as block, at (at)}
    {#if block.kind === "table"}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="scroll-x" tabindex="0">
        <table class="plain">
          <thead>
            <tr>
              {#each block.head as text, at (at)}
                {#if text === ""}
                  <td></td>
                {:else}
                  <th scope="col"><Sentence {text} /></th>
                {/if}
              {/each}
            </tr>
          </thead>
          <tbody>
            {#each block.rows as cells, at (at)}
              <tr>
                {#each cells as text, at (at)}
                  <td><Sentence {text} /></td>
                {/each}
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {:else if block.kind === "rows"}
      <dl>
        {#each block.rows as [name, ...texts], at (at)}
          <dt>{name}</dt>
          {#each texts as text, at (at)}
            <dd><Sentence {text} /></dd>
          {/each}
        {/each}
      </dl>
    {:else if block.kind === "list"}
      <ul>
        {#each block.texts as text, at (at)}
          <li><Sentence {text} /></li>
        {/each}
      </ul>
    {:else}
      <div>
        {#each block.texts as text, at (at)}
          {#if block.kind === "title"}
            <h3><Sentence {text} /></h3>
          {:else}
            <p class="quiet">
              <Sentence {text} />
            </p>
          {/if}
        {/each}
      </div>
    {/if}
  {/each}
</section>
