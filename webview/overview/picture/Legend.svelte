<script lang="ts">
  /**
   * The legend below the picture of the cluster. It lists only the symbols that the picture currently contains: the
   * cross for "failed", for example, appears only while a member has failed.
   *
   * A "card" is the box of one datacenter in the picture. A member's "mark" is its health status: a `look`, which
   * selects the icon, and a `word` such as "cut off".
   */
  import { t } from "../../l10n.ts";
  import { ALIVE_MARK, haloOf, LEADERS, wanText } from "./dots.ts";
  import Glyph from "./Glyph.svelte";
  import { KIND_SIGNS, TONE_KINDS } from "../signs.ts";
  import { BOXES_MAX } from "./layout.ts";
  import type { Picture } from "./picture.ts";

  let { picture }: { picture: Picture } = $props();

  const { cards, links } = $derived(picture);
  const marks = $derived([
    // Members that are alive and well have no entry in a card's `marks`.
    ...(cards.some(({ ids, marks }) => marks.size < ids.length) ? [ALIVE_MARK] : []),
    // `forgotten` are the missing peers that no member list has any more.
    ...cards.flatMap(({ marks, forgotten }) => [...marks.values(), ...forgotten]),
  ]);
  const servers = $derived(cards.flatMap(({ dots }) => dots.filter(({ isServer }) => isServer)));
  const halos = $derived(
    new Set(cards.flatMap((card) => [...card.recent.keys()].flatMap((id) => haloOf(card, id) ?? []))),
  );
  const leaders = $derived(new Set(servers.flatMap(({ leader }) => leader ?? [])));
</script>

<ul class="picture-legend quiet" aria-label={t`Legend`}>
  {#each new Map(marks.map(({ word, look }) => [word, look])) as [word, look] (word)}
    <li><Glyph {look} />{word}</li>
  {/each}
  {#if halos.has("open") && !marks.some(({ look }) => look === "suspect")}
    <li><Glyph look="alive" halo="open" />{t`suspected`}</li>
  {/if}
  {#if halos.has("over")}
    <li><Glyph look="alive" halo="over" />{t`just suspected`}</li>
  {/if}
  {#each new Map(servers.map(({ wan = "well" }) => [wanText(wan), wan])) as [text, wan] (text)}
    {#if text !== ""}
      <li><span class="is-off-wan kind-{TONE_KINDS[wan]}"></span>{text}</li>
    {/if}
  {/each}
  {#each leaders as leader (leader)}
    <li><span class="star">{LEADERS[leader].star}</span>{LEADERS[leader].words}</li>
  {/each}
  {#if cards.length > BOXES_MAX}
    {#each new Map(links.map(({ label, kind }) => [label, kind])) as [label, kind] (label)}
      <li><span class="link-sign kind-{kind}">{KIND_SIGNS[kind]}</span>{t`link ${label}`}</li>
    {/each}
    {#if links.some(({ roundTripMs }) => roundTripMs !== undefined)}
      <li class="unit">
        {t`round trips in ms`}
      </li>
    {/if}
  {/if}
</ul>
