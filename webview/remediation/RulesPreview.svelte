<script lang="ts">
  /** Firewall rules for two sides: who is blocked from whom, and the rules in the format that was used last. */
  import {
    RULE_SCOPES,
    type RuleScope,
    type RulesAnswers,
    type RulesView,
  } from "../../engine/view/separation/firewallRules.ts";
  import { addressOf, type PoolView } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import type { Params, RulesSubject } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { countText, SCOPE_TEXTS } from "../words.ts";

  interface Props {
    view: PoolView;
    /** For a merge: `{ edge: edge.id }`. */
    subject: RulesSubject;
    onclose?: () => void;
  }
  let { view, subject, onclose }: Props = $props();

  /** As text, so that an equal subject in a new object doesn't reset what the user has chosen. */
  const subjectJson = $derived(JSON.stringify(subject));
  /** The subject, with the user's choices. */
  let request = $derived(JSON.parse(subjectJson) as Params<"previewRules">);
  const addresses = $derived(Array.from({ length: view.count }, (_, id) => addressOf(view, id)).join());
  /** Changes only with those updates of the pool that can change the rules. */
  const poolKey = $derived(
    [addresses, view.raft?.length, ...view.findings.map(({ id, certainty }) => id + certainty)].join(),
  );
  let rules = $state.raw<RulesView | undefined>();
  let error = $state("");

  $effect(() => void load(request, poolKey));

  async function load(asked: typeof request, askedKey: string): Promise<void> {
    const reply = await dashboard.ask("previewRules", asked).catch((cause: unknown) => cause as Error);
    const isOutdated = asked !== request || askedKey !== poolKey;
    if (isOutdated) return;
    rules = reply instanceof Error ? undefined : reply;
    error = reply instanceof Error ? reply.message : "";
  }

  function choose(change: typeof request): void {
    request = { ...request, ...change };
  }

  function answer({ placed = [], raftIsApart = request.raftIsApart ?? false }: RulesAnswers): void {
    choose({ placed: [...(request.placed ?? []), ...placed], raftIsApart });
  }

  function write(format: string, to: Params<"writeRules">["to"]): void {
    dashboard.send("writeRules", { ...request, format, to });
  }

  /** Copied rules may be applied too, so no step may offer to open what they block. */
  function copy(format: string, text: string): void {
    dashboard.copy(text);
    if (dashboard.pool.isLive) write(format, "list");
  }
</script>

<section class="rules" aria-label={t`Firewall rules`}>
  <header>
    <h2>
      {rules === undefined
        ? t`Firewall rules`
        : t`Block traffic between ${rules.sides[0].name} and ${rules.sides[1].name}`}
    </h2>
    {#if onclose !== undefined}<Button label={t`Close`} look="link" onclick={onclose} />{/if}
  </header>
  {#if error !== ""}<p class="outage" role="alert">{error}</p>{/if}
  {#if rules !== undefined}
    {@const { sides, caution, warnings, refusal, format, scope, file, steps } = rules}
    {#if caution !== ""}<p class="alarm" role="note">⚠ <Sentence text={caution} /></p>{/if}
    <div class="rules-sides">
      {#each sides as { name, count, members, drops }, index (index)}
        <div>
          <p><strong>{name}</strong> <span class="quiet">{countText(count, "member")}: {members}</span></p>
          {#each drops as drop, at (at)}<p>{t`Drops ${drop}`}</p>{/each}
        </div>
      {/each}
    </div>
    {#each warnings as warning, at (at)}<p class="outage">⚠ <Sentence text={warning} /></p>{/each}
    {#if refusal !== undefined}
      <div class="outage">
        <p role="status"><Sentence text={refusal.text} /></p>
        <p class="offers-row">
          {#each refusal.answers as each, at (at)}
            <Button label={each.label} onclick={() => answer(each)} />
          {/each}
        </p>
      </div>
    {/if}
    <p class="offers-row">
      <select
        aria-label={t`Firewall format`}
        bind:value={() => format, (chosen: string) => choose({ format: chosen })}
      >
        {#each rules.formats as { id, title, isTested } (id)}
          <option value={id}>{isTested ? title : t`${title} (not tested)`}</option>
        {/each}
      </select>
      <select
        aria-label={t`What is blocked`}
        title={SCOPE_TEXTS[scope].detail}
        bind:value={() => scope, (chosen: RuleScope) => choose({ scope: chosen })}
      >
        {#each RULE_SCOPES as each (each)}<option value={each}>{SCOPE_TEXTS[each].label}</option>{/each}
      </select>
      {#if file !== undefined}
        <Button
          label={t`Save in Workspace`}
          needsPool
          look={caution === "" ? "primary" : "secondary"}
          onclick={() => write(format, "workspace")}
        />
        <Button label={t`Open ${file.name}`} needsPool onclick={() => write(format, "document")} />
        <Button label={t`Copy ${file.name}`} onclick={() => copy(format, file.text)} />
      {/if}
    </p>
    {#if file !== undefined}
      <h3>{t`How to apply them`}</h3>
      <ol>
        {#each steps as step (step)}<li><Sentence text={step} /></li>{/each}
      </ol>
      <h3>{t`The rules in ${file.name}`}</h3>
      <pre>{file.bare}</pre>
    {/if}
  {/if}
</section>
