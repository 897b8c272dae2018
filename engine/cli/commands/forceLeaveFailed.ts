/** `lanekeeper force-leave --failed`: prints one command for each failed client of a live cluster. */
import { existsSync } from "node:fs";
import { t } from "../../base/message.ts";
import { commentText } from "../../remediate/firewall/plainText.ts";
import { cleanUpSheet } from "../../remediate/forceLeave/cleanUp.ts";
import { isRingView } from "../../view/members/ringRoles.ts";
import { readCluster, type ReadClusterOptions } from "../input/readCluster.ts";
import { readRoster, sourcesOf } from "../input/rosterSource.ts";
import { verbatim } from "../secretGuard.ts";
import { warn } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";
import { printForget } from "./forgetInstance.ts";

export async function forceLeaveFailed(options: ReadClusterOptions): Promise<number> {
  if (sourcesOf(options).some((source) => source === "-" || existsSync(source)))
    return fromPastedText(options);

  const cluster = await readCluster(options, { asksMembers: true });
  if (!cluster.ok) return exitWith(2, cluster.error);
  const { whole, report } = cluster.value;
  if (isRingView(whole.own)) return printForget({ view: whole.own });

  const { summary, warnings, groups, notes } = cleanUpSheet(whole, report);
  warn(summary);
  for (const { where, lines } of groups)
    process.stdout.write(verbatim(`# ${commentText(where)}:\n${lines.join("\n")}\n\n`));
  for (const text of [...warnings, ...notes]) warn(text);
  return groups.length > 0 ? 0 : 1;
}

async function fromPastedText(options: ReadClusterOptions): Promise<number> {
  const source = await readRoster({ ...options, takesRingPage: true });
  if (!source.ok) return exitWith(2, source.error);
  return source.value.roster.kind === "ring"
    ? printForget(source.value)
    : exitWith(
        2,
        t`--failed needs a live cluster. With a file, name one member: \`lanekeeper force-leave NAME FILE\``,
      );
}
