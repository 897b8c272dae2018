<script lang="ts">
  /**
   * A list of findings: conclusions of the diagnosis about an observed pool, such as a flapping member, or a merge (two
   * pools have joined by mistake). Each is a card with its certainty and sentence, the members concerned, the advice on
   * what to do first, buttons, and the evidence. While a runbook (the guided procedure that separates merged pools) is
   * under way, its current step replaces a merge's advice.
   *
   * The list is used for the banner's further problems, in the details of a check such as "Servers", and on the
   * Separate page.
   *
   * A finding comes in two forms: `live.finding` has the member ids of the pool in which it was made, and `live.shown`
   * those of the cluster's combined member list (`whole.view`). `own` is the pool that the dashboard was opened for.
   */
  import { firstContact } from "../../../engine/view/separation/mergeSummary.ts";
  import { isAboutHealth, isMerge } from "../../../engine/view/kinds/findingKinds.ts";
  import { withAcceptCommand } from "../../../engine/view/text/commandWords.ts";
  import { compareNames } from "../../../engine/view/text/nameOrder.ts";
  import { isCompared, type LiveProblem } from "../../../engine/view/report/places.ts";
  import type { Problem } from "../../../engine/view/report/report.ts";
  import { shownName, stateOf, type FindingRow, type PoolView } from "../../../engine/view/pool/poolView.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import { clockText } from "../../../engine/view/text/formatting.ts";
  import Button from "../../controls/Button.svelte";
  import Sentence from "../../controls/Sentence.svelte";
  import StateBadge from "../../controls/StateBadge.svelte";
  import { t } from "../../l10n.ts";
  import JoinLines from "../../remediation/JoinLines.svelte";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { CERTAINTY_LABELS, toBeCertainText } from "../../words.ts";
  import { hasJoinLines, leadsWithButtons, runbookStepFor } from "./findingActions.ts";
  import AcceptButton from "./AcceptButton.svelte";
  import FindingButtons from "./FindingButtons.svelte";
  import OpenPortsButton from "./OpenPortsButton.svelte";
  import TestStep from "./TestStep.svelte";

  interface Props {
    whole: WholeCluster;
    findings: readonly LiveProblem[];
    /**
     * The problem that the page's headline is about. Its card omits the advice, and for a merge also the buttons, because
     * the banner has those.
     */
    lead?: Problem | undefined;
  }
  let { whole, findings, lead }: Props = $props();
  const { view, own } = $derived(whole);

  const FINDINGS_MAX = 5;
  const NAMED_MAX = 5;
  const { pool, remedy } = dashboard;
  let isAllShown = $state(false);

  /**
   * A unique key for the list. Findings that come from comparing this pool with other observed pools can share an id,
   * so they are keyed by their position.
   */
  function keyOf({ live }: LiveProblem): string | number {
    return isCompared(live) ? findings.findIndex((each) => each.live === live) : live.shown.id;
  }

  function namedMembers(of: PoolView, { members }: FindingRow): FindingRow["members"] {
    return members.slice(0, NAMED_MAX).sort((a, b) => compareNames(shownName(of, a), shownName(of, b)));
  }
</script>

<ul class="findings">
  {#each isAllShown ? findings : findings.slice(0, FINDINGS_MAX) as problem (keyOf(problem))}
    {const source = $derived(problem.live)}
    {const finding = $derived(source.shown)}
    {const { certainty, members, evidence } = $derived(finding)}
    {const isOwn = $derived(source.view === own)}
    {const contact = $derived(
      isMerge(finding) && isOwn && !isCompared(source)
        ? firstContact(own, finding, pool.log.fromMs)
        : undefined,
    )}
    {const runbookStep = $derived(runbookStepFor(finding, whole, remedy.runbook))}
    {const revives = $derived(finding.brief?.step[0]?.revives)}
    <li class="finding is-{problem.tone}">
      <p class="finding-sentence">
        <span class="certainty certainty-{certainty}">{CERTAINTY_LABELS[certainty]}</span>
        <Sentence text={finding.sentence} />
      </p>
      <p class="finding-facts quiet">
        {#each namedMembers(source.view, source.finding) as id (id)}
          {const row = $derived(whole.rowOf({ view: source.view, id }))}
          {const state = $derived(source.view.columns.state[id])}
          {const isDisputed = $derived(isOwn && state !== view.columns.state[id])}
          <span>
            <Button
              label={shownName(source.view, id)}
              look="link"
              onclick={() => dashboard.openMember(row)}
            />
            <StateBadge state={stateOf(state)} suffix={isDisputed ? t`in ${own.info.name}` : ""} />
          </span>
        {/each}
        {#if members.length > NAMED_MAX}<span>{t`and ${members.length - NAMED_MAX} more`}</span>{/if}
        {#if !isOwn}
          <span>
            {source.view.info.plane === "wan" ? t`in the WAN pool` : t`in ${source.view.info.name}`}
          </span>
        {/if}
        <span>
          {contact !== undefined && contact.atMs === undefined
            ? t`since before observing began at ${clockText(pool.log.fromMs)}`
            : t`since ${clockText(finding.sinceMs)}`}
          {#if contact?.through !== undefined}· {t`probably through ${contact.through}`}{/if}
        </span>
      </p>
      {#if runbookStep !== undefined && problem !== lead}
        <p>
          <strong>{t`Current step of the runbook:`}</strong>
          <Sentence text={runbookStep} />
        </p>
      {:else if finding.firstStep !== "" && problem !== lead}
        <p>
          <strong>{t`First step:`}</strong>
          {#if revives !== undefined && dashboard.cluster !== undefined && pool.isLive}
            <TestStep cluster={dashboard.cluster} agents={revives} />
          {:else}
            <Sentence text={withAcceptCommand(finding.firstStep, dashboard.report.acceptCommand)} />
          {/if}
          <OpenPortsButton {problem} />
          <AcceptButton {problem} />
        </p>
      {/if}
      {#if finding.toBeCertain !== ""}
        <p class="quiet">
          <Sentence text={toBeCertainText(source.view, source.finding)} />
        </p>
      {/if}
      {#if problem !== lead || !leadsWithButtons(finding)}
        {#if remedy.current.joinLines && hasJoinLines(finding, whole)}
          <JoinLines found={remedy.current.joinLines} />
        {/if}
        <FindingButtons {finding} {whole} />
      {/if}
      {#if evidence.length > 0}
        <details class="quiet" open={isAboutHealth(finding)}>
          <summary>{t`Evidence`}</summary>
          <ul>
            {#each evidence as line, at (at)}
              <li><Sentence text={line} /></li>
            {/each}
          </ul>
        </details>
      {/if}
    </li>
  {/each}
</ul>
{#if findings.length > FINDINGS_MAX && !isAllShown}
  <Button label={t`All ${findings.length} Findings`} onclick={() => (isAllShown = true)} />
{/if}
