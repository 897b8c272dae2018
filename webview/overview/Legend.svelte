<script lang="ts">
  /** Explains the marks that the picture has now. */
  import { MEMBER_STATES } from "../../engine/view/view.ts";
  import { t } from "../l10n.ts";
  import { STATE_WORDS } from "../words.ts";
  import { LEADERS } from "./dots.ts";
  import Glyph from "./Glyph.svelte";
  import type { Picture } from "./picture.ts";

  let { picture }: { picture: Picture } = $props();

  const { cards, suspicions } = $derived(picture);
  const states = $derived(
    MEMBER_STATES.filter((state) =>
      cards.some(({ counts, dots }) => counts[state] > 0 || dots.some((dot) => dot.state === state)),
    ),
  );
  const leaders = $derived(new Set(cards.flatMap(({ dots }) => dots.flatMap(({ leader }) => leader ?? []))));
</script>

<ul class="picture-legend quiet" aria-label={t`Legend`}>
  {#each states as state (state)}<li><Glyph {state} />{STATE_WORDS[state]}</li>{/each}
  {#if cards.some(({ servers }) => servers.length > 0)}<li>
      <Glyph state="alive" isServer />{t`server`}
    </li>{/if}
  {#each leaders as leader (leader)}
    <li><span class="star">{LEADERS[leader].star}</span>{LEADERS[leader].words}</li>
  {/each}
  {#if suspicions.length > 0}<li><span class="state-suspect">⟶</span>{t`suspects`}</li>{/if}
</ul>
