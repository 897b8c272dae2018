<script lang="ts">
  /** The gossip messages, live. Listens only while this is shown and not paused. */
  import { untrack } from "svelte";
  import { memberRow, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Choices from "../controls/Choices.svelte";
  import HowToRead from "../controls/HowToRead.svelte";
  import { fieldLabel } from "../controls/toolkit.ts";
  import { t } from "../l10n.ts";
  import { shownIds } from "../members/order.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { chosenLines, Endpoints, linesJson, listen, withMessages, type MessageLine } from "./lines.ts";
  import MessageDetails from "./MessageDetails.svelte";
  import MessageTable from "./MessageTable.svelte";
  import { GROUPS, HEARD, type WireCategory } from "./words.ts";

  let { view }: { view: PoolView } = $props();

  const endpoints = new Endpoints();
  let lines = $state.raw<readonly MessageLine[]>([]);
  let leftOut = $state(0);
  let problem = $state("");
  let group = $state<WireCategory>("all");
  let text = $state("");
  let isPaused = $state(false);
  let chosen = $state.raw<MessageLine | undefined>();

  const { filter, moment } = dashboard;
  const [isHeard, whose] = $derived(HEARD[view.info.attach]);
  const isPast = $derived(moment.atMs !== undefined);
  /** The address of the only member that matches the shared filter, if any. Only its messages are captured. */
  const only = $derived.by(() => {
    if (filter.filter.isEmpty) return undefined;
    const [id, ...others] = shownIds(view, filter.filter, false);
    return id === undefined || others.length > 0 ? undefined : memberRow(view, id).address || undefined;
  });
  const shown = $derived(
    chosenLines(lines, {
      group,
      text,
      isShown: filter.filter.isEmpty ? undefined : (id) => filter.filter.matches(view, id),
    }),
  );

  $effect(() => {
    if (!isHeard || isPaused || isPast) return;

    const member = only;
    return untrack(() =>
      listen(
        {
          ask: (request) => dashboard.ask("wireMessages", request),
          onAnswer: (answer) => {
            problem = answer.kind === "unknown" ? answer.reason : "";
            if (answer.kind === "unknown") return;
            leftOut += answer.leftOut;
            lines = withMessages(lines, answer.messages, view, endpoints);
          },
          fail: dashboard.showError,
          later: (action, ms) => void setTimeout(action, ms),
          isSeen: () => document.visibilityState === "visible",
        },
        member,
      ),
    );
  });

  function clear(): void {
    lines = [];
    leftOut = 0;
    chosen = undefined;
  }

  function oninput({ target }: Event): void {
    if (target !== null && "value" in target) text = String(target.value);
  }
</script>

<div class="messages-page">
  {#if !isHeard}
    <div class="notice"><p>{whose}</p></div>
  {:else if isPast}
    <div class="notice">
      <p>{t`Messages are shown live and aren't stored, so there are none for a past moment.`}</p>
    </div>
  {:else}
    <div class="message-tools">
      <Choices label={t`Kinds of messages`} choices={GROUPS} bind:chosen={group} />
      <vscode-text-field
        role="presentation"
        placeholder={t`Text, such as suspect`}
        {@attach fieldLabel(t`Only messages with this text`)}
        value={text}
        {oninput}
      ></vscode-text-field>
      <div class="tools">
        <Button
          label={isPaused ? t`Resume Messages` : t`Pause Messages`}
          onclick={() => (isPaused = !isPaused)}
        />
        <Button label={t`Clear`} onclick={clear} />
        <Button label={t`Copy as JSON`} onclick={() => dashboard.copy(linesJson(shown))} />
      </div>
      <p class="quiet">
        {#if problem !== ""}
          {problem}
        {:else if isPaused}
          {t`Paused. Messages sent while paused won't be shown.`}
        {:else}
          {whose}
        {/if}
        {#if leftOut > 0}
          {leftOut === 1
            ? t`1 message was skipped because too many arrived at once.`
            : t`${wholeText(leftOut)} messages were skipped because too many arrived at once.`}
          {#if only === undefined}{t`Filter to one member to capture only its messages.`}{/if}
        {/if}
      </p>
    </div>
    <div class="members-page">
      {#if shown.length === 0}
        <div class="notice">
          <p role="status">
            {#if lines.length > 0}
              {t`No message matches.`}
            {:else if isPaused}
              {t`No messages received.`}
            {:else if dashboard.cluster?.state === "paused"}
              {t`Simulated time is paused.`}
            {:else}
              {t`Waiting for messages …`}
            {/if}
          </p>
        </div>
      {:else}
        <MessageTable
          lines={shown}
          {chosen}
          onchoose={(line: MessageLine | undefined) => (chosen = line)}
          onpause={() => (isPaused = !isPaused)}
        />
      {/if}
      {#if chosen !== undefined}
        <MessageDetails line={chosen} onclose={() => (chosen = undefined)} />
      {/if}
    </div>
    <HowToRead>
      {t`A ping and its ack share a number. If no ack arrives, other members are asked to ping the target.
      If they get no answer either, the target is suspected, and marked as failed unless it refutes in time.
      Gossip travels inside these messages. A push/pull exchanges full member lists over TCP.`}
    </HowToRead>
  {/if}
</div>
