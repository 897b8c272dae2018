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
  import Dialog from "../controls/Dialog.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import type { Params, RulesSubject } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { countText, SCOPE_TEXTS } from "../words.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import { LatestReply } from "./latestReply.svelte.ts";
  import Sheet from "./Sheet.svelte";

  interface Props {
    view: PoolView;
    /** For a merge: `{ edge: edge.id }`. */
    subject: RulesSubject;
    onclose: () => void;
  }
  let { view, subject, onclose }: Props = $props();

  /** The subject, with the user's choices. */
  let request = $derived<Params<"previewRules">>(subject);
  let hasAllFormats = $state(false);
  let writeError = $state("");
  const addresses = $derived(Array.from({ length: view.count }, (_, id) => addressOf(view, id)).join());
  /** Changes only with those updates of the pool that can change the rules. */
  const poolKey = $derived(
    JSON.stringify([
      addresses,
      view.raft?.length,
      view.findings.map(({ id, certainty, sides }) => [id, certainty, sides]),
    ]),
  );
  const reply = new LatestReply<RulesView>();
  const rules = $derived(reply.value);

  reply.follow(
    () => dashboard.ask("previewRules", request),
    () => poolKey,
  );

  function choose(change: typeof request): void {
    request = { ...request, ...change };
  }

  function answer({ placed = [], raftIsApart = request.raftIsApart ?? false }: RulesAnswers): void {
    choose({ placed: [...(request.placed ?? []), ...placed], raftIsApart });
  }

  function write(format: string, to: Params<"writeRules">["to"]): void {
    dashboard
      .ask("writeRules", { ...request, format, to })
      .catch((cause: unknown) => (writeError = (cause as Error).message));
  }

  /** Copied rules may be applied too, so no step may offer to open what they block. */
  function noteCopy(format: string): void {
    if (dashboard.pool.isLive && !IS_BROWSER) write(format, "list");
  }
</script>

<Dialog
  title={
    rules === undefined
      ? t`Block traffic`
      : t`Block traffic between ${rules.sides[0].name} and ${rules.sides[1].name}`
  }
  isWide
  {onclose}
>
  {#if reply.error || writeError}
    <p class="outage" role="alert">
      <Sentence text={reply.error || writeError} />
    </p>
  {/if}
  {#if rules !== undefined}
    {const { sides, caution, warnings, refusal, format, formats, scope, group, steps } = $derived(rules)}
    {#if caution !== ""}
      <p class="alarm" role="note">⚠ <Sentence text={caution} /></p>
    {/if}
    <div class="rules-sides">
      {#each sides as { name, count, members, drops }, index (index)}
        <div>
          <p><strong>{name}</strong> <span class="quiet">{countText(count, "member")}: {members}</span></p>
          {#each drops as drop, at (at)}<p>{t`Drops ${drop}`}</p>{/each}
        </div>
      {/each}
    </div>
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
    <Sheet sheet={{ warnings, groups: group ? [group] : [] }} oncopy={() => noteCopy(format)}>
      {#snippet choices()}
        <span>
          <label>
            {t`Firewall`}
            <select bind:value={() => format, (chosen: string) => choose({ format: chosen })}>
              {#each
                formats.filter(
                  (each) => hasAllFormats || each.isTested || each.id === format,
                ) as each (each.id)
              }
                <option value={each.id}>{each.isTested ? each.title : t`${each.title} (not tested)`}</option>
              {/each}
            </select>
          </label>
          <Button
            label={hasAllFormats ? t`Fewer` : t`More`}
            look="link"
            title={t`Formats that were not tested on real clusters`}
            onclick={() => (hasAllFormats = !hasAllFormats)}
          />
        </span>
        <label title={SCOPE_TEXTS[scope].detail}>
          {t`Block`}
          <select bind:value={() => scope, (chosen: RuleScope) => choose({ scope: chosen })}>
            {#each RULE_SCOPES as each (each)}<option value={each}>{SCOPE_TEXTS[each].label}</option>{/each}
          </select>
        </label>
      {/snippet}
      {#snippet buttons({ file = "" })}
        <Button
          label={t`Save in Workspace`}
          look="tool"
          needsPool
          needsEditor
          onclick={() => write(format, "workspace")}
        />
        <Button
          label={t`Open ${file}`}
          look="tool"
          needsPool
          needsEditor
          onclick={() => write(format, "document")}
        />
      {/snippet}
    </Sheet>
    {#if group !== undefined}
      <details>
        <summary>{t`How to apply it`}</summary>
        <ol>
          {#each steps as step (step)}
            <li><Sentence text={step} /></li>
          {/each}
        </ol>
      </details>
    {/if}
  {/if}
</Dialog>
