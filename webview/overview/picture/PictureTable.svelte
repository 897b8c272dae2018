<script lang="ts">
  /**
   * The picture of the cluster (see `picture.ts`) as two tables, for screen readers and for copying: one of the groups
   * of members, usually datacenters, and one of the links between them. "Show as Table" switches to it.
   *
   * A "card" is one group. Its `forgotten` are missing peers that no member list has any more.
   */
  import Button from "../../controls/Button.svelte";
  import Table from "../../controls/Table.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { dotText, notableDots } from "./dots.ts";
  import LinkLabel from "./LinkLabel.svelte";
  import { endsText } from "./links.ts";
  import { selectMember } from "./open.ts";
  import { countsText, type Picture } from "./picture.ts";

  let { picture, nowMs }: { picture: Picture; nowMs: number } = $props();
</script>

<Table caption={t`Groups of members`} heads={[t`Group`, t`Members`, t`Servers, and members in trouble`]}>
  {#each picture.cards as card (card.key)}
    <tr>
      <th scope="row">
        <Button label={card.title} look="link" onclick={() => dashboard.selection.choosePart(card.key)} />
      </th>
      <td>{countsText(card)}</td>
      <td>
        {#each notableDots(card) as dot (dot.id)}
          <p>
            <Button label={dot.name} look="link" onclick={() => selectMember(dot)} />:
            {dotText(dot, nowMs)}
          </p>
        {/each}
        {#each card.forgotten as { name, word } (name)}<p>{name}: {word}</p>{/each}
      </td>
    </tr>
  {/each}
</Table>
{#if picture.links.length > 0}
  <Table caption={t`Links between the groups`} heads={[t`Link`, t`State`]}>
    {#each picture.links as link (link.key)}
      <tr>
        <th scope="row">{endsText(link)}</th>
        <td><LinkLabel {link} /></td>
      </tr>
    {/each}
  </Table>
{/if}
