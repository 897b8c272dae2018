/**
 * Joining a pool as an observer: checks that joining is allowed, asks for a name, explains the
 * consequences, and has the user type the pool's name as consent. Only then does a member replace the guest.
 */
import { hostname } from "node:os";
import { MEMBER_NAME, refusalOfPool } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS, SETTINGS } from "../contributions.ts";
import { onCommand } from "../log.ts";
import { poolInfo, type KnownPool } from "../pools/pool.ts";
import { poolItem, type PoolArgument } from "../pools/poolPick.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Sessions } from "../pools/sessions.ts";
import { askText, cancellable, chooseOne, askInDialog } from "../quickInput.ts";
import { readSettings } from "../settings.ts";

export function registerJoin(sessions: Sessions): void {
  onCommand(COMMANDS.joinPool, async (row?: PoolArgument) => {
    if (!readSettings().allowsMember) throw new Error(forbidden());
    const session = await chooseGuest(sessions, row);
    if (session !== undefined) await joinPool(sessions, session);
  });
}

/** The rows that *Observe Pool…* offers for joining. */
export function joinChoices(sessions: Sessions) {
  return (readSettings().allowsMember ? guestsOf(sessions) : []).map(({ pool }) => ({
    label: t`$(sign-in) Join ${pool.name} as Observer…`,
    detail: t`Adds a member, which receives user events and suspicions as they spread. Asks first.`,
    poolId: pool.id,
  }));
}

function guestsOf(sessions: Sessions): PoolSession[] {
  return sessions.named().filter(({ role, pool }) => role === "guest" && pool.api === undefined);
}

async function joinPool(sessions: Sessions, { pool, view }: PoolSession): Promise<void> {
  const refusal = refusalOfPool(view?.info ?? poolInfo(pool));
  if (refusal !== undefined) throw new Error(t`${refusal.message} ${refusal.advice}`);
  const name = await askName(pool);
  if (name === undefined) return;
  const answer = await cancellable(
    t`Checking whether ${pool.name} can be joined. Nothing is joined yet`,
    (cancel) => sessions.planJoin(pool, name, cancel),
  );
  if (answer === undefined) return;
  if (!answer.ok) throw new Error(t`${answer.problem.message} ${answer.problem.advice}`);
  const { planned } = answer;
  if (await hasConsent(pool, planned.plan)) await sessions.join(pool, planned);
  else await planned.drop();
}

/** A pool that is observed as a guest: the row's, the only one, or the one that the user picks. */
async function chooseGuest(
  sessions: Sessions,
  row: PoolArgument | undefined,
): Promise<PoolSession | undefined> {
  const offered = guestsOf(sessions).filter(({ pool }) => row === undefined || pool.id === row.poolId);
  if (offered.length === 0) throw new Error(onlyGuests());
  return chooseOne(offered, t`Which pool? Nothing is joined yet.`, ({ pool }) => poolItem(pool));
}

function askName(pool: KnownPool): Thenable<string | undefined> {
  return askText({
    title: t`Join ${pool.name} as Observer`,
    prompt: t`Name under which all members will list this machine. Nothing is joined yet`,
    value: `observer-${hostname().replace(/[^A-Za-z0-9-]/g, "-")}`,
    validateInput: (value) =>
      MEMBER_NAME.test(value) ? undefined : t`Use up to 128 letters, digits, dots, and dashes.`,
  });
}

/**
 * Asks twice, so that no one joins by accident: a modal dialog with all consequences, then the pool's name.
 */
async function hasConsent(
  pool: KnownPool,
  plan: { readonly name: string; readonly consequences: string },
): Promise<boolean> {
  const detail = plan.consequences.replaceAll("\n", "\n\n");
  if (!(await askInDialog(t`Join ${pool.name} as ${plan.name}?`, detail, t`Continue…`))) return false;
  const typed = await askText({
    title: t`Join ${pool.name} as ${plan.name}`,
    prompt: t`Type the name of the pool, ${pool.name}, to join it now`,
    validateInput: (value) => (value === pool.name ? undefined : t`To join, enter exactly ${pool.name}.`),
  });
  return typed === pool.name;
}

function forbidden(): string {
  return t`Joining pools is turned off on this machine (lanekeeper.${SETTINGS.allowMember}). Observe as a guest instead: it shows the members and adds none.`;
}

function onlyGuests(): string {
  return t`To join a pool, first observe it as a guest through its gossip port. You can't join through an agent's API, and you can't join the same pool twice.`;
}
