/** A template for several versions writes some names only for those that have them. */
import { memoizeByText } from "../../base/collections.ts";
import { maskTags } from "../parse/template.ts";
import { overlaps, type Span } from "../parse/tree.ts";

/** Whether the span is in a branch of a template whose condition names a version. */
export function dependsOnVersion(text: string, span: Span): boolean {
  return versionBranchesOf(text).some((branch) => overlaps(branch, span));
}

const versionBranchesOf = memoizeByText(20, (text): readonly Span[] => {
  const { tags, conditional } = maskTags(text, " ");
  const tests = tags.filter(({ start, end }) => /version/i.test(text.slice(start, end)));
  const starts = new Set(tests.map(({ start }) => start));
  return conditional.filter(({ start }) => starts.has(start));
});
