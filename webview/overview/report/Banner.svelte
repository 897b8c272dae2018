<script lang="ts">
  /**
   * The top of the Overview page: what is wrong, since when, why, and what to click. Only a long caution changes its height. The whole
   * advice and the further problems open in a drawer. `banner.ts` chooses the parts.
   */
  import { MediaQuery } from "svelte/reactivity";
  import { durationText, escapeControlChars, momentText } from "../../../engine/view/text/formatting.ts";
  import { liveAmong } from "../../../engine/view/report/places.ts";
  import { toneOf, type Report } from "../../../engine/view/report/report.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import Drawer from "../../controls/Drawer.svelte";
  import Sentence from "../../controls/Sentence.svelte";
  import { clusterStateOf } from "../../feeds/cards.ts";
  import { SteadyHeadline } from "../../feeds/steady.ts";
  import { t, textOf } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { KIND_SIGNS, TONE_KINDS } from "../signs.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";
  import { furtherProblems, leadIn, mainButtonOf, secondLine, withoutCommand } from "./banner.ts";
  import Beside from "./Beside.svelte";
  import { kindOf } from "./checkMarks.ts";
  import MainButtons from "./MainButtons.svelte";
  import NextStep from "./NextStep.svelte";
  import Problems from "./Problems.svelte";

  let { report, whole, nowMs }: { report: Report; whole: WholeCluster; nowMs: number } = $props();

  /** From this width on, the advice and the checks stand beside the picture. */
  const wide = new MediaQuery("min-width: 1240px");

  const steady = new SteadyHeadline();
  const worded = $derived(dashboard.pool.isLive ? steady.next(report, Date.now()) : textOf(report.headline));
  const { stopped } = $derived(dashboard.pool);
  const kind = $derived(stopped ? "stopped" : kindOf(report));
  const isCritical = $derived(!stopped && clusterStateOf(report) === "critical");
  const headline = $derived(stopped?.reason.replace(/\.$/, "") ?? escapeControlChars(worded));
  /** Without its process, the page hears nothing of the cluster, and must not blame the members for that. */
  const { isOffline } = $derived(dashboard.service);
  const isOld = $derived(isOffline || stopped !== undefined);
  const why: ReturnType<typeof secondLine> = $derived.by(() => {
    if (!isOld) return secondLine(report);
    const text = stopped
      ? t`This is its last known state.`
      : t`Lanekeeper has stopped or can't be reached, so this is the last known state.`;
    return [{ text, isReason: true }];
  });
  const [advice = "", cautions = ""] = $derived(
    [false, true].map((isCaution) =>
      why
        .filter(({ caution }) => (caution !== undefined) === isCaution)
        .map(withoutCommand)
        .join(" "),
    ),
  );
  const main = $derived(mainButtonOf(report, dashboard.pool.isLive ? dashboard.cluster : undefined));
  const further = $derived(furtherProblems(report));
  /** Findings that are harmless or out of date, such as a member that only this machine can't reach. */
  const notes = $derived(liveAmong(report.notes));

  const time = $derived.by(() => {
    // `lead` is the trouble that the headline is about. Its `goodSinceMs` is set once it has begun to recover.
    const { lead, leadSinceMs: sinceMs, pool } = dashboard;
    if (sinceMs === undefined || !pool.isLive || stopped) return "";

    const goodSinceMs = lead?.goodSinceMs;
    const start = momentText(Math.min(sinceMs, goodSinceMs ?? sinceMs), nowMs);
    return goodSinceMs === undefined
      ? t`Seen since ${start}.`
      : t`Began at ${start}, and lasted ${durationText(goodSinceMs - sinceMs)}.`;
  });

  type Opened = "step" | "further" | undefined;
  let opened = $state<Opened>();
  const hasStep = $derived(
    !isOld && leadIn(report) !== undefined && (report.step.length > 0 || main === "question"),
  );
  /** A browser has no button for these, so it leads to the advice, which has the command. */
  const NEEDS_EDITOR = ["question", "merge", "finding", "setKey"];
  const isStepMain = $derived(main === "step" || (IS_BROWSER && hasStep && NEEDS_EDITOR.includes(main)));
  const hasFurther = $derived(!isOld && further.length + notes.length > 0);
  // A drawer whose news is over must not spring open with the next news.
  $effect(() => {
    if (opened === "step" ? !hasStep || wide.current : !hasFurther) opened = undefined;
  });

  function toggles(part: Opened) {
    return { "aria-expanded": opened === part, onclick: () => (opened = opened === part ? undefined : part) };
  }
</script>

{#snippet step()}<NextStep {report} {whole} {main} />{/snippet}

<div class="with-drawer">
  <section
    class={["banner", `kind-${kind}`, { "is-critical": isCritical }]}
    aria-label={t`State of the cluster`}
  >
    <div class="headline kind-{kind}">
      <span class="headline-sign" aria-hidden="true">{KIND_SIGNS[kind]}</span>
      <h2 title={headline}><Sentence text={headline} /></h2>
    </div>
    <p class="banner-why" title={`${cautions} ${advice}`.trim()}>
      {#if time !== ""}
        <span class="banner-when"><span class="banner-time">{time}</span></span>
      {/if}
      {#if cautions !== ""}
        <span class="is-caution"><Sentence text={cautions} /></span>
      {/if}
      {#if advice !== ""}
        <span class="banner-advice">
          <span class={why[0]?.isReason ? "banner-reason" : "banner-step"}><Sentence text={advice} /></span>
        </span>
      {/if}
    </p>
    <p class="banner-links">
      {#if hasStep && !isStepMain && !wide.current}
        <Button label={t`What to Do`} look="link" {...toggles("step")} />
      {/if}
      {#if hasFurther}
        <Button
          label={
            further.length > 0
              ? t`${further.length}{1 more problem|# more problems}`
              : t`${notes.length}{1 note|# notes}`
          }
          look="link"
          class="count kind-{TONE_KINDS[toneOf(further)]}"
          {...toggles("further")}
        />
      {/if}
    </p>
    <div class="banner-buttons">
      {#if stopped}
        <Button
          label={stopped.again}
          look="tool"
          class="is-primary"
          onclick={() => dashboard.send("poolCommand", { command: "observe" })}
        />
      {:else if !isStepMain}
        <MainButtons {main} {report} {whole} />
      {:else if !wide.current}
        <Button label={t`What to Do`} look="tool" class="is-primary" {...toggles("step")} />
      {/if}
    </div>
  </section>
  {#if opened === "step"}
    <Drawer label={t`What to do`} onclose={() => (opened = undefined)}>{@render step()}</Drawer>
  {:else if opened === "further"}
    <Drawer label={t`Further problems`} onclose={() => (opened = undefined)}>
      <Problems problems={[...further, ...notes]} />
    </Drawer>
  {/if}
</div>
{#if wide.current}<Beside {report} {whole} step={hasStep ? step : undefined} />{/if}
