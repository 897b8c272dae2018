/** Formats members as text to copy into other tools. Pure. */
import { memberRow, tagRecord, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
import { jsonText, escapeControlChars } from "../../engine/view/text/formatting.ts";
import { t } from "../l10n.ts";
import { cellText, type TableColumn } from "./columns.ts";
import { accuserCounts } from "./order.ts";

export const COPY_FORMS = {
  table: t`Table (tab-separated)`,
  json: "JSON",
  names: t`Names`,
  addresses: t`Addresses`,
} as const;
export type CopyForm = keyof typeof COPY_FORMS;

export function membersText(
  view: PoolView,
  ids: readonly MemberId[],
  columns: readonly TableColumn[],
  form: CopyForm,
): string {
  const rows = ids.map((id) => memberRow(view, id));
  switch (form) {
    case "names":
      return rows.map(({ name }) => escapeControlChars(name)).join("\n");
    case "addresses":
      return rows.flatMap(({ address }) => (address === "" ? [] : [address])).join("\n");
    case "json": {
      const list = rows.map(({ id, name, address, state, datacenter, incarnation, rttMs }) => ({
        name,
        address,
        state,
        datacenter,
        incarnation,
        ...(rttMs === undefined ? {} : { rttMs: Number(rttMs.toFixed(3)) }),
        tags: tagRecord(view, id),
      }));
      return jsonText(list, 2);
    }
    case "table": {
      const counts = accuserCounts(view);
      const cell = (id: MemberId, state: string, key: TableColumn["key"]): string => {
        if (key === "state") return state;
        return key === "accusers" ? String(counts.get(id) ?? 0) : cellText(view, id, key);
      };
      const lines = rows.map(({ id, state }) =>
        columns.map(({ key }) => cellOfSheet(cell(id, state, key))).join("\t"),
      );
      return [columns.map(({ label }) => label).join("\t"), ...lines].join("\n");
    }
  }
}

/** Escapes text so that a spreadsheet keeps it in one cell and doesn't treat it as a formula. */
export function cellOfSheet(text: string): string {
  return /^[=+@-]./.test(text) ? `'${escapeControlChars(text)}` : escapeControlChars(text);
}
