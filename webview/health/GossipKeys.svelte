<script lang="ts">
  /** Which gossip keys the members have, by fingerprint, and how far a rotation has come. */
  import { AGENT_KINDS, agentProductOf } from "../../engine/base/products.ts";
  import { rotationOf, type KeyringAnswer, type Rotation } from "../../engine/view/requests/keyring.ts";
  import { isTest, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import CommandToCopy from "../controls/CommandToCopy.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  const ROTATIONS: Readonly<Record<Rotation, string>> = {
    none: t`All members have the same key, and no other.`,
    partlyInstalled: t`A key is missing on some members. Don't make it the primary key until all have it.`,
    installed: t`All members have all keys. This agent doesn't report which is the primary key.`,
    partlyPrimary: t`Not all members report the same primary key. Don't remove a key until they do.`,
    onePrimary: t`All members have all keys, and the same primary key.`,
  };
  let read = $state.raw<{ answer: KeyringAnswer; atMs: number } | undefined>();
  let isAsking = $state(false);

  function ask(): void {
    if (isAsking) return;
    isAsking = true;
    void dashboard
      .ask("keyring", {})
      .then((answer) => (read = { answer, atMs: Date.now() }), dashboard.showError)
      .finally(() => (isAsking = false));
  }
</script>

<section class="card" aria-label={t`Gossip Keys`}>
  <h2>{t`Gossip Keys`}</h2>
  {#if view.info.encrypted === false}
    <p>{t`This pool's gossip isn't encrypted.`}</p>
  {:else if dashboard.api?.info.kind !== "consul"}
    {const { kind } = $derived(dashboard.report.survey)}
    <p>{t`Lanekeeper can list keys only for a pool that you observe through Consul's HTTP API.`}</p>
    {#if kind === "consul" && !isTest(view)}
      <p class="offers-row">
        <Button
          label={t`Add Agent URL…`}
          needsPool
          needsEditor
          onclick={() => dashboard.send("poolCommand", { command: "addApi" })}
        />
      </p>
    {/if}
    {#if AGENT_KINDS.some((each) => each === kind)}
      <p>{t`On one of its agents, this command lists them:`}</p>
      <CommandToCopy line={agentProductOf(kind).commands.listKeys} />
    {/if}
  {:else}
    <p class="quiet">
      {t`Consul asks every alive member for its keys. Failed members aren't counted. With ACLs, your token must be able to read the keyring. Only fingerprints are shown.`}
    </p>
    <p class="offers-row remedy">
      <Button label={t`List Keys`} look="primary" onclick={ask} />
      <span role="status">{isAsking ? t`Asking the agent …` : read && t`as of ${clockText(read.atMs)}`}</span>
    </p>
    {#if read?.answer.kind === "unknown"}
      <p>{t`Unknown: ${read.answer.reason}`}</p>
    {:else if read !== undefined}
      {#each read.answer.keyrings as keyring, index (index)}
        {const { pool, keys, members } = $derived(keyring)}
        <h3>{pool}: {ROTATIONS[rotationOf(keyring)]}</h3>
        {#each keys as { fingerprint, installed, primary }, at (at)}
          <div class="measure">
            <code>{fingerprint}</code>
            <progress value={installed} max={members} aria-label={fingerprint}></progress>
            <span>
              {primary === undefined
                ? t`installed on ${installed} of ${members}`
                : t`installed on ${installed} of ${members}, primary on ${primary}`}
            </span>
          </div>
        {/each}
      {/each}
    {/if}
  {/if}
</section>
