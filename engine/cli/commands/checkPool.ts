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
import { exitWith, problemText, terminalOf, untilStopped } from "../terminal.ts";

interface CheckPoolOptions extends PoolAccess {
  readonly output: "text" | "json";
}

const CLEAR_LINE = "\r\u001B[K";
const EXIT_CODES = { healthy: 0, problem: 1, unknown: 2 } as const;

export function addCommand(program: Command): void {
  program
    .command("check-pool")
    .argument("<host:port...>", "gossip addresses of one or more members of one pool")
    .description("find servers that are down, blocked ports and splits, by pings to and between the members")
    .addOption(
      cidrOption("IP ranges of members that may be contacted; without it, only the given members are"),
    )
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(poolTypeOption())
    .addOption(ringOption())
    .addOption(formatOption())
    .addHelpText(
      "after",
      "\nIt doesn't join the pool, sends at most 50 requests a second, and ends within two minutes.",
    )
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
  // On a terminal, the answer takes the place of this line.
  const { stderr } = process;
  if (stderr.isTTY) stderr.write(t`Checking, for up to two minutes…`);
  const report = await checkPool(request, stopped);
  if (stderr.isTTY) stderr.write(CLEAR_LINE);
  if (!report.ok) return exitWith(2, problemText(report.error));
  process.stdout.write(
    options.output === "json"
      ? `${jsonText({ version: 1, ...report.value })}\n`
      : hideSecrets(checkReportText(report.value, terminalOf(process.stdout))),
  );
  return EXIT_CODES[report.value.verdict];
}
