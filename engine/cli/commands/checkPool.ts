/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import type { Command } from "commander";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { jsonText } from "../../base/json.ts";
import { joinMessages, t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { PoolAccess } from "../../io/network/attachRequest.ts";
import type { CheckReport, FirstLook } from "../../observe/check/report.ts";
import { hasTwoSides } from "../../view/findingKinds.ts";
import type { AttachRequest } from "../../view/poolProtocol.ts";
import { asOnePool } from "../../view/poolStatus.ts";
import { fromPublicKind } from "../../view/publicNames.ts";
import {
  apiOptions,
  askServersOption,
  cidrOption,
  formatOption,
  keyFileOption,
  kubeOptions,
  labelOption,
  POOL_FORMS,
  poolTypeOption,
  ringOption,
  viaOption,
} from "../options.ts";
import { exitWith, problemText, terminalOf, untilStopped, warn, streams, verdictLine } from "../terminal.ts";
import { apiOf, hasApi } from "../../io/network/apiAccess.ts";
import { PoolWords } from "../input/accessArguments.ts";
import { withDefaultPool } from "../input/poolArguments.ts";

interface CheckPoolOptions extends PoolAccess {
  readonly onePool?: boolean;
  readonly output: "text" | "json";
}

const EXIT_CODES = { healthy: 0, problem: 1, unknown: 2 } as const;

export function addCommand(program: Command): void {
  kubeOptions(apiOptions(program.command("check-pool")))
    .argument("[pool...]", `${POOL_FORMS}; or several gossip addresses of one pool`)
    .description(
      "find out whether a pool is all right: merges, servers that are down, blocked ports and splits",
    )
    .addOption(
      cidrOption("IP ranges of members that may be contacted; without it, only the given members are"),
    )
    .addOption(askServersOption())
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(poolTypeOption())
    .addOption(ringOption())
    .option("--one-pool", "the groups of members that look like two clusters are meant to share this pool")
    .addOption(formatOption())
    .addHelpText(
      "after",
      "\nIt doesn't join the pool, sends at most 50 requests a second, and ends within two minutes.\nGiven a gossip address and --cidr, it pings the members, and asks the servers who leads.\nThrough an API or --kube it pings no member, but reads Raft or the rings.",
    )
    .action(async (addresses: string[], options: CheckPoolOptions) => {
      process.exitCode = await untilStopped(
        (stopped) => runCheckPool(addresses, withDefaultPool(addresses, options), stopped),
        {
          ignoresClosedOutput: true,
        },
      );
    });
}

export async function runCheckPool(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<number> {
  const report = await (hasApi(options) || addresses.some((address) => apiOf(address) !== undefined)
    ? byApi(addresses, options)
    : byGossip(addresses, options, stopped));
  if (!report.ok) return exitWith(2, report.error);
  streams().stdout.write(
    options.output === "json"
      ? `${jsonText({ version: 1, ...report.value })}\n`
      : await reportText(report.value, new PoolWords(addresses[0], options)),
  );
  return EXIT_CODES[report.value.verdict];
}

async function reportText(report: CheckReport, words: PoolWords): Promise<string> {
  const { checkReportText } = await import("../../observe/check/reportText.ts");
  const { outcome } = report.assessment;
  const hasRunbook = report.findings.some(({ kind }) => hasTwoSides({ kind: fromPublicKind(kind) }));
  const next = t`After the first step, run \`lanekeeper observe ${words.observing()} --once\` to see how to separate the pools.`;
  const scope = outcome === "merged" && hasRunbook ? [...report.scope, next] : report.scope;
  const text = checkReportText({ ...report, scope }, terminalOf(streams().stdout));
  return `${hideSecrets(text)}\n${verdictLine(outcome)}\n`;
}

async function byGossip(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<Result<CheckReport, string>> {
  const { attachRequest, NAME_A_POOL } = await import("../../io/network/attachRequest.ts");
  const { checkPool, refusalToCheck } = await import("../../io/network/checkPool.ts");
  const { CHECKED_MAX } = await import("../../observe/check/plan.ts");
  const requests: AttachRequest[] = [];
  for (const address of addresses) {
    const request = await attachRequest(address, options);
    if (!request.ok) return request;
    requests.push(request.value);
  }
  const [first] = requests;
  if (first === undefined) return fail(NAME_A_POOL);
  if (requests.length > CHECKED_MAX)
    return fail(t`give the addresses of 1 to ${CHECKED_MAX} members, or --kube`);
  const request = { ...first, isOnePool: options.onePool, seeds: requests.map(({ seed }) => seed) };
  const refusal = refusalToCheck(request);
  if (refusal !== undefined) return fail(problemText(refusal));
  const report = await checkPool(request, stopped, options.output === "text" ? showFirstLook : undefined);
  return report.ok ? report : fail(problemText(report.error));
}

/** Without a terminal, only trouble is worth a message. */
function showFirstLook({ poolSize, troubles }: FirstLook): void {
  if (troubles.length > 0) warn(t`before the pings, the member list shows: ${joinMessages(troubles)}`);
  if (streams().stderr.isTTY === true)
    warn(t`${poolSize}{1 member is|# members are} listed. Checking, for up to two minutes…`);
}

async function byApi(
  [address, ...others]: readonly string[],
  options: CheckPoolOptions,
): Promise<Result<CheckReport, string>> {
  const { attachRequest } = await import("../../io/network/attachRequest.ts");
  const { attachPool } = await import("../../io/network/attach.ts");
  const { apiReport } = await import("../../observe/check/apiReport.ts");
  if (others.length > 0) return fail(t`give one URL, or only gossip addresses`);
  const request = await attachRequest(address, options);
  if (!request.ok) return request;
  if (options.cidr.length > 0)
    warn(t`note: --cidr needs a gossip address; through an API, no member is pinged`);
  const startedAtMs = Date.now();
  const pool = await attachPool(request.value);
  if (!pool.ok) return fail(problemText(pool.error));
  const view = pool.value.snapshot();
  await pool.value.detach();
  for (const problem of view.problems) if (problem.kind !== "partial") warn(problemText(problem));
  const howToPing = options.kube === undefined ? new PoolWords(address, options).howToPing(view) : undefined;
  return ok(
    apiReport(options.onePool === true ? asOnePool(view) : view, Date.now() - startedAtMs, howToPing),
  );
}
