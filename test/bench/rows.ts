/** Results of benchmarks: printed, and kept for the tables in RESULTS.md. */
import { appendFileSync } from "node:fs";

export interface BenchRow {
  /** What was measured, and its size. */
  readonly what: string;
  /** Our figure with its unit. */
  readonly measured: string;
  /** The yardstick and its figure in the same run, or where the yardstick comes from. */
  readonly beside: string;
  /** For those who work on that code: printed, and left out of RESULTS.md. */
  readonly isDetail?: boolean | undefined;
}

/** Prints a row, and appends it to the file that BENCH_ROWS names. */
export function report(row: BenchRow): void {
  console.log(`${row.what.padEnd(60)} ${row.measured.padStart(18)}   ${row.beside}`);
  const file = process.env["BENCH_ROWS"];
  if (file !== undefined) appendFileSync(file, `${JSON.stringify(row)}\n`);
}
