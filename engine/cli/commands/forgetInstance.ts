/** What `lanekeeper force-leave` prints for a ring: the commands that forget its dead instances. */
import { listed, t, textOf } from "../../base/message.ts";
import { NO_EVIDENCE, type Evidence } from "../../diagnose/evidence/evidence.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { deadInstances } from "../../diagnose/evidence/rings.ts";
import { forgetByHand, forgetLines, RING_WAY } from "../../diagnose/steps/steps.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import { verbatim } from "../secretGuard.ts";
import { warn } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";

interface RingSource {
  readonly view: PoolView | undefined;
  readonly evidence?: Evidence;
}

/** Without a name, it prints a command for each dead instance. */
export function printForget({ view, evidence = NO_EVIDENCE }: RingSource, name?: string): number {
  const all = view === undefined ? deadInstances(evidence) : (view.deadInstances ?? []);
  if (all.length === 0 && name !== undefined)
    return exitWith(1, t`${name} isn't listed as unhealthy in a ring, so there is nothing to remove.`);
  if (all.length === 0) return exitWith(1, t`No unhealthy instance was seen in a ring. ${RING_WAY}`);

  const wanted = all.filter(({ id }) => name === undefined || id === name || id === hostOf(name));
  if (wanted.length === 0)
    return exitWith(
      1,
      t`${name ?? ""} isn't listed as unhealthy. These are: ${listed([...new Set(all.map(({ id }) => id))], 10)}.`,
    );

  const unasked = [...new Set(wanted.filter(({ isUnasked }) => isUnasked).map(({ id }) => id))];
  if (unasked.length > 0)
    warn(
      t`${listed(unasked)} ${unasked.length}{wasn't|weren't} asked. Don't forget an instance of yours that runs: it is only cut off.`,
    );
  const lines = forgetLines(wanted);
  warn(
    lines.length === 0
      ? t`If an instance can come back, start it again. If it is gone for good, forget it on its ring's page.`
      : t`If an instance can come back, start it again: it may have data that was never flushed. If it is gone for good, run this, with your own HTTP port if that differs:`,
  );
  for (const line of lines) process.stdout.write(verbatim(`${line}\n`));
  const byHand = forgetByHand(wanted);
  if (byHand !== "") warn(textOf(byHand));
  return lines.length > 0 ? 0 : 1;
}
