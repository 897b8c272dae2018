<script lang="ts">
  /** A button in one of four looks. Two are the toolkit's; a link and a tool fit into a line of text. */
  import type { HTMLAttributes } from "svelte/elements";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  interface Props extends HTMLAttributes<HTMLElement> {
    label: string;
    look?: "primary" | "secondary" | "link" | "tool";
    /** Why the button is disabled, or "". The page must show the reason too, because a tooltip needs a mouse. */
    obstacle?: string;
    /** It acts on the pool, so it is hidden in a recording, and disabled while the pool isn't observed. */
    needsPool?: boolean;
  }
  let { label, look = "secondary", obstacle = "", needsPool = false, ...given }: Props = $props();

  const isDetached = $derived(needsPool && dashboard.pool.lack?.kind === "detached");
  const title = $derived(isDetached ? t`Observe the pool again first.` : obstacle);
  const rest = $derived(title === "" ? given : { ...given, title, disabled: true, onclick: undefined });
  /** In the demo, the guide has the only main button. */
  const appearance = $derived(dashboard.cluster?.guide === undefined ? look : "secondary");
  const remedy = $derived(needsPool && "remedy");
</script>

{#if look === "link" || look === "tool"}
  <button type="button" {...rest} class={[look, remedy, rest.class]}>{label}</button>
{:else}
  <vscode-button {appearance} role="presentation" {...rest} class={[remedy, rest.class]}>
    {label}
  </vscode-button>
{/if}
