<script lang="ts">
  /** A button in one of four looks. Two are the toolkit's; a link and a tool fit into a line of text. */
  import type { HTMLAttributes } from "svelte/elements";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";

  interface Props extends HTMLAttributes<HTMLElement> {
    label: string;
    look?: "primary" | "secondary" | "link" | "tool";
    /** Why the button is disabled, or "". The page must show the reason too, because a tooltip needs a mouse. */
    obstacle?: string;
    /** It acts on the pool, so it is hidden in a recording, and disabled while the pool isn't observed. */
    needsPool?: boolean;
    /** Only VS Code can do it, so a browser doesn't show it. */
    needsEditor?: boolean;
  }
  let {
    label,
    look = "secondary",
    obstacle = "",
    needsPool = false,
    needsEditor = false,
    ...given
  }: Props = $props();

  const isDetached = $derived(needsPool && dashboard.pool.lack?.kind === "detached");
  const whyDetached = IS_BROWSER ? t`Lanekeeper doesn't answer.` : t`Observe the pool again first.`;
  const title = $derived(isDetached ? whyDetached : obstacle);
  const rest = $derived(title === "" ? given : { ...given, title, disabled: true, onclick: undefined });
  /** In the demo, the guide has the only main button. */
  const appearance = $derived(dashboard.cluster?.guide === undefined ? look : "secondary");
  const remedy = $derived(needsPool && "remedy");
</script>

{#if needsEditor && IS_BROWSER}
  <!-- The advice has the command instead. -->
{:else if look === "link" || look === "tool"}
  <button type="button" {...rest} class={[look, remedy, rest.class]}>{label}</button>
{:else}
  <vscode-button {appearance} role="presentation" {...rest} class={[remedy, rest.class]}>
    {label}
  </vscode-button>
{/if}
