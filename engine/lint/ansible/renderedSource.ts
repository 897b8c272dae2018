/** Wraps a rendered file in a `SourceText` whose locations point back to the template or the variables. */
import { indexAt, SourceText, type Location } from "../model/source.ts";
import type { Span } from "../parse/tree.ts";
import { mainPiece, type TracedRun, type TracedString } from "./values.ts";

/** `from` is the location for text that has none of its own. */
export function renderedSource(path: string, { pieces, string }: TracedString, from: Location): SourceText {
  let length = 0;
  const starts: number[] = [];
  for (const { text } of pieces) {
    starts.push(length);
    length += text.length;
  }

  const inTemplate = (index: number, offset: number, side: keyof Span): number => {
    const piece = pieces[index];
    const { span } = piece?.at ?? from;
    return isLiteral(piece) ? span.start + offset - (starts[index] ?? 0) : span[side];
  };

  const locate = ({ start, end }: Span): Location => {
    const first = indexAt(starts, start);
    const last = indexAt(starts, Math.max(start, end - 1));

    // Locate a single value at its variable's definition, but a list or a whole entry in the template.
    const isString = string[start - 1] === '"' && !/["\n]/.test(string.slice(start, end));
    const isValue =
      first === last ||
      isString ||
      pieces[first]?.origin !== undefined ||
      !/[\s"=[]/.test(string.slice(start, end));
    const origin = isValue ? mainPiece(pieces.slice(first, last + 1))?.origin : undefined;
    if (origin !== undefined) {
      const span = { start: inTemplate(last, starts[last] ?? 0, "start"), end: inTemplate(last, end, "end") };
      const ending = pieces[last]?.origin ?? { path: from.path, span };
      return { ...origin, isIndirect: true, ...(ending === origin ? {} : { ending }) };
    }

    const templateStart = inTemplate(first, start, "start");
    const span = { start: templateStart, end: Math.max(templateStart, inTemplate(last, end, "end")) };
    return first === last && isLiteral(pieces[first])
      ? { path: from.path, span }
      : { path: from.path, span, isIndirect: true };
  };

  return new SourceText(path, string.replaceAll("\r", " "), locate);
}

/** Whether the piece is the template's own text, character for character. */
function isLiteral(piece: TracedRun | undefined): boolean {
  const span = piece?.kind === "unknown" ? undefined : piece?.at?.span;
  return span !== undefined && span.end - span.start === piece?.text.length;
}
