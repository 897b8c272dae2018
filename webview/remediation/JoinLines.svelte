<script lang="ts">
  /** The lines of the workspace that join the two sides, and what the workspace can't show. */
  import type { JoinLine, JoinLines } from "../../engine/view/separation/mergedPool.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { found }: { found: JoinLines } = $props();

  const { lines, count, uncheckedCount, unseenSides } = $derived(found);

  /** What Git answered, by place and address. */
  let authors = $state<Record<string, string>>({});

  function askGit({ path, line, address }: JoinLine, key: string): void {
    dashboard
      .ask("whoChanged", { path, line, address })
      .then((text) => (authors[key] = text), dashboard.showError);
  }

  function open({ path, line, address }: JoinLine, removes: boolean): void {
    dashboard.send("openJoinLine", { path, line, address, removes });
  }
</script>

<div class={["join-lines", { "has-lines": count > 0 }]}>
  <p role="status">
    {#if count === 0 && unseenSides.length > 0}
      {t`Not checked: no config of ${unseenSides.join(", ")} was recognized in this workspace.`}
    {:else if count === 0}
      {t`No address found in this workspace that joins the two sides. A change counts only after you save and deploy it.`}
    {:else}
      <strong>
        {count === 1 ? t`This line joins the two sides:` : t`These ${count} addresses join the two sides:`}
      </strong>
    {/if}
  </p>
  {#each lines as line, index (index)}
    {const place = $derived(`${line.path}:${line.line}`)}
    {const key = $derived(`${place} ${line.address}`)}
    <p>
      <Button label={place} look="link" aria-label={t`Open ${place}`} onclick={() => open(line, false)} />
      {line.sentence}
      {#if line.isRemovable}
        <Button
          label={t`Remove ${line.address}`}
          look="tool"
          title={t`Edits ${place}. You save the file.`}
          onclick={() => open(line, true)}
        />
      {/if}
      <Button
        label={t`Who Changed It`}
        look="tool"
        title={t`Asks Git about ${place}`}
        onclick={() => askGit(line, key)}
      />
    </p>
    <p role="status">{authors[key]}</p>
  {/each}
  {#if count > lines.length}<p>{t`and ${count - lines.length} more`}</p>{/if}
  {#if count > 0 && unseenSides.length > 0}
    <p>{t`Not checked: no config of ${unseenSides.join(", ")} was recognized in this workspace.`}</p>
  {/if}
  {#if uncheckedCount > 0}
    <p>
      {t`Join entries that can't be checked, such as DNS names, auto-join, and templates: ${uncheckedCount}.`}
    </p>
  {/if}
</div>
