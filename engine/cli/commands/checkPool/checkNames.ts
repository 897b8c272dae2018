/** `check-pool --all`, or with several names: checks the clusters at the same time, and prints one row for each. */
import { Writable } from "node:stream";
import type { Block } from "../../../base/document.ts";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { jsonText } from "../../../base/json.ts";
import { t } from "../../../base/message.ts";
import type { Result } from "../../../base/result.ts";
import { toTerminal } from "../../../base/terminal.ts";
import { clusterRow, unreadRow, worstFirst, type ClusterRow } from "../../../incidents/clusterRows.ts";
import { wholeText } from "../../../view/text/formatting.ts";
import { makeReport, type Readings } from "../../../judge/makeReport.ts";
import { NameComparison } from "../../../observe/cluster/nameComparison.ts";
import { WholeCluster } from "../../../view/cluster/wholeCluster.ts";
import type { FindingRow } from "../../../view/pool/poolView.ts";
import { CHECK_CODES, toCheckVerdict, worstCheckCode } from "../../../view/report/verdicts.ts";
import {
  checkCluster,
  reportJson,
  type CheckedCluster,
  type CheckPoolOptions,
} from "../../input/checkCluster.ts";
import type { NamedCluster } from "../../../service/watch/namedClusters.ts";
import { redirectedStreams, streams } from "../../../io/log.ts";
import { terminalOf } from "../../terminal.ts";

interface CheckedName {
  readonly name: string;
  /** What a command needs to reach this cluster. Undefined for a bad entry. */
  readonly words?: string | undefined;
  readonly checked: Result<CheckedCluster, string>;
}

interface CheckedRow extends ClusterRow {
  /** The command that prints its whole report. Absent if there is none. */
  readonly next?: string;
  readonly verdict: keyof typeof CHECK_CODES;
  readonly check?: unknown;
  readonly skipsPauses?: boolean | undefined;
}

export async function checkNames(
  clusters: readonly NamedCluster<CheckPoolOptions>[],
  { format, failOn }: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<number> {
  const all = await Promise.all(clusters.map((cluster) => checkQuietly(cluster, stopped)));

  const comparison = new NameComparison();
  for (const { name, words = name, checked } of all) {
    const view = checked.ok ? checked.value.readings.cluster?.own : undefined;
    comparison.add(name, () => view && { view, source: `--from ${words}` });
  }

  const rows = worstFirst(
    all.map(({ name, words, checked }): CheckedRow => {
      if (!checked.ok) return { ...unreadRow(name, checked.error), verdict: "unknown" };
      const { readings, acceptCommand } = checked.value;
      const compared = comparison.findingsOf(name, Date.now());
      const report = makeReport(withCompared(readings, compared), { acceptCommand, isOneLook: true });
      const check = format === "json" ? reportJson(checked.value, report) : undefined;
      // By itself, a cluster that shares its pool with another name may look healthy.
      const twins = all.filter(
        (other) =>
          other.name !== name &&
          comparison.findingsOf(other.name, Date.now()).some((each) => compared.includes(each)),
      );
      const next =
        twins.length === 0
          ? `check-pool ${words ?? name}`
          : `observe ${twins.map((twin) => twin.name).join(" ")} ${words ?? name} --once`;
      const verdict = toCheckVerdict(report, failOn);
      return { ...clusterRow(name, report), next, verdict, check, skipsPauses: report.survey.skipsPauses };
    }),
  );

  streams().stdout.write(format === "json" ? `${jsonText(rowsJson(rows))}\n` : hideSecrets(rowsText(rows)));
  return worstCheckCode(rows.map(({ verdict }) => CHECK_CODES[verdict]));
}

/** The notes of several checks would be mixed, and wouldn't say whose they are. The check of one name prints them. */
async function checkQuietly(
  { name, given }: NamedCluster<CheckPoolOptions>,
  stopped: Promise<void>,
): Promise<CheckedName> {
  if (!given.ok) return { name, checked: given };

  const { addresses, options } = given.value;
  const { stdin, stdout } = streams();
  const stderr = new Writable({ write: (_chunk, _encoding, done) => done() });
  const checked = await redirectedStreams.run({ stdin, stdout, stderr }, () =>
    checkCluster(addresses, options, stopped),
  );
  return { name, words: options.named?.words, checked };
}

function withCompared(readings: Readings, compared: readonly FindingRow[]): Readings {
  const [own, ...others] = readings.cluster?.pools ?? [];
  if (own === undefined || compared.length === 0) return readings;
  return { ...readings, cluster: new WholeCluster({ ...own, compared }, others) };
}

function rowsText(rows: readonly CheckedRow[]): string {
  const width = Math.max(...rows.map(({ name }) => name.length));
  const lines = rows.map((row): Block => {
    const { headline, members } = row;
    const text =
      members === undefined ? headline : t`${headline} (${wholeText(members)} ${members}{member|members})`;
    return { kind: "marked", mark: row.status, name: row.name.padEnd(width + 1), texts: [text] };
  });

  const { next } = rows.find((row) => row.status !== "ok" && row.next !== undefined) ?? {};
  const advice = next === undefined ? "" : t`For the whole report, run \`lanekeeper ${next}\`.`;
  const unchecked = rows.some(({ skipsPauses }) => skipsPauses)
    ? t`Not checked: whether members pause; check one cluster, and add its --cidr`
    : "";
  return toTerminal([lines, { kind: "paragraph", texts: [advice, unchecked] }], terminalOf(streams().stdout));
}

/** The published shape; `version` grows when it changes. */
function rowsJson(rows: readonly CheckedRow[]): unknown {
  return {
    version: 1,
    clusters: rows.map(({ name, verdict, status, headline, check }) => ({
      name,
      verdict,
      status,
      headline,
      check,
    })),
  };
}
