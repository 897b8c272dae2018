<script lang="ts" generics="Key extends string">
  /** Buttons to choose one of a few options. */

  let {
    label,
    choices,
    chosen = $bindable(),
  }: { label: string; choices: Readonly<Record<Key, string>>; chosen: Key } = $props();

  const keys = $derived(Object.keys(choices).filter((key): key is Key => key in choices));
</script>

<div class="choices" role="group" aria-label={label}>
  {#each keys as key (key)}
    <button type="button" class="choice" aria-pressed={chosen === key} onclick={() => (chosen = key)}>
      {choices[key]}
    </button>
  {/each}
</div>
