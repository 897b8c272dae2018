<script lang="ts">
  /**
   * The picture. A CSS grid places the groups and the labels of their links, so that any font and language fits;
   * the lines are then drawn between those boxes.
   */
  import GroupCard from "./GroupCard.svelte";
  import { arrowPath, cardPx, linkPath, type Box } from "./layout.ts";
  import LinkLabel from "./LinkLabel.svelte";
  import type { Link } from "./links.ts";
  import type { Card, Picture } from "./picture.ts";

  let { picture, nowMs, onrules }: { picture: Picture; nowMs: number; onrules: (link: Link) => void } =
    $props();

  /** The minimum page width, px, for placing many groups on both sides of the first one. */
  const TWO_SIDES_PX = 940;
  /** The height that the small dots of all groups share, px. */
  const CROWDS_PX = 260;
  /** The width of a column of link labels, px. */
  const LINKS_PX = 210;
  /** So many groups beside the first need no scrolling, and keep their places. */
  const IN_SIGHT_MAX = 2;
  const NAMES_PER_ROW = { alone: 6, usual: 4, brief: 1 };

  let element: HTMLElement;
  let widthPx = $state(0);
  let lines = $state.raw<readonly { readonly look: string[]; readonly d: string }[]>([]);
  const [home, ...rest] = $derived(picture.cards);
  const others = $derived(
    rest.length > IN_SIGHT_MAX ? [...rest].sort((a, b) => urgency(b) - urgency(a)) : rest,
  );
  const leftCount = $derived(picture.isBrief && widthPx >= TWO_SIDES_PX ? Math.floor(others.length / 2) : 0);
  const rows = $derived(Math.max(1, others.length - leftCount));
  const isAlone = $derived(others.length === 0);
  const homePerRow = $derived(isAlone ? NAMES_PER_ROW.alone : NAMES_PER_ROW.usual);
  const othersPerRow = $derived(picture.isBrief ? NAMES_PER_ROW.brief : NAMES_PER_ROW.usual);
  const homePx = $derived(home === undefined ? 0 : cardPx(home, homePerRow));
  const othersPx = $derived(Math.max(0, ...others.map((card) => cardPx(card, othersPerRow))));
  const sideCount = $derived(leftCount > 0 ? 2 : 1);
  const totalPx = $derived(isAlone ? homePx : homePx + sideCount * (othersPx + LINKS_PX));

  /** The group beside which a link's label stands. */
  function outerKey({ from, to }: Link): string {
    return to.key === home?.key ? from.key : to.key;
  }

  /** Ranks outages and merges first, so they need no scrolling. Lesser trouble is brief and doesn't reorder cards. */
  function urgency({ key, tone }: Card): number {
    const isMerged = picture.links.some((link) => outerKey(link) === key && link.kind === "merge");
    return tone === "outage" ? 2 : Number(isMerged);
  }

  /** The boxes of groups, labels and members, from the picture's top left corner. */
  function measure(): ReadonlyMap<string | undefined, Box> {
    const { x, y } = element.getBoundingClientRect();
    return new Map(
      [...element.querySelectorAll<HTMLElement>("[data-anchor]")].map((each) => {
        const { left, top, right, bottom } = each.getBoundingClientRect();
        return [
          each.dataset["anchor"],
          { left: left - x, top: top - y, right: right - x, bottom: bottom - y },
        ];
      }),
    );
  }

  function drawLines(shown: Picture): void {
    const boxes = measure();
    const links = shown.links.flatMap(({ from, to, key, kind }) => {
      const start = boxes.get(`group-${from.key}`);
      const label = boxes.get(key);
      const end = boxes.get(`group-${to.key}`);
      return start && label && end
        ? [{ look: ["line", `kind-${kind}`], d: linkPath(start, label, end) }]
        : [];
    });
    const arrows = shown.suspicions.flatMap(({ from, to }) => {
      const start = boxes.get(from);
      const end = boxes.get(to);
      return start && end ? [{ look: ["arrow"], d: arrowPath(start, end) }] : [];
    });
    lines = [...links, ...arrows];
  }

  // A ResizeObserver also fires once initially, after the browser's next layout.
  $effect(() => {
    const shown = picture;
    const observer = new ResizeObserver(() => drawLines(shown));
    observer.observe(element);
    return () => observer.disconnect();
  });
</script>

<svelte:window bind:innerWidth={widthPx} />

<div
  class={[
    "drawing",
    {
      "is-brief": picture.isBrief,
      "has-left": leftCount > 0,
      "is-alone": isAlone,
      "is-pair": others.length === 1,
    },
  ]}
  style:--rows={rows}
  style:--home={`${homePx}fr`}
  style:--others={`${othersPx}fr`}
  style:--width={`${totalPx}px`}
  style:--links={`${LINKS_PX}fr`}
  bind:this={element}
>
  {#if home !== undefined}
    <div class="home"><GroupCard card={home} crowdPx={CROWDS_PX} {nowMs} /></div>
  {/if}
  {#each others as card, index (card.key)}
    {@const isLeft = index < leftCount}
    <div class={["spoke", { "is-left": isLeft }]} style:--row={1 + (isLeft ? index : index - leftCount)}>
      <div class="link-labels">
        {#each picture.links.filter((link) => outerKey(link) === card.key) as link (link.key)}
          <LinkLabel {link} {onrules} />
        {/each}
      </div>
      <GroupCard {card} crowdPx={CROWDS_PX / rows} {nowMs} />
    </div>
  {/each}
  <svg class="lines" aria-hidden="true">
    {#each lines as { look, d }, index (index)}<path class={look} {d} />{/each}
  </svg>
</div>
