/** A table of numbers, printed for people or as CSV (RFC 4180). */
import { table } from "../../../base/document.ts";
import { toTerminal } from "../../../base/terminal.ts";

export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
  readonly note?: string;
}

export function tableText({ columns, rows, note }: Table): string {
  return `${toTerminal([table(columns, rows)])}${note ?? ""}`.trimEnd();
}

export function csv({ columns, rows }: Table): string {
  return [columns, ...rows].map((row) => row.map((cell) => quoted(String(cell))).join(",")).join("\r\n");
}

function quoted(cell: string): string {
  return /[",\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

export function rounded(value: number, digits: number): number {
  return Number(value.toFixed(digits));
}
