/**
 * `lanekeeper check-pool`: pings the members of a pool, asks them to ping each other, and names what is
 * wrong. Exit codes: 0 healthy, 1 a problem, 2 can't tell or wrong use.
 */
import type { Command } from "commander";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { jsonText } from "../../base/json.ts";
import { t } from "../../base/message.ts";
import type { PoolAccess } from "../../io/network/attachRequest.ts";
import type { AttachRequest } from "../../view/poolProtocol.ts";
import {
  cidrOption,
  formatOption,
  keyFileOption,
  labelOption,
  poolTypeOption,
  ringOption,
  viaOption,
} from "../options.ts";
import { exitWith, problemText, terminalOf, untilStopped, warn } from "../terminal.ts";

interface CheckPoolOptions extends PoolAccess {
  readonly output: "text" | "json";
}

const EXIT_CODES = { healthy: 0, problem: 1, unknown: 2 } as const;

export function addCommand(program: Command): void {
  program
    .command("check-pool")
    .argument("<host:port...>", "gossip addresses of one or more members of one pool")
    .description("find blocked ports and links, and splits, by pings to and between the members")
    .addOption(
      cidrOption("IP ranges of members that may be contacted; without it, only the given members are"),
    )
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(poolTypeOption())
    .addOption(ringOption())
    .addOption(formatOption())
    .action(async (addresses: string[], options: CheckPoolOptions) => {
      process.exitCode = await untilStopped((stopped) => runCheckPool(addresses, options, stopped), {
        ignoresClosedOutput: true,
      });
    });
}

async function runCheckPool(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<number> {
  const { attachRequest } = await import("../../io/network/attachRequest.ts");
  const { checkPool, refusalToCheck } = await import("../../io/network/checkPool.ts");
  const { CHECKED_MAX } = await import("../../observe/check/plan.ts");
  const { describeCheck } = await import("../../observe/check/poolCheck.ts");
  const { checkReportText } = await import("../../observe/check/reportText.ts");
  const requests: AttachRequest[] = [];
  for (const address of addresses) {
    const request = await attachRequest(address, options);
    if (!request.ok) return exitWith(2, request.error);
    requests.push(request.value);
  }
  const [first] = requests;
  if (first === undefined || requests.length > CHECKED_MAX)
    return exitWith(2, t`give the addresses of 1 to ${CHECKED_MAX} members`);
  const request = { ...first, seeds: requests.map(({ seed }) => seed) };
  const refusal = refusalToCheck(request);
  if (refusal !== undefined) return exitWith(2, problemText(refusal));
  for (const sentence of describeCheck(first.kind)) warn(sentence);
  warn(
    options.cidr.length === 0
      ? t`Only the given addresses are contacted. To check the other members too, add --cidr.`
      : t`Only the given addresses and members in ${options.cidr.join(", ")} are contacted.`,
  );
  const report = await checkPool(request, stopped);
  if (!report.ok) return exitWith(2, problemText(report.error));
  process.stdout.write(
    options.output === "json"
      ? `${jsonText({ version: 1, ...report.value })}\n`
      : hideSecrets(checkReportText(report.value, terminalOf(process.stdout))),
  );
  return EXIT_CODES[report.value.verdict];
}
