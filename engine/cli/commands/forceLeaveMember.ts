/** `lanekeeper force-leave NAME`: prints the one command that removes a failed member. */
import { t } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { clusterName, type RosterMember } from "../../diagnose/evidence/member.ts";
import { nodeOfWanName, wanName } from "../../protocol/products/wanNames.ts";
import { namesText } from "../../remediate/firewall/refusal.ts";
import type { Roster } from "../../remediate/firewall/roster.ts";
import { leaveOne, leavePasted, type NoLeave } from "../../remediate/forceLeave/leaveOne.ts";
import { PoolWords } from "../../service/advice/accessArguments.ts";
import {
  askForDead,
  readRoster,
  sourcesOf,
  type RosterOptions,
  type RosterSource,
} from "../input/rosterSource.ts";
import { verbatim } from "../secretGuard.ts";
import { warn } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";
import { printForget } from "./forgetInstance.ts";

/** A member, with the list that has it and the options that read that list. */
interface Listed {
  readonly member: RosterMember;
  readonly source: RosterSource;
  readonly options: RosterOptions;
}

export async function forceLeaveMember(name: string, options: RosterOptions): Promise<number> {
  const source = await readRoster({ ...options, takesRingPage: true }, askForDead);
  if (!source.ok) return exitWith(2, source.error);
  const { roster } = source.value;
  if (roster.kind === "ring") return printForget(source.value, name);

  const own = listedIn(source.value, options);
  const hasName = ({ member }: Listed): boolean => member.name === name;
  const here = own.find(hasName);
  if (here?.member.state === "failed") return printLeave(here);

  const wan = await listedInWan(source.value, options);
  const all = [...own, ...wan];
  const alike = all.filter((each) => otherName(each) === name);
  // ACLs may hide the member that is meant.
  const isOnlyOne = alike.length === 1 && all.every((each) => each.source.roster.isPartial !== true);
  const found = all.find(hasName) ?? (isOnlyOne ? alike[0] : undefined);
  const failed = failedText(roster, all);
  const commands = alike.filter(({ member }) => member.state === "failed").map(commandText);
  if (found !== undefined) return printLeave(found, [failed, ...commands]);

  const similar = all.filter((each) => alike.includes(each) || each.member.name.startsWith(`${name}.`));
  const hint =
    similar.length === 0 ? failed : t`Did you mean ${namesText(similar.map(({ member }) => member))}?`;
  if (similar.length + wan.length === 0 && hasWanPool(roster.kind) && roster.plane !== "wan")
    commands.push(
      t`If it is a server of another datacenter, run \`lanekeeper force-leave ${quoteIfNeeded(name)} URL\` with a server's URL.`,
    );
  return exitWith(1, [t`${roster.name} lists no member named ${name}. ${hint}`, ...commands].join(" "));
}

function listedIn(source: RosterSource, options: RosterOptions): Listed[] {
  return source.roster.members.map((member) => ({ member, source, options }));
}

/** A server's API has the WAN pool's list too. */
async function listedInWan({ roster, view }: RosterSource, given: RosterOptions): Promise<Listed[]> {
  if (!hasWanPool(roster.kind) || given.plane !== undefined || view?.info.attach !== "api") return [];

  const options = { ...given, plane: "wan" } as const;
  const wan = await readRoster(options);
  return wan.ok ? listedIn(wan.value, options) : [];
}

/** `web` for `web.dc1` in Nomad and in Consul's WAN pool, and `web.dc1` for `web` in its LAN pool. */
function otherName({ member, source: { roster } }: Listed): string | undefined {
  if (!hasRaft(roster.kind)) return undefined;
  const { name } = member;
  const cluster = clusterName(member);
  if (hasWanPool(roster.kind) && roster.plane !== "wan")
    return cluster === "" ? undefined : wanName(name, cluster);

  // A failed member may have lost its tags.
  return nodeOfWanName(name, cluster || name.slice(name.lastIndexOf(".") + 1));
}

function commandText({ member: { name }, source: { view }, options }: Listed): string {
  const from = sourcesOf(options);
  const words =
    view === undefined
      ? [...from.map(quoteIfNeeded), ...(options.plane ? ["--plane", options.plane] : [])].join(" ")
      : new PoolWords(from[0], { plane: "lan", ...options, cidr: [] }).reading(view);
  return t`If you mean ${name}, run \`lanekeeper force-leave ${quoteIfNeeded(name)} ${words}\`.`;
}

/** `otherNames` helps a user who has named a member that isn't failed, and may have meant another. */
function printLeave(listed: Listed, otherNames: readonly string[] = []): number {
  const { member, source } = listed;
  const { view, evidence } = source;
  const leave =
    view === undefined ? leavePasted(source, member, evidence) : leaveOne({ view, id: member.id });
  if (!leave.ok) {
    const others = member.state === "failed" ? [] : otherNames;
    return exitWith(1, [leave.error.text, ...nextCommand(listed, leave.error), ...others].join(" "));
  }

  warn(leave.value.advice);
  process.stdout.write(verbatim(`${leave.value.line}\n`));
  return 0;
}

function nextCommand({ member, source: { view }, options }: Listed, { kind }: NoLeave): string[] {
  if (kind === "runs" || kind === "left") return [];

  // A stray server may have taken over Raft, so only a runbook can say that it is safe to stop.
  const plan = `lanekeeper unmix plan --from URL --a OTHER_MEMBERS --b ${quoteIfNeeded(member.name)} -o unmix`;
  if (kind === "serverRuns") return [t`If it joined by mistake, a runbook removes it: \`${plan}\`.`];

  const from = sourcesOf(options);
  const check =
    view === undefined
      ? `diagnose ${from.map((file) => quoteIfNeeded(file)).join(" ")}`
      : `check-pool ${new PoolWords(from[0], { plane: "lan", ...options, cidr: [] }).checking(view)}`;
  return [t`To see what is wrong, run \`lanekeeper ${check}\`.`];
}

function failedText({ isPartial, exceededLimit }: Roster, all: readonly Listed[]): string {
  const failed = all.map(({ member }) => member).filter(({ state }) => state === "failed");
  const listed =
    failed.length === 0 ? t`No member is listed as failed.` : t`Listed as failed: ${namesText(failed)}.`;
  if (exceededLimit !== undefined) return t`${listed} ${exceededLimit.message}`;
  return isPartial === true ? t`${listed} ACLs may hide others: see --token-file.` : listed;
}
