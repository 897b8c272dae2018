<script lang="ts">
  /** The list of keyboard shortcuts. Single keys can be turned off here, because speech input may trigger them. */
  import Dialog from "../controls/Dialog.svelte";
  import { t } from "../l10n.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import { SHORTCUTS } from "./shortcuts.ts";

  interface Props {
    arePlainOn: boolean;
    onplain: (areOn: boolean) => void;
    onclose: () => void;
  }
  let { arePlainOn, onplain, onclose }: Props = $props();
</script>

<Dialog title={t`Shortcuts`} {onclose}>
  <dl>
    {#each
      SHORTCUTS.filter(({ needsEditor }) => !(needsEditor && IS_BROWSER)) as { keys, what, isPlain } (keys)
    }
      <dt class={{ "is-off": isPlain && !arePlainOn }}><kbd>{keys}</kbd></dt>
      <dd class={{ "is-off": isPlain && !arePlainOn }}>{what}</dd>
    {/each}
  </dl>
  <label>
    <input
      type="checkbox"
      checked={arePlainOn}
      onchange={({ currentTarget }) => onplain(currentTarget.checked)}
    />
    {t`Use single-key shortcuts ( / Space [ ] L ? )`}
  </label>
</Dialog>
