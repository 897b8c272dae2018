<script lang="ts">
  /** What can be done with one member, in one row. In a test cluster, that includes stopping and starting it. */
  import { addressOf, memberName, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { actionsOn, agentName } from "../../engine/view/testCluster/testMembers.ts";
  import Button from "../controls/Button.svelte";
  import MoreMenu from "../controls/MoreMenu.svelte";
  import { t } from "../l10n.ts";
  import type { MemberCommand, Params } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";

  let { view, id }: { view: PoolView; id: MemberId } = $props();

  const WORDS = {
    stop: { label: t`Stop`, title: t`End it at once, as a crash does` },
    pause: { label: t`Pause`, title: t`Freeze its process, as SIGSTOP does` },
    start: { label: t`Start`, title: t`Let it run again` },
  };

  const { cluster, pool } = $derived(dashboard);
  const agent = $derived(agentName(memberName(view, id)));
  const address = $derived(addressOf(view, id));
  const actions = $derived(cluster === undefined ? [] : actionsOn(cluster, agent));
  const isRunning = $derived(actions.includes("pause"));
  const canPing = $derived(
    !IS_BROWSER && !view.info.isForwarded && pool.playback === undefined && pool.lack?.kind !== "detached",
  );

  function act(action: Params<"actOnAgents">["action"]): () => void {
    return () => dashboard.send("actOnAgents", { action, agents: [agent] });
  }

  function run(command: MemberCommand): () => void {
    return () => dashboard.send("memberCommand", { command, pool: view.info.id, member: id });
  }
</script>

<div class="offers-row">
  {#if canPing}
    <Button
      label={t`Ping`}
      look="tool"
      title={t`Send one ping over TCP from this machine`}
      onclick={run("ping")}
    />
  {/if}
  <!-- Keyed by position, so that the focus stays when Pause becomes Start. -->
  {#each actions.filter((action) => action !== "log") as action, at (at)}
    <Button {...WORDS[action]} look="tool" onclick={act(action)} />
  {/each}
  <MoreMenu
    label={t`More actions for this member`}
    actions={[
      canPing && { label: t`Ping from…`, run: run("pingFrom") },
      address !== "" && { label: t`Copy Address`, run: () => dashboard.copy(address) },
      actions.includes("log") && { label: t`Open Log`, run: act("log") },
      isRunning && { label: t`Leave`, run: act("leave") },
      isRunning && { label: t`Restart`, run: act("restart") },
      isRunning && cluster?.runs !== "real" && { label: t`Disconnect`, run: act("disconnect") },
    ]}
  />
</div>
